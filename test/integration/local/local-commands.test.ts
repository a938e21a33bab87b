import { appendFile, readdir, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const RETAIN = "  replicas: 1\n";
const DETACHED = ["--detach", "--timeout", "600"] as const;
const COUNTER = fileURLToPath(new URL("../../../samples/counter/counter.js", import.meta.url));

/** The endpoints of the line that a person pastes. */
function endpointsIn(stdout: string): readonly string[] {
  return /^export ETCDCTL_ENDPOINTS=(\S+)$/m.exec(stdout)?.[1]?.split(",") ?? [];
}

describe("a local cluster in the background", () => {
  it("is made of three without a file, and ready once each member takes writes", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);

    const up = await raftctl.run("local", "up", ...DETACHED);

    expect(up.code, up.stderr).toBe(0);
    expect(up.stdout).toMatch(/^demo is ready: 3 members accept connections and writes$/m);
    expect(up.stderr).toContain(join(raftctl.root, "default", "demo", "logs", "raftctl.log"));
    const endpoints = endpointsIn(up.stdout);
    expect(endpoints).toHaveLength(3);
    for (const endpoint of endpoints) {
      const put = await raftctl.run("kv", "put", endpoint, "1", "--endpoint", endpoint);
      expect(put.stdout, put.stderr).toBe("OK\n");
    }
  });

  it("is repaired after the program that started it has ended, until it is stopped", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);
    const killed = (await raftctl.cluster())!.state.pods[0]?.process?.pid ?? 0;

    raftctl.allowExits("it-0");
    process.kill(killed, "SIGKILL");

    await eventually(async () => {
      const { state } = (await raftctl.cluster())!;
      expect(state.pods[0]?.process?.pid).not.toBe(killed);
    });
    expect(await raftctl.run("local", "stop")).toMatchObject({ code: 0 });
    const { runBy, unsupervisedPids } = (await raftctl.cluster())!;
    expect([runBy, unsupervisedPids]).toEqual([null, []]);
  });

  it("keeps its size over a stop, and the volume of a member that left over the next one there", async () => {
    const raftctl = await RaftctlProcess.create("  replicas: 2\n");
    await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);
    const volumes = join(raftctl.root, "default", "it", "volumes");

    const smaller = await raftctl.run("local", "scale", "--replicas", "1", "--timeout", "600");
    expect(smaller.stdout, smaller.stderr).toBe("it has 1 member\n");
    expect(smaller.stderr).toContain(`volumes that are kept: ${join(volumes, "1")}`);
    await raftctl.run("local", "stop");
    const again = await raftctl.run("local", "up", "it", ...DETACHED);
    expect(again.stdout, again.stderr).toMatch(/^it is ready: 1 member accepts/m);

    const larger = await raftctl.run("local", "scale", "--replicas", "2", "--timeout", "600");
    expect(larger.stdout, larger.stderr).toBe("it has 2 members\n");
    const kept = (await readdir(volumes)).filter((name) => name.startsWith("kept-1-"));
    expect(kept).toHaveLength(1);
  });

  it("keeps its data under a manifest with a restore, and names the ignored fields", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);
    await raftctl.run("kv", "put", "a", "1");
    const more = "  bootstrap: { restore: { backupName: nightly } }\n  networkPolicy: {}\n";
    await appendFile(raftctl.manifest, more);

    const up = await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);

    expect(up.code, up.stderr).toBe(0);
    expect(up.stderr).toContain("spec.bootstrap.restore restores nothing: it keeps the data");
    expect(up.stderr).toContain("a local cluster ignores spec.networkPolicy");
    expect((await raftctl.run("kv", "get", "a", "--raw")).stdout).toBe("1");
  });

  it("leaves its port to a program that took it, and says where it is instead", async () => {
    const raftctl = await RaftctlProcess.create(`${RETAIN}  image: counter:1\n`);
    const first = await raftctl.run("local", "up", "-f", raftctl.manifest, ...DETACHED);
    expect(first.stderr).toMatch(
      /spec.image counter:1 is for Kubernetes: .* --state-machine=MODULE/,
    );
    const [endpoint = ""] = endpointsIn(first.stdout);
    await raftctl.run("kv", "put", "a", "1");
    await raftctl.run("local", "stop", "it");
    await claimPort(Number(endpoint.split(":")[1]));

    const second = await raftctl.run("local", "up", "it", ...DETACHED);

    const [other = ""] = endpointsIn(second.stdout);
    expect(second.stdout, second.stderr).toMatch(/^it is ready: 1 member accepts/m);
    expect(other).not.toBe(endpoint);
    expect(await raftctl.run("kv", "get", "a", "--endpoint", other)).toMatchObject({
      stdout: "1\n",
    });
    const status = await raftctl.run("status", "--json");
    expect(JSON.parse(status.stdout)).toMatchObject({ clientEndpoints: [other] });
  });

  it("runs a state machine of one's own, and keeps to it", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    const chosen = ["--state-machine", COUNTER];
    const up = await raftctl.run("local", "up", "-f", raftctl.manifest, ...chosen, ...DETACHED);
    expect(up.stdout, up.stderr).toMatch(/^clients of raft.v1.Client connect to 127/m);
    await raftctl.run("local", "stop");

    const again = await raftctl.run("local", "up", "it", ...DETACHED);

    expect(again.stdout, again.stderr).toMatch(/^clients of raft.v1.Client connect to 127/m);
    expect(await raftctl.run("kv", "get", "a")).toMatchObject({ code: 1 });
  });

  fullOnly?.it(
    "restarts running members with another version of it, and tells scripts where they are",
    async () => {
      const raftctl = await RaftctlProcess.create(RETAIN);
      const first = ["--state-machine", COUNTER];
      const up = await raftctl.run("local", "up", "-f", raftctl.manifest, ...first, ...DETACHED);
      expect(up.code, up.stderr).toBe(0);
      const add = JSON.stringify({ counter: "hits", add: 5 });
      expect(await raftctl.run("propose", add)).toMatchObject({ stdout: "5\n" });
      const second = join(raftctl.root, "counter-2.mjs");
      await writeFile(
        second,
        `export * from ${JSON.stringify(COUNTER)};\nexport const version = 2, oldestVersion = 1;\n`,
      );

      const rolled = await raftctl.run("local", "up", "it", "--state-machine", second, ...DETACHED);

      expect(rolled.stderr).toContain(`restart one after another with ${second}`);
      const pods = (await raftctl.cluster())?.state.pods ?? [];
      expect(pods.map(({ module }) => module?.path)).toEqual(pods.map(() => second));
      await eventually(async () => {
        expect(await raftctl.run("query", '"hits"')).toMatchObject({ stdout: "5\n" });
      });
      const { endpoints } = JSON.parse((await raftctl.run("local", "env", "--json")).stdout);
      expect((await raftctl.run("local", "env")).stdout).toBe(
        `export ETCDCTL_ENDPOINTS=${endpoints.join()}\n`,
      );
      expect(await raftctl.run("query", '"hits"', "--endpoint", endpoints[0])).toMatchObject({
        stdout: "5\n",
      });
      await raftctl.run("local", "stop");
      expect(await raftctl.run("local", "env")).toMatchObject({ code: 69, stdout: "" });
    },
  );
});

async function claimPort(port: number): Promise<void> {
  const server = createServer();
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject).listen(port, "127.0.0.1", resolve);
  });
  onTestFinished(() => {
    server.close();
  });
}
