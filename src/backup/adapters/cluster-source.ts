import { connectivityState } from "@grpc/grpc-js";
import type { ArchiveFolder } from "../archive/archive-index.ts";
import {
  type ChangeSource,
  type ChangeWatch,
  MirrorTargetError,
  type Observation,
  type SourceConnection,
  SourceError,
} from "../archive/change-source.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import { HostError } from "../../operator/crd/host-error.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import { CertificateError } from "../../tls/pem.ts";
import type { Int64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import { CLOSED_SPACE_HEADER } from "../../model/spaces.ts";
import { GrpcChangeWatch } from "../../etcd-client/change-watch.ts";
import { CliError } from "../../cli/raftctl/shell/cli-error.ts";
import { clientTarget } from "../../cli/raftctl/connect/client-target.ts";
import type { CommandContext } from "../../cli/raftctl/shell/context.ts";
import { isInKubernetes } from "../../cli/raftctl/shell/in-kubernetes.ts";
import { KvClient, type KvClientOptions } from "../../etcd-client/kv-client.ts";
import { LEASES } from "../../etcd-client/etcd-methods.ts";
import type { PinnedConnection } from "../../etcd-client/pinned-connection.ts";
import { askHash, saveBackup } from "./save-backup.ts";
import { clusterOfSnapshot } from "./snapshot-cluster.ts";
import { OBSERVE, packLeaseIds } from "../../etcd-client/space-methods.ts";

/** The timeout for listing all leases. It is long enough for millions of leases. */
const LEASES_MAX_MS = 30_000;
/**
 * The timeout of the Observe RPC, which polls a member for its revision, users and leases. After
 * this time the archiver (the continuous backup process) switches to another member, well before
 * its backup is ten seconds behind.
 */
const OBSERVE_MAX_MS = 4000;

/**
 * Supplies the archiver (the continuous backup process) with the changes and snapshots of the
 * cluster that the command line selects.
 */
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

  async saveSnapshot(signal: AbortSignal, begun: (name: string) => Promise<void>): Promise<string> {
    return await asking(async () => {
      const { key } = await saveBackup(this.#folder, {
        options: await this.#nextOptions(signal),
        serializable: false,
        note: (sentence) => this.#context.terminal.note(sentence),
        // No retries here, because the caller (the continuous backup loop) repeats a failed
        // snapshot by itself, with growing pauses.
        roundPausesMs: [],
        begun,
      });
      return this.#folder.destination.locationOf(key);
    });
  }

  async clusterOf(snapshotName: string): Promise<string | null> {
    return await clusterOfSnapshot({ ...this.#folder, key: `${this.#folder.key}${snapshotName}` });
  }

  /**
   * Returns the client options for the next connection attempt. Each attempt begins with a
   * different member, and uses the current certificates and members.
   */
  async #nextOptions(signal: AbortSignal): Promise<KvClientOptions> {
    // On a reconnect, look up the cluster's members and certificates again, since they may have
    // changed. This is skipped for a cluster in Kubernetes, because the port-forwards of the first
    // lookup stay open.
    if (this.#attempts > 0 && !isInKubernetes(this.#context)) {
      this.#options = (await clientTarget({ ...this.#context, signal })).options;
    }
    const { endpoints } = this.#options;
    const first = this.#attempts % endpoints.length;
    this.#attempts += 1;
    const rotated = [...endpoints.slice(first), ...endpoints.slice(0, first)];
    return { ...this.#options, endpoints: rotated, signal };
  }
}

class ObservedMember implements SourceConnection {
  readonly #member: PinnedConnection;
  readonly #signal: AbortSignal;
  #usersVersion = "";
  #users: readonly KeyValue[] = [];
  #wasInterrupted = false;

  constructor(member: PinnedConnection, signal: AbortSignal) {
    this.#member = member;
    this.#signal = signal;
    // Remember if the connection to this member is ever lost. gRPC would reconnect silently, and
    // the address might then lead to a member with different data, for example after the cluster
    // was restored. The continuous backup must not mix that member's changes with the earlier ones.
    const channel = member.client.getChannel();
    channel.watchConnectivityState(connectivityState.READY, Infinity, () => {
      this.#wasInterrupted = true;
    });
  }

  async observe(leaseIds: readonly Int64[]): Promise<Observation> {
    const leases = packLeaseIds(leaseIds);
    const request = { usersVersion: this.#usersVersion, leases };
    const answer = await this.#asking(() =>
      this.#member.call(OBSERVE, request, { timeoutMs: OBSERVE_MAX_MS }),
    );
    if (answer.usersVersion !== this.#usersVersion) {
      this.#usersVersion = answer.usersVersion;
      this.#users = answer.users.map(toRow);
    }
    const { clusterId, formatVersion, revision, uptimeMs } = answer;
    const rows = { users: this.#users, leases: answer.leases.map(toRow) };
    return { clusterId, formatVersion, revision, uptimeMs, ...rows };
  }

  async leaseIds(): Promise<readonly Int64[]> {
    const { leases } = await this.#asking(() =>
      this.#member.call(LEASES, {}, { timeoutMs: LEASES_MAX_MS }),
    );
    return leases.map(({ ID }) => ID ?? 0);
  }

  async hash(revision: number): Promise<number | null> {
    return await this.#asking(async () => {
      try {
        return await askHash(this.#member, revision);
      } catch (error) {
        const cause = error instanceof CliError ? error.cause : null;
        if (isCallError(cause) && cause.code === RPC_CODE.OUT_OF_RANGE) {
          return null;
        }
        throw error;
      }
    });
  }

  watch(firstRevision: number): ChangeWatch {
    return new GrpcChangeWatch(this.#member, { firstRevision, signal: this.#signal });
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]();
  }

  async #asking<T>(ask: () => Promise<T>): Promise<T> {
    const answer = this.#wasInterrupted ? null : { value: await asking(ask) };
    if (answer === null || this.#wasInterrupted) {
      throw new SourceError(`the connection to ${this.#member.endpoint} was interrupted`);
    }
    return answer.value;
  }
}

function toRow({ key, value }: raft.v1.StateRow.$Properties): KeyValue {
  return { key: key ?? new Uint8Array(0), value: value ?? new Uint8Array(0) };
}

/**
 * Runs a request to the cluster. Errors that would end any other command become a SourceError,
 * after which the continuous backup tries again.
 */
async function asking<T>(ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    const kinds = [CliError, CertificateError, ConfigurationError, HostError];
    if (!(error instanceof Error && kinds.some((kind) => error instanceof kind))) {
      throw error;
    }
    if (isCallError(error.cause) && error.cause.metadata.get(CLOSED_SPACE_HEADER)[0] === "target") {
      throw new MirrorTargetError({ cause: error });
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
