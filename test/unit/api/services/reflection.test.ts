import protobuf from "protobufjs";
import descriptor from "protobufjs/ext/descriptor.js";
import { describe, expect, it } from "vitest";
import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { reflectionServices } from "../../../../src/api/services/reflection.ts";
import { grpc } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { RpcContext } from "../../../../src/grpc/rpc.ts";

const { ServerReflectionRequest, ServerReflectionResponse } = grpc.reflection.v1;
/** Of the only field of a FileDescriptorSet. */
const FILE_TAG = 10;
const NAMES = ["etcdserverpb.KV", "raft.v1.Client"];
const CONTEXT: RpcContext = {
  deadlineMs: Number.POSITIVE_INFINITY,
  signal: new AbortController().signal,
  stopping: new AbortController().signal,
  peer: "127.0.0.1:50000",
  identity: null,
  caller: null,
  party: CLUSTER_PARTY,
  header: () => null,
  setTrailer: () => undefined,
  onEnd: () => undefined,
  endUnread: () => undefined,
};

async function ask(
  ...requests: readonly grpc.reflection.v1.ServerReflectionRequest.$Properties[]
): Promise<readonly grpc.reflection.v1.ServerReflectionResponse[]> {
  const [service] = reflectionServices(NAMES);
  const method = service?.methods[0];
  if (method?.kind !== "stream") {
    throw new Error("ServerReflectionInfo is a stream");
  }
  async function* encoded(): AsyncIterable<Uint8Array> {
    for (const request of requests) {
      yield ServerReflectionRequest.encode(request).finish();
    }
  }
  const answers: grpc.reflection.v1.ServerReflectionResponse[] = [];
  for await (const bytes of method.call(encoded(), CONTEXT)) {
    answers.push(ServerReflectionResponse.decode(bytes));
  }
  return answers;
}

function namesOf(answer: grpc.reflection.v1.ServerReflectionResponse | undefined): string[] {
  return (answer?.fileDescriptorResponse?.fileDescriptorProto ?? []).map((bytes) => {
    const file = descriptor.FileDescriptorProto.decode(bytes);
    return String(Reflect.get(file, "package"));
  });
}

describe("gRPC's reflection", () => {
  it("has both names that clients use", () => {
    expect(reflectionServices(NAMES).map(({ name }) => name)).toEqual([
      "grpc.reflection.v1.ServerReflection",
      "grpc.reflection.v1alpha.ServerReflection",
    ]);
  });

  it("lists the services, and describes each with all that it needs", async () => {
    const [list, service, method, client] = await ask(
      { messageRequest: "listServices", listServices: "*" },
      { messageRequest: "fileContainingSymbol", fileContainingSymbol: "etcdserverpb.KV" },
      { messageRequest: "fileContainingSymbol", fileContainingSymbol: "etcdserverpb.KV.Range" },
      { messageRequest: "fileContainingSymbol", fileContainingSymbol: "raft.v1.Client" },
    );

    expect(list?.listServicesResponse?.service?.map(({ name }) => name)).toEqual(NAMES);
    expect(namesOf(service)).toEqual(["etcdserverpb", "authpb", "mvccpb"]);
    expect(namesOf(method)).toEqual(["etcdserverpb", "authpb", "mvccpb"]);
    expect(namesOf(client)).toContain("raft.v1");
  });

  it("gives a file by its name", async () => {
    const [found] = await ask({ messageRequest: "fileByFilename", fileByFilename: "mvccpb.proto" });

    expect(namesOf(found)).toEqual(["mvccpb"]);
  });

  it("says what is not there, and goes on", async () => {
    const answers = await ask(
      { messageRequest: "fileContainingSymbol", fileContainingSymbol: "etcdserverpb.Nothing" },
      { messageRequest: "fileByFilename", fileByFilename: "x.proto" },
      { messageRequest: "allExtensionNumbersOfType", allExtensionNumbersOfType: "raft.v1.Member" },
    );

    expect(answers.map(({ errorResponse }) => errorResponse?.errorCode)).toEqual([
      RPC_CODE.NOT_FOUND,
      RPC_CODE.NOT_FOUND,
      RPC_CODE.NOT_FOUND,
    ]);
  });

  it("has descriptors that another protobufjs can build on", async () => {
    const [answer] = await ask({
      messageRequest: "fileContainingSymbol",
      fileContainingSymbol: "v3lockpb.Lock",
    });
    const set = protobuf.Writer.create();
    for (const file of answer?.fileDescriptorResponse?.fileDescriptorProto ?? []) {
      set.uint32(FILE_TAG).bytes(file);
    }

    const root = protobuf.Root.fromDescriptor(set.finish());

    expect(root.lookupService("v3lockpb.Lock").methods["Lock"]?.requestType).toContain(
      "LockRequest",
    );
    expect(
      root.lookupType("v3lockpb.LockResponse").fields["header"]?.resolve().resolvedType?.name,
    ).toBe("ResponseHeader");
  });
});
