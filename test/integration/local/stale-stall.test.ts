import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { untilStuck } from "../../../src/cli/raftctl/status/local-trouble.ts";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { clusterFolder, runLock } from "../../../src/operator/local-host/local-host.ts";
import {
  LocalStore,
  type PodFailure,
  type PodRecord,
  type StartedModule,
} from "../../../src/operator/local-host/local-store.ts";
import { withModule } from "../../../src/operator/local-host/module-rollout.ts";
import { freeAddress } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const KEY = { namespace: "default", name: "it" };
/** This is longer than the time for which `local up` tolerates a stall. */
const STALE_MS = 4500;

const EMPTY_TEMPLATE = { args: [], inputHash: "", hash: "" };

function failedPod(failure: PodFailure, module?: StartedModule): PodRecord {
  return {
    ordinal: 0,
    uid: "pod",
    volumeUid: "volume",
    template: EMPTY_TEMPLATE,
    process: null,
    restarts: 3,
    failure,
    module,
  };
}

/** Creates the files of a running cluster, whose stall and pods the test sets with `show`. */
async function createStalledCluster() {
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
  return { location: { root: raftctl.root, key: KEY }, store, show, signal };
}

it("`local up` waits for an automatic replacement while the status still names the crash loop", async () => {
  const { location, show, signal } = await createStalledCluster();
  let isAnnounced = false;
  const stuck = untilStuck(location, () => (isAnnounced = true), signal);

  let times = 3;
  await poll("the replacement is announced", async () => {
    const problem = "exited with code 74: IO error: Input/output error";
    await show("MemberCrashLooping", [failedPod({ problem, exitCode: 74, times: times++ })]);
    return isAnnounced;
  });
  await show("MemberCrashLooping");
  await sleep(STALE_MS);
  await show("StepFailed");

  expect(await stuck).toMatchObject({ text: "StepFailed" });
});

it("`local up` blames a corrected module only for the crashes that came after its start", async () => {
  const { location, store, show, signal } = await createStalledCluster();
  const wrong = { path: "machine.js", hash: "wrong", rollout: 0 };
  const corrected = { ...wrong, hash: "corrected", rollout: 1 };
  const showCrash = (problem: string, times: number, module: StartedModule) =>
    show("MemberCrashLooping", [failedPod({ problem, exitCode: 70, times }, module)]);
  await showCrash("an old crash", 5, wrong);
  await store.change((state) => withModule(state, corrected), signal);
  const stuck = untilStuck(location, () => undefined, signal);

  await sleep(STALE_MS / 3);
  await showCrash("an old crash", 6, wrong);
  await sleep(STALE_MS);
  await showCrash("an old crash", 6, corrected);
  await sleep(STALE_MS);
  await showCrash("a new crash", 7, corrected);

  expect(await stuck).toMatchObject({ pod: "it-0", text: "a new crash" });
});
