import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { CLIENT, ELECTION, KV, LEASE, LOCK, WATCH } from "../../src/gen/methods.ts";
import { messagePrefix } from "../../src/grpc/grpc-wire.ts";
import { TestCa, tlsOptions, writeCertificates } from "./test-certificates.ts";

interface Method<Request> {
  readonly path: string;
  readonly request: { encode(request: Request): { finish(): Uint8Array } };
}

/** The first message of a response, or the gRPC or HTTP status of a call that got none. */
export type FirstResponse =
  | { readonly kind: "message"; readonly bytes: Buffer }
  | { readonly kind: "failed"; readonly status: string };

const LOST: FirstResponse = { kind: "failed", status: "lost" };
const LEASE_SECONDS = 3600;

/** Writes a member's certificate into its folder. Returns its arguments, and how to connect. */
export async function serveTls(
  folder: string,
): Promise<{ readonly args: readonly string[]; readonly options: ConnectionOptions }> {
  const ca = await TestCa.create("members");
  const pair = await ca.issue({ dns: ["localhost"] });
  await writeCertificates(join(folder, "tls"), { pair, trusted: [ca] });
  // All clients share one context, because making one takes longer than a handshake.
  const secureContext = createSecureContext(tlsOptions(ca, null));
  const args = [`--tls-dir=${join(folder, "tls")}`];
  return { args, options: { secureContext, servername: "localhost" } };
}

/** One connection of a crowd. Each method resolves to false if the member has refused it. */
export class CrowdClient {
  readonly #session: ClientHttp2Session;
  readonly #onEnded: () => void;
  readonly #key: Buffer;

  constructor(session: ClientHttp2Session, key: string, onEnded: () => void) {
    this.#session = session;
    this.#key = Buffer.from(key);
    this.#onEnded = onEnded;
  }

  get isOpen(): boolean {
    return !this.#session.destroyed && !this.#session.closed;
  }

  /** Resolves once the member has accepted or closed the connection. */
  connected(): Promise<boolean> {
    return new Promise((resolve) => {
      this.#session.once("remoteSettings", () => resolve(true)).once("close", () => resolve(false));
    });
  }

  async put(bytes = 100): Promise<boolean> {
    const { kind } = await this.call(KV.Put, { key: this.#key, value: Buffer.alloc(bytes) });
    return kind === "message";
  }

  /** Opens a stream with `count` watches, and says whether the first one was created. */
  async watch(count = 1): Promise<boolean> {
    const requests = Array.from({ length: count }, () => ({ createRequest: { key: this.#key } }));
    const first = await this.open(WATCH.Watch, requests);
    return first.kind === "message" && !WATCH.Watch.response.decode(first.bytes).canceled;
  }

  async grantLease(): Promise<number | bigint | null> {
    const granted = await this.call(LEASE.LeaseGrant, { ID: 0, TTL: LEASE_SECONDS });
    return granted.kind === "message" ? LEASE.LeaseGrant.response.decode(granted.bytes).ID : null;
  }

  async keepLease(): Promise<boolean> {
    const ID = await this.grantLease();
    return ID !== null && (await this.open(LEASE.LeaseKeepAlive, [{ ID }])).kind === "message";
  }

  /** Observes an election, which must have a leader. */
  async observe(name: string): Promise<boolean> {
    const request = { name: Buffer.from(name) };
    return (await this.open(ELECTION.Observe, [request], "end")).kind === "message";
  }

  /** Resolves only when the client has the lock, or has been refused. */
  async lock(name: string, lease: number | bigint): Promise<boolean> {
    return (await this.call(LOCK.Lock, { name: Buffer.from(name), lease })).kind === "message";
  }

  async follow(query: string, input: unknown): Promise<boolean> {
    const data = Buffer.from(JSON.stringify({ query, input }));
    return (await this.open(CLIENT.LiveQuery, [{ data }], "end")).kind === "message";
  }

  /** Sends JSON over HTTP/2, and leaves a streamed response open. */
  post(path: string, input: unknown, { isStream = false } = {}): Promise<FirstResponse> {
    const body = Buffer.from(JSON.stringify(input));
    return this.#request({ ":path": path }, { body, isStream, mode: "end" });
  }

  call<Request>(method: Method<Request>, request: Request): Promise<FirstResponse> {
    return this.#grpc(method, [request], { isStream: false, mode: "end" });
  }

  /** Opens a stream, which stays open after its first response. */
  open<Request>(
    method: Method<Request>,
    requests: readonly Request[],
    mode: "write" | "end" = "write",
  ): Promise<FirstResponse> {
    return this.#grpc(method, requests, { isStream: true, mode });
  }

  close(): void {
    this.#session.destroy();
  }

  async #grpc<Request>(
    { path, request: codec }: Method<Request>,
    requests: readonly Request[],
    options: { readonly isStream: boolean; readonly mode: "write" | "end" },
  ): Promise<FirstResponse> {
    const messages = requests.map((request) => codec.encode(request).finish());
    const body = Buffer.concat(messages.flatMap((message) => [messagePrefix(message), message]));
    const headers = { ":path": path, "content-type": "application/grpc", te: "trailers" };
    const first = await this.#request(headers, { body, ...options });
    return first.kind === "message"
      ? { kind: "message", bytes: first.bytes.subarray(5, 5 + first.bytes.readUInt32BE(1)) }
      : first;
  }

  #request(
    headers: Readonly<Record<string, string>>,
    options: { readonly body: Buffer; readonly isStream: boolean; readonly mode: "write" | "end" },
  ): Promise<FirstResponse> {
    if (!this.isOpen) {
      return Promise.resolve(LOST);
    }
    return new Promise((resolve) => {
      const stream = this.#session.request({ ":method": "POST", ...headers });
      let [failure, isServed] = [LOST, false];
      const readStatus = (fields: Readonly<Record<string, unknown>>): void => {
        const status = String(fields["grpc-status"] ?? fields[":status"]);
        failure = ["0", "200"].includes(status) ? failure : { kind: "failed", status };
      };
      stream.on("response", readStatus).on("trailers", readStatus);
      // A stream that was reset is reported by "close" as well.
      stream.on("error", () => undefined);
      stream.on("data", (bytes: Buffer) => {
        if (failure === LOST) {
          isServed = true;
          resolve({ kind: "message", bytes });
        }
      });
      stream.on("close", () => {
        resolve(failure);
        if (isServed && options.isStream) {
          this.#onEnded();
        }
      });
      stream[options.mode](options.body);
    });
  }
}

/** Thousands of light clients of one member, each with a connection of its own. */
export class ClientCrowd implements Disposable {
  readonly clients: CrowdClient[] = [];
  /** Counts the streams that have ended after their first response. */
  endedStreams = 0;
  readonly #address: string;
  readonly #tls: ConnectionOptions | undefined;

  constructor(address: string, tls?: ConnectionOptions) {
    this.#address = address;
    this.#tls = tls;
  }

  add(): CrowdClient {
    const url = `${this.#tls === undefined ? "http" : "https"}://${this.#address}`;
    const session = connect(url, { maxSessionMemory: 1000, ...this.#tls });
    // A refused connection is reset, which its calls report as lost.
    session.on("error", () => undefined);
    const client = new CrowdClient(session, `client/${this.clients.length}`, () => {
      this.endedStreams += 1;
    });
    this.clients.push(client);
    return client;
  }

  [Symbol.dispose](): void {
    for (const client of this.clients.splice(0)) {
      client.close();
    }
  }
}
