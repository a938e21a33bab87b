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
import { KV, MAINTENANCE } from "../../src/gen/methods.ts";
import { definitionOf } from "./service-definition.ts";

export type Answer = (
  call: ServerUnaryCall<unknown, unknown>,
  done: sendUnaryData<unknown>,
) => void;

const SERVICE = definitionOf(KV.Put, KV.Range, KV.DeleteRange);

/** An etcd KV service with these answers, until the test ends; gives its endpoint. */
export function serve(
  answers: Record<string, Answer>,
  credentials?: ServerCredentials,
): Promise<string> {
  return listen(SERVICE, answers, credentials);
}

const SNAPSHOT = definitionOf(MAINTENANCE.Snapshot);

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
