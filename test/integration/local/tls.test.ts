import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { countLost, DemoWriters } from "../../../src/cli/raftctl/demo/demo-writers.ts";
import { KvClient } from "../../../src/etcd-client/kv-client.ts";
import {
  adminEndpoints,
  clientEndpoints,
} from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { askNodes } from "../../../src/cli/raftctl/status/node-answers.ts";
import type { NodeTls } from "../../../src/operator/admin/admin-client.ts";
import { readCertificates } from "../../../src/tls/pem.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { TestCa } from "../../support/test-certificates.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { note } from "../../support/note.ts";

const DETACHED = ["--detach", "--timeout", "600"] as const;
const COUNTER = fileURLToPath(new URL("../../../samples/counter/counter.js", import.meta.url));
const PEERS = "  tls:\n    peers:\n      enabled: true\n";
/** For checks that start a process. */
const SELDOM = { everyMs: 1000 };
const signal = new AbortController().signal;

async function up(raftctl: RaftctlProcess, ...more: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await raftctl.run(
    "local",
    "up",
    "-f",
    raftctl.manifest,
    ...DETACHED,
    ...more,
  );
  expect(code, stderr).toBe(0);
  return stdout;
}

/** What each member says of its own connections. */
async function membersOf(raftctl: RaftctlProcess): Promise<readonly NodeTls[]> {
  const endpoints = await adminEndpoints((await raftctl.cluster())!);
  const answers = await askNodes(endpoints, { deadlineMs: 5000, signal });
  return answers.map(({ status, problem }) => {
    expect(status?.tls, problem).toBeDefined();
    return status!.tls!;
  });
}

async function pidsOf(raftctl: RaftctlProcess): Promise<readonly (number | undefined)[]> {
  return (await raftctl.cluster())!.state.pods.map(({ process }) => process?.pid);
}

/** The fingerprints in a file that the nodes load. */
async function loaded(raftctl: RaftctlProcess, file: string): Promise<readonly string[]> {
  const text = await readFile(join(raftctl.root, "default/it/tls", file), "utf8");
  return readCertificates(text).map(({ fingerprint }) => fingerprint);
}

fullOnly?.it(
  "changes to TLS, to other certificates and back under writes, and loses none",
  async () => {
    const raftctl = await RaftctlProcess.create("  replicas: 3\n");
    expect(await up(raftctl)).not.toContain("https:");
    const plain = await pidsOf(raftctl);
    const addresses = clientEndpoints((await raftctl.cluster())!);
    const clock = new SystemClock();
    const writers = new DemoWriters(
      { writers: 2, pauseMs: 20 },
      { clock, endpoints: () => addresses },
    );
    const { meter } = writers;
    const progress = async (): Promise<void> => {
      const before = meter.acknowledged;
      await eventually(() => expect(meter.acknowledged).toBeGreaterThan(before + 20));
    };
    writers.start();

    await raftctl.specify(`  replicas: 3\n${PEERS}`);
    expect(await up(raftctl)).toContain("ETCDCTL_ENDPOINTS=https://");
    const policies = (await membersOf(raftctl)).map(({ policy }) => policy.peers);
    expect(policies).toEqual(["Require", "Require", "Require"]);
    const encrypted = await pidsOf(raftctl);
    expect(encrypted.filter((pid) => plain.includes(pid))).toEqual([]);
    await progress();

    const [leaf] = await loaded(raftctl, "tls.crt");
    const [root] = await loaded(raftctl, "ca.crt");
    await rm(join(raftctl.root, "default/it/tls"));
    await eventually(async () => {
      const [renewed] = await loaded(raftctl, "tls.crt");
      expect(renewed).not.toBe(leaf);
      for (const { certificate, trusted } of await membersOf(raftctl)) {
        expect([certificate, trusted]).toEqual([renewed, [root]]);
      }
    });
    await progress();

    // A lost CA stays trusted until the owner says that the clients have the new one.
    await rm(join(raftctl.root, "default/it/authority"));
    await eventually(async () => {
      expect(JSON.parse(await raftctl.succeed("rotate", "--json"))).toMatchObject({
        rotation: { phase: "WaitingForClients" },
      });
    }, SELDOM);
    expect(await loaded(raftctl, "ca.crt")).toContain(root);
    expect(await loaded(raftctl, "ca.crt")).toHaveLength(2);
    await progress();

    await raftctl.succeed("rotate", "--continue");
    await eventually(async () => {
      const [renewed, ...others] = await loaded(raftctl, "ca.crt");
      expect(renewed).not.toBe(root);
      expect(others).toEqual([]);
      for (const { trusted } of await membersOf(raftctl)) {
        expect(trusted).toEqual([renewed]);
      }
    });
    await progress();

    await raftctl.specify("  replicas: 3\n");
    await up(raftctl);
    expect((await membersOf(raftctl)).map(({ policy }) => policy.peers)).toEqual([
      "Off",
      "Off",
      "Off",
    ]);
    await progress();

    await writers.stop();
    expect(await pidsOf(raftctl)).toEqual(encrypted);
    const reader = new KvClient({ endpoints: addresses, timeoutMs: 60_000, signal });
    expect(await countLost(reader, writers.counts, () => undefined)).toBe(0);
    note(
      `${meter.acknowledged} writes; the longest gap was ${Math.round(meter.longestPauseMs(meter.lastMs ?? 0))} ms`,
    );
  },
);

describe("a local cluster that requires certificates of clients", () => {
  const SPEC = `  replicas: 1
  storage:
    retentionPolicy:
      whenDeleted: Delete
  tls:
    secretName: mine
    client:
      mode: Require
      certificates: Require
      authoritySecretName: people
    peers:
      enabled: true
`;

  /** What the user puts where the manifest's Secrets are. */
  async function createSecrets(raftctl: RaftctlProcess): Promise<void> {
    const authority = await TestCa.create("corporate");
    const { certificate, key } = await authority.issue();
    const files = {
      "mine/tls.crt": certificate,
      "mine/tls.key": key,
      "mine/ca.crt": authority.certificate,
      "people/ca.crt": (await TestCa.create("people")).certificate,
    };
    for (const [path, text] of Object.entries(files)) {
      const file = join(raftctl.root, "default/it/secrets", path);
      await mkdir(join(file, ".."), { recursive: true });
      await writeFile(file, text);
    }
  }

  it("is used by every command without options, once the user's files are there", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const missing = await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);
    expect(missing.code).toBe(78);
    expect(missing.stderr).toContain(
      `put tls.crt, tls.key, ca.crt into ${join(raftctl.root, "default/it/secrets/mine")}`,
    );
    await createSecrets(raftctl);

    const pasted = await up(raftctl);

    const tls = join(raftctl.root, "default/it/tls");
    expect(pasted).toMatch(/^export ETCDCTL_ENDPOINTS=https:\/\/127.0.0.1:\d+ ETCDCTL_CACERT=/m);
    expect(pasted).toContain(` ETCDCTL_CERT=${tls}/tls.crt ETCDCTL_KEY=${tls}/tls.key\n`);
    const snapshot = join(raftctl.root, "saved.db");
    const [endpoint = ""] = clientEndpoints((await raftctl.cluster())!);
    for (const command of [
      ["kv", "put", "a", "1"],
      ["kv", "get", "a"],
      ["kv", "get", "a", "--endpoint", endpoint],
      ["kv", "get", "a", "--endpoint", `https://${endpoint}`],
      ["snapshot", "save", snapshot],
      ["member", "list"],
      ["status"],
    ]) {
      expect(await raftctl.run(...command), command.join(" ")).toMatchObject({ code: 0 });
    }
    const shown = await raftctl.run("local", "get", "it", "--json");
    expect(JSON.parse(shown.stdout)).toMatchObject({
      clientEndpoints: [`https://${endpoint}`],
      problem: "",
    });
    const wrong = ["--cacert", join(raftctl.root, "default/it/secrets/people/ca.crt")];
    const refused = await raftctl.run("kv", "get", "a", "--timeout", "2", ...wrong);
    expect(refused.code, "options win").toBe(69);
  });

  it("is used with the options that it prints, and leaves the user's files when it is deleted", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    await createSecrets(raftctl);

    const pasted = await up(raftctl, "--state-machine", COUNTER);

    const words = /connect to (\S+) with (.+)$/m.exec(pasted);
    const [, address = "", options = ""] = words ?? [];
    const command = ["propose", '{"counter":"hits","add":5}', "--endpoint", address];
    expect(await raftctl.run(...command, ...options.split(" "))).toMatchObject({ stdout: "5\n" });

    const deleted = await raftctl.run("local", "delete", "it", "--timeout=600");
    expect(deleted.code, deleted.stderr).toBe(0);
    // The program in the background removes the rest after the resource.
    await eventually(async () => {
      expect(await readdir(join(raftctl.root, "default/it"))).toEqual(["secrets"]);
    });
  });
});
