import type { RaftClusterSpec } from "./api-types.ts";

/** How long a pod that is being deleted keeps serving before its node is stopped. */
export const STOP_DELAY_SECONDS = 2;
/**
 * If the pod's termination grace period is shorter than this, the node's default shutdown time
 * could exceed it, so the node is given a shorter one.
 */
const SHORT_STOP_SECONDS = 30;

/** Where a node finds its files, where it listens, and how other nodes reach it. */
export interface NodeLocation {
  readonly dataFolder: string;
  /** The host that every port listens on, in the form used in addresses. */
  readonly listenHost: string;
  readonly ports: {
    readonly client: number;
    readonly peer: number;
    readonly http: number;
    readonly admin: number;
  };
  readonly peerAddress: string;
  readonly tokenFile: string;
}

/**
 * Returns the Raft node's command-line options that follow from fields of the spec. Add new options
 * here. The image may be of an older release, and a node refuses to start with an option that it
 * does not know. So the option for a new field must be left out while the field has its default.
 */
export function specArguments({
  raft,
  logLevel,
  connectionsMax,
  terminationGracePeriodSeconds,
  options = {},
}: Pick<
  RaftClusterSpec,
  "raft" | "logLevel" | "connectionsMax" | "terminationGracePeriodSeconds" | "options"
>): readonly string[] {
  return [
    `--tick-ms=${raft.tickMs}`,
    `--election-ticks=${raft.electionTicks}`,
    `--heartbeat-ticks=${raft.heartbeatTicks}`,
    `--log-level=${logLevel}`,
    ...(connectionsMax === undefined ? [] : [`--connections-max=${connectionsMax}`]),
    ...(terminationGracePeriodSeconds < SHORT_STOP_SECONDS
      ? [`--shutdown-grace-ms=${shutdownGraceMs(terminationGracePeriodSeconds)}`]
      : []),
    ...Object.entries(options)
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, value]) => `--${name}=${value}`),
  ];
}

/**
 * Returns the node's `--shutdown-grace-ms` for a pod whose termination grace period is `seconds`. A
 * deleted pod first keeps serving for a short delay, and the result is 40 % of the time that is
 * left after it. The node may need this time twice, to transfer leadership and to finish open
 * requests, and then still has to close its storage.
 */
function shutdownGraceMs(seconds: number): number {
  return (seconds - STOP_DELAY_SECONDS) * 400;
}

/**
 * Returns the complete command line of a node, which is built in the same way on Kubernetes and
 * locally.
 */
export function nodeArguments(
  location: NodeLocation,
  fromSpec: readonly string[],
): readonly string[] {
  const { listenHost, ports } = location;
  return [
    dataFolderArgument(location.dataFolder),
    `--listen-client=${listenHost}:${ports.client}`,
    `--listen-peer=${listenHost}:${ports.peer}`,
    `--listen-http=${listenHost}:${ports.http}`,
    `--listen-admin=${listenHost}:${ports.admin}`,
    `--advertise-peer-address=${location.peerAddress}`,
    `--admin-token-file=${location.tokenFile}`,
    ...fromSpec,
  ];
}

/**
 * Returns the `--data-dir` argument of a node. In a local cluster, the operator also finds a node's
 * process by this argument if its pid was not recorded.
 */
export function dataFolderArgument(dataFolder: string): string {
  return `--data-dir=${dataFolder}`;
}
