import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { HTTP_PORT } from "../../../operator/crd/names.ts";
import type { PodAnswer } from "./kubernetes-members.ts";
import { parseGauges } from "./node-gauges.ts";
import type { PodProxy } from "../clusters/pod-proxy.ts";

/**
 * The timeout of a request to a pod. It is enough for a working pod, and short so that a pod that
 * is gone does not delay the next poll.
 */
const ANSWER_MAX_MS = 2000;
/** The line of `/readyz` that has a member's reason for not being ready. */
const FAILED_READINESS = /^\[-\]linearizable_read failed: (.+)$/m;

/** Asks the pods of all members for their metrics and their readiness, concurrently. */
export async function askPods(
  proxy: PodProxy,
  { status }: RaftCluster,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, PodAnswer>> {
  const answers = (status?.members ?? []).map(
    async ({ podName }) => [podName, await askPod(proxy, podName, signal)] as const,
  );
  return new Map(await Promise.all(answers));
}

async function askPod(proxy: PodProxy, podName: string, signal: AbortSignal): Promise<PodAnswer> {
  const get = (path: string): ReturnType<PodProxy["send"]> =>
    proxy.send(
      { podName, port: HTTP_PORT, isSecure: false },
      { path, timeoutMs: ANSWER_MAX_MS },
      signal,
    );
  try {
    const [metrics, readiness] = await Promise.all([get("/metrics"), get("/readyz")]);
    if (metrics.status !== 200) {
      return { kind: "away", problem: `does not answer: ${metrics.text.trim()}` };
    }
    const [, notReadyReason] = FAILED_READINESS.exec(readiness.text) ?? [];
    return {
      kind: "gauges",
      gauges: parseGauges(metrics.text),
      ...(notReadyReason === undefined ? {} : { notReadyReason }),
    };
  } catch (error) {
    if (!(error instanceof HostError)) {
      throw error;
    }
    const kind = error.code === "FORBIDDEN" ? "forbidden" : "away";
    return { kind, problem: error.message };
  }
}
