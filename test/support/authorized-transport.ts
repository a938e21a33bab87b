import type {
  KubeRequest,
  KubeResponse,
  KubeTransport,
} from "../../src/operator/kube-runtime/kube-transport.ts";
import type { FakeObject, Json } from "./fake-api-objects.ts";
import type { FakeApiServer } from "./fake-api-server.ts";

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  readonly resourceNames?: readonly string[];
}

interface Target {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string | null;
  readonly namespace: string | null;
  readonly name: string | null;
}

interface Owner {
  readonly uid?: string;
  readonly blockOwnerDeletion?: boolean;
}

const PATH =
  /^\/(?:api|apis\/(?<group>[^/]+))\/[^/]+(?:\/namespaces\/(?<namespace>[^/]+)(?=\/))?\/(?<resource>[^/]+)(?:\/(?<name>[^/]+)(?:\/(?<subresource>[^/]+))?)?$/;

/**
 * Sends on to the fake API server only what these rules allow, as RBAC does and, on OpenShift, the
 * admission plugin OwnerReferencesPermissionEnforcement. It also has the namespaces themselves.
 */
export class AuthorizedTransport implements KubeTransport {
  /** The rules in force in each namespace; those of "*" hold everywhere. */
  readonly rules: Map<string, readonly Rule[]> = new Map();
  /** Namespaces that are being deleted. */
  readonly ending: Set<string> = new Set();
  /** What was refused, such as `delete services default/demo-client`. */
  readonly refused: string[] = [];
  readonly #server: FakeApiServer;
  readonly #transport: KubeTransport;

  constructor(dependencies: { readonly server: FakeApiServer; readonly transport: KubeTransport }) {
    this.#server = dependencies.server;
    this.#transport = dependencies.transport;
  }

  async send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse> {
    const url = new URL(request.url, "http://fake");
    const found = PATH.exec(url.pathname)?.groups ?? {};
    const target: Target = {
      group: found["group"] ?? "",
      resource: found["resource"] ?? "",
      subresource: found["subresource"] ?? null,
      name: found["name"] ?? null,
      // As the API server has it: a namespace is in itself.
      namespace:
        found["resource"] === "namespaces" ? (found["name"] ?? null) : (found["namespace"] ?? null),
    };
    const missing = [verbOf(request, url, target), ...this.#ownerVerbs(request, target)].find(
      (verb) => !this.#isAllowed(target, verb),
    );
    if (missing !== undefined) {
      const [verb, resource] = missing.includes(" ")
        ? missing.split(" ")
        : [missing, target.resource];
      this.refused.push(`${verb} ${resource} ${target.namespace ?? ""}/${target.name ?? ""}`);
      const message = `cannot ${verb} resource "${resource}" in the namespace "${target.namespace}"`;
      return answer(403, { kind: "Status", reason: "Forbidden", code: 403, message });
    }
    if (target.resource === "namespaces") {
      const deletionTimestamp = "2026-01-01T00:00:00Z";
      const ending = this.ending.has(target.name ?? "") ? { deletionTimestamp } : {};
      const metadata = { name: target.name, uid: "1", resourceVersion: "1", ...ending };
      return answer(200, { apiVersion: "v1", kind: "Namespace", metadata });
    }
    return this.#transport.send(request, signal);
  }

  /** What the admission plugin asks for beside the right to write: see its `Validate`. */
  #ownerVerbs(request: KubeRequest, target: Target): readonly string[] {
    const owners = request.body === undefined ? undefined : ownersOf(JSON.parse(request.body));
    if (owners === undefined || !["POST", "PATCH", "PUT"].includes(request.method)) {
      return [];
    }
    const old = this.#existing(target);
    const before = old === null ? [] : (ownersOf(old) ?? []);
    if (JSON.stringify(owners) === JSON.stringify(before)) {
      return [];
    }
    const blocks = owners.some(
      ({ uid, blockOwnerDeletion }) =>
        blockOwnerDeletion === true && !before.some((owner) => owner.uid === uid),
    );
    return [
      ...(old === null ? [] : ["delete"]),
      ...(blocks ? ["update raftclusters/finalizers"] : []),
    ];
  }

  #existing({ resource, namespace, name }: Target): FakeObject | null {
    return namespace === null || name === null
      ? null
      : this.#server.objects.get({ kind: this.#server.kind(resource), namespace, name });
  }

  #isAllowed(target: Target, verb: string): boolean {
    const [plain = "", other] = verb.split(" ");
    const own =
      target.subresource === null ? target.resource : `${target.resource}/${target.subresource}`;
    const resource = other ?? own;
    const group = other === undefined ? target.group : "raft.crabmq.io";
    const rules = [
      ...(this.rules.get("*") ?? []),
      ...(target.namespace === null ? [] : (this.rules.get(target.namespace) ?? [])),
    ];
    return rules.some(
      (rule) =>
        rule.apiGroups.includes(group) &&
        rule.resources.includes(resource) &&
        rule.verbs.includes(plain) &&
        (rule.resourceNames === undefined || rule.resourceNames.includes(target.name ?? "")),
    );
  }
}

function verbOf({ method }: KubeRequest, url: URL, { name }: Target): string {
  switch (method) {
    case "GET":
      return name !== null ? "get" : url.searchParams.get("watch") === "true" ? "watch" : "list";
    case "POST":
      return "create";
    case "PUT":
      return "update";
    default:
      return method.toLowerCase();
  }
}

function ownersOf(object: Json): readonly Owner[] | undefined {
  return (object["metadata"] as { ownerReferences?: readonly Owner[] } | undefined)
    ?.ownerReferences;
}

function answer(status: number, body: unknown): KubeResponse {
  return { status, headers: {}, text: async () => JSON.stringify(body), chunks: () => null };
}
