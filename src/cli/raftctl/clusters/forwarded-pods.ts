import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { HostError } from "../../../operator/crd/host-error.ts";
import type { KubeConfig } from "../../../operator/kube-runtime/client-node.ts";
import { errorText } from "../../../utils/thrown.ts";
import type { PodPort, PodResponse } from "./pod-proxy.ts";
import { forwardPort } from "./port-forward.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

const FORBIDDEN = { code: "FORBIDDEN", what: "pods/portforward" } as const;
const UNAVAILABLE = { code: "UNAVAILABLE", retryAfterMs: null } as const;

/**
 * Plaintext GET requests to pods through port-forwards. Unlike the API server's proxy, these reach
 * a pod whatever its network policy says.
 */
export class ForwardedPods {
  readonly #namespace: string;
  readonly #config: KubeConfig;
  /** Each forward occupies a port of this machine, so there is only one for each `POD:PORT`. */
  readonly #addresses = new Map<string, Promise<string>>();
  /** Why the last connection of each forward has failed. The socket itself is only closed. */
  readonly #failures = new Map<string, HostError>();

  constructor(
    options: { readonly namespace: string },
    dependencies: { readonly config: KubeConfig },
  ) {
    this.#namespace = options.namespace;
    this.#config = dependencies.config;
  }

  /** @throws HostError if the pod did not answer, FORBIDDEN if the user may not connect to it. */
  async send(
    { podName, port }: Omit<PodPort, "isSecure">,
    { path, timeoutMs }: { readonly path: string; readonly timeoutMs: number },
    signal: AbortSignal,
  ): Promise<PodResponse> {
    const key = `${podName}:${port}`;
    const failed = (sentence: string, isForbidden: boolean): void => {
      this.#failures.set(key, new HostError(sentence, isForbidden ? FORBIDDEN : UNAVAILABLE));
    };
    const target = { namespace: this.#namespace, podName, port };
    const address =
      this.#addresses.get(key) ?? forwardPort(target, { config: this.#config, failed });
    this.#addresses.set(key, address);
    this.#failures.delete(key);
    using deadline = new CallDeadline({ timeoutMs }, { parent: signal });
    try {
      const url = `http://${await address}${path}`;
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get(url, { agent: false, signal: deadline.signal }, resolve).on("error", reject);
      });
      return { status: response.statusCode ?? 0, text: await text(response) };
    } catch (error) {
      signal.throwIfAborted();
      const why = deadline.expired ? `${podName} does not answer` : errorText(error);
      throw this.#failures.get(key) ?? new HostError(why, UNAVAILABLE, { cause: error });
    }
  }
}
