import { describe, expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import type { CallStep, Visit } from "../../../../src/api/pipeline/call-step.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { callAll, fakeContext } from "../../../support/service-fakes.ts";

const REQUEST = Uint8Array.of(1);
const RESPONSE = Uint8Array.of(1, 2, 3);
const REFUSAL = new RpcError(RPC_CODE.PERMISSION_DENIED, "refused");

type Behaviour = "passes" | "visits" | "waits" | "refuses" | "refuses later";

/** A service behind steps that are named a, b, c and so on. `seen` lists what has happened. */
function setup(...behaviours: readonly Behaviour[]): { service: RpcService; seen: string[] } {
  const seen: string[] = [];
  const steps = behaviours.map((behaviour, at): CallStep => {
    const name = String.fromCodePoint(97 + at);
    const visit: Visit = {
      response: (bytes) => void seen.push(`${name} sees ${bytes} bytes`),
      failed: () => void seen.push(`${name} sees a failure`),
      leave: () => void seen.push(`${name} leaves`),
    };
    const outcomes = {
      passes: () => null,
      visits: () => visit,
      waits: () => Promise.resolve(visit),
      refuses: (): never => {
        throw REFUSAL;
      },
      "refuses later": () => Promise.reject(REFUSAL),
    };
    return {
      before: () => () => {
        seen.push(name);
        return outcomes[behaviour]();
      },
    };
  });
  const respond = (): Promise<Uint8Array> => {
    seen.push("method");
    return Promise.resolve(RESPONSE);
  };
  const methods: RpcService["methods"] = [
    { kind: "unary", name: "unary", call: respond },
    {
      kind: "stream",
      name: "stream",
      call: async function* call() {
        yield await respond();
      },
    },
  ];
  return { service: applySteps({ name: "test.Service", methods }, steps), seen };
}

describe.each(["unary", "stream"])("a %s call", (method) => {
  it("enters the steps in order, and leaves them in reverse order", async () => {
    const { service, seen } = setup("waits", "passes", "visits");

    expect(await callAll(service, method, REQUEST)).toEqual([RESPONSE]);

    expect(seen.filter((event) => !event.includes("bytes"))).toEqual([
      "a",
      "b",
      "c",
      "method",
      "c leaves",
      "a leaves",
    ]);
    expect(seen.filter((event) => event.includes("bytes"))).toEqual([
      "c sees 3 bytes",
      "a sees 3 bytes",
    ]);
  });

  it.each(["refuses", "refuses later"] as const)(
    "goes no further than a step that %s, and leaves the earlier ones",
    async (behaviour) => {
      const { service, seen } = setup("visits", behaviour, "visits");

      await expect(callAll(service, method, REQUEST)).rejects.toBe(REFUSAL);

      expect(seen).toEqual(["a", "b", "a sees a failure", "a leaves"]);
    },
  );

  it("reaches its method synchronously if no step waits", async () => {
    const { service, seen } = setup("passes", "visits");

    const responses = callAll(service, method, REQUEST);

    expect(seen).toEqual(["a", "b", "method"]);
    await responses;
  });
});

it("does not run a unary call whose client has left while it waited", async () => {
  const { service, seen } = setup("waits");
  const gone = new RpcError(RPC_CODE.CANCELLED, "the client ended the call");
  const context = Object.assign(fakeContext({ signal: AbortSignal.abort(gone) }), {
    isClosed: true,
  });

  await expect(callAll(service, "unary", REQUEST, context)).rejects.toBe(gone);

  expect(seen).toEqual(["a", "a sees a failure", "a leaves"]);
});
