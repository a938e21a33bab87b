import { RaftError } from "../../core/errors.ts";
import { CLUSTER } from "../../model/caller.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import { KV_RANGE_DEFAULTS } from "../../state-machine/kv/commands/query.ts";
import { runningKv } from "../node-access.ts";
import { type ProposalCall, proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import { deletionOf, hasRevision } from "./queue-commands.ts";
import { type QueueDependencies, queueRange } from "./queue-reader.ts";

/** The most deletions that wait for the leader at once, so that they leave room for clients. */
const PROPOSED_AT_ONCE_MAX = 64;
/** The pause after a deletion that found no leader, no room or no response. */
const RETRY_MS = 250;
/** The pause after a deletion that was refused, for example because the cluster is closed. */
const REFUSED_RETRY_MS = 10_000;

/** The key that a failed call has put into a queue. */
export interface FailedEntry {
  readonly name: Uint8Array;
  readonly key: Uint8Array;
  /** The key was created at this revision, which is its place in the queue. */
  readonly revision: number;
  /** The revision of the call's put. */
  readonly joinedAt: number;
  /** True if the call has seen another key ahead of its own. */
  readonly wasBehind: boolean;
}

type Origin = Pick<ProposalCall, "peer" | "trace">;

/**
 * Deletes the keys of failed Lock and Campaign calls. Such a key would block its queue for as long
 * as its lease lives, which is forever if a program has one lease for all its work. A call often
 * fails because its member cannot write, so a deletion is repeated until the member can.
 *
 * A deletion compares the revision of the call's put, so it is safe however late it comes.
 */
export class Withdrawals {
  readonly #requestTimeoutMs: number;
  readonly #dependencies: Pick<QueueDependencies, "access" | "clock">;
  readonly #headers = new ResponseHeaders();
  /** The deletions to repeat, by their key. Only the latest put of a key can still be withdrawn. */
  readonly #pending = new Map<string, { entry: FailedEntry; peer: string; dueMs: number }>();
  #isRepeating = false;

  constructor(
    options: { readonly requestTimeoutMs: number },
    dependencies: Pick<QueueDependencies, "access" | "clock">,
  ) {
    this.#requestTimeoutMs = options.requestTimeoutMs;
    this.#dependencies = dependencies;
  }

  /** Resolves after the first attempt, and never rejects. */
  async withdraw(entry: FailedEntry, origin: Origin): Promise<void> {
    await this.#attempt(entry, { ...origin, failsFast: true });
  }

  /** An earlier call may hold the lock with a key that existed, unless another is ahead of it. */
  async #mayBeHeld({ name, revision, joinedAt, wasBehind }: FailedEntry): Promise<boolean> {
    if (joinedAt === revision || wasBehind) {
      return false;
    }
    const older = { ...queueRange(name), maxCreateRevision: revision - 1, limit: 1 };
    const { machine } = runningKv(this.#dependencies.access);
    const ahead = await machine.rangeInTurns(older, new AbortController());
    return ahead.kind === "rejected" || ahead.kvs.length === 0;
  }

  /** The deletion has the cluster's permissions, because the caller may have lost its own. */
  async #attempt(entry: FailedEntry, call: Origin & { failsFast: boolean }): Promise<void> {
    const { access, clock } = this.#dependencies;
    const { key, joinedAt } = entry;
    let known = entry;
    try {
      if (await this.#mayBeHeld(entry)) {
        return;
      }
      // The keys ahead may be gone by the next attempt.
      known = { ...entry, wasBehind: true };
      const { node, machine } = runningKv(access);
      const found = machine.range({ ...KV_RANGE_DEFAULTS, key, keysOnly: true });
      if (found.kind === "range" && found.kvs[0]?.modRevision !== joinedAt) {
        return;
      }
      const compares = [hasRevision(key, "mod", joinedAt)];
      await proposeCommand(
        { type: "txn", compares, success: [deletionOf(key)], failure: [] },
        {
          ...call,
          deadlineMs: clock.now() + this.#requestTimeoutMs,
          caller: machine.auth.state.mode === "Off" ? null : CLUSTER,
        },
        { node, headers: this.#headers },
      );
    } catch (error) {
      if (!(error instanceof RaftError && error.code === "STOPPED")) {
        const pauseMs = error instanceof RaftError ? RETRY_MS : REFUSED_RETRY_MS;
        this.#repeatLater(known, { peer: call.peer, dueMs: clock.now() + pauseMs });
      }
    }
  }

  #repeatLater(entry: FailedEntry, next: { readonly peer: string; readonly dueMs: number }): void {
    const name = toByteString(entry.key);
    if ((this.#pending.get(name)?.entry.joinedAt ?? 0) <= entry.joinedAt) {
      this.#pending.set(name, { entry, ...next });
    }
    if (!this.#isRepeating) {
      this.#isRepeating = true;
      this.#dependencies.clock.after(RETRY_MS, () => void this.#repeat());
    }
  }

  async #repeat(): Promise<void> {
    const { clock } = this.#dependencies;
    const due = [...this.#pending].filter(([, { dueMs }]) => dueMs <= clock.now());
    for (const [name] of due) {
      this.#pending.delete(name);
    }
    for (let at = 0; at < due.length; at += PROPOSED_AT_ONCE_MAX) {
      await Promise.all(
        due
          .slice(at, at + PROPOSED_AT_ONCE_MAX)
          .map(([, { entry, peer }]) => this.#attempt(entry, { peer, failsFast: false })),
      );
    }
    this.#isRepeating = this.#pending.size > 0;
    if (this.#isRepeating) {
      clock.after(RETRY_MS, () => void this.#repeat());
    }
  }
}
