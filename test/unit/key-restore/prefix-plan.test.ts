import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { EtcdError } from "../../../src/etcd-client/etcd-error.ts";
import type { PinnedConnection } from "../../../src/etcd-client/pinned-connection.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { PrefixPlan } from "../../../src/key-restore/prefix-plan.ts";
import { KEYSPACE_CLOSED } from "../../../src/state-machine/kv/auth/closed-keyspaces.ts";

it("says that keys are closed, instead of repeating etcd's words about a learner", async () => {
  const error = Object.assign(new Error(), {
    code: RPC_CODE.FAILED_PRECONDITION,
    details: KEYSPACE_CLOSED.message,
    metadata: new Metadata(),
  });
  const refusal = new EtcdError({
    kind: "call",
    method: "Txn",
    endpoint: "member:2379",
    error,
    outcome: "refused",
    problem: { kind: "other" },
  });
  const member = { call: () => Promise.reject(refusal) } as unknown as PinnedConnection;
  const plan = new PrefixPlan(member, { prunes: true, includesLeased: false }, 5);

  const writing = plan.write([{ kind: "delete", key: Buffer.from("a") }], () => undefined);

  await expect(writing).rejects.toMatchObject({
    kind: "refused",
    message: expect.stringContaining("closed by a mirror or by an unfinished restore"),
  });
});
