import { KV } from "../../../gen/methods.ts";
import { EtcdError, isUnavailable } from "../../../etcd-client/etcd-error.ts";
import type { Change } from "../../../model/changes.ts";
import { Backoff } from "../../../utils/backoff.ts";
import { escapeUnprintable } from "../../../utils/printable-bytes.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { GrpcChangeWatch } from "../../../etcd-client/change-watch.ts";
import { clientTarget, NoMembersError } from "../connect/client-target.ts";
import {
  KvClient,
  type KvClientOptions,
  prefixRange,
  startingAt,
} from "../../../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { failureText, worded } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import { integerOption, withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";
import { field, requireKey } from "./kv.ts";

/** The first retry comes almost at once, because another member can usually go on. */
const RETRY = { baseMs: 10, maxMs: 1000 };
/**
 * How often an idle watch asks for the cluster's revision. It resumes from there after a failure,
 * so that a compaction of other keys' history does not end it.
 */
const PROGRESS_INTERVAL_MS = 2000;

/** Runs `raftctl kv watch`, which prints each change once and in order, until Ctrl-C. */
export async function kvWatch(context: CommandContext): Promise<ExitCode> {
  const { command, signal } = context;
  const [key = ""] = command.arguments;
  const isPrefix = command.flags.has("prefix");
  if (!isPrefix) {
    requireKey(key);
  }
  const range = isPrefix
    ? prefixRange(Buffer.from(key))
    : { key: Buffer.from(key), rangeEnd: new Uint8Array() };
  const first = integerOption(command, "rev");
  const target = await clientTarget(context);
  const name = target.cluster?.key.name;
  // A local cluster is looked up again for each connection, because it may have been scaled.
  const findMembers = async (): Promise<KvClientOptions> =>
    name === undefined
      ? target.options
      : (await clientTarget({ ...context, command: withValue(command, "cluster", name) })).options;
  try {
    await new KeyWatch(context, { findMembers, range, first }).run();
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
  }
  return EXIT_CODE.ok;
}

interface Request {
  readonly findMembers: () => Promise<KvClientOptions>;
  readonly range: ReturnType<typeof prefixRange>;
  /** The first revision to print, or 0 for the next one. */
  readonly first: number;
}

/** Watches at one member after another, each time from the first revision that was not printed. */
class KeyWatch {
  readonly #context: CommandContext;
  readonly #request: Request;
  #next: number;
  /** The cluster that is watched, with the highest revision that it is known to have reached. */
  #seen: { readonly clusterId: string; revision: number } | null = null;
  #isInterrupted = false;
  #lastEndpoint = "";

  constructor(context: CommandContext, request: Request) {
    this.#context = context;
    this.#request = request;
    this.#next = request.first;
  }

  /** @throws CliError if the watch cannot begin, or cannot continue without missing a change. */
  async run(): Promise<void> {
    const { terminal, signal } = this.#context;
    const backoff = new Backoff(RETRY, { random: Math.random });
    while (!signal.aborted) {
      const startMs = performance.now();
      try {
        await this.#watchAtNextMember();
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof EtcdError && error.failure.kind === "watchRefused") {
          throw this.#ended(failureText(error.failure));
        }
        if (!this.#mayRetry(error)) {
          throw error;
        }
        if (!this.#isInterrupted) {
          terminal.note(`${errorText(worded(error))}; trying again until Ctrl-C`);
        }
        this.#isInterrupted = true;
      }
      // A slow failure resets the pause too, which still allows only about one attempt a second.
      if (performance.now() - startMs >= RETRY.maxMs) {
        backoff.reset();
      }
      await pause(backoff.nextMs(), signal);
    }
  }

  async #watchAtNextMember(): Promise<void> {
    const options = await this.#request.findMembers();
    const after = options.endpoints.indexOf(this.#lastEndpoint) + 1;
    const endpoints = startingAt(after, options.endpoints);
    using member = await new KvClient({ ...options, endpoints }).open();
    this.#lastEndpoint = member.endpoint;
    await this.#begin(member);
    await this.#follow(member);
  }

  #mayRetry(error: unknown): boolean {
    const isAway = error instanceof EtcdError && isUnavailable(error.failure);
    return this.#seen !== null && (isAway || error instanceof NoMembersError);
  }

  async #begin(member: PinnedConnection): Promise<void> {
    const { header } = await member.call(KV.Range, {
      key: this.#request.range.key,
      countOnly: true,
    });
    const found = { clusterId: String(header?.clusterId), revision: header?.revision ?? 0 };
    const seen = this.#seen;
    if (seen !== null && (seen.clusterId !== found.clusterId || seen.revision > found.revision)) {
      throw this.#ended("the cluster was restored or replaced, so its keys must be read again");
    }
    this.#seen = found;
    this.#next ||= found.revision + 1;
    this.#isInterrupted = false;
    this.#context.terminal.note(`watching at ${member.endpoint} from revision ${this.#next}`);
  }

  async #follow(member: PinnedConnection): Promise<never> {
    const { terminal, signal } = this.#context;
    using watch = new GrpcChangeWatch(member, {
      firstRevision: this.#next,
      range: this.#request.range,
      progressIntervalMs: PROGRESS_INTERVAL_MS,
      signal,
    });
    for (;;) {
      const step = await watch.next();
      if (step.kind === "lost") {
        throw this.#ended(step.why);
      }
      for (const change of step.changes) {
        this.#print(change);
        await terminal.drained?.(signal);
      }
      this.#next = step.revision + 1;
      if (this.#seen !== null) {
        this.#seen.revision = Math.max(this.#seen.revision, step.revision);
      }
    }
  }

  #print({ key, record, revision }: Change): void {
    const { command, terminal } = this.#context;
    const type = record === null ? "DELETE" : "PUT";
    if (command.flags.has("json")) {
      const value = record === null ? {} : field("value", record.value);
      terminal.out(JSON.stringify({ type, ...field("key", key), ...value, modRevision: revision }));
      return;
    }
    const columns = [key, ...(record === null ? [] : [record.value])].map(asColumn);
    terminal.out([type, ...columns].join("\t"));
  }

  #ended(why: string): CliError {
    return new CliError(
      `the changes from revision ${this.#next} on cannot be shown: ${why}`,
      EXIT_CODE.failure,
    );
  }
}

/** Escapes tabs and line ends too, so that no key or value can pass for another change. */
function asColumn(bytes: Uint8Array): string {
  const text = escapeUnprintable(bytes) ?? Buffer.from(bytes).toString();
  return text.replaceAll("\t", "\\x09").replaceAll("\n", "\\x0a");
}
