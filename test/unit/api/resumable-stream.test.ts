import { expect, it } from "vitest";
import { resumable } from "../../../src/api/resumable-stream.ts";
import { toEtcdStatus } from "../../../src/api/status.ts";
import { RaftError } from "../../../src/core/errors.ts";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { StateMachineError } from "../../../src/state-machine/errors.ts";
import { StorageError } from "../../../src/storage/types.ts";
import { callUnary } from "../../support/service-fakes.ts";

async function failureOf(error: Error): Promise<RpcError> {
  const method = resumable({
    kind: "stream",
    name: "Watch",
    // eslint-disable-next-line require-yield
    call: async function* watch() {
      throw error;
    },
  });
  const service = { name: "test", toStatus: toEtcdStatus, methods: [method] };
  const answer = callUnary(service, "Watch", new Uint8Array(0));
  return await answer.then(
    () => Promise.reject(new Error("the stream must fail")),
    (failure: RpcError) => failure,
  );
}

/** As etcd's Go client (`isHaltErr`, `ErrNoLeader`) and jetcd decide. */
function endsForGood({ code, message }: RpcError): boolean {
  const isHalt = code !== RPC_CODE.UNAVAILABLE && code !== RPC_CODE.INTERNAL;
  return isHalt || message === "etcdserver: no leader";
}

it.each([
  new RaftError("this member has no state", { code: "NOT_LEADER", leader: null }),
  new RaftError("the leader did not answer", { code: "NOT_LEADER", leader: 3 }),
  new RaftError("too many wait", { code: "PROPOSAL_DROPPED", reason: "queueFull" }),
  new RaftError("the disk failed", { code: "STORAGE" }),
  new RaftError("the node stopped", { code: "STOPPED" }),
  new StorageError("a damaged block", { code: "CORRUPTION", file: null, index: null }),
  new StorageError("no room", { code: "DISK_FULL" }),
  new StateMachineError("a damaged row", { code: "CORRUPT_ROW" }),
  new Error("a bug"),
])("a stream that ends with %s is gone on with at another member", async (error) => {
  expect(endsForGood(await failureOf(error))).toBe(false);
});

it("a stream ends for good where its client has asked for something wrong", async () => {
  const wrong = new RpcError(RPC_CODE.INVALID_ARGUMENT, "no such field");

  expect(await failureOf(wrong)).toBe(wrong);
});
