import { describe, expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { ApiServer } from "../../../suites/simulator/operator/api-server.ts";
import { makeSpec } from "../../../suites/simulator/operator/api-state.ts";
import { CallLost, OperatorWire } from "../../../suites/simulator/operator/operator-wire.ts";
import { runOutsidePromises, World } from "../../../suites/simulator/world.ts";

const SIGNAL = new AbortController().signal;

describe("the simulated API server", () => {
  it("takes a status for exactly the version that was seen", () => {
    const api = new ApiServer({ hasStartOrdinals: true });
    api.createCluster(makeSpec({ replicas: 3 }));
    const seen = api.state.cluster!;
    const stored = api.writeStatus(seen, { nextNodeID: "2" });

    expect(() => api.writeStatus(seen, { nextNodeID: "9" })).toThrow(HostError);
    expect(api.state.cluster).toBe(stored);
    expect(stored.status).toEqual({ nextNodeID: "2" });
  });

  it("keeps a deleted resource until its finalizers are gone", () => {
    const api = new ApiServer({ hasStartOrdinals: true });
    api.createCluster(makeSpec({ replicas: 3 }));
    api.writeFinalizers(api.state.cluster!, ["ours"]);
    api.deleteCluster();
    expect(api.state.cluster?.metadata.deletionTimestamp).toBeDefined();

    api.writeFinalizers(api.state.cluster!, []);
    expect(api.state.cluster).toBeNull();
  });
});

describe("an operator's wire", () => {
  const make = (world: World, lossPercent: number): OperatorWire =>
    new OperatorWire(
      { delayMeanUs: 100, lossPercent, timeoutUs: 10_000 },
      { world, random: world.random("wire") },
    );

  it("executes what a killed operator has sent, and tells it nothing", async () => {
    const world = new World({ seed: 1 });
    const wire = make(world, 0);
    const happened: string[] = [];
    await runOutsidePromises(() => {
      void wire
        .call<void>(
          ({ resolve }) => {
            happened.push("executed");
            resolve();
          },
          { signal: SIGNAL },
        )
        .then(() => happened.push("answered"));
      wire.die();
      while (world.step()) {
        // To the end.
      }
    });
    expect(happened).toEqual(["executed"]);
  });

  it("tells a caller whose request or answer is lost that nobody knows", async () => {
    const world = new World({ seed: 1 });
    const wire = make(world, 200);
    let told: unknown = null;
    await runOutsidePromises(() => {
      wire
        .call<void>(({ resolve }) => resolve(), { signal: SIGNAL })
        .catch((error: unknown) => {
          told = error;
        });
      while (world.step()) {
        // To the end.
      }
    });
    expect(told).toBeInstanceOf(CallLost);
  });
});
