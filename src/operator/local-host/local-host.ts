import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { formatAdmission, parseAdmission } from "../crd/admission.ts";
import type { AdmissionChange } from "../facts/admission-host.ts";
import { FINALIZER, RECOVER_FROM } from "../crd/api-types.ts";
import type { RaftCluster, RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { retainedOf } from "../crd/retention.ts";
import type {
  Host,
  HostObservation,
  PodObservation,
  SharedFiles,
  WorkloadObservation,
  WorkloadRequest,
} from "../facts/host.ts";
import type { Look } from "../facts/look.ts";
import type { ClusterKey } from "../crd/names.ts";
import { ABANDONED_KEY, ADMISSION_KEY } from "../crd/names.ts";
import {
  changeAbandoned,
  isWronglyAbandoned,
  parseAbandoned,
} from "../facts/abandoned-clusters.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { FileLock } from "./file-lock.ts";
import { certificateFolder, LocalCertificates } from "./local-certificates.ts";
import { LocalStore, nextVersion } from "./local-store.ts";
import { LocalPods } from "./local-pods.ts";
import type { LocalState, LocalTemplate, PodRecord } from "./local-store.ts";
import { buildTemplate, unhashedArguments } from "./local-template.ts";
import { LocalVolumes } from "./local-volumes.ts";
import { claimedPorts } from "./port-claims.ts";
import { choosePorts } from "./ports.ts";
import { probeReadiness } from "./readiness-probe.ts";
import { isInTheWay } from "./retained-in-the-way.ts";
import { errorCode } from "../../utils/thrown.ts";

const RESTORE_GRACE_MS = 5000;

export const TOKEN_FILE = "admin-token";

export interface LocalHostOptions {
  /** The folder of all local clusters, with one folder for each. */
  readonly root: string;
  readonly key: ClusterKey;
  /**
   * The program and first arguments of a node process, such as the paths of Node.js and
   * raft-node.js.
   */
  readonly nodeCommand: readonly [string, ...string[]];
  readonly nodeEnvironment: Readonly<Record<string, string>>;
  readonly readyDeadlineMs?: number;
  /**
   * The preferred client port of the first member; each further member uses the port two higher.
   * Members use other ports if these are taken. Default: any free ports.
   */
  readonly clientPortFirst?: number | null;
}

export interface LocalHostDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when a change should trigger a reconcile. */
  readonly changed: () => void;
  readonly event: (event: ClusterEvent) => void;
}

const READY_REASON = "MembersReady";
/**
 * Events with these reasons are suppressed during startup, because every cluster goes through these
 * states while its processes start. A process that fails to start is reported when it exits.
 */
const STARTING_REASONS: ReadonlySet<string> = new Set([
  "AdminUnreachable",
  "AllMembersHealthy",
  "MembersUnhealthy",
  "NoLeader",
  "QuorumLost",
]);
const STARTING_MAX_MS = 60_000;

/** The folder of one local cluster. */
export function clusterFolder(root: string, key: ClusterKey): string {
  return join(resolve(root), key.namespace, key.name);
}

/**
 * Runs one Raft cluster on this machine without Kubernetes, with child processes as pods and
 * folders as volumes. The RaftCluster, its status and everything needed after a crash are in one
 * state file. An open instance holds a file lock on the cluster, so only one program owns its
 * processes.
 */
export class LocalHost implements Host {
  readonly certificates: LocalCertificates;
  readonly #options: Required<LocalHostOptions>;
  readonly #dependencies: LocalHostDependencies;
  readonly #folder: string;
  readonly #tokenFile: string;
  readonly #store: LocalStore;
  readonly #volumes: LocalVolumes;
  readonly #runLock: FileLock;
  readonly #pods: LocalPods;
  #startingUntilMs = 0;

  constructor(options: LocalHostOptions, dependencies: LocalHostDependencies) {
    this.#options = { readyDeadlineMs: 1000, clientPortFirst: null, ...options };
    this.#dependencies = dependencies;
    this.#folder = clusterFolder(options.root, options.key);
    this.certificates = new LocalCertificates({ folder: this.#folder });
    this.#tokenFile = join(this.#folder, TOKEN_FILE);
    this.#store = new LocalStore({ folder: this.#folder });
    this.#volumes = localVolumes(this.#folder);
    this.#runLock = runLock(this.#folder);
    this.#pods = new LocalPods(
      {
        clusterName: options.key.name,
        logFolder: logFolder(this.#folder),
        tokenFile: this.#tokenFile,
        certificateFolder: certificateFolder(this.#folder),
        nodeCommand: options.nodeCommand,
        nodeEnvironment: options.nodeEnvironment,
      },
      {
        ...dependencies,
        store: this.#store,
        volumes: this.#volumes,
        portsElsewhere: async () => new Set((await this.#portsElsewhere()).keys()),
      },
    );
  }

  /**
   * Takes control of the local cluster: adopts the node processes that an earlier run of this
   * program left running, ends those that the state file does not list, and starts a process for
   * each member that then has none.
   *
   * @throws HostError UNAVAILABLE if another process runs this cluster.
   */
  async open(signal: AbortSignal): Promise<void> {
    this.#startingUntilMs = this.#dependencies.clock.now() + STARTING_MAX_MS;
    await this.#runLock.acquire({ waitMs: 0, signal });
    await this.#volumes.clean();
    await this.#pods.takeOver(signal);
  }

  /**
   * Gives up control of the local cluster, and is idempotent. With `stop`, every node process is
   * stopped first. With `leave`, the processes keep running for the next run of this program to
   * adopt.
   */
  async close(options: {
    readonly processes: "stop" | "leave";
    readonly graceMs: number;
  }): Promise<void> {
    await this.#pods.close(options);
    await this.#runLock.release();
  }

  /** Whether the state file contains a RaftCluster resource. */
  async exists(): Promise<boolean> {
    return (await this.#store.read()).resource !== null;
  }

  /** Whether the cluster still has any volumes with data. */
  async hasVolumes(): Promise<boolean> {
    return hasVolumes(this.#folder, this.#options.key);
  }

  observe(key: ClusterKey, signal: AbortSignal): Promise<HostObservation | null> {
    return this.#observe(key, { movesVolumes: true, signal });
  }

  /** Observes the cluster without changing anything, which is safe during a reconcile. */
  async peek(signal: AbortSignal): Promise<Look | null> {
    const seen = await this.#observe(this.#options.key, { movesVolumes: false, signal });
    if (seen === null) {
      return null;
    }
    const certificates =
      seen.cluster.status?.tls === undefined ? null : await this.certificates.read();
    return { ...seen, ...(await this.sharedFiles()), certificates };
  }

  async #observe(
    key: ClusterKey,
    { movesVolumes, signal }: { readonly movesVolumes: boolean; readonly signal: AbortSignal },
  ): Promise<HostObservation | null> {
    // Note which pods (node processes) are being stopped on purpose before reading the state file.
    // In the other order, a pod that finishes stopping between the two steps would still be in the
    // state that was read, and would look as if it had died by itself.
    const leaving = this.#pods.leaving();
    const state = await this.#store.read();
    const { resource } = state;
    if (!this.#isOurs(key) || resource === null) {
      return null;
    }
    if (movesVolumes) {
      await this.#setAside(resource, state);
    }
    const pods = await Promise.all(
      state.pods.map((record) =>
        this.#observePod(state, record, { isLeaving: leaving.has(record.uid), signal }),
      ),
    );
    return {
      cluster: resource,
      // A local cluster is always deleted together with its processes. It has no equivalent of
      // `kubectl delete --cascade=orphan`.
      orphaned: false,
      isCurrent: null,
      securesByDefault: false,
      makesBackups: false,
      setsVolumesAside: true,
      workload: this.#observeWorkload(state, resource),
      scaleCommand: `raftctl local scale ${key.name} --namespace ${key.namespace} --dir ${resolve(this.#options.root)} --replicas N`,
      authCommand: `raftctl local up --dir ${resolve(this.#options.root)} -f FILE, with another spec.auth.mode in the file`,
      pods: pods.flatMap((pod) => (pod === null ? [] : [pod])),
      volumes: await this.#volumes.list(resource.metadata.name),
    };
  }

  async ensure(
    cluster: RaftCluster,
    { size, image, observedSize, beforeCreation }: WorkloadRequest,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#ensureToken();
    await beforeCreation?.();
    const template = buildTemplate(cluster);
    await this.#store.change(async (state) => {
      requireSame(state, cluster);
      const before = state.workload?.size ?? null;
      if (before !== observedSize && before !== size) {
        throw new HostError(
          `${cluster.metadata.name} was scaled meanwhile: ${before ?? 0} pods, ${observedSize ?? 0} were expected`,
          { code: "CONFLICT" },
        );
      }
      const ports = await this.#addPorts(state.ports, size);
      const same =
        before === size &&
        state.workload?.image === image &&
        state.workload.template.hash === template.hash &&
        ports === state.ports;
      return same ? state : { ...state, ports, workload: { size, image, template } };
    }, signal);
    await this.#pods.stopFrom(size, graceMsOf(cluster));
    await this.#pods.start(signal);
  }

  async addFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    await this.#changeResource(cluster, signal, (resource) =>
      nextVersion(resource, {
        finalizers: [...new Set([...(resource.metadata.finalizers ?? []), FINALIZER])],
      }),
    );
  }

  async removeFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    await this.#changeResource(cluster, signal, (resource) => {
      const finalizers = (resource.metadata.finalizers ?? []).filter((name) => name !== FINALIZER);
      const isGone = finalizers.length === 0 && resource.metadata.deletionTimestamp !== undefined;
      return isGone ? null : nextVersion(resource, { finalizers });
    });
  }

  async setAbandoned(
    _cluster: RaftCluster,
    abandoned: Parameters<Host["setAbandoned"]>[1],
  ): Promise<void> {
    const path = join(this.#folder, ABANDONED_KEY);
    const before = (await readIfThere(path)) ?? "";
    await writeDurably(path, changeAbandoned(before, abandoned), 0o600);
  }

  /**
   * Removes a cluster id that was wrongly listed as abandoned (replaced by a recovery from lost
   * quorum), and returns whether it did. Only the program that holds the cluster's file lock writes
   * that list, so it cannot change meanwhile.
   */
  async clearWrongAbandonment(cluster: RaftCluster, clusterId: string): Promise<boolean> {
    const { abandonedClusterIds } = await this.sharedFiles();
    const fresh = requireSame(await this.#store.read(), cluster);
    const isWrong = abandonedClusterIds.includes(clusterId) && isWronglyAbandoned(fresh, clusterId);
    if (isWrong) {
      await this.setAbandoned(cluster, { clusterId, isOver: true });
    }
    return isWrong;
  }

  async forgetRecoveryRequest(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    await this.#changeResource(cluster, signal, (resource) => {
      const { [RECOVER_FROM]: _done, ...annotations } = resource.metadata.annotations ?? {};
      return nextVersion(resource, { annotations });
    });
  }

  async deleteWorkload(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    await this.#store.change((state) => {
      requireSame(state, cluster);
      return state.workload === null ? state : { ...state, workload: null };
    }, signal);
    await this.#pods.stopFrom(0, graceMsOf(cluster));
  }

  async deleteVolume(
    _cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { pods } = await this.#store.read();
    if (pods.some((pod) => pod.volumeUid === volume.uid)) {
      throw new HostError(`volume ${volume.ordinal} cannot be deleted while its process exists`, {
        code: "UNAVAILABLE",
        retryAfterMs: 200,
      });
    }
    signal.throwIfAborted();
    await this.#volumes.delete(volume);
  }

  async discardVolume(
    cluster: RaftCluster,
    { ordinal, uid }: Parameters<Host["discardVolume"]>[1],
    signal: AbortSignal,
  ): Promise<void> {
    const { pods } = await this.#store.read();
    signal.throwIfAborted();
    const user = pods.find(({ volumeUid }) => volumeUid === uid);
    const discard = async (): Promise<void> => {
      if (cluster.spec.storage.retentionPolicy.whenScaled === "Delete") {
        await this.#volumes.delete({ ordinal, uid });
      } else if ((await this.#volumes.uid(ordinal)) === uid) {
        await this.#keepVolume({ ordinal, uid });
      }
    };
    if (user === undefined) {
      await discard();
    } else {
      this.#pods.stop(user.uid, graceMsOf(cluster), discard);
    }
  }

  /**
   * Always returns null, because backups of a local cluster are made with raftctl and are not
   * recorded anywhere.
   */
  latestBackup(): Promise<null> {
    return Promise.resolve(null);
  }

  /**
   * Always rejects, and the operator never calls it. A local volume is a folder without a size, and
   * a node gets its disk limit when it starts.
   */
  resizeVolume(_cluster: RaftCluster, { ordinal }: { readonly ordinal: number }): Promise<void> {
    return Promise.reject(
      new HostError(`the volume ${ordinal} is a folder, which has no size`, {
        code: "INVALID",
        what: "spec.storage.size",
      }),
    );
  }

  async deletePod(
    cluster: RaftCluster,
    pod: { readonly ordinal: number; readonly uid: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { pods } = await this.#store.read();
    signal.throwIfAborted();
    if (pods.some(({ uid }) => uid === pod.uid)) {
      this.#pods.stop(pod.uid, graceMsOf(cluster));
    }
  }

  async writeStatus(
    cluster: RaftCluster,
    status: RaftClusterStatus,
    signal: AbortSignal,
  ): Promise<RaftCluster> {
    const resource = await this.#changeResource(cluster, signal, (before) => ({
      ...nextVersion(before),
      status,
    }));
    if (resource === null) {
      throw new HostError("the resource is gone", { code: "NOT_FOUND", what: "resource" });
    }
    return resource;
  }

  recordEvent(_cluster: RaftCluster, event: ClusterEvent): void {
    const { clock } = this.#dependencies;
    const isStarting = clock.now() < this.#startingUntilMs;
    if (event.reason === READY_REASON) {
      this.#startingUntilMs = 0;
    }
    if (isStarting && STARTING_REASONS.has(event.reason)) {
      return;
    }
    this.#dependencies.event(event);
  }

  async sharedFiles(): Promise<SharedFiles> {
    const list = await readIfThere(join(this.#folder, ABANDONED_KEY));
    const { deleted } = await this.#store.read();
    const admission = parseAdmission((await readIfThere(join(this.#folder, ADMISSION_KEY))) ?? "");
    return {
      ...(admission && { admission }),
      ...(deleted === undefined ? {} : { retained: retainedOf(deleted.status) }),
      adminToken: await readToken(this.#folder),
      abandonedClusterIds: parseAbandoned(list ?? ""),
    };
  }

  /** Only the program that holds the cluster's file lock writes the record. */
  async changeAdmission(change: AdmissionChange): Promise<void> {
    const { admission, adminToken } = await this.sharedFiles();
    const next = change(admission);
    if (adminToken !== null && next !== undefined && !isDeepStrictEqual(next, admission)) {
      await writeDurably(join(this.#folder, ADMISSION_KEY), formatAdmission(next), 0o600);
    }
  }

  #portsElsewhere(): Promise<ReadonlyMap<number, string>> {
    return claimedPorts(this.#options.root, this.#folder);
  }

  /**
   * Returns the ports of a local cluster's members, after choosing ports for each member number
   * (ordinal) below the cluster size `size` that has none yet. Returns the object `before` itself
   * if no member needed any.
   */
  async #addPorts(before: LocalState["ports"], size: number): Promise<LocalState["ports"]> {
    const missing = Array.from({ length: size }, (_, ordinal) => ordinal).filter(
      (ordinal) => before[ordinal] === undefined,
    );
    if (missing.length === 0) {
      return before;
    }
    const elsewhere = await this.#portsElsewhere();
    let ports = before;
    for (const ordinal of missing) {
      const own = Object.values(ports).flatMap((set) => Object.values(set));
      const first = this.#options.clientPortFirst;
      const client = first === null ? null : first + 2 * ordinal;
      const taken = new Set([...own, ...elsewhere.keys()]);
      const chosen = await choosePorts({ taken, client });
      if (client !== null && chosen.client !== client) {
        const cluster = elsewhere.get(client);
        const holder = cluster === undefined ? "another program" : `the cluster ${cluster}`;
        this.#dependencies.event({
          type: "Normal",
          reason: "PortTaken",
          action: "Ensure",
          message: `${holder} uses 127.0.0.1:${client}: ${this.#options.key.name}-${ordinal} serves clients at 127.0.0.1:${chosen.client}`,
        });
      }
      ports = { ...ports, [ordinal]: chosen };
    }
    return ports;
  }

  /** Renames the retained volumes of removed members before new ones get their ordinals. */
  async #setAside(cluster: RaftCluster, { pods, workload }: LocalState): Promise<void> {
    if (cluster.status?.operation === undefined) {
      return;
    }
    for (const volume of await this.#volumes.list(cluster.metadata.name)) {
      const isUsed = pods.some(({ ordinal }) => ordinal === volume.ordinal);
      if (!isUsed && isInTheWay(volume, cluster, workload?.size)) {
        await this.#keepVolume(volume);
      }
    }
  }

  async #keepVolume({
    ordinal,
    uid,
  }: {
    readonly ordinal: number;
    readonly uid: string;
  }): Promise<void> {
    const path = await this.#volumes.setAside({ ordinal, uid });
    this.#dependencies.event({
      type: "Normal",
      reason: "VolumeSetAside",
      action: "Observe",
      message: `the volume of an earlier ${this.#options.key.name}-${ordinal} is kept in ${path}`,
    });
  }

  #observeWorkload({ workload }: LocalState, resource: RaftCluster): WorkloadObservation | null {
    return workload === null
      ? null
      : {
          size: workload.size,
          // On Kubernetes, the operator may move members to higher ordinals (pod numbers) after a
          // recovery from lost quorum. Null turns that off for local clusters: a member's client
          // port follows from its ordinal, and the member that survives the recovery should keep
          // its port.
          firstOrdinal: null,
          image: workload.image,
          upToDate: workload.template.hash === buildTemplate(resource).hash,
          // Certificate files that a deleted cluster has left in this folder count as having
          // certificates too, because its retained volumes may belong to nodes that still require
          // TLS.
          hasCertificates: workload.template.hasCertificates === true || this.certificates.exist(),
          version: null,
          nodeImages: null,
          terminating: false,
          whereToAsk: null,
          whyPodIsMissing: null,
          needsRepair: false,
          changedByHand: null,
        };
  }

  #isOurs({ namespace, name }: ClusterKey): boolean {
    const { key } = this.#options;
    return key.namespace === namespace && key.name === name;
  }

  async #changeResource(
    seen: RaftCluster,
    signal: AbortSignal,
    change: (resource: RaftCluster) => RaftCluster | null,
  ): Promise<RaftCluster | null> {
    const { resource } = await this.#store.change((state) => {
      const before = requireSame(state, seen);
      if (before.metadata.resourceVersion !== seen.metadata.resourceVersion) {
        throw new HostError(
          `${seen.metadata.name} was changed meanwhile: version ${before.metadata.resourceVersion}, expected ${seen.metadata.resourceVersion}`,
          { code: "CONFLICT" },
        );
      }
      return { ...state, resource: change(before) };
    }, signal);
    return resource;
  }

  async #ensureToken(): Promise<void> {
    if ((await readToken(this.#folder)) === null) {
      await writeDurably(this.#tokenFile, `${randomBytes(32).toString("hex")}\n`, 0o600);
    }
  }

  #rescueOf(ordinal: number): PodObservation["rescue"] {
    const { root, key } = this.#options;
    return {
      read: `raftctl member read ${key.name}-${ordinal} --cluster ${key.name} --namespace ${key.namespace} --dir ${resolve(root)}`,
      replace: `raftctl member replace ${key.name}-${ordinal} --namespace ${key.namespace} --dir ${resolve(root)}`,
    };
  }

  async #observePod(
    state: LocalState,
    record: PodRecord,
    { isLeaving, signal }: { readonly isLeaving: boolean; readonly signal: AbortSignal },
  ): Promise<PodObservation | null> {
    const ports = state.ports[record.ordinal];
    const process = this.#pods.processOf(record.uid);
    if (ports === undefined) {
      return null;
    }
    const running = process?.running ?? false;
    const { exitCode: code = null, problem: reason = "" } = process?.failure ?? {};
    const { template } = state.workload ?? record;
    const runsOther = this.#pods.runsOldModule(state, record.uid);
    const upToDate = record.template.hash === template.hash && !runsOther;
    return {
      ordinal: record.ordinal,
      name: `${this.#options.key.name}-${record.ordinal}`,
      uid: record.uid,
      running,
      terminating: isLeaving,
      createdAt: null,
      termination: null,
      runsSince: process?.runsSince ?? null,
      machine: null,
      hasBetterMachine: null,
      peerFoundAt: null,
      ready:
        running &&
        (await probeReadiness({
          port: ports.http,
          deadlineMs: this.#options.readyDeadlineMs,
          signal,
        })),
      restarts: process?.restarts ?? record.restarts,
      ...(code === null ? {} : { lastExit: { code, reason } }),
      problem: process === null ? "it is not started" : process.problem,
      adminAddress: `127.0.0.1:${ports.admin}`,
      peerAddress: `127.0.0.1:${ports.peer}`,
      rescue: this.#rescueOf(record.ordinal),
      upToDate,
      outdatedBy: upToDate ? null : runsOther ? "spec" : outdatedBy(record.template, template),
    };
  }
}

/** Returns the folder with the logs of a local cluster's nodes, one file for each node. */
export function logFolder(folder: string): string {
  return join(folder, "logs");
}

/** Returns the file lock that a program holds while it runs the local cluster in this folder. */
export function runLock(folder: string): FileLock {
  return new FileLock({
    folder: join(folder, "run.lock"),
    what: `running the cluster in ${folder}`,
  });
}

/** True if any data of the cluster in this folder is left. */
export async function hasVolumes(folder: string, { name }: ClusterKey): Promise<boolean> {
  return (await localVolumes(folder).list(name)).length > 0;
}

/** Returns the volumes (one data folder for each member) of the local cluster in this folder. */
export function localVolumes(folder: string): LocalVolumes {
  return new LocalVolumes({ folder: volumesFolder(folder) });
}

function volumesFolder(folder: string): string {
  return join(folder, "volumes");
}

/** Returns the admin token of the local cluster in this folder, or null if there is none yet. */
export async function readToken(folder: string): Promise<string | null> {
  return (await readIfThere(join(folder, TOKEN_FILE)))?.trim() ?? null;
}

/** Returns the text of a file, or null if it does not exist. */
export async function readIfThere(path: string): Promise<string | null> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw error;
  }
}

/**
 * Returns the stored resource, after checking that it is still the one that the caller has seen.
 *
 * @throws HostError NOT_FOUND if the resource is gone, CONFLICT if another resource has its name
 * now.
 */
function requireSame(state: LocalState, seen: RaftCluster): RaftCluster {
  const { resource } = state;
  if (resource === null) {
    throw new HostError(`${seen.metadata.name} is gone`, { code: "NOT_FOUND", what: "resource" });
  }
  if (resource.metadata.uid !== seen.metadata.uid) {
    throw new HostError(`${seen.metadata.name} was deleted and created again meanwhile`, {
      code: "CONFLICT",
    });
  }
  return resource;
}

function outdatedBy(has: LocalTemplate, wanted: LocalTemplate): "spec" | "operatorDefaults" {
  const isSame =
    has.inputHash === wanted.inputHash && unhashedArguments(has) === unhashedArguments(wanted);
  return isSame ? "operatorDefaults" : "spec";
}

/** Nobody is served while a restore stops the old members, so it does not wait long for one. */
function graceMsOf({ spec, status }: RaftCluster): number {
  const graceMs = spec.terminationGracePeriodSeconds * 1000;
  return status?.restore?.phase === "Stopping" ? Math.min(graceMs, RESTORE_GRACE_MS) : graceMs;
}
