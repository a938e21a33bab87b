import { rm } from "node:fs/promises";
import { join } from "node:path";
import { status as GRPC } from "@grpc/grpc-js";
import { onTestFinished } from "vitest";
import { KV } from "../../../src/gen/methods.ts";
import {
  AdminClient,
  AdminError,
  type AdminTarget,
  type NodeStatus,
} from "../../../src/operator/admin/admin-client.ts";
import { ClusterReconciler } from "../../../src/operator/reconcile/cluster-reconciler.ts";
import { HostError } from "../../../src/operator/crd/host-error.ts";
import {
  clusterFolder,
  LocalHost,
  readToken,
} from "../../../src/operator/local-host/local-host.ts";
import { LocalStore, nextVersion } from "../../../src/operator/local-host/local-store.ts";
import { endProcess } from "../../../src/operator/local-host/pod-process.ts";
import { type RaftClusterStatus, RECOVER_FROM } from "../../../src/operator/crd/api-types.ts";
import { formatRecoverFrom } from "../../../src/operator/crd/recovery-request.ts";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import { commandOf } from "../../support/programs.ts";
import { LedgerWriter, type Write } from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess, type RaftctlProcessOptions } from "../../support/raftctl-process.ts";
import { bytes, TestClient, type TestMethod, text } from "../server/grpc-client.ts";

const KEY = { namespace: "default", name: "it" };
const SIGNAL = new AbortController().signal;
/** Of a call and of a probe: on a busy machine a node is late, not gone. */
const PATIENCE_MS = 60_000;
const LOOK_EVERY_MS = 50;
/** After a timeout the next call gets twice as long, because the machine may be slow. */
const CALL_TIMEOUT_MS = 2000;
const CALL_TIMEOUT_MS_MAX = 30_000;

/** The operator died on purpose. */
class Killed extends Error {}

/** The longer a write takes, the more the machine has to do beside it, so the writer rests more. */
function restAfter({ outcome, sentMs, atMs }: Write): number {
  return outcome === "acknowledged" ? Math.min(1000, Math.max(50, 3 * (atMs - sentMs))) : 20;
}

/**
 * A local cluster whose operator runs in the test's own process instead of in `raftctl local up`,
 * and only during `operate`. An operator may die at a named point, and the next adopts the members.
 */
export class SteppedCluster {
  readonly #raftctl: RaftctlProcess;
  readonly #root: string;
  readonly #store: LocalStore;
  readonly events: string[] = [];
  /** The connection to the member that has answered last. */
  #client: TestClient | null = null;
  #connections = 0;
  #timeoutMs = CALL_TIMEOUT_MS;

  private constructor(raftctl: RaftctlProcess) {
    this.#raftctl = raftctl;
    this.#root = raftctl.root;
    this.#store = new LocalStore({ folder: clusterFolder(raftctl.root, KEY) });
  }

  static async create(options: RaftctlProcessOptions = {}): Promise<SteppedCluster> {
    const cluster = new SteppedCluster(await RaftctlProcess.create("", options));
    onTestFinished(() => cluster.#client?.close());
    return cluster;
  }

  /** Writes one key after another to whichever member answers. Each value is the key's number. */
  writer(): LedgerWriter {
    return new LedgerWriter(
      async ({ key, number }) => {
        const request = { key: bytes(key), value: bytes(String(number)) };
        const put = await this.#tryCall(KV.Put, request);
        return put === null ? "unknown" : "acknowledged";
      },
      { repeats: true, pauseMs: restAfter },
    );
  }

  /** Stops the writer, and returns the keys of its acknowledged writes that the cluster lacks. */
  async findLost(writer: LedgerWriter): Promise<readonly string[]> {
    // A writer that never got through would prove nothing.
    await poll("a write is acknowledged", () => writer.acknowledged.length > 0);
    return await writer.findLost(async ({ key, number }) => {
      const read = () => this.#tryCall(KV.Range, { key: bytes(key) });
      const { kvs } = await poll(`${key} is read`, read);
      return text(kvs[0]?.value) === String(number);
    });
  }

  /** Returns null if the call fails. The next call then goes to another member. */
  async #tryCall<Request, Response>(
    method: TestMethod<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response | null> {
    const addresses = this.#client === null ? await this.clientAddresses() : [];
    if (this.#client === null && addresses.length === 0) {
      return null;
    }
    this.#client ??= new TestClient(addresses[this.#connections++ % addresses.length]!);
    const client = this.#client;
    try {
      const response = await client.unary(method, request, { timeoutMs: this.#timeoutMs });
      this.#timeoutMs = CALL_TIMEOUT_MS;
      return response;
    } catch (error) {
      if (!(error instanceof Error && "code" in error)) {
        throw error;
      }
      if (this.#client === client) {
        const factor = error.code === GRPC.DEADLINE_EXCEEDED ? 2 : 1;
        this.#timeoutMs = Math.min(CALL_TIMEOUT_MS_MAX, factor * this.#timeoutMs);
        this.#client = null;
        client.close();
      }
      return null;
    }
  }

  setReplicas(replicas: number): Promise<void> {
    return this.apply({ replicas });
  }

  async apply(spec: Readonly<Record<string, unknown>>): Promise<void> {
    const result = parseManifest({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftCluster",
      metadata: KEY,
      spec: {
        resources: { limits: { memory: "256Mi" } },
        raft: { electionTicks: this.#raftctl.electionTicks },
        ...spec,
      },
    });
    if (result.kind === "invalid") {
      throw new Error(result.problems[0]?.message);
    }
    await this.#store.apply(result.manifest, Date.now(), SIGNAL);
  }

  /** Until the next `operate` the resource is only marked; volumes are retained. */
  async requestDeletion(): Promise<void> {
    await this.#store.requestDeletion(Date.now(), SIGNAL);
  }

  async wipeStatus(): Promise<void> {
    await this.#store.change((state) => {
      const { resource } = state;
      return resource === null ? state : { ...state, resource: { ...resource, status: {} } };
    }, SIGNAL);
  }

  async status(): Promise<RaftClusterStatus> {
    return (await this.#store.read()).resource?.status ?? {};
  }

  /** Client addresses of the pods that exist. */
  async clientAddresses(): Promise<readonly string[]> {
    const { pods, ports } = await this.#store.read();
    return pods.flatMap(({ ordinal }) => {
      const port = ports[ordinal]?.client;
      return port === undefined ? [] : [`127.0.0.1:${port}`];
    });
  }

  /** Pids of the node processes by ordinal. */
  async pids(): Promise<Readonly<Record<number, number | undefined>>> {
    const { pods } = await this.#store.read();
    return Object.fromEntries(pods.map(({ ordinal, process }) => [ordinal, process?.pid]));
  }

  /**
   * Hands leadership to the node at this ordinal, as a person may by the admin port: again where it
   * is refused for now.
   */
  async transferLeadership(ordinal: number): Promise<void> {
    await eventually(() => this.#transferLeadership(ordinal));
  }

  async #transferLeadership(ordinal: number): Promise<void> {
    const { members = [], leader } = await this.status();
    const place = members.find(({ podName }) => podName === leader?.podName)?.ordinal ?? 0;
    const nodeId = Number(members.find((member) => member.ordinal === ordinal)?.nodeID);
    const target = await this.#targetAt(place);
    const status = await this.#nodeAt(place);
    const configurationIndex = status.state === "Assigned" ? (status.configurationIndex ?? 0) : 0;
    const options = { deadlineMs: PATIENCE_MS, signal: SIGNAL };
    await new AdminClient().transferLeadership(target, { configurationIndex, nodeId }, options);
  }

  async #targetAt(ordinal: number): Promise<AdminTarget> {
    const { ports } = await this.#store.read();
    const token = await readToken(clusterFolder(this.#root, KEY));
    return { address: `127.0.0.1:${ports[ordinal]?.admin ?? 0}`, token: token ?? "" };
  }

  async #nodeAt(ordinal: number): Promise<NodeStatus> {
    const options = { deadlineMs: PATIENCE_MS, signal: SIGNAL };
    return await new AdminClient().status(await this.#targetAt(ordinal), options);
  }

  async #isLeading(ordinal: number): Promise<boolean> {
    const node = await this.#nodeAt(ordinal);
    return node.state === "Assigned" && node.leading;
  }

  /** The ordinal of the member that leads now, whatever the status says. */
  async leaderOrdinal(): Promise<number> {
    return await eventually(async () => {
      for (const { ordinal } of (await this.status()).members ?? []) {
        if (await this.#isLeading(ordinal)) {
          return ordinal;
        }
      }
      throw new Error("nobody leads");
    });
  }

  /** Does what `raftctl recover --down` does for all others, once the survivor leads nobody. */
  async requestRecovery(ordinal: number): Promise<void> {
    await eventually(async () => {
      if (await this.#isLeading(ordinal)) {
        throw new Error("it still leads");
      }
    });
    const { storeId } = await this.#nodeAt(ordinal);
    const { clusterID: clusterId = "", members = [] } = await this.status();
    const podName = `${KEY.name}-${ordinal}`;
    // A recovery also has to account for the pods without a member that lie between the others.
    const { pods } = await this.#store.read();
    const down = [...new Set([...members, ...pods].map((one) => one.ordinal))]
      .filter((other) => other !== ordinal)
      .map((other) => `${KEY.name}-${other}`);
    const request = { clusterId, podName, storeId, keepsRevision: false, down };
    const annotations = { [RECOVER_FROM]: formatRecoverFrom(request) };
    await this.#store.change((state) => {
      const { resource } = state;
      return resource === null
        ? state
        : { ...state, resource: nextVersion(resource, { annotations }) };
    }, SIGNAL);
  }

  /** A machine's disk is gone: the process dies with its volume. */
  async loseVolume(ordinal: number): Promise<void> {
    const { pods } = await this.#store.read();
    const process = pods.find((pod) => pod.ordinal === ordinal)?.process ?? null;
    this.#raftctl.allowExits(`${KEY.name}-${ordinal}`);
    if (process !== null) {
      await endProcess(process, 0);
    }
    const volumes = join(clusterFolder(this.#root, KEY), "volumes");
    await rm(join(volumes, String(ordinal)), { recursive: true });
  }

  /**
   * One life of an operator: until the cluster is Ready with its present spec, or suspended, or
   * gone, or it dies at the point. True: it died.
   */
  async operate(dieAt: string | null = null): Promise<boolean> {
    const host = this.#makeHost();
    await host.open(SIGNAL);
    const reconciler = new ClusterReconciler(
      {
        defaultImage: "local",
        progressRequeueMs: LOOK_EVERY_MS,
        adminDeadlineMs: PATIENCE_MS,
        leaderDeadlineMs: PATIENCE_MS,
        // Each operator goes on until the status says Ready, so a lost volume must show at once.
        transientMs: 0,
      },
      {
        host,
        admin: new AdminClient(),
        logger: SILENT_LOGGER,
        now: Date.now,
        newClusterId: () => crypto.randomUUID(),
        crashPoint: (name) => {
          if (name === dieAt) {
            throw new Killed(name);
          }
        },
      },
    );
    /** What the host or a node refuses is tried again, as every operator does. */
    const reconcile = async (): Promise<Error | null> => {
      try {
        await reconciler.reconcile(KEY, SIGNAL);
        return null;
      } catch (error) {
        if (error instanceof HostError || error instanceof AdminError) {
          return error;
        }
        throw error;
      }
    };
    let last = "";
    const isDone = async (): Promise<boolean> => {
      const failure = await reconcile();
      const status = await this.#unready();
      last = `; last failure: ${failure?.message}; status: ${JSON.stringify(status, null, 1)}`;
      return status === null;
    };
    try {
      await poll("the cluster is Ready", isDone, { everyMs: LOOK_EVERY_MS, explain: () => last });
      return false;
    } catch (error) {
      if (error instanceof Killed) {
        return true;
      }
      throw error;
    } finally {
      await host.close({ processes: "leave", graceMs: 0 });
    }
  }

  /**
   * The status where it is not Ready for the present spec; null where it is, or where the cluster
   * is suspended or gone.
   */
  async #unready(): Promise<RaftClusterStatus | null> {
    const { resource } = await this.#store.read();
    if (resource === null) {
      return null;
    }
    const { status = {} } = resource;
    const ready = status.conditions?.find(({ type }) => type === "Ready");
    const isCurrent = status.observedGeneration === resource.metadata.generation;
    const isAsleep = status.phase === "Suspended" && status.replicas === 0;
    return (ready?.status === "True" || isAsleep) && isCurrent ? null : status;
  }

  #makeHost(): LocalHost {
    return new LocalHost(
      {
        root: this.#root,
        key: KEY,
        nodeCommand: commandOf("raft-node"),
        nodeEnvironment: {},
        readyDeadlineMs: PATIENCE_MS,
      },
      {
        clock: new SystemClock(),
        logger: SILENT_LOGGER,
        changed: () => undefined,
        event: ({ reason, message }) => {
          this.events.push(`${reason}: ${message}`);
        },
      },
    );
  }
}
