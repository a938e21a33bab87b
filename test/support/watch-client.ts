import {
  type ChannelCredentials,
  Client,
  type ClientDuplexStream,
  credentials,
  Metadata,
} from "@grpc/grpc-js";
import { etcdserverpb, mvccpb } from "../../src/gen/proto.js";
import { toInternalError } from "../../src/grpc/rpc-error.ts";
import type { RpcContext, RpcService, WriteResponse } from "../../src/grpc/rpc.ts";
import { WakeUp } from "../../src/utils/wake-up.ts";
import { SERVER_NAME } from "./server-name.ts";

const { WatchRequest, WatchResponse } = etcdserverpb;
const { DELETE } = mvccpb.Event.EventType;

type CreateFields = Partial<
  Omit<etcdserverpb.WatchCreateRequest.$Shape, "key" | "rangeEnd" | "$unknowns">
> & {
  readonly key?: string;
  readonly rangeEnd?: string;
};

/** The two directions of a stream. */
interface WatchTransport {
  send(request: Uint8Array): void;
  /** Sends no more requests. */
  end(): void;
  /** The next response; null after the last one. @throws the status of a stream that has failed. */
  receive(): Promise<Uint8Array | null>;
  /** The client goes away. */
  leave(): Promise<void>;
}

/** One stream of `etcdserverpb.Watch`. */
export class WatchClient {
  readonly #transport: WatchTransport;

  private constructor(transport: WatchTransport) {
    this.#transport = transport;
  }

  /**
   * At a service of this process. The server sends a response only when `receive` is called, as to
   * a client that reads slowly.
   */
  static at(service: RpcService, context: RpcContext): WatchClient {
    return new WatchClient(new ServiceStream(service, context));
  }

  /** At a server, over gRPC. */
  static connect(
    address: string,
    options: {
      readonly headers?: Readonly<Record<string, string>>;
      /**
       * Shared with no other client of this process, nor with one of before: after failures these
       * wait ever longer before they connect again.
       */
      readonly hasOwnConnection?: boolean;
      /** Default: plaintext. */
      readonly security?: ChannelCredentials;
    } = {},
  ): WatchClient {
    return new WatchClient(
      new GrpcStream(address, {
        headers: options.headers ?? {},
        hasOwnConnection: options.hasOwnConnection === true,
        security: options.security ?? credentials.createInsecure(),
      }),
    );
  }

  create(request: CreateFields): void {
    const createRequest = {
      ...request,
      key: Buffer.from(request.key ?? "", "latin1"),
      rangeEnd: Buffer.from(request.rangeEnd ?? "", "latin1"),
    };
    this.send({ createRequest });
  }

  cancel(watchId: number): void {
    this.send({ cancelRequest: { watchId } });
  }

  requestProgress(): void {
    this.send({ progressRequest: {} });
  }

  send(request: etcdserverpb.WatchRequest.$Properties): void {
    this.#transport.send(WatchRequest.encode(request).finish());
  }

  /** Sends no more requests. */
  end(): void {
    this.#transport.end();
  }

  /** Null at the end of the stream. @throws if the stream has failed. */
  async receive(): Promise<etcdserverpb.WatchResponse | null> {
    const bytes = await this.#transport.receive();
    return bytes === null ? null : WatchResponse.decode(bytes);
  }

  /** The next response as text, without the fields that are not set. */
  async next(): Promise<string> {
    const response = await this.receive();
    return response === null ? "end" : showResponse(response);
  }

  async take(count: number): Promise<readonly string[]> {
    const responses: string[] = [];
    while (responses.length < count) {
      responses.push(await this.next());
    }
    return responses;
  }

  /** The client goes away. */
  async leave(): Promise<void> {
    await this.#transport.leave();
  }
}

class ServiceStream implements WatchTransport {
  readonly #requests: Uint8Array[] = [];
  readonly #responses: AsyncIterator<Uint8Array>;
  readonly #service: RpcService;
  #wake: () => void = () => undefined;
  #isEnded = false;

  constructor(service: RpcService, context: RpcContext) {
    const [method] = service.methods;
    if (method?.kind !== "stream") {
      throw new Error("Watch is a stream");
    }
    this.#service = service;
    this.#responses = pullWritten((write) =>
      method.call(this.#sent(), Object.assign(context, { write }))[Symbol.asyncIterator]().next(),
    );
  }

  send(request: Uint8Array): void {
    this.#requests.push(request);
    this.#wake();
  }

  end(): void {
    this.#isEnded = true;
    this.#wake();
  }

  async receive(): Promise<Uint8Array | null> {
    try {
      const { done, value } = await this.#responses.next();
      return done === true ? null : value;
    } catch (error) {
      throw (this.#service.toStatus ?? toInternalError)(error);
    }
  }

  async leave(): Promise<void> {
    await this.#responses.return?.();
  }

  async *#sent(): AsyncIterable<Uint8Array> {
    for (;;) {
      const request = this.#requests.shift();
      if (request !== undefined) {
        yield request;
      } else if (this.#isEnded) {
        return;
      } else {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    }
  }
}

/** Yields what `run` writes. Each write stays incomplete until the next response is asked for. */
export async function* pullWritten(
  run: (write: WriteResponse) => Promise<unknown>,
): AsyncGenerator<Uint8Array> {
  const written: Uint8Array[] = [];
  const [changed, taken] = [new WakeUp(), new WakeUp()];
  const state = { isOver: false, hasLeft: false };
  const running = run(async (response) => {
    written.push(response instanceof Uint8Array ? response : Buffer.concat(response.pieces));
    changed.ring();
    await taken.wait();
    if (state.hasLeft) {
      throw new Error("the client has left");
    }
  });
  const ended = Promise.allSettled([running]).then(() => {
    state.isOver = true;
    changed.ring();
  });
  try {
    for (await changed.wait(); !state.isOver; await changed.wait()) {
      yield* written.splice(0);
      taken.ring();
    }
    await running;
  } finally {
    state.hasLeft = true;
    taken.ring();
    await ended;
  }
}

class GrpcStream implements WatchTransport {
  readonly #client: Client;
  readonly #call: ClientDuplexStream<Uint8Array, Uint8Array>;
  readonly #responses: AsyncIterator<Uint8Array>;

  constructor(
    address: string,
    options: {
      readonly headers: Readonly<Record<string, string>>;
      readonly hasOwnConnection: boolean;
      readonly security: ChannelCredentials;
    },
  ) {
    const metadata = new Metadata();
    for (const [name, value] of Object.entries(options.headers)) {
      metadata.set(name, value);
    }
    this.#client = new Client(address, options.security, {
      ...SERVER_NAME,
      "grpc.use_local_subchannel_pool": options.hasOwnConnection ? 1 : 0,
    });
    this.#call = this.#client.makeBidiStreamRequest(
      "/etcdserverpb.Watch/Watch",
      (bytes: Uint8Array) => Buffer.from(bytes),
      (bytes: Buffer): Uint8Array => bytes,
      metadata,
    );
    // Before the first `receive`, an error would have no listener.
    this.#call.on("error", () => undefined);
    this.#responses = this.#call[Symbol.asyncIterator]();
  }

  send(request: Uint8Array): void {
    this.#call.write(request);
  }

  end(): void {
    this.#call.end();
  }

  async receive(): Promise<Uint8Array | null> {
    const { done, value } = await this.#responses.next();
    return done === true ? null : value;
  }

  async leave(): Promise<void> {
    this.#call.cancel();
    this.#client.close();
  }
}

/** `id r<revision of the header> flags | events`. */
export function showResponse(response: etcdserverpb.WatchResponse): string {
  const { watchId, header, created, canceled, fragment, compactRevision, cancelReason } = response;
  const flags = [
    created ? "created" : "",
    canceled ? "canceled" : "",
    fragment ? "fragment" : "",
    compactRevision === 0 ? "" : `compacted ${compactRevision}`,
    cancelReason,
  ].filter((flag) => flag !== "");
  const head = [`${watchId} r${header?.revision}`, ...flags].join(" ");
  return [head, ...response.events.map(showEvent)].join(" | ");
}

export function showEvent({ type, kv, prevKv }: mvccpb.Event.$Properties): string {
  const previous = prevKv ? ` was ${showRecord(prevKv)}` : "";
  return `${type === DELETE ? "delete " : ""}${showRecord(kv)}${previous}`;
}

function showRecord(kv: mvccpb.KeyValue.$Shape | null | undefined): string {
  const text = (bytes: Uint8Array | null | undefined): string =>
    Buffer.from(bytes ?? []).toString("latin1");
  const value = text(kv?.value);
  return `${text(kv?.key)}=${value.length > 20 ? `${value.length} bytes` : value}@${kv?.modRevision}`;
}
