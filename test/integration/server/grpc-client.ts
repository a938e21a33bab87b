import { on } from "node:events";
import {
  type ChannelCredentials,
  Client,
  credentials,
  Metadata,
  type ServiceError,
} from "@grpc/grpc-js";
import { ADMIN, KV } from "../../../src/gen/methods.ts";
import type { etcdserverpb, raft } from "../../../src/gen/proto.js";
import type { ClientMethod } from "../../../src/grpc/unary-client.ts";
import { eventually } from "../../support/eventually.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { TOKEN } from "../../support/raft-node-process.ts";
import { SERVER_NAME } from "../../support/server-name.ts";

/** A method of the table. It may be a stream, if one request gets one response. */
export type TestMethod<Request, Response> = Omit<ClientMethod<Request, Response>, "name" | "shape">;

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Uint8Array | null | undefined): string =>
  new TextDecoder().decode(value ?? new Uint8Array());

/** A thin grpc-js client over the generated messages. */
export class TestClient {
  readonly grpc: Client;

  constructor(address: string, security: ChannelCredentials = credentials.createInsecure()) {
    this.grpc = new Client(address, security, {
      ...SERVER_NAME,
      "grpc.max_send_message_length": -1,
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  async unary<Request, Response>(
    method: TestMethod<Request, Response>,
    request: Request,
    options: { readonly token?: string; readonly timeoutMs?: number } = {},
  ): Promise<Response> {
    const metadata = new Metadata();
    if (options.token !== undefined) {
      metadata.set("authorization", `Bearer ${options.token}`);
    }
    return await new Promise((resolve, reject) => {
      this.grpc.makeUnaryRequest(
        method.path,
        (message: Request) => Buffer.from(method.request.encode(message).finish()),
        (message: Buffer) => method.response.decode(message),
        request,
        metadata,
        { deadline: Date.now() + (options.timeoutMs ?? WAIT_MAX_MS) },
        (error: ServiceError | null, response?: Response) =>
          error === null && response !== undefined ? resolve(response) : reject(error),
      );
    });
  }

  /** Sends one request on a new stream, which stays open, and returns its responses. */
  openStream<Request, Response>(
    method: TestMethod<Request, Response>,
    request: Request,
  ): AsyncIterator<Response> {
    const stream = this.grpc.makeBidiStreamRequest(
      method.path,
      (message: Request) => Buffer.from(method.request.encode(message).finish()),
      (message: Buffer) => method.response.decode(message),
    );
    stream.write(request);
    const responses = on(stream, "data");
    return { next: async () => ({ value: (await responses.next()).value[0] }) };
  }

  async put(key: string, value: Uint8Array | string): Promise<etcdserverpb.PutResponse> {
    return await this.unary(KV.Put, {
      key: bytes(key),
      value: typeof value === "string" ? bytes(value) : value,
    });
  }

  async get(key: string): Promise<string | null> {
    const response = await this.unary(KV.Range, { key: bytes(key) });
    const [record] = response.kvs;
    return record === undefined ? null : text(record.value);
  }

  async status(token: string = TOKEN): Promise<raft.v1.StatusResponse> {
    return await this.unary(ADMIN.Status, {}, { token });
  }

  async bootstrap(request: raft.v1.BootstrapRequest.$Shape): Promise<void> {
    await this.unary(ADMIN.Bootstrap, request, { token: TOKEN });
  }

  async join(request: raft.v1.JoinRequest.$Shape): Promise<void> {
    await this.unary(ADMIN.Join, request, { token: TOKEN });
  }

  close(): void {
    this.grpc.close();
  }
}

/** Bootstraps a new node as member 1 of cluster "test" and waits until it leads. */
export async function bootstrap(admin: TestClient): Promise<raft.v1.BootstrapRequest.$Shape> {
  const { storeId } = await admin.status();
  const request = { clusterId: "test", nodeId: 1, storeId, peerAddress: "127.0.0.1:2380" };
  await admin.bootstrap(request);
  await leading(admin);
  return request;
}

/** Asks until the node is ready. */
export async function leading(admin: TestClient): Promise<raft.v1.StatusResponse> {
  return await eventually(async () => {
    const status = await admin.status();
    if (!status.ready) {
      throw new Error(`not ready: ${status.notReadyReason}`);
    }
    return status;
  });
}
