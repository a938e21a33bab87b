import { pipeline, Readable } from "node:stream";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import type {
  ServerUnaryCall,
  ServerWritableStream,
  ServiceDefinition,
  UntypedServiceImplementation,
  sendUnaryData,
} from "@grpc/grpc-js";
import { onTestFinished } from "vitest";
import { etcdserverpb } from "../../src/gen/proto.js";

export type Answer = (
  call: ServerUnaryCall<unknown, unknown>,
  done: sendUnaryData<unknown>,
) => void;

const SERVICE: ServiceDefinition = Object.fromEntries(
  (
    [
      ["Put", etcdserverpb.PutRequest, etcdserverpb.PutResponse],
      ["Range", etcdserverpb.RangeRequest, etcdserverpb.RangeResponse],
      ["DeleteRange", etcdserverpb.DeleteRangeRequest, etcdserverpb.DeleteRangeResponse],
    ] as const
  ).map(([name, Request, Response]) => [
    name,
    {
      path: `/etcdserverpb.KV/${name}`,
      requestStream: false,
      responseStream: false,
      requestSerialize: (value: object) => Buffer.from(Request.encode(value).finish()),
      requestDeserialize: (bytes: Buffer) => Request.decode(bytes),
      responseSerialize: (value: object) => Buffer.from(Response.encode(value).finish()),
      responseDeserialize: (bytes: Buffer) => Response.decode(bytes),
    },
  ]),
);

/** An etcd KV service with these answers, until the test ends; gives its endpoint. */
export function serve(
  answers: Record<string, Answer>,
  credentials?: ServerCredentials,
): Promise<string> {
  return listen(SERVICE, answers, credentials);
}

const { SnapshotRequest, SnapshotResponse } = etcdserverpb;
const SNAPSHOT: ServiceDefinition = {
  Snapshot: {
    path: "/etcdserverpb.Maintenance/Snapshot",
    requestStream: false,
    responseStream: true,
    requestSerialize: (value: object) => Buffer.from(SnapshotRequest.encode(value).finish()),
    requestDeserialize: (bytes: Buffer) => SnapshotRequest.decode(bytes),
    responseSerialize: (value: object) => Buffer.from(SnapshotResponse.encode(value).finish()),
    responseDeserialize: (bytes: Buffer) => SnapshotResponse.decode(bytes),
  },
};

/** A member that sends this one piece of its snapshot, and then no more. */
export function serveHalfSnapshot(blob: Buffer): Promise<string> {
  const send = (call: ServerWritableStream<unknown, unknown>): void => void call.write({ blob });
  return listen(SNAPSHOT, { Snapshot: send });
}

/** A member that sends these pieces as its snapshot, as fast as they are read. */
export function serveSnapshot(pieces: () => AsyncIterable<Uint8Array>): Promise<string> {
  const send = (call: ServerWritableStream<unknown, unknown>): void => {
    const answers = Readable.from(pieces()).map((blob: Uint8Array) => ({ blob }));
    // Either side may end first; the client says what it lacks.
    pipeline(answers, call, () => undefined);
  };
  const Range: Answer = (_call, done) => done(null, {});
  return listen({ ...SERVICE, ...SNAPSHOT }, { Range, Snapshot: send });
}

/** A member whose snapshot stream the test writes by itself. */
export function serveSnapshotCalls(
  Snapshot: (call: ServerWritableStream<unknown, unknown>) => void,
  Range: Answer = (_call, done) => done(null, {}),
): Promise<string> {
  return listen({ ...SERVICE, ...SNAPSHOT }, { Range, Snapshot });
}

export async function listen(
  service: ServiceDefinition,
  implementation: UntypedServiceImplementation,
  credentials: ServerCredentials = ServerCredentials.createInsecure(),
): Promise<string> {
  const server = new Server();
  server.addService(service, implementation);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}
