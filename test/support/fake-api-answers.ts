import { textAt } from "../../src/utils/json.ts";
import {
  type FakeApiObjects,
  type FakeKind,
  type FakeObject,
  FakeRefusal,
  type Json,
  mergePatch,
  notFound,
  type WriteScope,
} from "./fake-api-objects.ts";

export interface FakeRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly contentType: string;
  readonly body: Json | null;
}

/** What the path of a request names. */
export interface FakeTarget {
  readonly kind: FakeKind;
  readonly namespace: string | null;
  readonly name: string | null;
  readonly subresource: string | null;
}

export interface FakeAnswer {
  readonly status: number;
  readonly body: Json;
}

const CORE = { group: "", version: "v1" };
/** By kind. */
const PATHS = new Map<FakeKind, RegExp>();
const KINDS: readonly FakeKind[] = [
  {
    group: "raft.crabmq.io",
    version: "v1alpha1",
    plural: "raftclusters",
    kind: "RaftCluster",
  },
  { group: "raft.crabmq.io", version: "v1alpha1", plural: "raftbackups", kind: "RaftBackup" },
  { group: "raft.crabmq.io", version: "v1alpha1", plural: "raftusers", kind: "RaftUser" },
  { group: "raft.crabmq.io", version: "v1alpha1", plural: "raftmirrors", kind: "RaftMirror" },
  { group: "batch", version: "v1", plural: "jobs", kind: "Job" },
  { group: "apps", version: "v1", plural: "deployments", kind: "Deployment" },
  { group: "apps", version: "v1", plural: "statefulsets", kind: "StatefulSet" },
  { ...CORE, plural: "pods", kind: "Pod" },
  { ...CORE, plural: "persistentvolumeclaims", kind: "PersistentVolumeClaim" },
  { ...CORE, plural: "namespaces", kind: "Namespace" },
  { ...CORE, plural: "nodes", kind: "Node" },
  { ...CORE, plural: "persistentvolumes", kind: "PersistentVolume" },
  { ...CORE, plural: "services", kind: "Service" },
  { ...CORE, plural: "serviceaccounts", kind: "ServiceAccount" },
  { ...CORE, plural: "secrets", kind: "Secret" },
  { group: "policy", version: "v1", plural: "poddisruptionbudgets", kind: "PodDisruptionBudget" },
  { group: "cert-manager.io", version: "v1", plural: "certificates", kind: "Certificate" },
  { group: "networking.k8s.io", version: "v1", plural: "networkpolicies", kind: "NetworkPolicy" },
  { group: "coordination.k8s.io", version: "v1", plural: "leases", kind: "Lease" },
  { group: "events.k8s.io", version: "v1", plural: "events", kind: "Event" },
];

/** The requests and answers of the fake API server, without HTTP and watches. */
export class FakeApiAnswers {
  readonly objects: FakeApiObjects;
  #kinds: readonly FakeKind[] = KINDS;

  constructor(dependencies: { readonly objects: FakeApiObjects }) {
    this.objects = dependencies.objects;
  }

  kind(plural: string): FakeKind {
    const found = KINDS.find((kind) => kind.plural === plural);
    if (found === undefined) {
      throw new Error(`the fake API server has no kind ${plural}`);
    }
    return found;
  }

  /** Whether the kind is known, as before and after its CRD is applied. */
  serve(plural: string, served: boolean): void {
    const others = this.#kinds.filter((kind) => kind.plural !== plural);
    this.#kinds = served ? [...others, this.kind(plural)] : others;
  }

  /** Null for a path that the server does not have. */
  route(path: string): FakeTarget | null {
    for (const kind of this.#kinds) {
      const match = pathOf(kind).exec(path);
      if (match !== null) {
        return {
          kind,
          namespace: match.groups?.["namespace"] ?? null,
          name: match.groups?.["name"] ?? null,
          subresource: match.groups?.["sub"] ?? null,
        };
      }
    }
    return null;
  }

  /** @throws FakeRefusal */
  answer(request: FakeRequest, target: FakeTarget): FakeAnswer {
    const { kind, namespace, name, subresource } = target;
    if (name === null && request.method === "GET") {
      return { status: 200, body: this.#list(request, { kind, namespace }) };
    }
    if (name === null) {
      const given = (request.body?.["metadata"] as Json | undefined)?.["name"];
      const scope = { kind, namespace: namespace ?? "default", name: String(given) };
      return { status: 201, body: this.objects.create(scope, request.body ?? {}) };
    }
    const scope = { kind, namespace: namespace ?? "default", name };
    const part = subresource === "status" ? "status" : "main";
    switch (request.method) {
      case "GET": {
        const found = this.objects.get(scope);
        if (found === null) {
          throw notFound(scope);
        }
        return { status: 200, body: found };
      }
      case "PUT":
        return { status: 200, body: this.objects.update(scope, () => request.body ?? {}, part) };
      case "PATCH":
        return { status: 200, body: this.#patch(request, scope, part) };
      case "DELETE": {
        const preconditions = (request.body?.["preconditions"] ?? {}) as { uid?: string };
        return { status: 200, body: this.objects.delete(scope, preconditions) };
      }
      default:
        throw new FakeRefusal(405, "MethodNotAllowed", "method not allowed");
    }
  }

  #patch(request: FakeRequest, scope: WriteScope, part: "status" | "main"): FakeObject {
    const patch = request.body ?? {};
    switch (request.contentType) {
      case "application/merge-patch+json":
        return this.objects.update(scope, (old) => mergePatch(old, patch) as Json, part);
      case "application/apply-patch+yaml":
        if (request.query.get("fieldManager") === null) {
          throw new FakeRefusal(400, "BadRequest", "fieldManager is required for apply patch");
        }
        return this.objects.get(scope) === null
          ? this.objects.create(scope, patch)
          : this.objects.update(scope, (old) => mergePatch(old, patch) as Json, part);
      default:
        throw new FakeRefusal(415, "UnsupportedMediaType", `patch type ${request.contentType}`);
    }
  }

  #list(
    request: FakeRequest,
    scope: { readonly kind: FakeKind; readonly namespace: string | null },
  ): Json {
    const all = this.objects.list(scope.kind, scope.namespace).filter(selectionOf(request));
    const limit = Number(request.query.get("limit") ?? 0) || all.length;
    const token = request.query.get("continue");
    const [start = 0, version = this.objects.version] = (token ?? "").split("@").map(Number);
    if (token !== null && version < this.objects.compacted) {
      throw new FakeRefusal(410, "Expired", "the provided continue parameter is too old");
    }
    const page = all.slice(start, start + limit);
    const more = start + limit < all.length;
    return {
      apiVersion: "v1",
      kind: `${scope.kind.kind}List`,
      metadata: {
        resourceVersion: String(token === null ? this.objects.version : version),
        ...(more
          ? { continue: `${start + limit}@${token === null ? this.objects.version : version}` }
          : {}),
      },
      // Like the real server, leaves out apiVersion and kind of items in a list.
      items: page.map(({ apiVersion: _apiVersion, kind: _kind, ...item }) => item),
    };
  }
}

function pathOf(kind: FakeKind): RegExp {
  const root = kind.group === "" ? `/api/${kind.version}` : `/apis/${kind.group}/${kind.version}`;
  const path =
    PATHS.get(kind) ??
    new RegExp(
      `^${root}(?:/namespaces/(?<namespace>[^/]+))?/${kind.plural}(?:/(?<name>[^/]+)(?:/(?<sub>status))?)?$`,
    );
  PATHS.set(kind, path);
  return path;
}

/** The refusal as the body of an answer. */
export function statusOf(refusal: FakeRefusal): Json {
  return {
    apiVersion: "v1",
    kind: "Status",
    status: "Failure",
    message: refusal.message,
    reason: refusal.reason,
    code: refusal.status,
    ...(refusal.objectName === null ? {} : { details: { name: refusal.objectName } }),
  };
}

/** Which objects a list is to have. */
export function selectionOf({ query }: FakeRequest): (object: FakeObject) => boolean {
  const isLabelled = selectorOf(query.get("labelSelector"));
  const isMeant = selectorOfField(query.get("fieldSelector"));
  return (object) => isLabelled(object) && isMeant(object);
}

/** `key`, `key=value`, with commas between them. */
export function selectorOf(text: string | null): (object: FakeObject) => boolean {
  const terms = (text ?? "").split(",").filter((term) => term !== "");
  return (object) =>
    terms.every((term) => {
      const [key = "", value] = term.split("=");
      const found = object.metadata.labels?.[key];
      return value === undefined ? found !== undefined : found === value;
    });
}

/** The only fields that are selected by here. */
function selectorOfField(fieldSelector: string | null): (object: FakeObject) => boolean {
  const [, field, value] = /^(metadata\.name|regarding\.uid)=(.+)$/.exec(fieldSelector ?? "") ?? [];
  if (fieldSelector !== null && field === undefined) {
    throw new FakeRefusal(400, "BadRequest", `field label not supported: ${fieldSelector}`);
  }
  return (object) =>
    field === undefined ||
    (field === "metadata.name" ? object.metadata.name : textAt(object, "regarding", "uid")) ===
      value;
}
