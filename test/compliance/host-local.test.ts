import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { LocalHost, clusterFolder } from "../../src/operator/local-host/local-host.ts";
import { LocalStore } from "../../src/operator/local-host/local-store.ts";
import { parseManifest } from "../../src/operator/crd/spec.ts";
import type { RaftClusterManifest } from "../../src/operator/crd/spec.ts";
import { SystemClock } from "../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../src/utils/logger.ts";
import { eventually } from "../support/eventually.ts";
import { describeHost } from "./host.ts";
import type { HostSubject } from "./host.ts";
import { createTempFolder } from "../support/temp-folder.ts";

const KEY = { namespace: "default", name: "demo" };

function makeManifest(): RaftClusterManifest {
  const result = parseManifest({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name: KEY.name },
    spec: {},
  });
  if (result.kind === "invalid") {
    throw new Error(result.problems[0]?.message);
  }
  return result.manifest;
}

async function makeLocal(): Promise<HostSubject> {
  const root = await createTempFolder("raft-local-host-");
  const stub = fileURLToPath(new URL("host-stub-node.mjs", import.meta.url));
  const host = new LocalHost(
    { root, key: KEY, nodeCommand: [process.execPath, stub], nodeEnvironment: {} },
    {
      clock: new SystemClock(),
      logger: SILENT_LOGGER,
      changed: () => undefined,
      event: () => undefined,
    },
  );
  const signal = new AbortController().signal;
  await host.open(signal);
  const store = new LocalStore({ folder: clusterFolder(root, KEY) });
  let manifest = makeManifest();
  return {
    host,
    key: KEY,
    image: "local",
    createResource: async () => {
      await store.apply(manifest, Date.now(), signal);
    },
    changeSpec: async (changes) => {
      manifest = { ...manifest, spec: { ...manifest.spec, ...changes } };
      await store.apply(manifest, Date.now(), signal);
    },
    requestDeletion: async () => {
      await store.requestDeletion(Date.now(), signal);
    },
    createSecret: async (name, files) => {
      const folder = join(clusterFolder(root, KEY), "secrets", name);
      await mkdir(folder, { recursive: true });
      for (const [file, text] of Object.entries(files)) {
        await writeFile(join(folder, file), text);
      }
    },
    killProcess: async (ordinal) => {
      const pid = await eventually(async () => {
        const { pods } = await store.read();
        return pods.find((pod) => pod.ordinal === ordinal)!.process!.pid;
      });
      process.kill(pid, "SIGKILL");
    },
    close: async () => {
      await host.close({ processes: "stop", graceMs: 2000 });
      await rm(root, { recursive: true, force: true });
    },
  };
}

describeHost("LocalHost", makeLocal);
