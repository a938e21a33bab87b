import { RPC_CODE } from "../grpc/rpc-error.ts";
import { codeOf } from "./call-failure.ts";
import { EtcdError, type EtcdFailure } from "./etcd-error.ts";
import { KvClient, type KvClientOptions } from "./kv-client.ts";
import type { CallLimit, PinnedConnection } from "./pinned-connection.ts";
import { pause } from "../utils/pause.ts";

/**
 * The pauses before the second and the third round of trying each member for a long read, such as a
 * backup. Retrying is worthwhile because a member usually repairs a damaged value within a second,
 * and a Service's address may lead to another member next time.
 */
const ROUND_PAUSES_MS = [1000, 3000];
/**
 * How long a member may be silent during a long read. The limit is generous because a member that
 * is busy with a large snapshot may answer keepalive pings late.
 */
const SILENCE_MAX_MS = 40_000;
/**
 * Each member gets at least this long to become ready for a long read such as a backup, even if
 * slow members before it have used up the timeout.
 */
const PREPARE_MIN_MS = 1000;

/**
 * The gRPC status codes that every member would return for the same request, so that trying another
 * member is pointless.
 */
const SAME_EVERYWHERE: ReadonlySet<number> = new Set([
  RPC_CODE.INVALID_ARGUMENT,
  RPC_CODE.NOT_FOUND,
  RPC_CODE.PERMISSION_DENIED,
  RPC_CODE.UNAUTHENTICATED,
  RPC_CODE.UNIMPLEMENTED,
]);

/**
 * Describes a long-running read, such as a snapshot download, that one member must serve from start
 * to finish. If that member fails, the read starts over on another.
 */
export interface LongRead<Prepared, Result> {
  readonly options: KvClientOptions;
  /** Reports why the attempt on one member failed, before the attempt on `endpoint` begins. */
  readonly startingOver: (failure: EtcdFailure, endpoint: string) => void;
  /**
   * The pauses between the rounds in which the members are tried. A caller that retries by itself
   * passes an empty list.
   */
  readonly roundPausesMs?: readonly number[];
  /**
   * Checks that a member can serve a long read, such as a backup, before the read begins. A member
   * that fails this check is not tried again.
   */
  readonly prepare: (member: PinnedConnection, limit: Required<CallLimit>) => Promise<Prepared>;
  /**
   * Performs the long-running read, such as a snapshot download, with the result of `prepare`.
   * After a failure it may be called again for another member, so it must not leave partial output
   * behind.
   */
  readonly read: (prepared: Prepared) => Promise<Result>;
}

type Attempt<Result> =
  | { readonly kind: "done"; readonly result: Result }
  | { readonly kind: "unreachable" }
  /**
   * The outcome of a failed attempt to do a long read, such as a backup, from one member: "refused"
   * if the member failed before the read began, and "broken" if it failed during the read.
   */
  | { readonly kind: "refused" | "broken"; readonly error: EtcdError };

/**
 * Runs a long read, such as a backup, on one member after another until it succeeds. Members that
 * broke off the read are tried again in up to two more rounds. A failure that is not a member's,
 * such as a full disk on this machine, ends the read at once.
 *
 * The read itself has no time limit. In each round, the members share `job.options.timeoutMs` for
 * connecting and preparing: each may use half of what is left, and the last one all of it.
 *
 * @throws EtcdError that names each member, if all have failed.
 */
export async function readFromAnyMember<Prepared, Result>(
  job: LongRead<Prepared, Result>,
): Promise<Result> {
  const { options, startingOver, roundPausesMs = ROUND_PAUSES_MS } = job;
  /** The last error of each member that could be reached. */
  const errors = new Map<string, EtcdError>();
  const broken = new Set<string>();
  let candidates = options.endpoints;
  let unreported: EtcdError | null = null;
  for (const pauseMs of [0, ...roundPausesMs]) {
    if (candidates.length === 0) {
      break;
    }
    await pause(pauseMs, options.signal);
    let leftMs = options.timeoutMs;
    for (const [at, endpoint] of candidates.entries()) {
      options.signal.throwIfAborted();
      if (unreported !== null) {
        startingOver(unreported.failure, endpoint);
        unreported = null;
      }
      const startMs = Date.now();
      const shareMs = Math.max(PREPARE_MIN_MS, at === candidates.length - 1 ? leftMs : leftMs / 2);
      const attempt = await attemptAt({ endpoint, deadline: startMs + shareMs }, job);
      if (attempt.kind === "done") {
        return attempt.result;
      }
      if (attempt.kind !== "unreachable") {
        unreported = attempt.error;
        errors.set(endpoint, attempt.error);
      }
      if (attempt.kind === "broken") {
        broken.add(endpoint);
      } else {
        leftMs -= Date.now() - startMs;
      }
    }
    candidates = [...broken];
  }
  throw errors.size === 0
    ? await new KvClient(options).unreachable()
    : allFailed(options.endpoints, errors);
}

async function attemptAt<Prepared, Result>(
  { endpoint, deadline }: { readonly endpoint: string; readonly deadline: number },
  { options, prepare, read }: LongRead<Prepared, Result>,
): Promise<Attempt<Result>> {
  // Cancel all gRPC calls to this member when the attempt to read from it ends. A call that stayed
  // open would keep the member reading data, and would keep this process alive.
  const ended = new AbortController();
  const client = new KvClient({
    ...options,
    signal: AbortSignal.any([options.signal, ended.signal]),
  });
  const { silenceMaxMs = SILENCE_MAX_MS } = options;
  let kind: "refused" | "broken" = "refused";
  try {
    using member = await client.openAt(endpoint, { deadline, silenceMaxMs });
    if (member === null) {
      return { kind: "unreachable" };
    }
    const prepared = await prepare(member, { timeoutMs: deadline - Date.now(), delayMaxMs: 0 });
    kind = "broken";
    return { kind: "done", result: await read(prepared) };
  } catch (error) {
    if (options.signal.aborted || !isFaultOfMember(error)) {
      throw error;
    }
    return { kind, error };
  } finally {
    ended.abort();
  }
}

function isFaultOfMember(error: unknown): error is EtcdError {
  return error instanceof EtcdError && !SAME_EVERYWHERE.has(codeOf(error) ?? -1);
}

function allFailed(
  endpoints: readonly string[],
  errors: ReadonlyMap<string, EtcdError>,
): EtcdError {
  const [first] = errors.values();
  if (first !== undefined && endpoints.length === 1) {
    return first;
  }
  const members = endpoints.map((endpoint) => ({
    endpoint,
    failure: errors.get(endpoint)?.failure ?? null,
  }));
  return new EtcdError({ kind: "everyMember", members });
}
