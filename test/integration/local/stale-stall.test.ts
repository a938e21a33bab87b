import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { untilStuck } from "../../../src/cli/raftctl/status/local-trouble.ts";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { clusterFolder, runLock } from "../../../src/operator/local-host/local-host.ts";
import { LocalStore, type PodRecord } from "../../../src/operator/local-host/local-store.ts";
import { freeAddress } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const KEY = { namespace: "default", name: "it" };
/** This is longer than the time for which `local up` tolerates a stall. */
const STALE_MS = 4500;

it("`local up` waits for an automatic replacement while the status still names the crash loop", async () => {
  const raftctl = await RaftctlProcess.create();
  raftctl.allowExits("it-0");
  const ended = new AbortController();
  const { signal } = ended;
  onTestFinished(() => ended.abort());
  const folder = clusterFolder(raftctl.root, KEY);
  const store = new LocalStore({ folder });
  const parsed = parseManifest({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: KEY,
    spec: {
      storage: { retentionPolicy: { whenScaled: "Delete" } },
      membership: { autoReplace: { failingDisks: true } },
    },
  });
  if (parsed.kind === "invalid") {
    throw new Error(parsed.problems[0]?.message);
  }
  await store.apply(parsed.manifest, Date.now(), signal);
  await runLock(folder).acquire({ waitMs: 0, signal });
  const port = Number((await freeAddress()).split(":")[1]);
  const show = (reason: string, pods: readonly PodRecord[] = []): Promise<unknown> =>
    store.change((state) => {
      const resource = state.resource!;
      const stalled = { type: "Stalled", status: "True", reason, message: reason } as const;
      const observedGeneration = resource.metadata.generation;
      const status = {
        clusterID: "id",
        observedGeneration,
        conditions: [
          { ...stalled, observedGeneration, lastTransitionTime: new Date().toISOString() },
        ],
      };
      const ports = { 0: { client: port, peer: port, admin: port, http: port } };
      return { ...state, ports, pods, resource: { ...resource, status } };
    }, signal);
  let isAnnounced = false;
  const stuck = untilStuck({ root: raftctl.root, key: KEY }, () => (isAnnounced = true), signal);

  let times = 3;
  await poll("the replacement is announced", async () => {
    const problem = "exited with code 74: IO error: Input/output error";
    const failure = { problem, exitCode: 74, times: times++ };
    const template = { args: [], inputHash: "", hash: "" };
    await show("MemberCrashLooping", [
      {
        ordinal: 0,
        uid: "pod",
        volumeUid: "volume",
        template,
        process: null,
        restarts: 3,
        failure,
      },
    ]);
    return isAnnounced;
  });
  await show("MemberCrashLooping");
  await sleep(STALE_MS);
  await show("StepFailed");

  expect(await stuck).toMatchObject({ text: "StepFailed" });
});
