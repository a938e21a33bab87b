import type { Clock } from "../../utils/clock.ts";
import { HostError } from "../crd/host-error.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import type { HttpMethod } from "./client-node.ts";
import { isRecord, listAt, textAt, valueAt } from "../../utils/json.ts";
import {
  type Answer,
  isObjectNotFound,
  readAnswer,
  succeed,
  toObject,
  toWatchEvent,
  type WatchEvent,
} from "./kube-answer.ts";
import { errorOfConnection } from "./kube-error.ts";
import {
  apiVersionOf,
  collectionPath,
  describeRef,
  objectPath,
  qualifiedName,
  type KubeObject,
  type ObjectRef,
  type ResourceKind,
  type WritableObject,
} from "./kube-object.ts";
import type { KubeRequest, KubeResponse, KubeTransport } from "./kube-transport.ts";
import { splitLines } from "./line-splitter.ts";
import type { RuntimeMetrics } from "./runtime-metrics.ts";

export interface KubeClientOptions {
  /** Timeout for one whole read, including its body; a watch has its own. */
  readonly callTimeoutMs: number;
  /**
   * Timeout for one whole write. Webhooks may take up to the API server's own limit of 60 s. With a
   * shorter timeout, a write would be sent again while the first attempt is still in progress.
   */
  readonly writeTimeoutMs: number;
  /** Number of objects in one page of a list. */
  readonly pageItemsMax: number;
  /**
   * The field manager name that is sent with writes, which server-side apply records as the owner
   * of the fields.
   */
  readonly fieldOwner: string;
}

export const KUBE_CLIENT_DEFAULTS: KubeClientOptions = {
  callTimeoutMs: 15_000,
  writeTimeoutMs: 65_000,
  pageItemsMax: 500,
  fieldOwner: "raft-operator",
};

export interface ListScope {
  /** The namespace to list, or null for all namespaces. */
  readonly namespace: string | null;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /**
   * No further page is requested once this many items have arrived. By default all pages are read.
   */
  readonly itemsMax?: number;
  /**
   * Accepts any state that is at least as new as this version; "0" accepts every state. The API
   * server then responds from its cache. By default the latest state is requested, which bypasses
   * the cache before Kubernetes 1.31.
   */
  readonly resourceVersion?: string;
}

export interface ObjectList<Stored extends KubeObject = KubeObject> {
  readonly items: readonly Stored[];
  /** The resourceVersion from which a watch can continue after this list. */
  readonly resourceVersion: string;
}

export interface WatchScope extends ListScope {
  readonly resourceVersion: string;
  /** The server ends the watch after this time. */
  readonly timeoutSeconds: number;
  /**
   * The watch is cancelled if no byte arrives for this long. On an idle watch, the API server sends
   * a bookmark event about once a minute.
   */
  readonly silenceMsMax: number;
}

/**
 * How a watch ended without a failure: by the server's own timeout, or because the version is too
 * old and a new list is needed.
 */
export type WatchEnd = "closed" | "expired";

/**
 * The most attempts at one list. A list has to start again if its page token expires, which happens
 * after some minutes.
 */
const LIST_ATTEMPTS_MAX = 3;
/**
 * The longest line that a watch accepts. It is larger than any object that etcd stores (1.5 MiB by
 * default).
 */
const WATCH_LINE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * A client of the Kubernetes API that works with plain JSON. Nothing is converted to generated
 * classes, so fields that this program does not know are kept. Every method throws `HostError`, or
 * the abort reason of the caller's signal; none retries.
 */
export class KubeClient {
  readonly #options: KubeClientOptions;
  readonly #transport: KubeTransport;
  readonly #clock: Clock;
  readonly #metrics: RuntimeMetrics;

  constructor(
    options: KubeClientOptions,
    dependencies: {
      readonly transport: KubeTransport;
      readonly clock: Clock;
      readonly metrics: RuntimeMetrics;
    },
  ) {
    this.#options = options;
    this.#transport = dependencies.transport;
    this.#clock = dependencies.clock;
    this.#metrics = dependencies.metrics;
  }

  /**
   * Reads an object, or returns null if it does not exist.
   *
   * @throws HostError NOT_FOUND if the API server does not know the kind.
   */
  async get<Stored extends KubeObject>(
    ref: ObjectRef<Stored>,
    signal: AbortSignal,
  ): Promise<Stored | null> {
    const call = `GET ${describeRef(ref)}`;
    const answer = await this.#call({ method: "GET", url: objectPath(ref) }, call, signal);
    if (answer.status === 404 && isObjectNotFound(answer.body)) {
      return null;
    }
    return toObject(succeed(answer, call, describeRef(ref)), ref.kind, call);
  }

  /**
   * Lists objects, reading all pages. If a page token expires meanwhile, the list starts again. If
   * the API server does not have the requested version, because it is behind or was restored from a
   * backup, the latest state is listed instead.
   */
  async list<Stored extends KubeObject>(
    kind: ResourceKind<Stored>,
    scope: ListScope,
    signal: AbortSignal,
  ): Promise<ObjectList<Stored>> {
    const call = `LIST ${qualifiedName(kind)}`;
    const { resourceVersion: _any, ...latest } = scope;
    for (let attempt = 1; ; attempt++) {
      const found = await this.#listPages(kind, attempt === 1 ? scope : latest, signal);
      if (found !== null) {
        return found;
      }
      if (attempt >= LIST_ATTEMPTS_MAX) {
        throw new HostError(`${call}: its page token expired ${attempt} times in a row`, {
          code: "UNAVAILABLE",
          retryAfterMs: null,
        });
      }
    }
  }

  /** @throws HostError CONFLICT if an object with this name exists. */
  async create<Stored extends KubeObject>(
    kind: ResourceKind<Stored>,
    object: WritableObject,
    signal: AbortSignal,
  ): Promise<Stored> {
    const ref = refOf(kind, object);
    const call = `CREATE ${describeRef(ref)}`;
    const url = `${collectionPath(kind, ref.namespace)}?${this.#owned()}`;
    const answer = await this.#call(
      { method: "POST", url, body: JSON.stringify(object) },
      call,
      signal,
    );
    return toObject(succeed(answer, call, describeRef(ref)), ref.kind, call);
  }

  /**
   * Server-side apply: the given fields become ours, fields that we applied before but left out now
   * are removed, and all other fields stay.
   *
   * @throws HostError INVALID if the API server refuses a value, e.g. a change of an immutable
   * field.
   */
  async apply<Stored extends KubeObject>(
    kind: ResourceKind<Stored>,
    object: WritableObject,
    signal: AbortSignal,
  ): Promise<Stored> {
    const ref = refOf(kind, object);
    const call = `APPLY ${describeRef(ref)}`;
    const answer = await this.#call(
      {
        method: "PATCH",
        url: `${objectPath(ref)}?${this.#owned()}&force=true`,
        contentType: "application/apply-patch+yaml",
        body: JSON.stringify(object),
      },
      call,
      signal,
    );
    return toObject(succeed(answer, call, describeRef(ref)), ref.kind, call);
  }

  /**
   * JSON merge patch. If the patch contains `metadata.resourceVersion`, it applies only to that
   * version.
   *
   * @throws HostError CONFLICT if the object has another version, NOT_FOUND if it is gone.
   */
  async mergePatch<Stored extends KubeObject>(
    ref: ObjectRef<Stored>,
    patch: Readonly<Record<string, unknown>>,
    signal: AbortSignal,
    { isDryRun = false }: { readonly isDryRun?: boolean } = {},
  ): Promise<Stored> {
    const call = `PATCH ${describeRef(ref)}`;
    const answer = await this.#call(
      {
        method: "PATCH",
        url: `${objectPath(ref)}?${this.#owned()}${isDryRun ? "&dryRun=All" : ""}`,
        contentType: "application/merge-patch+json",
        body: JSON.stringify(patch),
      },
      call,
      signal,
    );
    return toObject(succeed(answer, call, describeRef(ref)), ref.kind, call);
  }

  /**
   * Replaces an object's whole status, provided that the object still has the given
   * resourceVersion. Fields that the new status leaves out are removed, which a merge patch cannot
   * express. Use it only for the operator's own custom resources, whose fields are all known.
   *
   * @throws HostError CONFLICT if the object has another version, NOT_FOUND if it is gone.
   */
  async replaceStatus<Stored extends KubeObject>(
    ref: ObjectRef<Stored>,
    object: {
      readonly metadata: { readonly resourceVersion: string; readonly uid: string };
      readonly status: unknown;
    },
    signal: AbortSignal,
  ): Promise<Stored> {
    const call = `PUT ${describeRef(ref)} status`;
    const answer = await this.#call(
      {
        method: "PUT",
        url: `${objectPath(ref)}/status?${this.#owned()}`,
        body: JSON.stringify({
          apiVersion: apiVersionOf(ref.kind),
          kind: ref.kind.kind,
          ...object,
          metadata: { ...object.metadata, name: ref.name, namespace: ref.namespace },
        }),
      },
      call,
      signal,
    );
    return toObject(succeed(answer, call, describeRef(ref)), ref.kind, call);
  }

  /**
   * Deletes exactly the object with this uid, in this version if one is given. Returns whether it
   * existed.
   *
   * @throws HostError CONFLICT if another object has the name now, or it has another version.
   */
  async delete(
    ref: ObjectRef,
    options: {
      readonly uid: string;
      readonly resourceVersion?: string;
      readonly propagation: "Background" | "Foreground" | "Orphan";
      /** 0 removes a pod without waiting for its kubelet. The default is the pod's own period. */
      readonly gracePeriodSeconds?: number;
    },
    signal: AbortSignal,
  ): Promise<boolean> {
    const call = `DELETE ${describeRef(ref)}`;
    const { propagation: propagationPolicy, gracePeriodSeconds, ...preconditions } = options;
    const body = {
      apiVersion: "v1",
      kind: "DeleteOptions",
      preconditions,
      propagationPolicy,
      gracePeriodSeconds,
    };
    const answer = await this.#call(
      { method: "DELETE", url: objectPath(ref), body: JSON.stringify(body) },
      call,
      signal,
    );
    if (answer.status === 404 && isObjectNotFound(answer.body)) {
      return false;
    }
    succeed(answer, call, describeRef(ref));
    return true;
  }

  /**
   * Requests the eviction of a pod. The API server checks the pod's disruption budget before it
   * deletes the pod. A refusal is normal, so the response is returned and not thrown: `status` is
   * 429 if the budget is used up.
   */
  async evict(
    pod: ObjectRef,
    options: { readonly uid: string },
    signal: AbortSignal,
  ): Promise<Answer> {
    const eviction = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name: pod.name, namespace: pod.namespace },
      deleteOptions: { preconditions: { uid: options.uid } },
    };
    const url = `${objectPath(pod)}/eviction?${this.#owned()}`;
    const answer = await this.#call(
      { method: "POST", url, body: JSON.stringify(eviction) },
      `EVICT ${describeRef(pod)}`,
      signal,
    );
    // If several disruption budgets match the pod, the eviction fails, but the API server responds
    // with HTTP status 201 and puts the failure in the body. The status code from the body is then
    // returned instead.
    const code = valueAt(answer.body, "code");
    return textAt(answer.body, "status") === "Failure" && typeof code === "number"
      ? { ...answer, status: code }
      : answer;
  }

  /**
   * Asks the API server for a decision, such as a TokenReview, and returns its `status`. Nothing is
   * stored.
   */
  async review(
    kind: ResourceKind,
    spec: Readonly<Record<string, unknown>>,
    signal: AbortSignal,
  ): Promise<unknown> {
    const call = `CREATE ${qualifiedName(kind)}`;
    const body = JSON.stringify({ apiVersion: apiVersionOf(kind), kind: kind.kind, spec });
    const request = { method: "POST", url: collectionPath(kind, null), body } as const;
    const answer = await this.#call(request, call, signal);
    return valueAt(succeed(answer, call, qualifiedName(kind)), "status");
  }

  /**
   * Passes every change after `resourceVersion` to `receive`, in order, until the watch ends.
   * `receive` must not throw.
   *
   * @throws HostError if the watch could not start or broke; the caller can continue from the last
   * version that it received.
   */
  async watch(
    kind: ResourceKind,
    scope: WatchScope,
    receive: (event: WatchEvent) => void,
    signal: AbortSignal,
  ): Promise<WatchEnd> {
    const call = `WATCH ${qualifiedName(kind)}`;
    const url = `${collectionPath(kind, scope.namespace)}?${query({
      watch: "true",
      allowWatchBookmarks: "true",
      resourceVersion: scope.resourceVersion,
      timeoutSeconds: String(scope.timeoutSeconds),
      labelSelector: scope.labelSelector,
      fieldSelector: scope.fieldSelector,
    })}`;
    const deadline = new CallDeadline(
      { timeoutMs: this.#options.callTimeoutMs },
      { parent: signal, clock: this.#clock },
    );
    try {
      const response = await this.#send({ method: "GET", url }, deadline);
      if (response.status === 410) {
        await response.text();
        return "expired";
      }
      const chunks = response.status === 200 ? response.chunks() : null;
      if (chunks === null) {
        succeed(await readAnswer(response), call, qualifiedName(kind));
        return "closed";
      }
      receive({ type: "OPENED" });
      deadline.extend(scope.silenceMsMax);
      for await (const line of splitLines(chunks, {
        lineBytesMax: WATCH_LINE_BYTES_MAX,
        onBytes: () => deadline.extend(scope.silenceMsMax),
      })) {
        const event = toWatchEvent(line, { kind, call, what: qualifiedName(kind) });
        if (event === "expired") {
          return "expired";
        }
        receive(event);
      }
      return "closed";
    } catch (error) {
      throw this.#translate(error, { call, signal, deadline });
    } finally {
      deadline[Symbol.dispose]();
    }
  }

  async #listPages<Stored extends KubeObject>(
    kind: ResourceKind<Stored>,
    scope: ListScope,
    signal: AbortSignal,
  ): Promise<ObjectList<Stored> | null> {
    const call = `LIST ${qualifiedName(kind)}`;
    const items: Stored[] = [];
    let token: string | undefined;
    for (;;) {
      const resourceVersion = token === undefined ? scope.resourceVersion : undefined;
      // A page limit is only sent if the list asks for no specific resourceVersion ("0" means any
      // version). A list with a specific version can be served from the API server's cache, but
      // that cache does not support paging, so a page limit would bypass it.
      const isLimited = resourceVersion === undefined || resourceVersion === "0";
      const url = `${collectionPath(kind, scope.namespace)}?${query({
        limit: isLimited ? String(this.#options.pageItemsMax) : undefined,
        resourceVersion,
        labelSelector: scope.labelSelector,
        fieldSelector: scope.fieldSelector,
        continue: token,
      })}`;
      const answer = await this.#call({ method: "GET", url }, call, signal);
      const isOutdated = answer.status === 410 && token !== undefined;
      const isUnknown = [410, 504].includes(answer.status) && resourceVersion !== undefined;
      if (isOutdated || isUnknown) {
        return null;
      }
      const page = succeed(answer, call, qualifiedName(kind));
      for (const item of listAt(page, "items")) {
        items.push(
          toObject(
            { apiVersion: apiVersionOf(kind), kind: kind.kind, ...recordOf(item) },
            kind,
            call,
          ),
        );
      }
      token = textAt(page, "metadata", "continue") ?? "";
      if (token === "" || items.length >= (scope.itemsMax ?? Number.POSITIVE_INFINITY)) {
        return { items, resourceVersion: textAt(page, "metadata", "resourceVersion") ?? "" };
      }
    }
  }

  async #call(request: KubeRequest, call: string, signal: AbortSignal): Promise<Answer> {
    const { callTimeoutMs, writeTimeoutMs } = this.#options;
    const deadline = new CallDeadline(
      { timeoutMs: request.method === "GET" ? callTimeoutMs : writeTimeoutMs },
      { parent: signal, clock: this.#clock },
    );
    try {
      return await readAnswer(await this.#send(request, deadline));
    } catch (error) {
      throw this.#translate(error, { call, signal, deadline });
    } finally {
      deadline[Symbol.dispose]();
    }
  }

  async #send(request: KubeRequest, deadline: CallDeadline): Promise<KubeResponse> {
    deadline.signal.throwIfAborted();
    try {
      const response = await this.#transport.send(request, deadline.signal);
      this.#count(request.method, String(response.status));
      return response;
    } catch (error) {
      this.#count(request.method, "<error>");
      throw error;
    }
  }

  #count(method: HttpMethod, code: string): void {
    this.#metrics.restClientRequestsTotal.inc({ code, method });
  }

  #owned(): string {
    return query({ fieldManager: this.#options.fieldOwner });
  }

  #translate(
    error: unknown,
    context: {
      readonly call: string;
      readonly signal: AbortSignal;
      readonly deadline: CallDeadline;
    },
  ): unknown {
    if (error instanceof HostError) {
      return error;
    }
    if (context.signal.aborted) {
      return context.signal.reason;
    }
    if (context.deadline.expired) {
      return new HostError(
        `${context.call}: no answer from the API server in time`,
        { code: "UNAVAILABLE", retryAfterMs: null },
        { cause: error },
      );
    }
    return errorOfConnection(context.call, error);
  }
}

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return isRecord(value) ? value : {};
}

function refOf<Stored extends KubeObject>(
  kind: ResourceKind<Stored>,
  object: WritableObject,
): ObjectRef<Stored> {
  return { kind, namespace: object.metadata.namespace ?? "default", name: object.metadata.name };
}

function query(fields: Readonly<Record<string, string | undefined>>): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined) {
      parameters.set(name, value);
    }
  }
  return parameters.toString();
}
