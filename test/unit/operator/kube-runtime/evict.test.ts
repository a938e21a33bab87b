import { describe, expect, it } from "vitest";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../../src/operator/kube-runtime/kube-client.ts";
import { PODS } from "../../../../src/operator/kube-runtime/kube-kinds.ts";
import { ClientNodeTransport } from "../../../../src/operator/kube-runtime/kube-transport.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { FakeEvictions } from "../../../support/fake-evictions.ts";
import { type ApiHarness, startApi } from "./api-harness.ts";

const SIGNAL = new AbortController().signal;
const POD = { kind: PODS, namespace: "default", name: "demo-1" };
const LABELS = { app: "demo" };

function clientOf({ server, metrics }: ApiHarness): KubeClient {
  const clock = new SystemClock();
  const transport = new ClientNodeTransport({ config: server.kubeConfig(), clock });
  return new KubeClient(KUBE_CLIENT_DEFAULTS, {
    transport: new FakeEvictions({ server, transport }),
    clock,
    metrics,
  });
}

function makePod({ server }: ApiHarness): string {
  return server.create("pods", {
    metadata: { name: POD.name, labels: LABELS },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  }).metadata.uid;
}

function makeBudget({ server }: ApiHarness, name: string, disruptionsAllowed: number): void {
  server.create("poddisruptionbudgets", {
    metadata: { name },
    spec: { selector: { matchLabels: LABELS } },
    status: { disruptionsAllowed, observedGeneration: 1, currentHealthy: 2, desiredHealthy: 2 },
  });
}

describe("an eviction", () => {
  it("counts in the budget and deletes exactly the given pod", async () => {
    await using api = await startApi();
    const uid = makePod(api);
    makeBudget(api, "demo", 2);

    const other = await clientOf(api).evict(POD, { uid: "an earlier one" }, SIGNAL);
    expect(other.status).toBe(409);
    expect(api.server.get("pods", POD.name)).not.toBeNull();

    const answer = await clientOf(api).evict(POD, { uid }, SIGNAL);
    expect(answer.status).toBe(201);
    expect(api.server.get("pods", POD.name)).toBeNull();
    expect(api.server.get("poddisruptionbudgets", "demo")?.["status"]).toMatchObject({
      disruptionsAllowed: 0,
    });
  });

  it("is refused with the answer of a budget that is used up", async () => {
    await using api = await startApi();
    const uid = makePod(api);
    makeBudget(api, "demo", 0);

    const answer = await clientOf(api).evict(POD, { uid }, SIGNAL);

    expect(answer.status).toBe(429);
    expect(api.server.get("pods", POD.name)).not.toBeNull();
  });

  it("is not taken for done where the failure is the body of a successful answer", async () => {
    await using api = await startApi();
    const uid = makePod(api);
    makeBudget(api, "demo", 1);
    makeBudget(api, "somebody-elses", 1);

    const answer = await clientOf(api).evict(POD, { uid }, SIGNAL);

    expect(answer.status).toBe(500);
    expect(api.server.get("pods", POD.name)).not.toBeNull();
  });
});
