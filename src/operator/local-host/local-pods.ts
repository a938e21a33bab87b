import type { ClusterEvent } from "../crd/api-types.ts";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { dataFolderArgument, nodeArguments } from "../crd/node-arguments.ts";
import type {
  LocalState,
  LocalStore,
  PodFailure,
  PodRecord,
  StartedModule,
} from "./local-store.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { trimLogs } from "./log-file.ts";
import { moduleToStart, runsOldModule } from "./module-rollout.ts";
import { PodProcess, endProcess } from "./pod-process.ts";
import { freePorts } from "./ports.ts";
import type { PortSet } from "./ports.ts";
import { findByArgument, isRunning } from "./process-identity.ts";

export interface LocalPodsOptions {
  readonly clusterName: string;
  readonly logFolder: string;
  readonly tokenFile: string;
  readonly certificateFolder: string;
  readonly nodeCommand: readonly [string, ...string[]];
  readonly nodeEnvironment: Readonly<Record<string, string>>;
}

export interface LocalPodsDependencies {
  readonly store: LocalStore;
  readonly volumes: LocalVolumes;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly event: (event: ClusterEvent) => void;
  readonly changed: () => void;
  /** Ports that are reserved by other clusters. */
  readonly portsElsewhere: () => Promise<ReadonlySet<number>>;
}

/**
 * How long a stray node process, which the state file does not list, gets between SIGTERM and
 * SIGKILL.
 */
const ORPHAN_GRACE_MS = 5000;
const TRIM_LOGS_EVERY_MS = 60_000;

/**
 * Manages the node processes of one local cluster. Each process stands in for a Kubernetes pod, and
 * they are numbered from 0 up to the requested size. Each is recorded in the state file before
 * anything relies on it.
 */
export class LocalPods {
  readonly #options: LocalPodsOptions;
  readonly #dependencies: LocalPodsDependencies;
  readonly #store: LocalStore;
  readonly #volumes: LocalVolumes;
  /** The process of each pod, keyed by the pod's uid. */
  readonly #processes = new Map<string, PodProcess>();
  /** The module of each pod whose process has been started or adopted, keyed by the pod's uid. */
  readonly #modules = new Map<string, StartedModule | undefined>();
  /**
   * The uids of the pods (node processes) that are being stopped on purpose. A pod stays here until
   * its entry in the state file is deleted, which happens after its process has ended.
   */
  readonly #leaving = new Set<string>();
  readonly #closing = new AbortController();
  /**
   * Background tasks, which `close` waits for. Each pod has at most one that stops it and one that
   * writes its entry in the state file.
   */
  readonly #background = new Set<Promise<void>>();
  #trimming: Disposable | null = null;

  constructor(options: LocalPodsOptions, dependencies: LocalPodsDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#store = dependencies.store;
    this.#volumes = dependencies.volumes;
  }

  /**
   * Takes control of the local cluster's node processes when this program starts. It adopts the
   * processes that an earlier run left running, ends those that the state file does not list, and
   * starts a process for each pod that then has none.
   */
  async takeOver(signal: AbortSignal): Promise<void> {
    this.#trimming = this.#dependencies.clock.every(TRIM_LOGS_EVERY_MS, () => {
      this.#inBackground(trimLogs(this.#options.logFolder), "logs could not be trimmed");
    });
    const state = await this.#store.read();
    const kept = await this.#adoptProcesses(state);
    await this.#endOrphans(state, kept);
    const { resource } = await this.#store.change((before) => {
      const size = before.workload?.size ?? 0;
      const pods = before.pods.filter(({ ordinal }) => ordinal < size);
      return pods.length === before.pods.length ? before : { ...before, pods };
    }, signal);
    // Start the node processes that are not running, unless the RaftCluster is gone or is being
    // deleted.
    if (resource !== null && resource.metadata.deletionTimestamp === undefined) {
      await this.start(signal);
    }
  }

  /** Returns the process of the pod with this uid, or null if this instance runs none for it. */
  processOf(uid: string): PodProcess | null {
    return this.#processes.get(uid) ?? null;
  }

  /** Returns true if the pod must restart because the cluster has got another module. */
  runsOldModule(state: LocalState, uid: string): boolean {
    return this.#modules.has(uid) && runsOldModule(state, this.#modules.get(uid));
  }

  /**
   * Returns the uids of the pods (node processes of a local cluster) that are being stopped on
   * purpose right now.
   */
  leaving(): ReadonlySet<string> {
    return new Set(this.#leaving);
  }

  /**
   * Resumes supervising the node processes that the state file lists, if they still run, are still
   * wanted and use the same volume. Returns the uids of their pods.
   */
  async #adoptProcesses(state: LocalState): Promise<ReadonlySet<string>> {
    const kept = new Set<string>();
    for (const record of state.pods) {
      const volumeUid = await this.#volumes.uid(record.ordinal);
      const wanted = state.workload !== null && record.ordinal < state.workload.size;
      if (
        wanted &&
        record.process !== null &&
        isRunning(record.process) &&
        volumeUid === record.volumeUid
      ) {
        this.#modules.set(record.uid, record.module);
        this.#makeProcess(record).adopt(record.process);
        kept.add(record.uid);
      }
    }
    return kept;
  }

  /**
   * Stops the processes that use a volume of this cluster but that this program does not supervise.
   * Either the program that started them was killed before it recorded the pid, or their pod is no
   * longer wanted.
   */
  async #endOrphans(state: LocalState, kept: ReadonlySet<string>): Promise<void> {
    const adopted = new Set(
      state.pods.flatMap((pod) => (kept.has(pod.uid) ? [pod.process?.pid] : [])),
    );
    const ordinals = new Set([
      ...state.pods.map(({ ordinal }) => ordinal),
      ...(await this.#volumes.list(this.#options.clusterName)).map(({ ordinal }) => ordinal),
    ]);
    const orphans = [...ordinals]
      .flatMap((ordinal) => findByArgument(dataFolderArgument(this.#volumes.dataFolder(ordinal))))
      .filter(({ pid }) => !adopted.has(pid));
    for (const orphan of orphans) {
      this.#dependencies.logger.warn("stopping a process that belongs to no pod", {
        pid: orphan.pid,
      });
    }
    await Promise.all(orphans.map((orphan) => endProcess(orphan, ORPHAN_GRACE_MS)));
  }

  /** Starts a process for every pod that has none, and creates missing pods. */
  async start(signal: AbortSignal): Promise<void> {
    if (this.#closing.signal.aborted) {
      return;
    }
    const { workload } = await this.#store.read();
    const uids: string[] = [];
    for (let ordinal = 0; ordinal < (workload?.size ?? 0); ordinal += 1) {
      uids.push(await this.#volumes.ensure(ordinal));
    }
    const state = await this.#store.change((before) => addPods(before, uids), signal);
    for (const record of state.pods) {
      if (!this.#processes.has(record.uid) && record.ordinal < (state.workload?.size ?? 0)) {
        this.#makeProcess(record).start();
      }
    }
  }

  #makeProcess(record: PodRecord): PodProcess {
    const podName = `${this.#options.clusterName}-${record.ordinal}`;
    // The failure of an earlier module is not recorded, so that nobody blames the new one for it.
    let oldFailure: PodFailure | null = null;
    const process: PodProcess = new PodProcess(
      {
        podName,
        environment: this.#options.nodeEnvironment,
        logFile: join(this.#options.logFolder, `${podName}.log`),
        dataFolder: this.#volumes.dataFolder(record.ordinal),
      },
      {
        clock: this.#dependencies.clock,
        command: async (start) => {
          const module = await moduleToStart(await this.#store.read());
          if (module?.hash !== this.#modules.get(record.uid)?.hash) {
            oldFailure = process.failure;
          }
          this.#modules.set(record.uid, module);
          return await this.#command(record, { podName, stateMachine: module?.path, ...start });
        },
        event: this.#dependencies.event,
        changed: this.#dependencies.changed,
        record: ({ failure = null, ...run }) =>
          this.#record({
            ...record,
            ...run,
            failure: failure === oldFailure ? null : failure,
            module: this.#modules.get(record.uid),
          }),
      },
    );
    this.#processes.set(record.uid, process);
    return process;
  }

  async #command(
    record: PodRecord,
    start: {
      readonly podName: string;
      readonly isFirst: boolean;
      readonly stateMachine: string | undefined;
    },
  ): Promise<readonly [string, ...string[]]> {
    const { resource } = await this.#store.read();
    const { stateMachine } = start;
    // Until the RaftCluster's status has a cluster id, a node is told to refuse a volume that the
    // other members know under another peer address, because such a volume is a copy from
    // elsewhere. Afterwards, the operator records the new address of a volume that has moved.
    const isKnown = resource?.status?.clusterID !== undefined;
    const ports = await this.#findPorts(record.ordinal, start);
    const location = {
      dataFolder: this.#volumes.dataFolder(record.ordinal),
      listenHost: "127.0.0.1",
      ports,
      peerAddress: `127.0.0.1:${ports.peer}`,
      tokenFile: this.#options.tokenFile,
    };
    return [
      ...this.#options.nodeCommand,
      ...nodeArguments(location, record.template.args),
      `--member-name=${start.podName}`,
      ...(record.template.hasCertificates === true
        ? [`--tls-dir=${this.#options.certificateFolder}`]
        : []),
      ...(stateMachine === undefined ? [] : [`--state-machine=${stateMachine}`]),
      `--moved-volume=${isKnown ? "start" : "refuse"}`,
    ];
  }

  /**
   * Returns the ports on which a local cluster's pod (a node process) should listen. They come from
   * the state file. Any port that another program now uses is replaced by a free one, and that
   * change is saved.
   */
  async #findPorts(
    ordinal: number,
    { podName, isFirst }: { readonly podName: string; readonly isFirst: boolean },
  ): Promise<PortSet> {
    const { ports } = await this.#store.read();
    const before = ports[ordinal];
    if (before === undefined) {
      throw new Error(`${podName} has no ports`);
    }
    const own = Object.values(ports).flatMap((set) => Object.values(set));
    const taken = new Set([...own, ...(await this.#dependencies.portsElsewhere())]);
    const free = await freePorts(before, { taken, mayReturn: isFirst });
    if (free !== before) {
      await this.#store.change(
        (state) => ({ ...state, ports: { ...state.ports, [ordinal]: free } }),
        this.#closing.signal,
      );
    }
    if (free.client !== before.client) {
      const isBack = free.clientBefore === undefined;
      this.#dependencies.event({
        type: isBack ? "Normal" : "Warning",
        reason: isBack ? "PortFree" : "PortTaken",
        action: "RunProcess",
        message: isBack
          ? `${podName} serves clients at 127.0.0.1:${free.client} again`
          : `another program uses 127.0.0.1:${before.client}: ${podName} serves clients at 127.0.0.1:${free.client}`,
      });
    }
    return free;
  }

  /**
   * Writes a pod's record, which includes the pid of its node process, to the state file in the
   * background. A failure is only logged, because an unrecorded process can still be found by the
   * data folder on its command line.
   */
  #record(record: PodRecord): void {
    const recording = this.#store.change(
      (state) => ({
        ...state,
        pods: state.pods.map((pod) => (pod.uid === record.uid ? record : pod)),
      }),
      new AbortController().signal,
    );
    this.#inBackground(recording, "process could not be recorded");
  }

  #inBackground(work: Promise<unknown>, failure: string): void {
    const done = work
      .then(() => undefined)
      .catch((error: unknown) => {
        const reason = errorText(error);
        this.#dependencies.logger.error(failure, { reason });
      })
      .finally(() => this.#background.delete(done));
    this.#background.add(done);
  }

  /** Stops the pods with this ordinal or a higher one; does not wait for them. */
  async stopFrom(ordinal: number, graceMs: number): Promise<void> {
    const { pods } = await this.#store.read();
    for (const pod of pods.filter((record) => record.ordinal >= ordinal)) {
      this.stop(pod.uid, graceMs);
    }
  }

  /**
   * Stops a pod's process without waiting. When the process has ended the pod is deleted, and
   * created again if the cluster's size still includes it. `whenStopped` runs before that, while no
   * process uses the volume.
   */
  stop(uid: string, graceMs: number, whenStopped?: () => Promise<void>): void {
    if (this.#leaving.has(uid)) {
      return;
    }
    this.#leaving.add(uid);
    const process = this.#processes.get(uid);
    const signal = this.#closing.signal;
    const forget = async (): Promise<void> => {
      await (process?.stop(graceMs) ?? Promise.resolve());
      await whenStopped?.();
      await this.#store.change(
        (state) => ({ ...state, pods: state.pods.filter((pod) => pod.uid !== uid) }),
        signal,
      );
      this.#processes.delete(uid);
      this.#modules.delete(uid);
      await this.start(signal);
      this.#dependencies.changed();
    };
    const recording = forget()
      .catch((error: unknown) => {
        if (!signal.aborted) {
          const reason = errorText(error);
          this.#dependencies.logger.error("pod could not be removed", { reason });
        }
      })
      .finally(() => {
        this.#leaving.delete(uid);
        this.#background.delete(recording);
      });
    this.#background.add(recording);
  }

  /**
   * Stops all node processes or leaves them running unsupervised, and starts no new ones
   * afterwards. Idempotent.
   */
  async close(options: {
    readonly processes: "stop" | "leave";
    readonly graceMs: number;
  }): Promise<void> {
    this.#closing.abort();
    this.#trimming?.[Symbol.dispose]();
    const processes = [...this.#processes.values()];
    if (options.processes === "stop") {
      await Promise.all(processes.map((process) => process.stop(options.graceMs)));
    } else {
      for (const process of processes) {
        process.abandon();
      }
    }
    await Promise.all(this.#background);
  }
}

function addPods(state: LocalState, volumeUids: readonly string[]): LocalState {
  const { workload } = state;
  if (workload === null) {
    return state;
  }
  const added = volumeUids.flatMap((volumeUid, ordinal): readonly PodRecord[] =>
    ordinal >= workload.size || state.pods.some((pod) => pod.ordinal === ordinal)
      ? []
      : [
          {
            ordinal,
            uid: randomUUID(),
            template: workload.template,
            volumeUid,
            process: null,
            restarts: 0,
          },
        ],
  );
  return added.length === 0 ? state : { ...state, pods: [...state.pods, ...added] };
}
