import type { ArchiveFolder } from "../../backup/archive/archive-index.ts";
import {
  type ChangeSource,
  type ChangeWatch,
  type Observation,
  type SourceConnection,
  SourceError,
} from "../../backup/archive/change-source.ts";
import { raft } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { clientMethod, isCallError } from "../../grpc/unary-client.ts";
import { HostError } from "../../operator/crd/host-error.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import { readSnapshotStream } from "../../process/snapshots/snapshot-stream.ts";
import { CertificateError } from "../../tls/pem.ts";
import type { Int64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../utils/key-value.ts";
import { GrpcChangeWatch } from "./change-watch.ts";
import { CliError } from "./cli-error.ts";
import { clientTarget } from "./client-target.ts";
import type { CommandContext } from "./context.ts";
import { isInKubernetes } from "./in-kubernetes.ts";
import { KvClient, type KvClientOptions } from "./kv-client.ts";
import type { MemberConnection } from "./member-connection.ts";
import { saveBackup } from "./save-backup.ts";

const OBSERVE = clientMethod<raft.v1.ObserveRequest.$Shape, raft.v1.ObserveResponse>(
  "raft.v1.Archive",
  "Observe",
  { request: raft.v1.ObserveRequest, response: raft.v1.ObserveResponse },
);
/** A member that takes longer is left for another one, well before ten seconds are lost. */
const OBSERVE_MAX_MS = 4000;

/** The cluster that a command line names, for an archive. */
export class ClusterSource implements ChangeSource {
  readonly #context: CommandContext;
  readonly #folder: ArchiveFolder;
  #options: KvClientOptions;
  #attempts = 0;

  private constructor(context: CommandContext, folder: ArchiveFolder, options: KvClientOptions) {
    this.#context = context;
    this.#folder = folder;
    this.#options = options;
  }

  /** @throws CliError for a wrong option, or if it is not clear which cluster is meant. */
  static async find(context: CommandContext, folder: ArchiveFolder): Promise<ClusterSource> {
    return new ClusterSource(context, folder, (await clientTarget(context)).options);
  }

  async connect(signal: AbortSignal): Promise<SourceConnection> {
    const member = await asking(async () => new KvClient(await this.#nextOptions(signal)).open());
    return new ObservedMember(member, signal);
  }

  async saveSnapshot(signal: AbortSignal): Promise<string> {
    return await asking(async () => {
      const { key } = await saveBackup(this.#folder, {
        options: await this.#nextOptions(signal),
        serializable: false,
        note: (sentence) => this.#context.terminal.note(sentence),
        // The archiver repeats a failed snapshot by itself, with growing pauses.
        roundPausesMs: [],
      });
      return this.#folder.destination.locationOf(key);
    });
  }

  async clusterOf(snapshotName: string): Promise<string | null> {
    const pieces = this.#folder.destination.read(`${this.#folder.key}${snapshotName}`);
    try {
      const stream = await readSnapshotStream(snapshotName, pieces);
      // Only a generator that has begun closes its source.
      await stream.pieces.next();
      await stream.pieces.return({ bytes: 0, sha256: "" });
      return stream.header.clusterId;
    } catch (error) {
      if (error instanceof ConfigurationError) {
        return null;
      }
      throw error;
    }
  }

  /** Each attempt begins with another member, and uses the current certificates and members. */
  async #nextOptions(signal: AbortSignal): Promise<KvClientOptions> {
    // Port-forwards stay open, so they are made only once.
    if (this.#attempts > 0 && !isInKubernetes(this.#context)) {
      this.#options = (await clientTarget(this.#context)).options;
    }
    const { endpoints } = this.#options;
    const first = this.#attempts % endpoints.length;
    this.#attempts += 1;
    const rotated = [...endpoints.slice(first), ...endpoints.slice(0, first)];
    return { ...this.#options, endpoints: rotated, signal };
  }
}

class ObservedMember implements SourceConnection {
  readonly #member: MemberConnection;
  readonly #signal: AbortSignal;
  #usersVersion = "";
  #users: readonly KeyValue[] = [];

  constructor(member: MemberConnection, signal: AbortSignal) {
    this.#member = member;
    this.#signal = signal;
  }

  async observe(leaseIds: readonly Int64[]): Promise<Observation> {
    const leases = Buffer.alloc(8 * leaseIds.length);
    leaseIds.forEach((id, at) => leases.writeBigInt64BE(BigInt(id), 8 * at));
    const request = { usersVersion: this.#usersVersion, leases };
    const answer = await asking(() =>
      this.#member.call(OBSERVE, request, { timeoutMs: OBSERVE_MAX_MS }),
    );
    if (answer.usersVersion !== this.#usersVersion) {
      this.#usersVersion = answer.usersVersion;
      this.#users = answer.users.map(toRow);
    }
    const { clusterId, formatVersion, revision } = answer;
    const users = this.#users;
    return { clusterId, formatVersion, revision, users, leases: answer.leases.map(toRow) };
  }

  watch(firstRevision: number): ChangeWatch {
    return new GrpcChangeWatch(this.#member, { firstRevision, signal: this.#signal });
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]();
  }
}

function toRow({ key, value }: raft.v1.StateRow.$Properties): KeyValue {
  return { key: key ?? new Uint8Array(0), value: value ?? new Uint8Array(0) };
}

/** Turns what would end another command into a SourceError, after which the archive tries again. */
async function asking<T>(ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    const kinds = [CliError, CertificateError, ConfigurationError, HostError];
    if (!(error instanceof Error && kinds.some((kind) => error instanceof kind))) {
      throw error;
    }
    const isUnknown = isCallError(error.cause) && error.cause.code === RPC_CODE.UNIMPLEMENTED;
    throw new SourceError(
      isUnknown
        ? "the member cannot be archived: it needs this release or a newer one, and the default state machine"
        : error.message,
      { cause: error },
    );
  }
}
