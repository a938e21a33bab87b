import {
  REPLACE_MEMBER,
  replaceRequestText,
} from "../../../../src/operator/crd/replace-request.ts";
import type { NodeStatus } from "../../../../src/operator/facts/admin-client.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";

/** The mean time between two requests, which is enough for most replacements to end. */
const REQUEST_MEAN_TICKS = 40;

/**
 * People who ask for the replacement of a member, at any moment and without any check of their own.
 * It also stands in for the members' scrubs, which always pass, since no data is damaged here.
 */
export class Replacements {
  readonly #api: ApiServer;
  readonly #simulation: Simulation;
  readonly #random: Random;
  /** By store, the id of its last scrub. */
  readonly #scrubs = new Map<string, string>();
  #isCalm = false;

  constructor(dependencies: { readonly api: ApiServer; readonly simulation: Simulation }) {
    this.#api = dependencies.api;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.simulation.world.random("replacements");
  }

  start(): void {
    const { world, options } = this.#simulation;
    world.schedule(this.#random.exponential(REQUEST_MEAN_TICKS * options.tickMs * 1000), () => {
      if (!this.#isCalm) {
        this.#request();
        this.start();
      }
    });
  }

  /** Stops asking, and withdraws a request that a cluster of one or two would refuse forever. */
  rest(): void {
    this.#isCalm = true;
    if ((this.#api.state.cluster?.spec.replicas ?? 0) < 3) {
      this.#api.annotate({ [REPLACE_MEMBER]: "" });
    }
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
    const { nodeID } = this.#random.pick(members);
    const text = replaceRequestText(clusterID, { nodeID, acceptsDataLoss: false });
    this.#simulation.world.trace.emit({ kind: "operator", text: `user asks to replace ${nodeID}` });
    this.#api.annotate({ [REPLACE_MEMBER]: text });
  }
}
