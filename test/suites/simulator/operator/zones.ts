import type { Condition, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import {
  REPLACE_MEMBER,
  replaceRequestText,
} from "../../../../src/operator/crd/replace-request.ts";
import { PLACES_MAX } from "../options.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import type { KubeApi } from "./kube-api.ts";
import type { Pods } from "./pods.ts";
import { machineName, zoneNames } from "./scheduler.ts";

const ZONE = "topology.kubernetes.io/zone";
const LOOK_TICKS = 20;
/** The mean time until somebody adds the strict constraint to a running cluster. */
const TIGHTEN_MEAN_TICKS = 30;

/** The placement of the production manifest. */
export const STRICT_PLACEMENT: NonNullable<RaftClusterSpec["podTemplate"]> = {
  spec: {
    topologySpreadConstraints: [
      {
        topologyKey: ZONE,
        maxSkew: 1,
        minDomains: 3,
        whenUnsatisfiable: "DoNotSchedule",
      },
    ],
  },
};

export interface ZonesDependencies {
  readonly simulation: Simulation;
  readonly api: ApiServer;
  readonly kube: KubeApi;
  readonly pods: Pods;
}

/** The Kubernetes nodes of the zones, and a person who looks after the spread of the members. */
export class Zones {
  readonly #parts: ZonesDependencies;
  #isCalm = false;

  constructor(dependencies: ZonesDependencies) {
    this.#parts = dependencies;
  }

  start(): void {
    const { simulation, kube, api } = this.#parts;
    const { zones, tickMs } = simulation.options;
    for (const zone of zoneNames(zones?.count ?? 0)) {
      for (let place = 0; place < PLACES_MAX; place += 1) {
        const name = machineName(place, zone);
        const status = { conditions: [{ type: "Ready", status: "True" }] };
        const labels = { [ZONE]: zone, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" };
        kube.create("nodes", { metadata: { name, labels }, status });
      }
      // All claims of a zone name this volume, of which the operator reads only the affinity.
      const nodeSelectorTerms = [
        { matchExpressions: [{ key: ZONE, operator: "In", values: [zone] }] },
      ];
      const spec = { nodeAffinity: { required: { nodeSelectorTerms } } };
      kube.create("persistentvolumes", { metadata: { name: zone }, spec });
    }
    if (zones?.strict === "later") {
      const delayUs = simulation.world
        .random("zones")
        .exponential(TIGHTEN_MEAN_TICKS * tickMs * 1000);
      simulation.world.schedule(delayUs, () => {
        if (!this.#isCalm) {
          this.#tell("requires the spread");
          api.changeSpec((spec) => ({ ...spec, podTemplate: STRICT_PLACEMENT }));
        }
      });
    }
  }

  rest(): void {
    this.#isCalm = true;
  }

  /** From now on, the person does what the conditions advise. */
  goOn(): void {
    const { simulation, pods } = this.#parts;
    if (pods.scheduler !== null) {
      if (this.#replaceMisplaced()) {
        pods.scheduler.isCareful = true;
      }
      simulation.world.schedule(LOOK_TICKS * simulation.options.tickMs * 1000, () => this.goOn());
    }
  }

  get #stalled(): Condition | undefined {
    return this.#parts.api.state.cluster?.status?.conditions?.find(
      ({ type }) => type === "Stalled",
    );
  }

  /** Returns whether the operator has asked for that. The person then makes room in all zones. */
  #replaceMisplaced(): boolean {
    const { api, simulation } = this.#parts;
    const { members, clusterID = "" } = api.state.cluster?.status ?? {};
    const named = /member replace (\S+)/.exec(this.#stalled?.message ?? "")?.[1];
    const member = members?.find(({ podName }) => podName === named);
    if (this.#stalled?.reason !== "MajorityInOneZone" || member === undefined) {
      return false;
    }
    simulation.coverage.add("extraMembersKept");
    this.#tell(`asks to replace ${named}, as the operator advises`);
    const request = { nodeID: member.nodeID, acceptsDataLoss: false };
    api.annotate({ [REPLACE_MEMBER]: replaceRequestText(clusterID, request) });
    return true;
  }

  #tell(text: string): void {
    this.#parts.simulation.world.trace.emit({ kind: "operator", text: `user ${text}` });
  }
}
