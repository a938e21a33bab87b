import {
  type FakeAnswer,
  FakeApiAnswers,
  type FakeRequest,
  statusOf,
} from "../../../support/fake-api-answers.ts";
import {
  FakeApiObjects,
  type FakeEvent,
  type FakeObject,
  FakeRefusal,
  type Json,
} from "../../../support/fake-api-objects.ts";
import {
  ABANDONED_KEY,
  podDisruptionBudgetName,
  tokenSecretName,
} from "../../../../src/operator/crd/names.ts";
import type { KubeRequest } from "../../../../src/operator/kube-runtime/kube-transport.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import { KEY } from "./api-state.ts";
import { answerClaims } from "./kube-claims.ts";
import { answerCluster } from "./kube-clusters.ts";
import { answerEviction, answerPods, statusOfBudget } from "./kube-pods.ts";
import type { KubeCall, KubeCaller, KubeParts } from "./kube-request.ts";
import { answerSet } from "./kube-stateful-sets.ts";

interface NamedMetadata extends Json {
  readonly name: string;
}

/** What the garbage collector deletes with its owner. */
const OWNED_KINDS = [
  "jobs",
  "pods",
  "services",
  "serviceaccounts",
  "secrets",
  "poddisruptionbudgets",
] as const;

/**
 * The simulated API server as a real client of Kubernetes sees it, in JSON. The RaftCluster, its
 * StatefulSet, pods and claims are those of `ApiServer`; everything else exists only here.
 */
export class KubeApi {
  readonly objects: FakeApiObjects;
  readonly #answers: FakeApiAnswers;
  readonly #parts: KubeParts;

  constructor(options: { readonly now: () => string }, parts: KubeParts) {
    this.#parts = parts;
    this.objects = new FakeApiObjects({ now: options.now });
    this.#answers = new FakeApiAnswers({ objects: this.objects });
    this.objects.onEvent((event) => this.#followAbandoned(event));
  }

  /** The objects of a kind, such as `jobs`. */
  list(plural: string): readonly FakeObject[] {
    return this.objects.list(this.#answers.kind(plural), KEY.namespace);
  }

  /** Changes an object on behalf of somebody else; without effect where it does not exist. */
  change(plural: string, name: string, change: (old: FakeObject) => Json): void {
    const scope = this.#scopeOf(plural, name);
    if (this.objects.get(scope) !== null) {
      this.objects.update(scope, change, "status");
    }
  }

  create(plural: string, object: Json & { readonly metadata: NamedMetadata }): void {
    this.objects.create(this.#scopeOf(plural, object.metadata.name), object);
  }

  /** Without effect where it does not exist. */
  remove(plural: string, name: string): void {
    const scope = this.#scopeOf(plural, name);
    if (this.objects.get(scope) !== null) {
      this.objects.delete(scope, {});
    }
  }

  /** What the server does and answers at this instant. */
  answer(request: KubeRequest, caller: KubeCaller): FakeAnswer {
    const { method, url, body, contentType = "" } = request;
    const { pathname, searchParams } = new URL(url, "http://sim");
    const path = pathname.replace(/\/eviction$/, "");
    const target = this.#answers.route(path);
    if (target === null) {
      throw new Error(`the simulated API server does not have ${pathname}`);
    }
    const call: KubeCall = {
      ...target,
      caller,
      request: {
        method,
        path: pathname,
        query: searchParams,
        contentType,
        body: body === undefined ? null : (JSON.parse(body) as Json),
      },
    };
    try {
      return path === pathname
        ? this.#answer(call)
        : answerEviction(call, this.#parts, this.#budget);
    } catch (error) {
      if (error instanceof FakeRefusal) {
        return { status: error.status, body: statusOf(error) };
      }
      throw error;
    }
  }

  /** Deletes what belongs to a deleted object, but not at once what has controllers of its own. */
  collect(ownerUid: string): void {
    for (const plural of OWNED_KINDS) {
      for (const object of this.list(plural)) {
        const owners = listAt(object, "metadata", "ownerReferences");
        if (owners.some((owner) => textAt(owner, "uid") === ownerUid)) {
          this.remove(plural, object.metadata.name);
        }
      }
    }
  }

  get #budget(): FakeObject | null {
    return this.objects.get(
      this.#scopeOf("poddisruptionbudgets", podDisruptionBudgetName(KEY.name)),
    );
  }

  #scopeOf(plural: string, name: string): Parameters<FakeApiObjects["get"]>[0] {
    return { kind: this.#answers.kind(plural), namespace: KEY.namespace, name };
  }

  #answer(call: KubeCall): FakeAnswer {
    const parts = this.#parts;
    switch (call.kind.plural) {
      case "raftclusters":
        return answerCluster(call, parts);
      case "statefulsets":
        return answerSet(call, parts);
      case "pods":
        return answerPods(call, parts, this.objects);
      case "persistentvolumeclaims":
        return answerClaims(call, parts);
      default: {
        const answer = this.#answers.answer(withDefaults(call), call);
        return call.kind.plural === "poddisruptionbudgets"
          ? { ...answer, body: { ...answer.body, status: statusOfBudget(this.#budget, parts) } }
          : answer;
      }
    }
  }

  /** Nodes read it from the Secret that their pods mount. */
  #followAbandoned({ plural, object }: FakeEvent): void {
    const { api } = this.#parts;
    if (plural === "secrets" && object.metadata.name === tokenSecretName(KEY.name)) {
      const data = textAt(object, "data", ABANDONED_KEY) ?? "";
      const abandoned = Buffer.from(data, "base64").toString();
      if (abandoned !== api.state.abandoned) {
        api.change({ abandoned });
      }
    }
  }
}

/** Those that the definition of RaftBackup has; the deadline is short, as runs are. */
function withDefaults({ request, kind }: KubeCall): FakeRequest {
  const { method, body } = request;
  if (method !== "POST" || kind.plural !== "raftbackups" || body === null) {
    return request;
  }
  const spec = { timeoutSeconds: 600, ...(body["spec"] as Json) };
  return { ...request, body: { ...body, spec } };
}
