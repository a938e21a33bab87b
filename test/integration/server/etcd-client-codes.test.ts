import { execFile } from "node:child_process";
import { describe, expect, it } from "vitest";
import { RaftError, type RaftErrorDetail } from "../../../src/core/errors.ts";
import { toRpcError } from "../../../src/api/status.ts";
import { findEtcdctl } from "../../support/etcd-process.ts";
import { startTestFront } from "../../support/test-front.ts";

const etcdctl = findEtcdctl();

/** What etcd's own Go client says of a put that a node answers with this error. */
async function putThatFails(detail: RaftErrorDetail): Promise<string> {
  const put = async (): Promise<Uint8Array> => {
    throw toRpcError(new RaftError("the sentence", detail), "etcd");
  };
  const { front, port } = await startTestFront({
    name: "etcdserverpb.KV",
    methods: [{ kind: "unary", name: "Put", call: put }],
  });
  try {
    return await new Promise((resolve) => {
      const args = [`--endpoints=127.0.0.1:${port}`, "--command-timeout=150s", "put", "k", "v"];
      execFile(etcdctl ?? "", args, (_error, _out, said) => resolve(said));
    });
  } finally {
    front.close();
  }
}

/**
 * It takes the code of an error that it knows from a list of its own, whatever code was sent; only
 * of others it shows the code.
 */
describe.skipIf(etcdctl === null)("etcd's client (needs etcd)", () => {
  it("is told by the code that a write may still be carried out", async () => {
    expect(await putThatFails({ code: "OUTCOME_UNKNOWN", index: 7 })).toContain(
      "Error: rpc error: code = Unknown desc = etcdserver: no answer in time, the request may still be carried out",
    );
  });

  it("is told by the code that a write was not carried out", async () => {
    expect(await putThatFails({ code: "PROPOSAL_DROPPED", reason: "expired" })).toContain(
      "Error: rpc error: code = Unavailable desc = etcdserver: no answer in time, the request was not carried out",
    );
  });
});
