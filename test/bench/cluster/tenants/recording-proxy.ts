import { once } from "node:events";
import {
  type ClientHttp2Session,
  connect,
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { MessageReader } from "../../../../src/grpc/grpc-wire.ts";
import type { KeyPair } from "../../../../src/operator/cluster-certificates/issue.ts";
import { sum } from "../statistics.ts";
import type { ModelCall, ModelConnection } from "./model.ts";

interface Request {
  readonly kind: string;
  readonly key: string;
  readonly valueBytes?: number;
}

interface Seen {
  readonly watches: Map<ServerHttp2Stream, readonly string[]>;
  calls: Omit<ModelCall, "count">[];
}

/** Passes gRPC calls on to a member, and notes what each connection asks for. */
export class RecordingProxy implements Disposable {
  readonly #server: Http2SecureServer;
  readonly #member: ClientHttp2Session;
  readonly #connections = new Map<ServerHttp2Session, Seen>();

  constructor(memberAddress: string, { certificate, key }: KeyPair) {
    this.#member = connect(`http://${memberAddress}`);
    this.#server = createSecureServer({ cert: certificate, key });
    this.#server.on("session", (session) => {
      const seen: Seen = { watches: new Map(), calls: [] };
      this.#connections.set(session, seen);
      session.on("stream", (stream, headers) => this.#forward(stream, headers, seen));
    });
  }

  /** Returns the address for clients. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  forgetCalls(): void {
    for (const seen of this.#connections.values()) {
      seen.calls = [];
    }
  }

  /**
   * Returns the open connections. etcd's client opens a short-lived connection for each Status
   * call, as the load generator does, so the calls of closed connections are added to the first.
   */
  connections(): readonly ModelConnection[] {
    const all = [...this.#connections];
    const ofClosed = all.flatMap(([session, { calls }]) => (session.destroyed ? calls : []));
    return all
      .filter(([session]) => !session.destroyed)
      .map(([, { watches, calls }], at) => ({
        watches: [...watches.values()].flat(),
        calls: tally(at === 0 ? [...calls, ...ofClosed] : calls),
      }));
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#member.destroy();
  }

  #forward(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, seen: Seen): void {
    const method = headers[":path"]?.split("/").at(-1) ?? "";
    const upstream = this.#member.request({ ...headers, ":scheme": "http" });
    const reader = new MessageReader({ messageBytesMax: 2 ** 24 });
    let unary: Request | null = null;
    let responseBytes = 0;
    let trailers: IncomingHttpHeaders = {};
    stream.on("data", (chunk: Buffer) => {
      for (const { bytes } of reader.read(chunk)) {
        const request = classify(method, bytes);
        if (method !== "Watch") {
          unary = request;
        } else if (request.kind === "watch") {
          seen.watches.set(stream, [...(seen.watches.get(stream) ?? []), request.key]);
        } else {
          seen.calls.push({ ...request, bytes: 0 });
        }
      }
    });
    stream.pipe(upstream);
    upstream.on("response", (head) => {
      if (!stream.closed && !stream.destroyed) {
        // An error without a message has its status in the headers.
        trailers = { "grpc-status": head["grpc-status"], "grpc-message": head["grpc-message"] };
        stream.respond(head, { waitForTrailers: true });
        upstream.pipe(stream);
        upstream.on("data", (chunk: Buffer) => {
          responseBytes += chunk.length;
        });
      }
    });
    upstream.on("trailers", (received) => {
      trailers = received;
    });
    stream.on("wantTrailers", () => stream.sendTrailers(trailers));
    upstream.on("error", (error) => stream.destroy(error));
    stream.on("error", (error) => upstream.destroy(error));
    stream.on("close", () => {
      upstream.destroy();
      seen.watches.delete(stream);
      if (unary !== null) {
        const { kind, key, valueBytes } = unary;
        seen.calls.push({ kind, key, bytes: valueBytes ?? responseBytes });
      }
    });
  }
}

/**
 * Names the kind of a request. An unexpected request gets its method's name, so that the load
 * generator refuses the model instead of replaying something else.
 */
function classify(method: string, bytes: Uint8Array): Request {
  if (method === "Range") {
    const request = pb.RangeRequest.decode(bytes);
    return { kind: kindOfRange(request), key: text(request.key) };
  }
  if (method === "Txn") {
    const put = pb.TxnRequest.decode(bytes).success[0]?.requestPut;
    if (put) {
      const kind = put.lease ? "leased-update" : "update";
      return { kind, key: text(put.key), valueBytes: put.value?.length ?? 0 };
    }
  }
  if (method === "Watch") {
    const { createRequest, progressRequest } = pb.WatchRequest.decode(bytes);
    if (createRequest) {
      return { kind: "watch", key: text(createRequest.key) };
    }
    if (progressRequest) {
      return { kind: "progress", key: "" };
    }
  }
  return { kind: method, key: "" };
}

function kindOfRange({ rangeEnd, countOnly, keysOnly }: pb.RangeRequest): string {
  if (rangeEnd.length === 0) {
    return "get";
  }
  if (countOnly) {
    return "count";
  }
  return keysOnly ? "list-keys" : "list";
}

function tally(calls: Seen["calls"]): readonly ModelCall[] {
  const distinct = new Map(calls.map((call) => [`${call.kind} ${call.key}`, call]));
  return [...distinct.values()].map(({ kind, key }) => {
    const same = calls.filter((call) => call.kind === kind && call.key === key);
    const bytes = Math.round(sum(same.map((call) => call.bytes)) / same.length);
    return { kind, key, count: same.length, bytes };
  });
}

function text(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
