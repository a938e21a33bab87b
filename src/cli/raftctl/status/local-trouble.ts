import { setTimeout as sleep } from "node:timers/promises";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import type { PodFailure } from "../../../operator/local-host/local-store.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { shortageOf } from "./cluster-view.ts";
import { adminEndpoints, isUp, readCluster } from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { askNodes } from "./node-answers.ts";

/** Something that keeps a local cluster from accepting writes, and may need human action. */
export interface Trouble {
  /** Null if it concerns the whole cluster. */
  readonly pod: string | null;
  /** A sentence, with the remedy if it is known. */
  readonly text: string;
  /** Of a command that cannot succeed because of it. */
  readonly exitCode: ExitCode;
  /** How often in a row the pod's process has ended by itself; 0 for a state that lasts. */
  readonly timesEnded: number;
}

const ANSWER_MAX_MS = 1000;
const LOOK_EVERY_MS = 250;
/** A shortage that ends sooner, such as that of a node that merges files, is not reported. */
const LASTS_MS = 3000;
/**
 * After how many ends in a row a node is taken for one that cannot start. Another process may soon
 * release a port or a lock, but a wrong file or setting stays wrong.
 */
const TRIES = { wrongSetting: 2, others: 3 } as const;

/** All that is known to be wrong now, from the cluster's files and from its nodes. */
export async function findTroubles(
  cluster: LocalCluster,
  signal: AbortSignal,
): Promise<readonly Trouble[]> {
  const lasting = { exitCode: EXIT_CODE.io, timesEnded: 0 };
  const full = diskProblem(cluster.folder);
  const ofDisk = full === null ? [] : [{ pod: null, text: full, ...lasting }];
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

/** With the pod's name before what happened to it. */
export function troubleSentence({ pod, text }: Trouble): string {
  return pod === null ? text : `${pod}: ${text}`;
}

function troubleOf(pod: string, { problem, exitCode, times }: PodFailure): Trouble {
  return { pod, text: problem, exitCode: codeOf(exitCode), timesEnded: times };
}

/** The exit code of a command that waits for a node which has ended with this one. */
function codeOf(nodeCode: number | null): ExitCode {
  switch (nodeCode) {
    case EXIT_CODE.io:
    case EXIT_CODE.unavailable:
    case EXIT_CODE.configuration:
      return nodeCode;
    case EXIT_CODE.usage:
      // Its arguments come from the manifest, not from this command line.
      return EXIT_CODE.configuration;
    default:
      return EXIT_CODE.failure;
  }
}

/** Without a certificate, members go on without TLS. */
function ofCertificates({ status }: RaftCluster): readonly Trouble[] {
  const encrypted = status?.conditions?.find(({ type }) => type === "Encrypted");
  return encrypted?.reason === "CertificateProblem"
    ? [{ pod: null, text: encrypted.message, exitCode: EXIT_CODE.configuration, timesEnded: 0 }]
    : [];
}

/** The operator's report that recovery needs human action. */
function stalled({ resource, runBy }: LocalCluster): readonly Trouble[] {
  const condition = resource.status?.conditions?.find(({ type }) => type === "Stalled");
  return runBy === null || condition?.status !== "True" || !isObserved(resource)
    ? []
    : [{ pod: null, text: condition.message, exitCode: EXIT_CODE.failure, timesEnded: 0 }];
}

/**
 * Resolves once waiting for a cluster is not likely to help any more. Rejects with the signal's
 * reason.
 */
export async function untilStuck(
  { root, key }: { readonly root: string; readonly key: ClusterKey },
  signal: AbortSignal,
): Promise<Trouble> {
  const before = await readCluster(root, key);
  // The cause of an earlier failure may have been removed since; the next attempt will show it.
  const earlier = new Map(before?.state.pods.map(({ uid, failure }) => [uid, failure?.times]));
  let lastsSinceMs: number | null = null;
  for (;;) {
    const cluster = await readCluster(root, key);
    const troubles =
      cluster === null ? [] : await findTroubles(withoutFailures(cluster, earlier), signal);
    const ended = troubles.find(
      ({ exitCode, timesEnded }) =>
        timesEnded >= (exitCode === EXIT_CODE.configuration ? TRIES.wrongSetting : TRIES.others),
    );
    if (ended !== undefined) {
      return ended;
    }
    const isReplaced = cluster !== null && isBeingReplaced(cluster);
    const lasting = troubles.find(
      ({ pod, timesEnded }) => timesEnded === 0 && !(isReplaced && pod !== null),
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

/** Without those that have happened as often as before. */
function withoutFailures(
  cluster: LocalCluster,
  earlier: ReadonlyMap<string, number | undefined>,
): LocalCluster {
  const pods = cluster.state.pods.map((pod) =>
    pod.failure?.times === earlier.get(pod.uid) ? { ...pod, failure: null } : pod,
  );
  return { ...cluster, state: { ...cluster.state, pods } };
}

/** The new manifest may give the nodes the space that they lack. */
function isBeingReplaced({ resource, state }: LocalCluster): boolean {
  return (
    !isObserved(resource) ||
    state.pods.some(({ template }) => template.hash !== state.workload?.template.hash)
  );
}

function isObserved({ metadata, status }: RaftCluster): boolean {
  return status?.observedGeneration === metadata.generation;
}
