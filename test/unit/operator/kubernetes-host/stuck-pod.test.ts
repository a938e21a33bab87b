import { describe, expect, it } from "vitest";
import {
  type KubernetesNodeState,
  whatKeeps,
} from "../../../../src/operator/kubernetes-host/stuck-pod.ts";
import type { KubeObject } from "../../../../src/operator/kube-runtime/kube-object.ts";
import { LABELS, startWorld, type World } from "./kubernetes-world.ts";

const HOLD = "example.com/hold";
const FINALIZER_OF_POD =
  "the finalizer example.com/hold must be removed by the program that has set it; if that program no longer exists, remove it with kubectl edit pod demo-0 --namespace default";
const FORCE = "kubectl delete pod demo-0 --namespace default --force";

/** A pod that is being deleted. Kubernetes ends its grace period once its containers are gone. */
function makePod(facts: {
  readonly machine?: string;
  readonly finalizers?: readonly string[];
  readonly graceS: number;
}): KubeObject {
  const { machine, finalizers = [], graceS } = facts;
  const metadata = {
    name: "demo-0",
    namespace: "default",
    uid: "u",
    resourceVersion: "1",
    deletionTimestamp: "2026-01-01T00:01:00Z",
    deletionGracePeriodSeconds: graceS,
    finalizers,
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata,
    spec: machine === undefined ? {} : { nodeName: machine },
  };
}

describe("what keeps a pod whose grace period is over", () => {
  it.each(["working", "silent", "gone", "unknown"] as const)(
    "is its finalizer, where its containers are gone from a machine that is %s",
    (state) => {
      const pod = makePod({ machine: "m", finalizers: [HOLD], graceS: 0 });

      expect(whatKeeps(pod, state)).toBe(FINALIZER_OF_POD);
    },
  );

  it("are all of its finalizers", () => {
    const pod = makePod({ machine: "m", finalizers: [HOLD, "example.com/other"], graceS: 0 });

    expect(whatKeeps(pod, "working")).toContain(
      "the finalizers example.com/hold, example.com/other must be removed",
    );
  });

  it.each<[KubernetesNodeState, RegExp, boolean]>([
    [
      "working",
      /its Kubernetes node m is ready, but has not stopped the pod: kubectl describe pod demo-0 /,
      false,
    ],
    ["gone", /its Kubernetes node m was removed from the Kubernetes cluster/, true],
    ["unknown", /kubectl get node m shows whether its Kubernetes node is ready/, true],
    ["silent", /its Kubernetes node m is not ready: it may be dead or cut off/, true],
  ])("is its machine, which is %s", (state, sentence, isForced) => {
    const text = whatKeeps(makePod({ machine: "m", graceS: 30 }), state);

    expect(text).toMatch(sentence);
    expect(text.endsWith(FORCE)).toBe(isForced);
    // What takes away the other pods of the machine is for dead ones only.
    expect(text.includes("kubectl taint node m")).toBe(state === "silent");
  });

  it("is first its machine and then its finalizer, where both do", () => {
    const text = whatKeeps(makePod({ machine: "m", finalizers: [HOLD], graceS: 30 }), "silent");

    expect(text).toContain("its Kubernetes node m is not ready");
    expect(text.endsWith(`after that, ${FINALIZER_OF_POD}`)).toBe(true);
  });

  it("is nothing but Kubernetes where it never had a machine", () => {
    expect(whatKeeps(makePod({ graceS: 30 }), "unknown")).toBe(
      `no Kubernetes node was found for it, so nothing of it runs: ${FORCE}`,
    );
  });
});

describe("a pod that is being deleted", () => {
  async function ifOverdue(world: World): Promise<string | undefined> {
    const [pod] = (await world.observe()).pods;
    expect(pod?.termination?.dueAt).toBe("2026-01-01T00:01:00Z");
    return pod?.termination?.ifOverdue;
  }

  it("is told of with the state of its machine, if the operator may know it", async () => {
    await using world = await startWorld();
    const metadata = { name: "demo-0", labels: LABELS, finalizers: [HOLD] };
    world.server.create("pods", {
      metadata: Object.assign(metadata, { deletionGracePeriodSeconds: 30 }),
      spec: { nodeName: "m" },
      status: { phase: "Running" },
    });
    world.server.remove("pods", "demo-0");

    expect(await ifOverdue(world)).toContain(
      "its Kubernetes node m was removed from the Kubernetes cluster",
    );
    const ready = (status: string): unknown => ({ conditions: [{ type: "Ready", status }] });
    world.server.create("nodes", { metadata: { name: "m" }, status: ready("True") });
    expect(await ifOverdue(world)).toContain("its Kubernetes node m is ready, but");
    world.server.change("nodes", "m", { status: ready("Unknown") }, "status");
    expect(await ifOverdue(world)).toContain("its Kubernetes node m is not ready");
    world.server.fail(({ path }) => path.endsWith("/nodes"), { kind: "status", status: 403 });
    expect(await ifOverdue(world)).toContain("kubectl get node m shows");
  });
});

it("names the finalizer that keeps a volume, but for the one that Kubernetes takes away", async () => {
  await using world = await startWorld();
  const finalizers = ["kubernetes.io/pvc-protection"];
  const name = "data-demo-0";
  world.server.create("persistentvolumeclaims", { metadata: { name, labels: LABELS, finalizers } });
  world.server.remove("persistentvolumeclaims", name);
  const problem = async (): Promise<string | null | undefined> =>
    (await world.observe()).volumes[0]?.problem;
  expect(await problem()).toBeNull();

  const more = { metadata: { finalizers: [...finalizers, HOLD] } };
  world.server.change("persistentvolumeclaims", name, more);

  expect(await problem()).toContain(
    "its volume claim data-demo-0 is being deleted, and the finalizer example.com/hold must be removed",
  );
});
