import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CLIENT_PORT, podName } from "../../../../src/operator/crd/names.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { readCommands } from "../../../support/manual.ts";
import { decodeSecret, SecretClient } from "../../../support/secret-client.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import { backUpToVolume } from "../backups.ts";
import { type ClusterRef, raftCluster, waitReady } from "../clients.ts";
import { mustRun } from "../command.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { checkHealthyRestore } from "../restores.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAGE = "docs/operating/tenant-backups.md";
const RESTORE_PAGE = "docs/operating/restore.md";
const READY_MAX_MS = 300_000;
const SPEC = { tls: { client: { mode: "Require" } }, auth: { mode: "Require" } };

interface Setting {
  readonly context: ScenarioContext;
  readonly demo: ClusterRef;
  readonly run: (script: string) => Promise<string>;
}

export const TENANT_BACKUPS: Scenario = {
  name: "tenant backups with the released plugin, and a user that a restore brings back",
  unable: ({ testCluster }) =>
    testCluster === null ? "it needs a machine that reaches the pods" : null,
  run: (context) =>
    inManualFolder(context, async (folder) => {
      const namespace = await context.createNamespace("tenant");
      const demo = { namespace, name: "demo" };
      const run = (script: string): Promise<string> =>
        runManual(context, { script, folder, namespace, cwd: folder });
      await context.step("the plugin without RocksDB", () => installPlugin(context, folder));
      await context.step("three members and a tenant", async () => {
        await context.kubernetes.apply(raftCluster(demo, { ...SPEC, replicas: 3 }));
        await waitReady(context, demo, READY_MAX_MS);
        await context.kubernetes.apply({
          apiVersion: "raft.crabmq.io/v1alpha1",
          kind: "RaftUser",
          metadata: { name: "vc1", namespace },
          spec: { clusterName: demo.name, limits: { storage: "1Mi" } },
        });
        await run("kubectl wait --for=condition=Ready raftuser/vc1 --timeout=5m");
      });
      await context.step(PAGE, () => saveAndRestore({ context, demo, run }));
      await bringUserBack({ context, demo, run });
    }),
};

/** Replaces `kubectl raft` by the single file from which the released executable is made. */
async function installPlugin({ root }: ScenarioContext, folder: string): Promise<void> {
  const program = join(folder, "kubectl-raft.js");
  const args = [join(root, "scripts/bundle-plugin.mjs"), program];
  await mustRun({ program: process.execPath, args, timeoutMs: 600_000 });
  const script = `#!/bin/sh\nexec "${process.execPath}" "${program}" "$@"\n`;
  await writeFile(join(folder, "bin/kubectl-raft"), script, { mode: 0o755 });
}

/** Returns a page's first command that contains the text, for the tenant of this scenario. */
function commandWith(text: string, { namespace }: ClusterRef, page = PAGE): string {
  const lines = readCommands(page, "nobody").flatMap((block) => block.text.split("\n"));
  const line = lines.find((one) => one.includes(text)) ?? "";
  check(line !== "", `${page} has no command ${text}`);
  return line.replace(/TENANT|team-a\/vc1/, `${namespace}/vc1`);
}

async function saveAndRestore({ context, demo, run }: Setting): Promise<void> {
  const { kubernetes } = context;
  const pod = await kubernetes.get("pod", { ...demo, name: podName(demo.name, 0) });
  const host = textAt(pod, "status", "podIP") ?? "";
  // The members' certificate is also valid for 127.0.0.1.
  const proxy = await TcpProxy.start(() => ({ host, port: CLIENT_PORT }));
  try {
    const secret = decodeSecret(await kubernetes.get("secret", { ...demo, name: "vc1" }));
    using tenant = new SecretClient(proxy.address, secret);
    check((await tenant.put("saved")) === "OK", "the tenant cannot write");
    await run(commandWith("tenant save", demo));
    await run(commandWith("tenant export", demo));
    for (const file of ["vc1.snapshot", "etcd.snapshot"]) {
      await tenant.deleteAll();
      check((await tenant.put("mistake")) === "OK", "the tenant cannot write");
      // There is no terminal that could answer the question.
      await run(`${commandWith("tenant restore", demo).replace("vc1.snapshot", file)} --yes`);
      const keys = (await tenant.keys()).join();
      check(keys === "saved", `after the restore of ${file}, the tenant has the keys ${keys}`);
    }
  } finally {
    await proxy.close();
  }
}

async function bringUserBack({ context, demo, run }: Setting): Promise<void> {
  const back = { ...demo, name: "back" };
  const untilDeclared = (status: string): Promise<string> =>
    waitFor(`UsersDeclared to be ${status}`, READY_MAX_MS, async () => {
      const found = await context.kubernetes.raftCluster(back);
      const condition = found === null ? undefined : conditionOf(found, "UsersDeclared");
      return condition?.status === status ? condition.message : null;
    });
  await context.step("a backup is restored after its RaftUser was deleted", async () => {
    await backUpToVolume(context, demo, "with-user");
    await run("kubectl delete raftuser vc1");
    const bootstrap = { restore: { backupName: "with-user" } };
    await context.kubernetes.apply(raftCluster(back, { ...SPEC, bootstrap }));
    await waitReady(context, back, READY_MAX_MS);
    await checkHealthyRestore(context, back);
  });
  await context.step("UsersDeclared names the user until it is removed", async () => {
    const message = await untilDeclared("False");
    check(message.includes(`${demo.namespace}/vc1`), `the condition says: ${message}`);
    const remove = commandWith("user remove", demo, RESTORE_PAGE);
    await run(remove.replace("--cluster demo", "--cluster back"));
    await untilDeclared("True");
    const events = await run("kubectl events --for=raftcluster/demo");
    check(!events.includes("UsersWithoutRaftUser"), `the original cluster has: ${events}`);
  });
  await context.step(
    "the CRD accepts the usual spellings of a time, but needs a zone",
    async () => {
      for (const [toTime, isValid] of [
        ["2026-03-10 14:31:59Z", true],
        ["2026-03-10 14:31:59+02", true],
        ["2026-03-10T14:31:59+0200", true],
        ["2026-03-10 14:31:59", false],
      ] as const) {
        const restore = { source: { volume: { claimName: "backups" } }, path: "a/", toTime };
        const manifest = raftCluster({ ...demo, name: "dry" }, { bootstrap: { restore } });
        const printed = await run(
          `echo '${JSON.stringify(manifest)}' | kubectl apply --dry-run=server -f - 2>&1 || true`,
        );
        check(printed.includes(isValid ? "created" : "toTime"), `${toTime} gave: ${printed}`);
      }
    },
  );
}
