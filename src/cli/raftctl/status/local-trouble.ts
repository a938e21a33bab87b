import { setTimeout as sleep } from "node:timers/promises";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { isIoErrorExit } from "../../../operator/facts/failing-disk.ts";
import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import type { PodFailure } from "../../../operator/local-host/local-store.ts";
import { isRollingOutModule, runsOldModule } from "../../../operator/local-host/module-rollout.ts";
import { lacksInodes } from "../../../utils/exhaustion.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { shortageOf } from "./cluster-view.ts";
import { adminEndpoints, isUp, readCluster } from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { askNodes } from "./node-answers.ts";

/** Something that keeps a local cluster from accepting writes, and may need human action. */
export interface Trouble {
  /** The affected pod, or null if the problem concerns the whole cluster. */
  readonly pod: string | null;
  /** A sentence that describes the problem, with the remedy if it is known. */
  readonly text: string;
  /** The exit code for a command that fails because of this problem. */
  readonly exitCode: ExitCode;
  /**
   * How often in a row the pod's process has exited by itself. It is 0 if the problem is a lasting
   * state rather than an exit, such as a full disk.
   */
  readonly timesEnded: number;
}

const ANSWER_MAX_MS = 1000;
const LOOK_EVERY_MS = 250;
/**
 * How long a problem must last before raftctl stops waiting for a local cluster to start. Shorter
 * problems are ignored, such as a lack of space while a node's database compacts its files.
 */
const LASTS_MS = 3000;
/**
 * How many exits in a row show that a node cannot start. A configuration error gets fewer tries,
 * because a wrong file or setting stays wrong, whereas another process may soon release a port or a
 * lock.
 */
const TRIES = { wrongSetting: 2, others: 3 } as const;

/** Returns all current problems of a local cluster, from its files and from its nodes' status. */
export async function findTroubles(
  cluster: LocalCluster,
  signal: AbortSignal,
): Promise<readonly Trouble[]> {
  const lasting = { exitCode: EXIT_CODE.io, timesEnded: 0 };
  const full = diskProblem(cluster.folder);
  const exitCode = lacksInodes(cluster.folder) ? EXIT_CODE.exhausted : EXIT_CODE.io;
  const ofDisk = full === null ? [] : [{ pod: null, text: full, ...lasting, exitCode }];
  if (!isUp(cluster)) {
    return ofDisk;
  }
  const endpoints = await adminEndpoints(cluster);
  const answers = await askNodes(endpoints, { deadlineMs: ANSWER_MAX_MS, signal });
  const ofPods = answers.flatMap(({ endpoint, status }): readonly Trouble[] => {
    const { name: pod, local } = endpoint;
    if (status === null) {
      const failure = local?.failure ?? null;
      return failure === null ? [] : [troubleOf(pod, failure)];
    }
    const shortage = shortageOf(status);
    return shortage === ""
      ? []
      : [{ pod, text: `${shortage} (${local?.dataFolder ?? "its folder"})`, ...lasting }];
  });
  const found = [...ofDisk, ...ofPods, ...ofCertificates(cluster.resource)];
  return found.length > 0 ? found : stalled(cluster);
}

/** Formats a problem as a message, prefixed with the pod's name if it concerns one pod. */
export function troubleSentence({ pod, text }: Trouble): string {
  return pod === null ? text : `${pod}: ${text}`;
}

function troubleOf(pod: string, { problem, exitCode, times }: PodFailure): Trouble {
  return { pod, text: problem, exitCode: codeOf(exitCode), timesEnded: times };
}

/** Maps the exit code of a failed node to the exit code of the command that was waiting for it. */
function codeOf(nodeCode: number | null): ExitCode {
  switch (nodeCode) {
    case EXIT_CODE.io:
    case EXIT_CODE.exhausted:
    case EXIT_CODE.unavailable:
    case EXIT_CODE.configuration:
      return nodeCode;
    case EXIT_CODE.usage:
      // A node's usage error is a configuration error here, because its arguments come from the
      // manifest and not from raftctl's command line.
      return EXIT_CODE.configuration;
    default:
      return EXIT_CODE.failure;
  }
}

/**
 * Reports a certificate problem from the RaftCluster's status condition Encrypted. It is easy to
 * miss otherwise, because members without a certificate keep running without TLS.
 */
function ofCertificates({ status }: RaftCluster): readonly Trouble[] {
  const encrypted = status?.conditions?.find(({ type }) => type === "Encrypted");
  return encrypted?.reason === "CertificateProblem"
    ? [{ pod: null, text: encrypted.message, exitCode: EXIT_CODE.configuration, timesEnded: 0 }]
    : [];
}

/**
 * Reports the RaftCluster's status condition Stalled, with which the operator says that it cannot
 * continue without human action.
 */
function stalled({ resource, runBy }: LocalCluster): readonly Trouble[] {
  const condition = resource.status?.conditions?.find(({ type }) => type === "Stalled");
  return runBy === null || condition?.status !== "True" || !isObserved(resource)
    ? []
    : [{ pod: null, text: condition.message, exitCode: EXIT_CODE.failure, timesEnded: 0 }];
}

/**
 * Polls a starting cluster, and resolves with a problem once further waiting is unlikely to help.
 * A failing disk that the operator replaces is no such problem, and is passed to `replacing` once.
 * Rejects with the signal's reason.
 */
export async function untilStuck(
  { root, key }: { readonly root: string; readonly key: ClusterKey },
  replacing: (trouble: Trouble) => void,
  signal: AbortSignal,
): Promise<Trouble> {
  const before = await readCluster(root, key);
  // Remember how often each pod had already failed before the wait for the cluster began, so that
  // those failures are ignored. Their cause may have been fixed since, which the node's next start
  // will show.
  const earlier = new Map(before?.state.pods.map(({ uid, failure }) => [uid, failure?.times]));
  let lastsSinceMs: number | null = null;
  let reported: string | null = null;
  for (;;) {
    const cluster = await readCluster(root, key);
    // A pod keeps its last failure when it restarts, but the new module is not to blame for that.
    for (const { uid, failure, module } of cluster?.state.pods ?? []) {
      if (cluster !== null && runsOldModule(cluster.state, module)) {
        earlier.set(uid, failure?.times);
      }
    }
    const troubles =
      cluster === null ? [] : await findTroubles(withoutFailures(cluster, earlier), signal);
    const [ended, ...others] = troubles.filter(
      ({ exitCode, timesEnded }) =>
        timesEnded >= (exitCode === EXIT_CODE.configuration ? TRIES.wrongSetting : TRIES.others),
    );
    if (cluster !== null && ended !== undefined) {
      // The operator replaces a member only while all others are healthy.
      if (others.length > 0 || !isReplacedAutomatically(cluster.resource, ended)) {
        return ended;
      }
      if (reported !== ended.pod) {
        reported = ended.pod;
        replacing(ended);
      }
    }
    const isReplaced = cluster !== null && isBeingReplaced(cluster);
    // A new module may be what ends a stall, as when a command has crashed every member.
    const isRolling = cluster !== null && isRollingOutModule(cluster.state);
    // The status may still name the crash loop of a member that is being replaced, or that has just
    // started with a corrected module. A crash loop that goes on shows as the failure of its pod.
    const stall = cluster?.resource.status?.conditions?.find(({ type }) => type === "Stalled");
    const staleText = stall?.reason === "MemberCrashLooping" ? stall.message : null;
    const lasting = troubles.find(
      ({ pod, text, timesEnded, exitCode }) =>
        timesEnded === 0 &&
        text !== staleText &&
        !(isReplaced && pod !== null) &&
        !(isRolling && exitCode === EXIT_CODE.failure),
    );
    const nowMs = performance.now();
    if (lasting === undefined) {
      lastsSinceMs = null;
    } else {
      lastsSinceMs ??= nowMs;
      if (nowMs - lastsSinceMs >= LASTS_MS) {
        return lasting;
      }
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
}

/** Whether the problem is a failing disk whose member the operator is going to replace. */
function isReplacedAutomatically(
  { spec, status }: RaftCluster,
  { exitCode, text }: Trouble,
): boolean {
  const blocked = status?.conditions?.find(({ type }) => type === "ScaleBlocked");
  return (
    isIoErrorExit({ code: exitCode, reason: text }) &&
    spec.membership.autoReplace?.failingDisks === true &&
    spec.storage.retentionPolicy.whenScaled === "Delete" &&
    !spec.paused &&
    spec.replicas >= 3 &&
    status?.clusterID !== undefined &&
    !(blocked?.status === "True" && blocked.reason === "ReplacementRefused")
  );
}

/**
 * Returns the cluster without its old pod failures, so that only new ones remain. `earlier` maps
 * each pod's uid to its number of failures at an earlier time, and a failure is old if that number
 * has not changed.
 */
function withoutFailures(
  cluster: LocalCluster,
  earlier: ReadonlyMap<string, number | undefined>,
): LocalCluster {
  const pods = cluster.state.pods.map((pod) =>
    pod.failure?.times === earlier.get(pod.uid) ? { ...pod, failure: null } : pod,
  );
  return { ...cluster, state: { ...cluster.state, pods } };
}

/**
 * Returns true while a changed manifest is still being applied to the nodes. Their problems may
 * then end by themselves, for example because the manifest gives them more space.
 */
function isBeingReplaced({ resource, state }: LocalCluster): boolean {
  return (
    !isObserved(resource) ||
    state.pods.some(({ template }) => template.hash !== state.workload?.template.hash)
  );
}

function isObserved({ metadata, status }: RaftCluster): boolean {
  return status?.observedGeneration === metadata.generation;
}
