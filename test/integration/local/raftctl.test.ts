import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readCluster } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { identify } from "../../../src/operator/local-host/process-identity.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess, type Running } from "../../support/raftctl-process.ts";

const RETAIN = "  replicas: 1\n";
const DELETE = `${RETAIN}  storage: { retentionPolicy: { whenDeleted: Delete } }\n`;
const PATIENT = "--timeout=600";

/**
 * Waits until a new node process has replaced the one with this pid, and is ready. The condition
 * Ready is not enough, because it may still describe the old process.
 */
async function untilRestarted(raftctl: RaftctlProcess, oldPid: number): Promise<void> {
  await raftctl.ready(oldPid);
  await eventually(async () => expect(await raftctl.run("status")).toMatchObject({ code: 0 }));
}

/**
 * Starts `status --watch`, and waits for its table. The table is printed only once, from answers
 * that arrive within two seconds, so a watch whose answers were late is started again.
 */
function watchStatus(raftctl: RaftctlProcess): Promise<Running> {
  return poll("the node answers the first requests of a watch in time", async () => {
    const watch = raftctl.start(["status", "it", "--watch"]);
    const row = await poll("the table", () => /^ .* it-0 .*\n/m.exec(watch.printed()));
    if (row[0].includes("%")) {
      return watch;
    }
    watch.child.kill("SIGKILL");
    return null;
  });
}

describe("raftctl local", () => {
  it("runs a cluster that keeps an acknowledged value over a SIGKILL of its process", async () => {
    const raftctl = await RaftctlProcess.create(DELETE);
    const up = raftctl.up();
    const before = await raftctl.ready();
    const second = await raftctl.run("local", "up", "-f", raftctl.manifest);
    expect(second.stderr).toMatch(/it is already run by process \d+: stop that first/);
    expect(second.code).toBe(69);

    expect(await raftctl.run("kv", "put", "greeting", "hello", PATIENT)).toMatchObject({
      code: 0,
      stdout: "OK\n",
    });
    raftctl.allowExits("it-0");
    process.kill(before.pid, "SIGKILL");
    await untilRestarted(raftctl, before.pid);
    expect(await raftctl.run("kv", "get", "greeting", PATIENT)).toMatchObject({
      code: 0,
      stdout: "hello\n",
    });

    const members = await raftctl.run("member", "list", "--json", PATIENT);
    expect(JSON.parse(members.stdout)).toMatchObject({
      clusterID: before.resource.status?.clusterID,
      members: [{ nodeID: "1", role: "Voter", leader: true }],
    });
    const status = await raftctl.run("status", PATIENT);
    expect(status.code).toBe(0);
    expect(status.stdout).toMatch(/^it: 1 of 1 voter ready, it-0 leads in term \d+$/m);
    expect(status.stdout).toMatch(/^ +1 +it-0 +Leader +\d+ +\d+ +\d+ +0 +\d+% +ready$/m);
    // This table shows what the operator saw last, which may be the restart.
    await eventually(async () => {
      const shown = await raftctl.run("local", "get");
      expect(shown.stdout).toMatch(/it +True +1 +1 +it-0 +True +Running +process \d+/);
    });

    expect(await raftctl.run("local", "delete", "it")).toMatchObject({ code: 0 });
    expect(await up.finished).toMatchObject({ code: 0 });
    expect(await readdir(join(raftctl.root, "default"))).toEqual([]);
  });

  it("killed itself, leaves a cluster that serves, and goes on with its process", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    const killed = raftctl.up();
    const before = await raftctl.ready();
    killed.child.kill("SIGKILL");
    await killed.finished;
    const direct = ["--endpoint", before.endpoint, PATIENT];
    expect(await raftctl.run("kv", "put", "a", "1", ...direct)).toMatchObject({ code: 0 });
    expect(await raftctl.run("kv", "get", "a", PATIENT)).toMatchObject({ code: 0, stdout: "1\n" });
    const orphaned = await raftctl.run("local", "get");
    expect(orphaned.stdout).toContain(`Unsupervised   nobody (node process ${before.pid})`);

    const next = raftctl.up();
    const after = await raftctl.ready();
    expect(after.pid).toBe(before.pid);
    expect(after.resource.status?.clusterID).toBe(before.resource.status?.clusterID);

    next.child.kill("SIGINT");
    expect(await next.finished).toMatchObject({ code: 0 });
    expect(identify(before.pid)).toBeNull();
    const stopped = await raftctl.run("local", "get");
    expect(stopped.stdout).toMatch(/it +False +1 +0 +- +False +Stopped +nobody/);
    // Not where clients look by default: another cluster may serve there.
    const nowhere = ["--endpoint", await freeAddress()];
    expect(await raftctl.run("kv", "get", "a", ...nowhere)).toMatchObject({ code: 69 });
  });

  it("adopts the cluster on retained volumes when the resource is made anew", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    const first = raftctl.up();
    const before = await raftctl.ready();
    await raftctl.run("kv", "put", "kept", "yes", PATIENT);
    const deleted = await raftctl.run("local", "delete", "it");
    expect(deleted.stdout).toMatch(/its volumes are kept/);
    await first.finished;

    raftctl.up();
    const after = await raftctl.ready();

    expect(after.resource.metadata.uid).not.toBe(before.resource.metadata.uid);
    expect(after.resource.status?.clusterID).toBe(before.resource.status?.clusterID);
    expect(await raftctl.run("kv", "get", "kept", PATIENT)).toMatchObject({
      code: 0,
      stdout: "yes\n",
    });
  });

  // test/unit/operator/reconcile passes every point; here the two between which a cluster
  // comes to be, with real nodes.
  it.each(["operator-after-reserve-bootstrap", "operator-after-bootstrap"])(
    "killed at %s, makes one cluster in its next life",
    async (point) => {
      const raftctl = await RaftctlProcess.create(RETAIN);
      const killed = await raftctl.up({ RAFT_CRASH_AT: point }).finished;
      expect(killed.code).toBeNull();
      const reserved = (await raftctl.cluster())?.resource.status?.clusterID;

      raftctl.up();
      const after = await raftctl.ready();

      expect(reserved === undefined || reserved === after.resource.status?.clusterID).toBe(true);
      expect(await raftctl.run("kv", "put", "a", "1", PATIENT)).toMatchObject({ code: 0 });
    },
  );

  it("gives a changed spec to a process that runs on with it", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    const first = raftctl.up();
    const before = await raftctl.ready();
    await raftctl.run("kv", "put", "a", "1", PATIENT);
    first.child.kill("SIGKILL");
    await first.finished;
    const changed = await RaftctlProcess.create(`${RETAIN}  raft: { tickMs: 50 }\n`);

    raftctl.up({}, ["-f", changed.manifest]);
    await untilRestarted(raftctl, before.pid);

    await eventually(async () =>
      expect((await raftctl.ready()).resource.status?.observedGeneration).toBe(2),
    );
    expect(await raftctl.run("kv", "get", "a", PATIENT)).toMatchObject({ stdout: "1\n" });
  });

  it("is scaled by a command, and shown while it is", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    raftctl.up();
    const before = await raftctl.ready();
    const watch = await watchStatus(raftctl);
    expect(watch.printed()).toMatch(/^it: 1 of 1 voter ready/m);
    expect(watch.printed()).toMatch(/^ +1 +it-0 .* \d+% +ready$/m);

    const scaled = await raftctl.run("local", "scale", "it", "--replicas", "2", PATIENT);

    expect(scaled).toMatchObject({ code: 0, stdout: "it has 2 members\n" });
    const status = await raftctl.run("status", "it", "--json", PATIENT);
    expect(JSON.parse(status.stdout)).toMatchObject({
      cluster: "it",
      leader: "it-0",
      members: [{ nodeID: "1" }, { nodeID: "2", role: "Voter", ready: true }],
    });
    expect((await raftctl.cluster())?.state.pods[0]?.process?.pid).toBe(before.pid);
    // How often it looks meanwhile decides which steps between these two it shows.
    await eventually(() => {
      expect(watch.printed()).toMatch(/^[\d:]{8} it-1 appeared/m);
      expect(watch.printed()).toMatch(/^[\d:]{8} it: 2 of 2 voters ready/m);
    });
    watch.child.kill("SIGINT");
    expect((await watch.finished).code).toBe(0);
  });
});

describe("raftctl demo", () => {
  fullOnly?.it(
    "goes from three nodes to five and back, over a kill of the leader, and loses nothing",
    async () => {
      const raftctl = await RaftctlProcess.create(RETAIN);

      const { code, stdout, stderr } = await raftctl.run("demo", "--json");

      expect(stderr).toMatch(/kill -9 \d+: demo-\d, the leader in term \d+/);
      expect(code, stderr).toBe(0);
      const result = JSON.parse(stdout) as { readonly acknowledged: number };
      expect(result).toMatchObject({ ok: true, lost: 0 });
      expect(result.acknowledged).toBeGreaterThanOrEqual(400);
    },
  );

  it("stopped by a signal, leaves no process and no folder behind", async () => {
    const raftctl = await RaftctlProcess.create(RETAIN);
    const demo = raftctl.start(["demo"], { TMPDIR: raftctl.root });
    await eventually(async () => expect((await demoPods(raftctl.root)).length).toBeGreaterThan(0));
    const pods = await demoPods(raftctl.root);

    demo.child.kill("SIGINT");

    expect(await demo.finished).toMatchObject({ code: 130 });
    expect(pods.map((pid) => identify(pid))).toEqual(pods.map(() => null));
    expect(await demoFolders(raftctl.root)).toEqual([]);
  });

  async function demoFolders(root: string): Promise<readonly string[]> {
    return (await readdir(root)).filter((name) => name.startsWith("raftctl-demo-"));
  }

  /** Pids of the processes that the demo has recorded. */
  async function demoPods(root: string): Promise<readonly number[]> {
    const [folder] = await demoFolders(root);
    const key = { namespace: "default", name: "demo" };
    const cluster = folder === undefined ? null : await readCluster(join(root, folder), key);
    return (cluster?.state.pods ?? []).flatMap(({ process }) =>
      process === null ? [] : [process.pid],
    );
  }
});
