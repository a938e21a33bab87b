import { integerAt, isTextMap, textAt, valueAt } from "../../src/utils/json.ts";
import type {
  KubeRequest,
  KubeResponse,
  KubeTransport,
} from "../../src/operator/kube-runtime/kube-transport.ts";
import { type FakeObject, FakeRefusal, type Json } from "./fake-api-objects.ts";
import type { FakeApiServer } from "./fake-api-server.ts";

const PATH = /^\/api\/v1\/namespaces\/(?<namespace>[^/]+)\/pods\/(?<name>[^/]+)\/eviction\?/;

/** An answer of the API server, as it stands in the HTTP response. */
interface Reply {
  readonly status: number;
  readonly body: Json;
  readonly retryAfterSeconds?: number;
}

/**
 * Answers evictions in front of the fake API server, as Kubernetes 1.34 does: it reads the budgets
 * that match the pod, counts the eviction in the budget's status, and only then deletes the pod.
 * The tests play the disruption controller, which writes that status.
 */
export class FakeEvictions implements KubeTransport {
  /** The pods that evictions were asked for, in order. */
  readonly asked: string[] = [];
  /** Answers in place of the API server, as a missing right or a webhook does. */
  refuse: (() => Reply) | null = null;
  readonly #server: FakeApiServer;
  readonly #transport: KubeTransport;

  constructor(dependencies: {
    readonly server: FakeApiServer;
    readonly transport: KubeTransport;
  }) {
    this.#server = dependencies.server;
    this.#transport = dependencies.transport;
  }

  send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse> {
    const { namespace, name } = PATH.exec(request.url)?.groups ?? {};
    if (request.method !== "POST" || namespace === undefined || name === undefined) {
      return this.#transport.send(request, signal);
    }
    this.asked.push(name);
    const eviction = JSON.parse(request.body ?? "null") as unknown;
    const { status, body, retryAfterSeconds } =
      this.refuse?.() ?? this.#evict({ namespace, name, eviction });
    return Promise.resolve({
      status,
      headers: retryAfterSeconds === undefined ? {} : { "retry-after": `${retryAfterSeconds}` },
      text: () => Promise.resolve(JSON.stringify(body)),
      chunks: () => null,
    });
  }

  #evict(asked: {
    readonly namespace: string;
    readonly name: string;
    readonly eviction: unknown;
  }): Reply {
    const { namespace, name, eviction } = asked;
    if (
      textAt(eviction, "apiVersion") !== "policy/v1" ||
      textAt(eviction, "kind") !== "Eviction" ||
      textAt(eviction, "metadata", "name") !== name
    ) {
      return refusal(400, "the body is no eviction of this pod");
    }
    const scope = { kind: this.#server.kind("pods"), namespace, name };
    const pod = this.#server.objects.get(scope);
    if (pod === null) {
      return refusal(404, `pods "${name}" not found`, { details: { name, kind: "pods" } });
    }
    const isSpared = textAt(pod, "status", "phase") === "Running" && !isDeleted(pod);
    const budgets = isSpared ? this.#budgetsOf(pod) : [];
    if (budgets.length > 1) {
      const text =
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
      // This failure alone comes as the result of a successful request.
      return { ...refusal(500, text), status: 201 };
    }
    const [budget] = budgets;
    const refused = budget === undefined ? null : this.#count(budget, pod);
    if (refused !== null) {
      return refused;
    }
    const uid = textAt(eviction, "deleteOptions", "preconditions", "uid");
    try {
      this.#server.objects.delete(scope, uid === null ? {} : { uid });
    } catch (error) {
      if (error instanceof FakeRefusal) {
        return refusal(error.status, error.message);
      }
      throw error;
    }
    return { status: 201, body: { kind: "Status", status: "Success", code: 201 } };
  }

  #budgetsOf({ metadata }: FakeObject): readonly FakeObject[] {
    const kind = this.#server.kind("poddisruptionbudgets");
    return this.#server.objects.list(kind, metadata.namespace).filter((budget) => {
      const labels = valueAt(budget, "spec", "selector", "matchLabels");
      return (
        isTextMap(labels) &&
        Object.entries(labels).every(([label, value]) => metadata.labels?.[label] === value)
      );
    });
  }

  /** Null if the budget allows the eviction, which is then counted. */
  #count(budget: FakeObject, pod: FakeObject): Reply | null {
    const { name, generation } = budget.metadata;
    const of = (field: string): number => integerAt(budget, "status", field) ?? 0;
    const isReady = JSON.stringify(valueAt(pod, "status", "conditions")).includes(
      '"type":"Ready","status":"True"',
    );
    const [healthy, needed] = [of("currentHealthy"), of("desiredHealthy")];
    if (!isReady && healthy >= needed && needed > 0) {
      return null;
    }
    if (of("observedGeneration") < generation) {
      return tooMany(`The disruption budget ${name} is still being processed by the server.`, 10);
    }
    const allowed = of("disruptionsAllowed");
    if (allowed === 0) {
      return tooMany(
        `The disruption budget ${name} needs ${needed} healthy pods and has ${healthy} currently`,
      );
    }
    this.#server.change(
      "poddisruptionbudgets",
      name,
      {
        status: {
          disruptionsAllowed: allowed - 1,
          disruptedPods: { [pod.metadata.name]: "2026-01-01T00:00:00Z" },
        },
      },
      "status",
    );
    return null;
  }
}

function isDeleted({ metadata }: FakeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function tooMany(cause: string, retryAfterSeconds?: number): Reply {
  const text = "Cannot evict pod as it would violate the pod's disruption budget.";
  const causes = [{ reason: "DisruptionBudget", message: cause }];
  return {
    ...refusal(429, text, { reason: "TooManyRequests", details: { causes } }),
    ...(retryAfterSeconds === undefined ? {} : { retryAfterSeconds }),
  };
}

function refusal(code: number, message: string, more: Json = {}): Reply {
  const body = { kind: "Status", apiVersion: "v1", status: "Failure", message, code, ...more };
  return { status: code, body };
}
