import { once } from "node:events";
import { access, rm, statfs, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { RaftctlProcess, canMount } from "../../support/raftctl-process.ts";
import { sized } from "../../support/test-size.ts";

const ONE = "  replicas: 1\n";
/** Far longer than any test: a command that only ends with its time fails. */
const DETACHED = ["--detach", "--timeout", "3600"] as const;

async function up(raftctl: RaftctlProcess, ...options: readonly string[]) {
  return await raftctl.run("local", "up", "-f", raftctl.manifest, ...options, ...DETACHED);
}

describe("a cluster that cannot start in the background", () => {
  it("is reported with the reason, by local up at once, and by status and local get", async () => {
    const raftctl = await RaftctlProcess.create(ONE);
    raftctl.allowExits("it-0");
    const module = join(raftctl.root, "broken.js");
    await writeFile(module, 'import "./nowhere.js";\n');
    const reason = `cannot load the state machine ${module}: Cannot find module`;

    const started = await up(raftctl, "--state-machine", module);

    expect(started.code, started.stderr).toBe(78);
    expect(started.stderr).toContain(`it is not ready: it-0: exited with code 78: ${reason}`);
    const status = await raftctl.run("status");
    expect([status.code, status.stdout]).toEqual([69, expect.stringContaining(reason)]);
    const shown = await raftctl.run("local", "get");
    expect(shown.stdout).toContain(`it-0: exited with code 78: ${reason}`);
    const json = await raftctl.run("local", "get", "it", "--json");
    expect(JSON.parse(json.stdout)).toMatchObject({ problem: expect.stringContaining(reason) });
  });

  it("is waited for where its node ends once and comes up then", async () => {
    const raftctl = await RaftctlProcess.create(ONE);
    raftctl.allowExits("it-0");
    const [module, once] = [join(raftctl.root, "flaky.mjs"), join(raftctl.root, "failed-once")];
    const counter = new URL("../../suites/package/programs/released/counter.js", import.meta.url)
      .href;
    await writeFile(
      module,
      `import { existsSync, writeFileSync } from "node:fs";
       if (!existsSync(${JSON.stringify(once)})) {
         writeFileSync(${JSON.stringify(once)}, "");
         throw new Error("not yet");
       }
       export { createStateMachine } from ${JSON.stringify(counter)};\n`,
    );

    const started = await up(raftctl, "--state-machine", module);

    expect(started.stdout, started.stderr).toMatch(/^it is ready: 1 member accepts/);
    await access(once);
  });

  fullOnly?.it("names a port of a member that another program has taken", async () => {
    const raftctl = await RaftctlProcess.create(ONE);
    await up(raftctl);
    await raftctl.run("local", "stop");
    const port = (await raftctl.cluster())?.state.ports["0"]?.peer ?? 0;
    raftctl.allowExits("it-0");
    const other = createServer().listen(port, "127.0.0.1");
    onTestFinished(() => {
      other.close();
    });
    await once(other, "listening");

    const started = await raftctl.run("local", "up", "it", ...DETACHED);

    expect(started.code, started.stderr).toBe(69);
    expect(started.stderr).toContain(`cannot listen on 127.0.0.1:${port}`);
    other.close();
    const again = await raftctl.run("local", "up", "it", ...DETACHED);
    expect(again.stdout, again.stderr).toMatch(/^it is ready/);
  });

  it("is run by one program where two are started at once, and both say when it is ready", async () => {
    const raftctl = await RaftctlProcess.create(ONE);

    const both = await Promise.all([up(raftctl), up(raftctl)]);

    for (const { code, stdout, stderr } of both) {
      expect([code, stdout], stderr).toEqual([0, expect.stringMatching(/^it is ready/)]);
      expect(stderr).not.toContain("is not running");
    }
  });
});

describe.skipIf(!canMount)("a cluster on a full disk (needs root on Linux)", () => {
  /** Leaves some MiB to others. */
  async function fill(raftctl: RaftctlProcess, { freeMib }: { freeMib: number }): Promise<string> {
    const ballast = join(raftctl.root, "ballast");
    const { bavail, bsize } = await statfs(raftctl.root);
    await writeFile(ballast, Buffer.alloc(bavail * bsize - freeMib * 1024 * 1024));
    return ballast;
  }

  it.each(sized({ short: [0, 11], full: [0, 1, 8, 11] }))(
    "with %i MiB left is not made, or takes no writes, and says why",
    async (freeMib) => {
      const raftctl = await RaftctlProcess.create(ONE, { diskMib: 64 });
      raftctl.allowExits("it-0");
      const ballast = await fill(raftctl, { freeMib });

      const started = await up(raftctl);

      expect(started.code, started.stderr).toBe(74);
      expect(started.stderr).toMatch(/the disk with \S+ is full|the volume is nearly full/);
      await rm(ballast);
      const again = await up(raftctl);
      expect(again.stdout, again.stderr).toMatch(/^it is ready/);
    },
  );

  it("serves on when others fill it, and every command names the volume and a remedy", async () => {
    const raftctl = await RaftctlProcess.create(ONE, { diskMib: 64 });
    await up(raftctl);
    await raftctl.run("kv", "put", "a", "1");
    const ballast = await fill(raftctl, { freeMib: 0 });
    const volume = join(raftctl.root, "default", "it", "volumes", "0", "data");

    // Until the node notices, a write may still be taken.
    await eventually(async () => {
      const put = await raftctl.run("kv", "put", "b", "2");
      expect([put.code, put.stderr]).toEqual([1, expect.stringContaining(volume)]);
      expect(put.stderr).toMatch(/enlarge the volume/);
      expect(put.stderr).toMatch(/kv compact.* removes old values/);
    });
    const direct = ["--endpoint", (await raftctl.ready()).endpoint];
    const put = await raftctl.run("kv", "put", "a", "2", ...direct);
    expect(put.stderr).toMatch(/the volume of member 1 is nearly full/);
    expect((await raftctl.run("local", "get")).stdout).toContain("writes are refused");
    const status = await raftctl.run("status");
    expect([status.code, status.stdout]).toEqual([
      0,
      expect.stringContaining("writes are refused"),
    ]);
    expect((await raftctl.run("kv", "get", "a")).stdout).toBe("1\n");
    await eventually(async () => {
      const again = await raftctl.run("local", "up", "it", "--detach", "--timeout", "2");
      expect(again.stderr).toContain("serving only reads and deletions");
    });

    await rm(ballast);
    await eventually(async () => {
      expect(await raftctl.run("kv", "put", "a", "2")).toMatchObject({ code: 0 });
    });
    expect(await raftctl.run("local", "stop")).toMatchObject({ code: 0 });
  });
});
