import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { HTTP_PORT } from "../../../operator/crd/names.ts";
import type { PodAnswer } from "./kubernetes-members.ts";
import { parseGauges } from "./node-gauges.ts";
import type { PodProxy } from "../clusters/pod-proxy.ts";

/**
 * The timeout of a metrics request. It is enough for a working pod, and short so that a pod that is
 * gone does not delay the next poll.
 */
const ANSWER_MAX_MS = 2000;

/** Asks the pods of all members for their metrics, concurrently. */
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
  try {
    const { status, text } = await proxy.send(
      { podName, port: HTTP_PORT, isSecure: false },
      { path: "/metrics", timeoutMs: ANSWER_MAX_MS },
      signal,
    );
    return status === 200
      ? { kind: "gauges", gauges: parseGauges(text) }
      : { kind: "away", problem: `does not answer: ${text.trim()}` };
  } catch (error) {
    if (!(error instanceof HostError)) {
      throw error;
    }
    const kind = error.code === "FORBIDDEN" ? "forbidden" : "away";
    return { kind, problem: error.message };
  }
}
