import { HostError } from "../../../operator/crd/host-error.ts";
import type { KubeConfig } from "../../../operator/kube-runtime/client-node.ts";
import { textAt } from "../../../utils/json.ts";
import { errorOfConnection } from "../../../operator/kube-runtime/kube-error.ts";
import { ClientNodeTransport } from "../../../operator/kube-runtime/kube-transport.ts";
import type { Clock } from "../../../utils/clock.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

export interface PodPort {
  readonly podName: string;
  readonly port: number;
  /** Whether the pod's port uses TLS. The API server accepts any certificate of a pod. */
  readonly isSecure: boolean;
}

export interface PodResponse {
  readonly status: number;
  readonly text: string;
}

/** HTTP requests to pods through the API server, with the user's own permissions. */
export class PodProxy {
  readonly #transport: ClientNodeTransport;
  readonly #namespace: string;

  constructor(
    options: { readonly namespace: string },
    dependencies: { readonly config: KubeConfig; readonly clock: Clock },
  ) {
    this.#namespace = options.namespace;
    this.#transport = new ClientNodeTransport(dependencies);
  }

  /**
   * A GET, or a POST of JSON if there is a body.
   *
   * @throws HostError if the pod did not answer, FORBIDDEN if the user may not ask it.
   */
  async send(
    { podName, port, isSecure }: PodPort,
    request: { readonly path: string; readonly body?: string; readonly timeoutMs: number },
    signal: AbortSignal,
  ): Promise<PodResponse> {
    const { path, body, timeoutMs } = request;
    const pod = `${isSecure ? "https:" : ""}${podName}:${port}`;
    const url = `/api/v1/namespaces/${this.#namespace}/pods/${pod}/proxy${path}`;
    using deadline = new CallDeadline({ timeoutMs }, { parent: signal });
    try {
      const response = await this.#transport.send(
        body === undefined ? { method: "GET", url } : { method: "POST", url, body },
        deadline.signal,
      );
      const text = await response.text();
      this.#requireAnswerOfPod(podName, { status: response.status, text });
      return { status: response.status, text };
    } catch (error) {
      signal.throwIfAborted();
      if (deadline.expired) {
        // The API server waits for a pod that it cannot reach, so a timeout does not mean that the
        // API server itself is down.
        const detail = { code: "UNAVAILABLE", retryAfterMs: null } as const;
        throw new HostError(`${podName} does not answer`, detail, { cause: error });
      }
      throw error instanceof HostError ? error : errorOfConnection(`asking ${podName}`, error);
    }
  }

  /**
   * Throws if the response is not from the pod: when the API server cannot reach a pod, it responds
   * itself with a `Status` object.
   */
  #requireAnswerOfPod(podName: string, { status, text }: PodResponse): void {
    const failure = status < 400 || !text.startsWith("{") ? null : statusObject(text);
    if (failure === null) {
      return;
    }
    if (status === 401 || status === 403) {
      throw new HostError(
        `you may not connect to ${podName}: ask for the right to get and create pods/proxy in namespace ${this.#namespace}`,
        { code: "FORBIDDEN", what: "pods/proxy" },
      );
    }
    throw new HostError(status === 404 ? `there is no pod ${podName}` : failure, {
      code: "UNAVAILABLE",
      retryAfterMs: null,
    });
  }
}

/** Returns the message of a Kubernetes `Status` object, or null if the text is anything else. */
function statusObject(text: string): string | null {
  try {
    const body: unknown = JSON.parse(text);
    return textAt(body, "kind") === "Status" ? (textAt(body, "message") ?? "no message") : null;
  } catch {
    return null;
  }
}
