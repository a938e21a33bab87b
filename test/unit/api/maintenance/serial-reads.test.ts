import { describe, expect, it } from "vitest";
import { SerialReads } from "../../../../src/api/maintenance/serial-reads.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";

const SIGNAL = new AbortController().signal;

describe("serial reads", () => {
  it("run one task after another, also after one that fails", async () => {
    const reads = new SerialReads({ callersMax: 3 });
    const log: string[] = [];
    const task = (name: string) => async (): Promise<string> => {
      log.push(`${name} begins`);
      await new Promise(setImmediate);
      log.push(`${name} ends`);
      if (name === "a") {
        throw new Error("a failed");
      }
      return name;
    };

    const all = await Promise.allSettled(["a", "b"].map((name) => reads.run(SIGNAL, task(name))));

    expect(log).toEqual(["a begins", "a ends", "b begins", "b ends"]);
    expect(all).toMatchObject([{ status: "rejected" }, { status: "fulfilled", value: "b" }]);
  });

  it("refuse a caller at once where too many wait, and take the next one afterwards", async () => {
    const reads = new SerialReads({ callersMax: 1 });
    const first = reads.run(SIGNAL, async () => "first");

    await expect(reads.run(SIGNAL, async () => "second")).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
      message: "etcdserver: too many requests",
    });
    expect(await first).toBe("first");
    expect(await reads.run(SIGNAL, async () => "third")).toBe("third");
  });

  it("begin nothing for a caller that has left", async () => {
    const reads = new SerialReads({ callersMax: 2 });
    const left = new AbortController();
    const before = reads.run(SIGNAL, async () => left.abort(new Error("left")));
    const task = reads.run(left.signal, async () => "begun");

    await expect(task).rejects.toThrow("left");
    await before;
  });
});
