import { describe, expect, it } from "vitest";
import {
  isReady,
  isRunning,
  podProblem,
  restartsOf,
  runsSince,
} from "../../../../src/operator/kubernetes-host/pod-problem.ts";
import type { KubeObject } from "../../../../src/operator/kube-runtime/kube-object.ts";

function pod(status: unknown, metadata: Partial<KubeObject["metadata"]> = {}): KubeObject {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "demo-0", uid: "u", resourceVersion: "1", ...metadata },
    status,
  };
}

function withContainer(state: unknown, lastState: unknown = {}): KubeObject {
  return pod({
    phase: "Pending",
    containerStatuses: [
      { name: "sidecar", state: { waiting: { reason: "NotOurs" } } },
      { name: "node", restartCount: 3, state, lastState },
    ],
  });
}

describe("pod problem", () => {
  it("is null for a pod whose node runs, ready or not", () => {
    const running = pod({
      phase: "Running",
      conditions: [{ type: "Ready", status: "False" }],
      containerStatuses: [{ name: "node", restartCount: 0, state: { running: {} } }],
    });

    expect(podProblem(running)).toBeNull();
    expect(isRunning(running)).toBe(true);
    expect(isReady(running)).toBe(false);
  });

  it.each([
    [
      "an image that cannot be pulled",
      withContainer({ waiting: { reason: "ImagePullBackOff", message: "not found" } }),
      "ImagePullBackOff: not found",
    ],
    [
      "a crash loop, by how the process ended",
      withContainer(
        { waiting: { reason: "CrashLoopBackOff", message: "back-off 10s" } },
        { terminated: { exitCode: 78, reason: "Error", message: "data is newer\n" } },
      ),
      "CrashLoopBackOff: exit code 78 (Error): data is newer",
    ],
    [
      "an end without a restart yet",
      withContainer({ terminated: { exitCode: 137, reason: "OOMKilled" } }),
      "exit code 137 (OOMKilled): it needed more memory than its limit",
    ],
    [
      "a pod that fits no machine",
      pod({
        phase: "Pending",
        conditions: [
          { type: "PodScheduled", status: "False", reason: "Unschedulable", message: "0/1 nodes" },
        ],
      }),
      "Unschedulable: 0/1 nodes",
    ],
    [
      "an evicted pod",
      pod({ phase: "Failed", reason: "Evicted", message: "low on disk" }),
      "Evicted: low on disk",
    ],
    ["a pod that nobody has looked at", pod({ phase: "Pending" }), "Pending"],
    ["a pod without a status", pod(undefined), "Pending"],
    [
      "a pod that is being deleted",
      pod(
        {
          phase: "Running",
          containerStatuses: [{ name: "node", restartCount: 0, state: { running: {} } }],
        },
        { deletionTimestamp: "2026-01-01T00:00:00Z" },
      ),
      "Terminating",
    ],
  ])("tells %s", (_, given, problem) => {
    expect(podProblem(given)).toBe(problem);
    expect(isRunning(given)).toBe(false);
  });

  /** A node that has failed once, with its pod's other containers. */
  function restarted(
    state: unknown,
    others: {
      readonly ready?: object;
      readonly beside?: readonly unknown[];
      readonly before?: readonly unknown[];
    } = {},
  ): KubeObject {
    const message = "the disk is full";
    const lastState = { terminated: { exitCode: 74, reason: "Error", message } };
    return pod({
      phase: "Running",
      conditions: [{ type: "Ready", status: "False", ...others.ready }],
      initContainerStatuses: others.before ?? [],
      containerStatuses: [
        ...(others.beside ?? []),
        { name: "node", restartCount: 1, state, lastState },
      ],
    });
  }
  const running = { running: { startedAt: "2026-01-01T00:01:00Z" } };
  const crashing = {
    name: "proxy",
    state: { waiting: { reason: "CrashLoopBackOff", message: "back-off 10s" } },
    lastState: { terminated: { exitCode: 1, message: "no certificate" } },
  };
  const node = "exit code 74 (Error): the disk is full";
  const proxy = "container proxy: CrashLoopBackOff: exit code 1: no certificate";
  const done = { name: "setup", state: { terminated: { exitCode: 0, reason: "Completed" } } };
  const initializing = { waiting: { reason: "PodInitializing" } };

  it.each([
    [
      "while it waits",
      restarted({ waiting: { reason: "CrashLoopBackOff" } }),
      `CrashLoopBackOff: ${node}`,
    ],
    ["while it starts again", restarted(running), `started again after ${node}`],
    [
      "while a container beside it fails, too",
      restarted(running, { beside: [crashing], before: [done] }),
      `started again after ${node}`,
    ],
    [
      "after an init container has done its work",
      restarted({ waiting: { reason: "CrashLoopBackOff" } }, { before: [done] }),
      `CrashLoopBackOff: ${node}`,
    ],
  ])("quotes why the node ended %s", (_when, given, problem) => {
    expect(podProblem(given)).toBe(problem);
  });

  it("does not blame an exit that the pod has recovered from", () => {
    const ready = { status: "True", lastTransitionTime: "2026-01-01T00:01:09Z" };
    expect(podProblem(restarted(running, { ready }))).toBeNull();
    expect(podProblem(restarted(running, { ready: { ...ready, status: "False" } }))).toBeNull();
  });

  it.each([
    [
      "an init container",
      pod({
        phase: "Pending",
        initContainerStatuses: [done, crashing, { name: "next", state: initializing }],
        containerStatuses: [{ name: "node", state: initializing }],
      }),
      proxy,
    ],
    [
      "a container beside the node",
      pod({
        phase: "Running",
        conditions: [{ type: "Ready", status: "False" }],
        containerStatuses: [crashing, { name: "node", state: { running: {} } }],
      }),
      proxy,
    ],
    [
      "nobody while init containers work",
      pod({
        phase: "Pending",
        initContainerStatuses: [{ name: "setup", state: { running: {} } }],
        containerStatuses: [{ name: "node", state: initializing }],
      }),
      "PodInitializing",
    ],
  ])("names %s", (_who, given, problem) => {
    expect(podProblem(given)).toBe(problem);
  });

  it("counts the restarts of the node alone", () => {
    expect(restartsOf(withContainer({ running: {} }))).toBe(3);
    expect(restartsOf(pod({}))).toBe(0);
  });

  it.each([
    ["00:09:59", 3],
    ["00:10:00", 0],
  ])("forgets the restarts before a run that ended after %s", (ranFor, restarts) => {
    const terminated = {
      exitCode: 1,
      startedAt: "2026-01-01T00:00:00Z",
      finishedAt: `2026-01-01T${ranFor}Z`,
    };

    expect(restartsOf(withContainer({ terminated }))).toBe(restarts);
    expect(restartsOf(withContainer({ waiting: {} }, { terminated }))).toBe(restarts);
  });

  it("tells since when the node runs", () => {
    const startedAt = "2026-01-01T00:00:00Z";

    expect(runsSince(withContainer({ running: { startedAt } }))).toBe(startedAt);
    expect(runsSince(withContainer({ waiting: {} }))).toBeNull();
  });
});
