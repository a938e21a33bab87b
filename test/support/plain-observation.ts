import type {
  HostObservation,
  PodObservation,
  VolumeObservation,
  WorkloadObservation,
} from "../../src/operator/facts/host.ts";

/** What a host reports where nothing special is to be said. */
export const PLAIN_HOST: Omit<HostObservation, "cluster" | "workload" | "pods" | "volumes"> = {
  scaleCommand: "scale it",
  authCommand: "patch it",
  orphaned: false,
  securesByDefault: false,
  makesBackups: false,
  setsVolumesAside: false,
  isCurrent: null,
};

export const PLAIN_WORKLOAD: Omit<WorkloadObservation, "size" | "image" | "upToDate"> = {
  firstOrdinal: null,
  version: null,
  hasCertificates: false,
  nodeImages: null,
  terminating: false,
  whereToAsk: null,
  whyPodIsMissing: null,
  needsRepair: false,
  changedByHand: null,
};

export const PLAIN_POD: Pick<
  PodObservation,
  | "createdAt"
  | "termination"
  | "runsSince"
  | "machine"
  | "hasBetterMachine"
  | "peerFoundAt"
  | "outdatedBy"
  | "rescue"
> = {
  createdAt: null,
  termination: null,
  runsSince: null,
  machine: null,
  hasBetterMachine: null,
  peerFoundAt: null,
  outdatedBy: null,
  rescue: { read: "read it", replace: "replace it" },
};

export const PLAIN_VOLUME: Omit<VolumeObservation, "ordinal" | "name" | "uid"> = {
  terminating: false,
  bytes: null,
  requestedBytes: null,
  growthProblem: null,
  growsWithNextPod: false,
  problem: null,
};

/** What every node of the present release reports about that release. */
export const PLAIN_NODE = { version: "0.8.0", formatVersionMax: 19 } as const;

/** The fields of a member's status that most tests do not care about. */
export const PLAIN_MEMBER = {
  version: "0.8.0",
  formatVersionMax: 19,
  formatAllowed: 19,
  spaceShortage: "",
  restartReason: "",
  lastIndex: 0,
  lastTerm: 0,
  revision: 0,
} as const;
