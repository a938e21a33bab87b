import {
  REPLACE_MEMBER,
  replaceRequestText,
} from "../../../../src/operator/crd/replace-request.ts";
import type { NodeStatus } from "../../../../src/operator/admin/admin-client.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import type { Pods } from "./pods.ts";

/** The mean time between two requests, which is enough for most replacements to end. */
const REQUEST_MEAN_TICKS = 40;
/** The mean time between two looks at whether the next storage trouble can begin. */
const STORAGE_MEAN_TICKS = 5;
const NEW_CLASS = "fast";

/**
 * People who ask for the replacement of a member, at any moment and without any check of their own.
 * With the option `replacesFor`, they change the StorageClass instead, or a member's disk fails.
 * It also stands in for the members' scrubs, which always pass, since no data is damaged here.
 */
export class Replacements {
  readonly #api: ApiServer;
  readonly #pods: Pods;
  readonly #simulation: Simulation;
  readonly #random: Random;
  /** By store, the id of its last scrub. */
  readonly #scrubs = new Map<string, string>();
  #isCalm = false;

  constructor(dependencies: {
    readonly api: ApiServer;
    readonly pods: Pods;
    readonly simulation: Simulation;
  }) {
    this.#pods = dependencies.pods;
    this.#api = dependencies.api;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.simulation.world.random("replacements");
  }

  start(): void {
    const { world, options } = this.#simulation;
    const meanTicks = options.replacesFor === undefined ? REQUEST_MEAN_TICKS : STORAGE_MEAN_TICKS;
    world.schedule(this.#random.exponential(meanTicks * options.tickMs * 1000), () => {
      if (!this.#isCalm) {
        this.#request();
        this.start();
      }
    });
  }

  /** Stops asking, and withdraws a request that a cluster of one or two would refuse forever. */
  rest(): void {
    this.#isCalm = true;
    // A failing disk recovers, because the cluster may be too small to replace its member.
    this.#pods.failingClaimUid = null;
    if ((this.#api.state.cluster?.spec.replicas ?? 0) < 3) {
      this.#api.annotate({ [REPLACE_MEMBER]: "" });
    }
  }

  /**
   * Returns what the storage trouble still needs, once all else has settled. A trouble that has not
   * led to a replacement during the faults begins now, so that every run has one.
   */
  findUnsettled(): string | null {
    const { replacesFor } = this.#simulation.options;
    const { cluster, claims } = this.#api.state;
    const { members = [], replacements } = cluster?.status ?? {};
    const used = members.flatMap(({ ordinal }) => claims.get(ordinal) ?? []);
    const outdated = used.find(({ uid, storageClassName }) =>
      replacesFor === "storageClass"
        ? storageClassName !== NEW_CLASS
        : uid === this.#pods.failingClaimUid || replacements?.failedDisk === undefined,
    );
    if (replacesFor === undefined || outdated === undefined) {
      return null;
    }
    if (replacesFor === "failingDisk" && members.length < 3) {
      this.#api.changeSpec((spec) => ({ ...spec, replicas: 3 }));
    } else {
      this.#request();
    }
    return `${outdated.name} has not been replaced for ${replacesFor}`;
  }

  scrub({ storeId }: NodeStatus, id: string): void {
    this.#scrubs.set(storeId, id);
  }

  /** Adds the result of the node's last scrub to its status. */
  withScrub(status: NodeStatus): NodeStatus {
    const id = this.#scrubs.get(status.storeId);
    const counts = { bytesRead: 0, bytesExpected: 0, damagedValues: 0 };
    const times = { startedAtSeconds: 0, finishedAtSeconds: 0 };
    const integrity = {
      damage: null,
      repairedValues: 0,
      runningScrub: null,
      lastScrub: id === undefined ? null : { ids: [id], ...counts, ...times, passed: true },
      runningComparison: null,
      lastComparison: null,
    };
    return status.state === "Assigned" ? { ...status, integrity } : status;
  }

  #request(): void {
    const { clusterID, members = [] } = this.#api.state.cluster?.status ?? {};
    if (clusterID === undefined || members.length === 0) {
      return;
    }
    const { nodeID, ordinal } = this.#random.pick(members);
    const { replacesFor } = this.#simulation.options;
    if (replacesFor !== undefined) {
      if (replacesFor === "storageClass") {
        this.#changeClass();
      } else {
        this.#failDisk(ordinal);
      }
      return;
    }
    const text = replaceRequestText(clusterID, { nodeID, acceptsDataLoss: false });
    this.#tell(`user asks to replace ${nodeID}`);
    this.#api.annotate({ [REPLACE_MEMBER]: text });
  }

  #changeClass(): void {
    if (this.#api.state.cluster?.spec.storage.storageClassName === undefined) {
      this.#tell("user changes the StorageClass");
      this.#api.changeSpec((spec) => ({
        ...spec,
        storage: { ...spec.storage, storageClassName: NEW_CLASS },
      }));
    }
  }

  /** Only one disk fails, because the operator would refuse to replace its successor. */
  #failDisk(ordinal: number): void {
    const claim = this.#api.state.claims.get(ordinal);
    if (this.#pods.failingClaimUid === null && claim !== undefined) {
      this.#tell(`the disk of ${claim.name} begins to fail`);
      this.#pods.failingClaimUid = claim.uid;
    }
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text });
  }
}
