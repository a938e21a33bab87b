import { beforeEach, describe, expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type { WorkloadRequest } from "../../../../src/operator/facts/host.ts";
import { drawOptions } from "../../../suites/simulator/options.ts";
import { ApiServer } from "../../../suites/simulator/operator/api-server.ts";
import { KEY, makeSpec } from "../../../suites/simulator/operator/api-state.ts";
import { KubeApi } from "../../../suites/simulator/operator/kube-api.ts";
import { OperatorChecks } from "../../../suites/simulator/operator/operator-checks.ts";
import { OperatorClock } from "../../../suites/simulator/operator/operator-clock.ts";
import { OperatorWire } from "../../../suites/simulator/operator/operator-wire.ts";
import { Pods } from "../../../suites/simulator/operator/pods.ts";
import { createKubeClient } from "../../../suites/simulator/operator/sim-kube-client.ts";
import { SimulatedHost } from "../../../suites/simulator/operator/simulated-host.ts";
import { Simulation } from "../../../suites/simulator/simulation.ts";
import { runOutsidePromises, World } from "../../../suites/simulator/world.ts";

const SIGNAL = new AbortController().signal;
const TICK_US = 100_000;

describe("the simulated API server, as the operator's host sees it", () => {
  let world: World;
  let api: ApiServer;
  let pods: Pods;
  let parts: ConstructorParameters<typeof KubeApi>[1];
  let kube: KubeApi;

  beforeEach(() => {
    world = new World({ seed: 1 });
    const options = { ...drawOptions(1), operator: true, voters: 3 };
    const simulation = new Simulation(options, { world });
    api = new ApiServer({ hasStartOrdinals: true });
    const checks = new OperatorChecks({ simulation, api });
    pods = new Pods({ api, simulation, checks });
    const clock = new OperatorClock({ ticksPerLook: 3 }, { simulation });
    parts = { simulation, api, pods, checks, clock };
    kube = new KubeApi({ now: () => "2026-01-01T00:00:00Z" }, parts);
    api.createCluster(makeSpec({ replicas: 3, image: "raftcluster:1" }));
  });

  function createHost(): SimulatedHost {
    const random = world.random("host");
    const wire = new OperatorWire(
      { delayMeanUs: 100, lossPercent: 0, timeoutUs: 1000 * TICK_US },
      { world, random },
    );
    const caller = { name: "operator-1.1", seen: null };
    const client = createKubeClient(
      { staleMeanUs: 0, lossPercent: 0 },
      { wire, kube, world, random, caller, crashPoint: () => undefined },
    );
    const events = { record: () => undefined };
    return new SimulatedHost({ client, events, clock: parts.clock, caller });
  }

  /** What the work comes to, while simulated time passes for up to so many ticks. */
  async function outcomeOf<Result>(work: Promise<Result>, ticks = 100): Promise<Result | Error> {
    const ends: (Result | Error)[] = [];
    work.then(
      (result) => ends.push(result),
      (error: Error) => ends.push(error),
    );
    const endUs = world.nowUs + ticks * TICK_US;
    while (ends.length === 0 && world.nowUs < endUs) {
      await runOutsidePromises(() => void world.step());
    }
    const [end] = ends.length === 0 ? [new Error("it had no end")] : ends;
    return end!;
  }

  async function makePods(host: SimulatedHost): Promise<void> {
    const workload: WorkloadRequest = {
      size: 3,
      image: "raftcluster:1",
      minAvailable: 2,
      observedSize: null,
      observedVersion: null,
    };
    await outcomeOf(host.observe(KEY, SIGNAL));
    await outcomeOf(host.ensure(api.state.cluster!, workload, SIGNAL));
    expect(api.state.set?.size).toBe(3);
    pods.start();
    api.change({});
    await runOutsidePromises(() => {
      while ([0, 1, 2].some((at) => api.state.pods.get(at)?.phase !== "running") && world.step()) {
        // Until the kubelets have started them.
      }
    });
    for (const pod of api.state.pods.values()) {
      api.putPod({ ...pod, isReady: true });
    }
  }

  it("makes the pods and claims of the real StatefulSet, which the host finds up to date", async () => {
    const host = createHost();
    await makePods(host);
    const seen = await outcomeOf(host.observe(KEY, SIGNAL));
    expect(seen).toMatchObject({
      workload: { size: 3, image: "raftcluster:1", upToDate: true },
      pods: [0, 1, 2].map((ordinal) => ({ ordinal, running: true, upToDate: true })),
      volumes: [0, 1, 2].map((ordinal) => ({ ordinal, bytes: 1024 ** 3 })),
    });
  });

  it("evicts no more pods than the disruption budget allows", async () => {
    const host = createHost();
    await makePods(host);
    api.changeSpec((spec) => ({ ...spec, logLevel: "debug" }));
    await outcomeOf(host.observe(KEY, SIGNAL));
    const evict = async (ordinal: number): Promise<unknown> => {
      const { uid } = api.state.pods.get(ordinal)!;
      const { cluster } = api.state;
      return await outcomeOf(host.deletePod(cluster!, { ordinal, uid, evict: true }, SIGNAL));
    };
    expect(await evict(0)).toBeUndefined();
    const refusal = await evict(1);
    expect(refusal).toBeInstanceOf(HostError);
    expect((refusal as HostError).detail.code).toBe("EVICTION_REFUSED");
    expect(api.state.pods.get(1)?.terminationDueUs).toBeNull();
  });
});
