import { failedCall } from "../../../etcd-client/call-failure.ts";
import { GrpcChangeWatch } from "../../../etcd-client/change-watch.ts";
import { EtcdError } from "../../../etcd-client/etcd-error.ts";
import { KvClient, type KvClientOptions } from "../../../etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../../etcd-client/pinned-connection.ts";
import { KV } from "../../../gen/methods.ts";
import type { etcdserverpb } from "../../../gen/proto.js";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";
import { onAbort } from "../../../utils/on-abort.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { connectionText } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import {
  type DeletionSearch,
  isCompacted,
  type KeyRange,
  type KeyRow,
  type KeyRows,
  type KeyStore,
  refusalError,
} from "./key-store.ts";
import type { ChosenMember } from "./member-choice.ts";

export const READ_MAX_MS = 10_000;
const CONNECT_MAX_MS = 5000;
const SEARCH_MAX_MS = 60_000;
/** An unused connection is closed after this time, which is longer than any call takes. */
const IDLE_MS = 90_000;

/** How to reach the client port of one member. */
export interface MemberAccess extends Pick<KvClientOptions, "security" | "token"> {
  readonly endpoint: string;
  /** Returns why the port-forward to the member has failed, or null if it has not. */
  readonly whyAway?: () => string | null;
}

interface Link {
  readonly connection: Promise<PinnedConnection>;
  readonly idle: CallDeadline;
}

/**
 * Reads keys by gRPC. It keeps its connections, because a key's history takes many calls, and each
 * new connection to a pod takes a port-forward and a TLS handshake.
 */
export class GrpcKeys implements KeyStore {
  readonly #accessTo: (pod: string) => Promise<MemberAccess>;
  readonly #links = new Map<string, Link>();

  constructor(dependencies: { readonly accessTo: (pod: string) => Promise<MemberAccess> }) {
    this.#accessTo = dependencies.accessTo;
  }

  async range(request: KeyRange, member: ChosenMember): Promise<KeyRows> {
    const link = this.#linkTo(member);
    try {
      const { header, kvs, more } = await (await link.connection).call(KV.Range, request);
      return { kind: "rows", revision: header?.revision ?? 0, rows: kvs.map(rowOf), more };
    } catch (error) {
      const cause = failedCall(error)?.error;
      const refusal = cause && { code: cause.code, message: cause.details };
      if (refusal !== undefined && isCompacted(refusal)) {
        return { kind: "compacted" };
      }
      if (refusal?.code !== RPC_CODE.OUT_OF_RANGE) {
        // The next read connects again, with the credentials that are current then.
        this.#drop(member.pod, link);
      }
      throw refusal === undefined ? error : refusalError(member.pod, refusal, request.revision);
    }
  }

  async findDeletions(search: DeletionSearch, member: ChosenMember): Promise<void> {
    const link = this.#linkTo(member);
    using deadline = new CallDeadline({ timeoutMs: SEARCH_MAX_MS }, { parent: member.signal });
    let from: number | null;
    try {
      from = await watchDeletions(await link.connection, search, deadline.signal);
    } catch (error) {
      this.#drop(member.pod, link);
      if (deadline.expired) {
        const why = `searching the history takes more than ${SEARCH_MAX_MS / 1000} seconds`;
        throw new CliError(why, EXIT_CODE.failure, { cause: error });
      }
      throw error instanceof EtcdError
        ? new CliError(`${member.pod} has ended the search`, EXIT_CODE.unavailable, {
            cause: error,
          })
        : error;
    }
    if (from !== null) {
      // The connection is looked up again, because another read may have closed it meanwhile.
      await this.findDeletions({ ...search, from }, member);
    }
  }

  #linkTo({ pod, signal }: ChosenMember): Link {
    const known = this.#links.get(pod);
    if (known !== undefined) {
      known.idle.extend(IDLE_MS);
      return known;
    }
    const idle = new CallDeadline({ timeoutMs: IDLE_MS }, { parent: signal });
    const link = { idle, connection: this.#connect(pod, idle.signal) };
    this.#links.set(pod, link);
    onAbort(idle.signal, () => this.#drop(pod, link));
    return link;
  }

  async #connect(pod: string, signal: AbortSignal): Promise<PinnedConnection> {
    const { endpoint, whyAway, ...credentials } = await this.#accessTo(pod);
    const limits = { timeoutMs: READ_MAX_MS, connectMaxMs: CONNECT_MAX_MS, signal };
    try {
      return await new KvClient({ endpoints: [endpoint], ...credentials, ...limits }).open();
    } catch (error) {
      if (!(error instanceof EtcdError)) {
        throw error;
      }
      const { failure } = error;
      const why =
        failure.kind === "handshake" && failure.problem.kind !== "other"
          ? `cannot connect to ${pod}: ${connectionText(failure.problem)}`
          : `${pod} does not answer`;
      throw new CliError(whyAway?.() ?? why, EXIT_CODE.unavailable, { cause: error });
    }
  }

  #drop(pod: string, link: Link): void {
    if (this.#links.get(pod) === link) {
      this.#links.delete(pod);
      link.idle[Symbol.dispose]();
      link.connection.then(
        (connection) => connection[Symbol.dispose](),
        // The reads that have waited for the connection report its failure.
        () => undefined,
      );
    }
  }
}

/** Returns null when it is done, or the revision at which to begin again after a compaction. */
async function watchDeletions(
  connection: PinnedConnection,
  search: DeletionSearch,
  signal: AbortSignal,
): Promise<number | null> {
  const { range, from, through, found } = search;
  if (from > through) {
    return null;
  }
  signal.throwIfAborted();
  using watch = new GrpcChangeWatch(connection, {
    firstRevision: from,
    range: { rangeEnd: new Uint8Array(), ...range },
    isOnlyDeletions: true,
    needsLeader: false,
    signal,
  });
  for (let revision = 0; revision < through;) {
    const step = await watch.next();
    if (step.kind === "lost") {
      if (watch.compactedRevision < from) {
        throw new CliError(step.why, EXIT_CODE.failure);
      }
      return watch.compactedRevision + 1;
    }
    ({ revision } = step);
    for (const change of revision <= through ? step.changes : []) {
      found(change.key, revision);
    }
  }
  return null;
}

function rowOf(row: etcdserverpb.RangeResponse["kvs"][number]): KeyRow {
  return {
    key: row.key ?? new Uint8Array(),
    value: row.value ?? new Uint8Array(),
    createRevision: row.createRevision ?? 0,
    modRevision: row.modRevision ?? 0,
    version: row.version ?? 0,
    lease: String(row.lease ?? 0),
  };
}
