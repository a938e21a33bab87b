import { Metadata, Server, ServerCredentials, type sendUnaryData } from "@grpc/grpc-js";
import { onTestFinished } from "vitest";
import { NOT_DONE_TRAILER } from "../../../src/api/status.ts";
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";

const { v1 } = raft;

/** How a fake member answers; what is missing succeeds. */
export interface FakeAnswers {
  readonly members?: () => raft.v1.MembersResponse.$Shape | Promise<raft.v1.MembersResponse.$Shape>;
  readonly openSession?: () => raft.v1.OpenSessionResponse.$Shape;
  readonly propose?: (
    request: raft.v1.ProposeRequest,
  ) => raft.v1.ProposeResponse.$Shape | Promise<raft.v1.ProposeResponse.$Shape>;
}

/** As a member reports that nothing was done. */
export function notDone(message: string): RpcError {
  return new RpcError(RPC_CODE.UNAVAILABLE, message, { trailers: { [NOT_DONE_TRAILER]: "true" } });
}

/** Serves `raft.v1.Client` until the test ends. Returns its address. */
export async function serveMember(
  answers: FakeAnswers = {},
  credentials: ServerCredentials = ServerCredentials.createInsecure(),
): Promise<string> {
  const server = new Server();
  const { members, openSession, propose } = answers;
  const methods = [
    method(
      "Members",
      [v1.MembersRequest, v1.MembersResponse],
      () => members?.() ?? { leaderId: 1 },
    ),
    method("OpenSession", [v1.OpenSessionRequest, v1.OpenSessionResponse], () => {
      return openSession?.() ?? { clientId: 7 };
    }),
    method("Propose", [v1.ProposeRequest, v1.ProposeResponse], (request) => {
      return propose?.(request) ?? { result: request.data };
    }),
  ];
  server.addService(
    Object.fromEntries(methods.map(({ name, definition }) => [name, definition])),
    Object.fromEntries(methods.map(({ name, answer }) => [name, answer])),
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

interface Codec<Message, Shape> {
  encode(message: Shape): { finish(): Uint8Array };
  decode(bytes: Uint8Array): Message;
}

function method<Request, RequestShape, Response, ResponseShape>(
  name: string,
  [request, response]: readonly [Codec<Request, RequestShape>, Codec<Response, ResponseShape>],
  answer: (request: Request) => ResponseShape | Promise<ResponseShape>,
) {
  return {
    name,
    definition: {
      path: `/raft.v1.Client/${name}`,
      requestStream: false,
      responseStream: false,
      requestSerialize: (value: RequestShape) => Buffer.from(request.encode(value).finish()),
      requestDeserialize: (bytes: Buffer) => request.decode(bytes),
      responseSerialize: (value: ResponseShape) => Buffer.from(response.encode(value).finish()),
      responseDeserialize: (bytes: Buffer) => response.decode(bytes),
    },
    answer: (call: { readonly request: Request }, done: sendUnaryData<ResponseShape>) => {
      void (async () => {
        try {
          done(null, await answer(call.request));
        } catch (error) {
          done(toStatus(error));
        }
      })();
    },
  };
}

function toStatus(error: unknown) {
  const { code, message, trailers } =
    error instanceof RpcError ? error : new RpcError(RPC_CODE.INTERNAL, String(error));
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(trailers)) {
    metadata.set(name, value);
  }
  return { code, details: message, metadata };
}
