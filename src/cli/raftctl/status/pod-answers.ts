import type { MemberStatus, RaftCluster } from "../../../operator/crd/api-types.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { HTTP_PORT } from "../../../operator/crd/names.ts";
import { silentMachineSentence } from "../../../operator/facts/placement.ts";
import type { PodAnswer } from "./kubernetes-members.ts";
import { parseGauges } from "./node-gauges.ts";
import type { ForwardedPods } from "../clusters/forwarded-pods.ts";
import type { PodProxy } from "../clusters/pod-proxy.ts";
import { raft } from "../../../gen/proto.js";
import { AdminError, type NodeStatus, statusFrom } from "../../../operator/admin/admin-client.ts";

/**
 * The timeout of a request to a pod. It is enough for a working pod, and short so that a pod that
 * is gone does not delay the next poll.
 */
const ANSWER_MAX_MS = 2000;
/** The line of `/readyz` that has a member's reason for not being ready. */
const FAILED_READINESS = /^\[-\]linearizable_read failed: (.+)$/m;

type Route = Pick<ForwardedPods, "send">;

/** Reads the status of the members' pods through the API server. */
export class PodReader {
  readonly #proxy: Route;
  readonly #forwards: Route;
  /** The route on which each pod has last answered, which is tried first the next time. */
  readonly #working = new Map<string, Route>();

  constructor({ proxy, forwards }: { readonly proxy: PodProxy; readonly forwards: ForwardedPods }) {
    this.#proxy = { send: (pod, ...rest) => proxy.send({ ...pod, isSecure: false }, ...rest) };
    this.#forwards = forwards;
  }

  /** Asks the pods of all members concurrently. */
  async ask(
    { spec, status }: RaftCluster,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, PodAnswer>> {
    // A policy on the metrics port shuts out the API server's proxy, unless it lists its address.
    const routes =
      spec.networkPolicy?.metrics === undefined ? [this.#proxy] : [this.#forwards, this.#proxy];
    const answers = (status?.members ?? []).map(
      async (member) =>
        [
          member.podName,
          withMachine(await this.#askOne(member.podName, routes, signal), member),
        ] as const,
    );
    return new Map(await Promise.all(answers));
  }

  async #askOne(
    podName: string,
    routes: readonly Route[],
    signal: AbortSignal,
  ): Promise<PodAnswer> {
    const known = this.#working.get(podName);
    const failures: Extract<PodAnswer, { problem: string }>[] = [];
    for (const route of routes[0] === known || known === undefined ? routes : routes.toReversed()) {
      const answer = await askPod(route, podName, signal);
      if (!("problem" in answer)) {
        this.#working.set(podName, route);
        return answer;
      }
      failures.push(answer);
    }
    return {
      kind: failures.every(({ kind }) => kind === "forbidden") ? "forbidden" : "away",
      problem: failures.map(({ problem }) => problem).join("; "),
    };
  }
}

/** Names the Kubernetes node of a pod that does not answer, with what the operator knows of it. */
function withMachine(answer: PodAnswer, { machine, notReadyReason }: MemberStatus): PodAnswer {
  if (answer.kind !== "away" || machine === undefined) {
    return answer;
  }
  const silent = silentMachineSentence({ silentMachines: new Set([machine]) }, machine);
  const problem =
    notReadyReason === silent
      ? notReadyReason
      : `${answer.problem} (on the Kubernetes node ${machine})`;
  return { ...answer, problem };
}

async function askPod(route: Route, podName: string, signal: AbortSignal): Promise<PodAnswer> {
  const get = (path: string): ReturnType<Route["send"]> =>
    route.send({ podName, port: HTTP_PORT }, { path, timeoutMs: ANSWER_MAX_MS }, signal);
  try {
    const status = decodeStatus((await get("/status")).text, podName);
    if (status !== null) {
      return { kind: "status", status };
    }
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

/** Returns null if the text is not a status, such as the error page of a member of 0.7.0. */
function decodeStatus(text: string, podName: string): NodeStatus | null {
  const { StatusResponse } = raft.v1;
  try {
    // The round trip gives each field its type and its default, as the admin port would.
    const bytes = StatusResponse.encode(JSON.parse(text)).finish();
    return statusFrom(StatusResponse.decode(bytes), podName);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError || error instanceof AdminError) {
      return null;
    }
    throw error;
  }
}
