import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { KubeConfig } from "@kubernetes/client-node";
import { FakeApiAnswers, type FakeRequest, selectorOf, statusOf } from "./fake-api-answers.ts";
import {
  FakeApiObjects,
  type FakeEvent,
  type FakeKind,
  type FakeObject,
  FakeRefusal,
  type Json,
  mergePatch,
} from "./fake-api-objects.ts";
import { freePort } from "./free-port.ts";

/** What happens to a request instead of a normal response. */
export type { FakeRequest } from "./fake-api-answers.ts";
export type { FakeObject } from "./fake-api-objects.ts";

export type Fault =
  | {
      readonly kind: "status";
      readonly status: number;
      readonly retryAfterSeconds?: number;
      readonly message?: string;
    }
  /** The connection is reset without an answer. */
  | { readonly kind: "reset" }
  /** No answer ever comes. */
  | { readonly kind: "hang" };

/** An object as somebody would apply it. */
export interface FakeInput extends Json {
  metadata: {
    name: string;
    namespace?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    finalizers?: string[];
    ownerReferences?: Json[];
  };
}

interface FaultRule {
  readonly applies: (request: FakeRequest) => boolean;
  readonly fault: Fault;
  left: number;
}

interface WatchStream {
  readonly kind: FakeKind;
  readonly matches: (object: FakeObject) => boolean;
  readonly response: ServerResponse;
}

/**
 * A Kubernetes API server that is complete enough to test an operator against: paged lists, watches
 * with bookmarks and 410, merge patches and applies, versions and preconditions. It can also
 * simulate errors, resets, lost events, and a restart on the same port.
 */
export class FakeApiServer {
  readonly objects: FakeApiObjects = new FakeApiObjects();
  readonly requests: FakeRequest[] = [];
  /** Returns true for an event that no watch should receive. */
  dropEvent: (event: FakeEvent) => boolean = () => false;
  /** Takes requests for a WebSocket, such as port-forwards. */
  upgrade: (request: IncomingMessage, socket: Duplex) => void = (_request, socket) => {
    socket.destroy();
  };
  /**
   * Answers requests to `POD:PORT`, or `https:POD:PORT`, through the API server. Null: that pod
   * cannot be reached.
   */
  proxy: (
    pod: string,
    request: FakeRequest,
  ) => { readonly status: number; readonly body: string } | null = () => null;
  /** Returns the log of a pod's current or previous process, or null if it has none. */
  log: (pod: string, isPrevious: boolean) => string | null = () => null;
  /** The `status` of a review, such as a TokenReview, by its plural and `spec`. */
  review: (plural: string, spec: unknown) => Json = () => ({});
  readonly #answers = new FakeApiAnswers({ objects: this.objects });
  #rules: FaultRule[] = [];
  readonly #watches = new Set<WatchStream>();
  readonly #sockets = new Set<Socket>();
  #server: Server | null = null;
  #port: number | null = null;
  #connections = 0;

  constructor() {
    this.objects.onEvent((event) => this.#broadcast(event));
  }

  get watchCount(): number {
    return this.#watches.size;
  }

  /** How many watches follow the kind. */
  watchersOf(plural: string): number {
    return [...this.#watches].filter(({ kind }) => kind.plural === plural).length;
  }

  /** Number of connections accepted so far. */
  get connectionCount(): number {
    return this.#connections;
  }

  /** Listens, on the same port as before if there was one. */
  async start(): Promise<void> {
    const server = createServer((request, response) => {
      this.#receive(request, response).catch(() => response.destroy());
    });
    server.on("upgrade", (request, socket) => this.upgrade(request, socket));
    server.on("connection", (socket) => {
      this.#connections += 1;
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
    });
    const port = this.#port ?? (await freePort());
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen({ host: "127.0.0.1", port }, resolve);
    });
    this.#port = port;
    this.#server = server;
  }

  /** Stops at once, as if its process were killed; stored objects stay. */
  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = null;
    this.#watches.clear();
    this.cutConnections();
    await new Promise<void>((resolve) => {
      if (server === null) {
        resolve();
      } else {
        server.close(() => resolve());
      }
    });
  }

  /** Resets every connection, watches included. */
  cutConnections(): void {
    for (const socket of this.#sockets) {
      socket.resetAndDestroy();
    }
  }

  /** Ends every watch, as the server's own timeout does. */
  closeWatches(): void {
    for (const watch of this.#watches) {
      watch.response.end();
    }
    this.#watches.clear();
  }

  /** Writes a line to every watch of the kind. */
  sendToWatches(plural: string, line: string): void {
    for (const watch of this.#watches) {
      if (watch.kind.plural === plural) {
        watch.response.write(`${line}\n`);
      }
    }
  }

  sendBookmarks(): void {
    for (const watch of this.#watches) {
      watch.response.write(`${JSON.stringify(bookmarkOf(watch.kind, this.objects.version))}\n`);
    }
  }

  kind(plural: string): FakeKind {
    return this.#answers.kind(plural);
  }

  /** Whether the kind is known, as before and after its CRD is applied. */
  serve(plural: string, served: boolean): void {
    this.#answers.serve(plural, served);
  }

  /** The next `times` matching requests get the fault. */
  fail(
    applies: (request: FakeRequest) => boolean,
    fault: Fault,
    times: number = Number.MAX_VALUE,
  ): void {
    this.#rules.push({ applies, fault, left: times });
  }

  heal(): void {
    this.#rules = [];
  }

  /** Creates an object on behalf of somebody else. */
  create(plural: string, object: FakeInput): FakeObject {
    const namespace = object.metadata.namespace ?? "default";
    return this.objects.create(
      { kind: this.kind(plural), namespace, name: object.metadata.name },
      object,
    );
  }

  /** Changes an object on behalf of somebody else, by a merge patch. */
  change(plural: string, name: string, patch: Json, part: "status" | "main" = "main"): FakeObject {
    return this.objects.update(
      { kind: this.kind(plural), namespace: "default", name },
      (old) => mergePatch(old, patch) as Json,
      part,
    );
  }

  /** Deletes an object on behalf of somebody else. */
  remove(plural: string, name: string): void {
    this.objects.delete({ kind: this.kind(plural), namespace: "default", name }, {});
  }

  get(plural: string, name: string): FakeObject | null {
    return this.objects.get({ kind: this.kind(plural), namespace: "default", name });
  }

  /** The configuration with which a client reaches it. */
  kubeConfig(): KubeConfig {
    const config = new KubeConfig();
    config.loadFromClusterAndUser(
      // client-node refuses plain HTTP without skipTLSVerify.
      { name: "fake", server: `http://127.0.0.1:${this.#port}`, skipTLSVerify: true },
      { name: "admin", token: "t0ken" },
    );
    return config;
  }

  async #receive(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(incoming.url ?? "/", "http://fake");
    const text = await readText(incoming);
    const request: FakeRequest = {
      method: incoming.method ?? "GET",
      path: url.pathname,
      query: url.searchParams,
      contentType: incoming.headers["content-type"] ?? "",
      body: text === "" ? null : (JSON.parse(text) as Json),
    };
    this.requests.push(request);
    const rule = this.#rules.find(({ left, applies }) => left > 0 && applies(request));
    if (rule !== undefined) {
      rule.left -= 1;
      applyFault(rule.fault, incoming, response);
      return;
    }
    try {
      const [, pod, path] = /\/pods\/([^/]+)\/proxy(\/.*)$/.exec(request.path) ?? [];
      if (pod !== undefined && path !== undefined) {
        const answer = this.proxy(pod, { ...request, path });
        if (answer === null) {
          throw new FakeRefusal(503, "ServiceUnavailable", `error trying to reach service: ${pod}`);
        }
        response.writeHead(answer.status).end(answer.body);
        return;
      }
      const [, logged] = /\/pods\/([^/]+)\/log$/.exec(request.path) ?? [];
      if (logged !== undefined) {
        const log = this.log(logged, request.query.get("previous") === "true");
        response.writeHead(log === null ? 400 : 200).end(log ?? "container not found");
        return;
      }
      this.#answer(request, response);
    } catch (error) {
      if (!(error instanceof FakeRefusal)) {
        throw error;
      }
      sendJson(response, error.status, statusOf(error));
    }
  }

  #answer(request: FakeRequest, response: ServerResponse): void {
    if (request.path === "/version") {
      sendJson(response, 200, { gitVersion: "v1.34.0-fake" });
      return;
    }
    const review = /^\/apis\/auth\w+\.k8s\.io\/v1\/(\w+reviews)$/.exec(request.path)?.[1];
    if (review !== undefined) {
      const status = this.review(review, request.body?.["spec"]);
      sendJson(response, 201, { ...request.body, status });
      return;
    }
    const target = this.#answers.route(request.path);
    if (target === null) {
      response.writeHead(404, { "content-type": "text/plain" }).end("404 page not found\n");
      return;
    }
    const isRead = target.name === null && request.method === "GET";
    if (isRead && request.query.get("watch") === "true") {
      this.#watch(request, response, target);
      return;
    }
    const { status, body } = this.#answers.answer(request, target);
    sendJson(response, status, body);
  }

  #watch(
    request: FakeRequest,
    response: ServerResponse,
    scope: { readonly kind: FakeKind; readonly namespace: string | null },
  ): void {
    const from = Number(request.query.get("resourceVersion") ?? 0);
    const selector = selectorOf(request.query.get("labelSelector"));
    const matches = (object: FakeObject): boolean =>
      selector(object) &&
      (scope.namespace === null || object.metadata.namespace === scope.namespace);
    response.writeHead(200, { "content-type": "application/json" });
    response.flushHeaders();
    if (from < this.objects.compacted) {
      const gone = new FakeRefusal(410, "Expired", `too old resource version: ${from}`);
      response.end(`${JSON.stringify({ type: "ERROR", object: statusOf(gone) })}\n`);
      return;
    }
    const watch: WatchStream = { kind: scope.kind, matches, response };
    this.#watches.add(watch);
    response.on("close", () => this.#watches.delete(watch));
    for (const event of this.objects.eventsAfter(from)) {
      this.#send(watch, event);
    }
  }

  #broadcast(event: FakeEvent): void {
    if (this.dropEvent(event)) {
      return;
    }
    for (const watch of this.#watches) {
      this.#send(watch, event);
    }
  }

  #send(watch: WatchStream, event: FakeEvent): void {
    if (watch.kind.plural === event.plural && watch.matches(event.object)) {
      watch.response.write(`${JSON.stringify({ type: event.type, object: event.object })}\n`);
    }
  }
}

function applyFault(fault: Fault, incoming: IncomingMessage, response: ServerResponse): void {
  switch (fault.kind) {
    case "status":
      if (fault.retryAfterSeconds !== undefined) {
        response.setHeader("retry-after", String(fault.retryAfterSeconds));
      }
      sendJson(response, fault.status, {
        ...statusOf(
          new FakeRefusal(fault.status, "Injected", fault.message ?? "injected by the test"),
        ),
      });
      return;
    case "reset":
      incoming.socket.resetAndDestroy();
      return;
    case "hang":
  }
}

function bookmarkOf(kind: FakeKind, version: number): Json {
  return {
    type: "BOOKMARK",
    object: { kind: kind.kind, metadata: { resourceVersion: String(version) } },
  };
}

async function readText(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of incoming) {
    chunks.push(chunk as Buffer);
  }
  return Buffer.concat(chunks).toString("utf8");
}

function sendJson(response: ServerResponse, status: number, body: Json): void {
  response.writeHead(status, { "content-type": "application/json" });
  response.end(JSON.stringify(body));
}
