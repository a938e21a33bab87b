import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { CLUSTER_SCRIPT } from "../../../scripts/tools.mjs";
import { mustRun } from "../e2e/command.ts";
import { TestCluster } from "../e2e/test-cluster.ts";
import { readCommands } from "../../support/manual.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const MACHINES = 3;

export interface Published {
  /** Its README says how to install from `place`. */
  readonly clone: string;
  /** The folder with kubectl-raft. */
  readonly plugin: string;
  readonly place: string;
  readonly version: string;
  /** The registry's, on this machine's loopback. */
  readonly port: number;
}

/** Follows the README in a new cluster, whose machines pull from the registry. */
export async function tryInKubernetes(published: Published): Promise<void> {
  const { clone, plugin, place, version, port } = published;
  const bin = (await mustRun({ program: CLUSTER_SCRIPT, args: ["bin"] })).trim();
  await using cluster = await new TestCluster().up(null);
  const relays = relayToMachines(port, join(clone, "registry.sock"));
  try {
    const environment = {
      KUBECONFIG: cluster.kubeconfig,
      PATH: [plugin, bin, process.env["PATH"]].join(":"),
    };
    const shell = (text: string): Promise<string> =>
      mustRun({
        program: "bash",
        args: ["-exc", `cd "$0"\n${text}`, clone],
        environment,
        timeoutMs: 900_000,
      });
    const [install] = readCommands(relative(ROOT, join(clone, "README.md")), "kubernetes");
    assert.match(install?.text ?? "", /^helm install raft-operator oci:\/\//);
    await shell(install?.text ?? "");
    await shell("kubectl raft kv put greeting hello");
    assert.match(await shell("kubectl raft kv get greeting"), /hello/);
    await shell("kubectl raft status demo");
    const images = await shell(
      "kubectl get pods --all-namespaces --output jsonpath='{range .items[*]}{.spec.containers[0].image}{\"\\n\"}{end}'",
    );
    const [image, ...others] = new Set(images.trim().split("\n"));
    assert.ok(image?.startsWith(`${place}/raftcluster:${version}@sha256:`), images);
    assert.deepEqual(others, []);
  } finally {
    for (const relay of relays) {
      relay.kill();
    }
  }
}

/** Each machine has a loopback of its own, but all see the same files. */
function relayToMachines(port: number, socket: string): readonly ChildProcess[] {
  const start = (program: string, ...args: readonly string[]): ChildProcess =>
    spawn(program, args, { stdio: "inherit" });
  return [
    start("socat", `UNIX-LISTEN:${socket},fork`, `TCP:127.0.0.1:${port}`),
    ...Array.from({ length: MACHINES }, (_, machine) =>
      start(
        "nsenter",
        `--net=/run/netns/tc-node${machine}`,
        "socat",
        `TCP-LISTEN:${port},bind=127.0.0.1,fork,reuseaddr`,
        `UNIX-CONNECT:${socket}`,
      ),
    ),
  ];
}
