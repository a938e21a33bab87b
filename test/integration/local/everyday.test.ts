import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { canMount, RaftctlProcess } from "../../support/raftctl-process.ts";

const PATIENT = "--timeout=10m";

async function start(): Promise<{
  readonly raftctl: RaftctlProcess;
  /** Runs a command that must succeed with `-o json`, and returns its result. */
  readonly json: (line: string) => Promise<unknown>;
}> {
  const raftctl = await RaftctlProcess.create("  replicas: 1\n");
  const json = async (line: string): Promise<unknown> => {
    const { code, stdout, stderr } = await raftctl.run(...line.split(" "), "-o", "json");
    expect(code, stderr).toBe(0);
    return JSON.parse(stdout);
  };
  return { raftctl, json };
}

it("runs a cluster from its start to its deletion, with a JSON result of each step", async () => {
  const { raftctl, json } = await start();
  const key = { namespace: "default", name: "it" };
  const [file, etcdFile] = [join(raftctl.root, "snapshot"), join(raftctl.root, "etcd-snapshot")];
  const endpoint = expect.stringMatching(/^127\.0\.0\.1:\d+$/);

  expect(await json(`local up --cluster it --replicas 1 -d ${PATIENT}`)).toEqual({
    ...key,
    replicas: 1,
    endpoints: [endpoint],
  });
  expect(await json(`put a 1 ${PATIENT}`)).toEqual({ revision: 2 });
  expect(await json(`local up it --replicas 2 -d ${PATIENT}`)).toMatchObject({
    endpoints: [endpoint, endpoint],
  });
  expect(await json(`local scale --cluster it --replicas 1 ${PATIENT}`)).toEqual({
    ...key,
    replicas: 1,
    complete: true,
  });
  expect(await json("local logs it-1 --tail 1")).toMatchObject({ source: "it-1" });
  await json(`snapshot save ${file} ${PATIENT}`);
  expect(await json(`snapshot export ${file} ${etcdFile}`)).toEqual({
    path: etcdFile,
    revision: 2,
  });
  expect(await json(`snapshot restore ${file} --cluster back`)).toEqual({
    ...key,
    name: "back",
    revision: 2,
  });
  expect(await json(`local stop --cluster back`)).toMatchObject({ wasRunning: false });

  const pid = (await raftctl.ready()).pid;
  expect(await json("local get it")).toMatchObject({
    processes: [{ podName: "it-0", pid, clientAddress: endpoint }],
  });
  expect(await json(`local delete it --data -y ${PATIENT}`)).toMatchObject({ dataKept: false });
  expect(await readdir(join(raftctl.root, "default"))).toEqual(["back"]);
  expect(() => process.kill(pid, 0)).toThrow(/ESRCH/);
});

it("watches across the death of its member, and prints each change once", async () => {
  const { raftctl, json } = await start();
  await json(`local up it --replicas 1 -d ${PATIENT}`);
  await json(`put app/before 0 ${PATIENT}`);
  const watch = raftctl.start(["watch", "app/", "--prefix", "--rev=2"]);
  const logs = raftctl.start(["local", "logs", "--follow", "--member=it-0"]);
  const printed = (text: string): Promise<void> =>
    eventually(async () => expect(watch.printed()).toContain(text));
  await printed("app/before");
  await json(`put other 1 ${PATIENT}`);
  await json(`put app/a 1 ${PATIENT}`);
  await printed("app/a");

  // While the watch is stopped, it cannot see these changes as they happen.
  watch.child.kill("SIGSTOP");
  const { pid } = await raftctl.ready();
  raftctl.allowExits("it-0");
  process.kill(pid, "SIGKILL");
  await raftctl.ready(pid);
  await json(`put app/b 2\nDELETE\tx ${PATIENT}`);
  await json(`del app/ --prefix ${PATIENT}`);
  watch.child.kill("SIGCONT");
  await printed("DELETE\tapp/before");
  await eventually(async () => expect(logs.printed().match(/client port opens/g)).toHaveLength(2));
  watch.child.kill("SIGINT");
  logs.child.kill("SIGINT");

  expect(await watch.finished).toMatchObject({
    code: 0,
    stdout:
      "PUT\tapp/before\t0\nPUT\tapp/a\t1\nPUT\tapp/b\t2\\x0aDELETE\\x09x\nDELETE\tapp/a\nDELETE\tapp/b\nDELETE\tapp/before\n",
    stderr: expect.stringMatching(/from revision 2\n.*trying again[^]*from revision 5\n/),
  });
  expect((await logs.finished).code).toBe(0);

  await json(`kv compact ${PATIENT}`);
  expect(await raftctl.run("watch", "app/a", "--rev=2", PATIENT)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("from revision 2 on cannot be shown: the history is compacted"),
  });
});

it("watches on at a member that was added after the watch began", async () => {
  const { raftctl, json } = await start();
  await json(`local up it --replicas 1 -d ${PATIENT}`);
  await json(`put a 1 ${PATIENT}`);
  const watch = raftctl.start(["watch", "a", "--rev=2"]);
  await eventually(async () => expect(watch.printed()).toBe("PUT\ta\t1\n"));
  await json(`local scale --replicas 3 ${PATIENT}`);
  const { pid, state } = await raftctl.ready();

  process.kill(pid, "SIGSTOP");
  await eventually(() => json(`put a 2 --endpoint=127.0.0.1:${state.ports["1"]?.client}`));

  await eventually(async () => expect(watch.printed()).toContain("PUT\ta\t2\n"));
});

it.skipIf(!canMount)("deletes a stopped cluster from a full disk (needs root)", async () => {
  const raftctl = await RaftctlProcess.create("  replicas: 1\n", { diskMib: 200 });
  expect(await raftctl.run("local", "up", "-d", "-f", raftctl.manifest, PATIENT)).toMatchObject({
    code: 0,
  });
  expect(await raftctl.run("local", "stop", PATIENT)).toMatchObject({ code: 0 });
  await expect(
    writeFile(join(raftctl.root, "filler"), Buffer.alloc(200 * 2 ** 20)),
  ).rejects.toThrow(/ENOSPC/);

  expect(await raftctl.run("local", "delete", "it", "--data", "-y")).toMatchObject({ code: 0 });
  expect(await readdir(join(raftctl.root, "default"))).toEqual([]);
});
