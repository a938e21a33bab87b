import { Registry } from "prom-client";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../../src/operator/kube-runtime/kube-client.ts";
import type {
  KubeRequest,
  KubeResponse,
  KubeTransport,
} from "../../../../src/operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../../../src/operator/kube-runtime/runtime-metrics.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import type { Random } from "../../../support/random.ts";
import type { World } from "../world.ts";
import type { KubeApi } from "./kube-api.ts";
import type { KubeCaller } from "./kube-request.ts";
import type { OperatorWire } from "./operator-wire.ts";

export interface KubeClientOptions {
  /** Of the calls, with their answers. */
  readonly lossPercent: number;
  /**
   * How much later some answers about the StatefulSet come. It is read first, so it may be older
   * than everything else that the operator sees. 0: none.
   */
  readonly staleMeanUs: number;
}

export interface KubeClientDependencies {
  readonly wire: OperatorWire;
  readonly kube: KubeApi;
  readonly world: World;
  readonly random: Random;
  readonly caller: KubeCaller;
  /** Passed before each write and after its answer. Throws where the operator dies. */
  readonly crashPoint: (name: string) => void;
}

/** Of the answers about the StatefulSet. */
const STALE_PERCENT = 50;
const METRICS = new RuntimeMetrics({ registry: new Registry() });

/** The operator's own client of Kubernetes, over the simulated network. */
export function createKubeClient(
  options: KubeClientOptions,
  dependencies: KubeClientDependencies,
): KubeClient {
  const transport = new SimKubeTransport(options, dependencies);
  // This clock never advances, because the simulated network times out unanswered requests itself.
  const clock = new ManualClock();
  return new KubeClient(KUBE_CLIENT_DEFAULTS, { transport, clock, metrics: METRICS });
}

class SimKubeTransport implements KubeTransport {
  readonly #options: KubeClientOptions;
  readonly #dependencies: KubeClientDependencies;

  constructor(options: KubeClientOptions, dependencies: KubeClientDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  async send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse> {
    const { wire, kube, world, crashPoint } = this.#dependencies;
    const caller = { ...this.#dependencies.caller };
    const kind = /\/namespaces\/[^/]+\/(\w+)/.exec(request.url)?.[1];
    const call = `${request.method} ${kind}`;
    const isRead = request.method === "GET";
    if (!isRead) {
      crashPoint(`before ${call}`);
    }
    const { status, body } = await wire.call<ReturnType<KubeApi["answer"]>>(
      ({ resolve }) => {
        const answer = kube.answer(request, caller);
        const lateUs = isRead && kind === "statefulsets" ? this.#lateUs() : 0;
        if (lateUs === 0) {
          resolve(answer);
        } else {
          world.schedule(lateUs, () => resolve(answer));
        }
      },
      { signal, lossPercent: this.#options.lossPercent },
    );
    if (!isRead) {
      crashPoint(`after ${call}`);
    }
    const text = JSON.stringify(body);
    return { status, headers: {}, text: () => Promise.resolve(text), chunks: () => null };
  }

  #lateUs(): number {
    const { staleMeanUs } = this.#options;
    const { random } = this.#dependencies;
    return staleMeanUs > 0 && random.chance(STALE_PERCENT) ? random.exponential(staleMeanUs) : 0;
  }
}
