import type { ServiceDefinition } from "@grpc/grpc-js";
import type { RpcShape } from "../../src/grpc/rpc.ts";

interface Codec {
  encode(message: object): { finish(): Uint8Array };
  decode(bytes: Uint8Array): unknown;
}

interface Method {
  readonly name: string;
  readonly path: string;
  readonly shape: RpcShape;
  readonly request: Codec;
  readonly response: Codec;
}

/** Describes methods of the generated table to a grpc-js server that stands in for a member. */
export function definitionOf(...methods: readonly Method[]): ServiceDefinition {
  return Object.fromEntries(
    methods.map(({ name, path, shape, request, response }) => [
      name,
      {
        path,
        requestStream: shape === "bidi_stream",
        responseStream: shape !== "unary",
        requestSerialize: (value: object) => Buffer.from(request.encode(value).finish()),
        requestDeserialize: (bytes: Buffer) => request.decode(bytes),
        responseSerialize: (value: object) => Buffer.from(response.encode(value).finish()),
        responseDeserialize: (bytes: Buffer) => response.decode(bytes),
      },
    ]),
  );
}
