import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { GrpcChannel, type GrpcStream } from "../../../support/grpc-channel.ts";
import type { Codecs } from "../../../support/user-client.ts";

/** Says where a client connects, who it is, and where its keys are. */
export interface Access {
  readonly address: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The client puts this before each key. Our tenants need none, but etcd's users do. */
  readonly keyPrefix: string;
}

export const PASSWORD = "bench";

/** A call was refused, timed out, or lost its connection. */
export class CallError extends Error {
  /** Whether the server sent a status, as opposed to a lost connection or no response at all. */
  readonly isAnswered: boolean;

  constructor(message: string, { isAnswered }: { readonly isAnswered: boolean }) {
    super(message);
    this.isAnswered = isAnswered;
  }
}

/** One connection. Like a client library, it connects again if the server has closed it. */
export class Client {
  readonly #access: Access;
  readonly #timeoutMs: number;
  #channel: GrpcChannel | null = null;
  #isClosed = false;

  constructor(access: Access, { timeoutMs }: { readonly timeoutMs: number }) {
    this.#access = access;
    this.#timeoutMs = timeoutMs;
  }

  key(name: string): Buffer {
    return Buffer.from(`${this.#access.keyPrefix}${name}`);
  }

  /** Returns the range of all keys that begin with `FOLDER/`. */
  range(folder: string): { readonly key: Buffer; readonly rangeEnd: Buffer } {
    return { key: this.key(`${folder}/`), rangeEnd: this.key(`${folder}0`) };
  }

  /** @throws CallError */
  async call<Request, Response>(
    path: string,
    [request, response]: Codecs<Request, Response>,
    message: NoInfer<Request>,
  ): Promise<Response> {
    const bytes = request.encode(message).finish();
    const answer = await this.#connected().unary(`/${path}`, bytes, { timeoutMs: this.#timeoutMs });
    if (answer.kind === "answered") {
      return response.decode(answer.message);
    }
    throw answer.kind === "failed"
      ? new CallError(answer.message, { isAnswered: true })
      : new CallError("no response in time, or the connection was lost", { isAnswered: false });
  }

  put(request: pb.PutRequest.$Properties): Promise<pb.PutResponse> {
    return this.call("etcdserverpb.KV/Put", [pb.PutRequest, pb.PutResponse], request);
  }

  get(request: pb.RangeRequest.$Properties): Promise<pb.RangeResponse> {
    return this.call("etcdserverpb.KV/Range", [pb.RangeRequest, pb.RangeResponse], request);
  }

  txn(request: pb.TxnRequest.$Properties): Promise<pb.TxnResponse> {
    return this.call("etcdserverpb.KV/Txn", [pb.TxnRequest, pb.TxnResponse], request);
  }

  /** Returns the headers that a client sends once it has logged in. */
  async logIn(name: string, password: string = PASSWORD): Promise<Access["headers"]> {
    const codecs = [pb.AuthenticateRequest, pb.AuthenticateResponse] as const;
    const { token } = await this.call("etcdserverpb.Auth/Authenticate", codecs, { name, password });
    return { token };
  }

  /** Sends a request and never reads the response. */
  leaveUnread(method: "Range" | "RangeStream", request: pb.RangeRequest.$Properties): GrpcStream {
    const bytes = pb.RangeRequest.encode(request).finish();
    const options = { isOnlyRequest: true, onMessage: null };
    return this.#connected().stream(`/etcdserverpb.KV/${method}`, bytes, options);
  }

  /** Opens a stream with one watch. If `onResponse` is null, the stream is never read. */
  watch(
    createRequest: pb.WatchCreateRequest.$Properties,
    onResponse: ((response: pb.WatchResponse) => void) | null,
  ): GrpcStream {
    const bytes = pb.WatchRequest.encode({ createRequest }).finish();
    return this.#connected().stream("/etcdserverpb.Watch/Watch", bytes, {
      isOnlyRequest: false,
      onMessage: onResponse && ((message) => onResponse(pb.WatchResponse.decode(message))),
    });
  }

  /**
   * Opens a watch and waits for the first response that `isAwaited` accepts. The watch stays open.
   *
   * @throws CallError if the watch is cancelled or ends before that, or after the timeout.
   */
  async watchUntil(
    createRequest: pb.WatchCreateRequest.$Properties,
    isAwaited: (response: pb.WatchResponse) => boolean,
  ): Promise<GrpcStream> {
    let timer: NodeJS.Timeout | undefined;
    return await new Promise<GrpcStream>((resolve, reject) => {
      const fail = (why: string, isAnswered: boolean): void => {
        stream.cancel();
        reject(new CallError(`the watch ended: ${why}`, { isAnswered }));
      };
      const stream = this.watch(createRequest, (response) => {
        if (response.canceled) {
          fail(response.cancelReason, true);
        } else if (isAwaited(response)) {
          resolve(stream);
        }
      });
      timer = setTimeout(() => fail("no response in time", false), this.#timeoutMs);
      void stream.ended.then((why) => fail(why, false));
    }).finally(() => clearTimeout(timer));
  }

  close(): void {
    this.#isClosed = true;
    this.#channel?.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #connected(): GrpcChannel {
    if (this.#isClosed) {
      throw new CallError("the client is closed", { isAnswered: false });
    }
    if (this.#channel === null || this.#channel.isClosed) {
      this.#channel = GrpcChannel.open(this.#access.address, { headers: this.#access.headers });
    }
    return this.#channel;
  }
}

/** Returns the error if it is a failed call. Any other error is a bug, and is thrown again. */
export function failedCall(error: unknown): CallError {
  if (error instanceof CallError) {
    return error;
  }
  throw error;
}

export function times<Item>(count: number, create: (at: number) => Item): Item[] {
  return Array.from({ length: count }, (_, at) => create(at));
}
