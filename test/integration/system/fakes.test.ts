import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { constants, writeFileSync, writeSync } from "node:fs";
import { open } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { expect, it, onTestFinished, vi } from "vitest";
import { SYSTEM_RESOLVER } from "../../../src/transport/system-resolver.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { describeExhaustion } from "../../../src/utils/exhaustion.ts";
import { listen } from "../../../src/utils/listen.ts";
import { startDnsServer } from "../../support/dns-server.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { describeInPrivateSystem, mountForTest } from "../../support/private-system.ts";
import { failedLookup, systemError } from "../../support/system-errors.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { MemorySocket } from "../../unit/grpc/http2/connection-harness.ts";

const MIB = 1024 * 1024;
const CLUSTER_DNS = new URL("../../suites/alerts/cluster-dns.mjs", import.meta.url).href;

const fieldsOf = (error: Error): object => Object.fromEntries(Object.entries(error));

/** Repeats an action until it throws, and returns the error. */
function exhaust(act: (round: number) => unknown): unknown {
  for (let round = 0; ; round += 1) {
    try {
      act(round);
    } catch (error) {
      return error;
    }
  }
}

async function smallDisk(): Promise<string> {
  const folder = await createTestFolder("small-disk-");
  mountForTest(["-t", "tmpfs", "-o", "size=16m,nr_inodes=8", "none"], folder);
  return folder;
}

/** Destroys a socket whose peer does not read, and returns what its owner is told. */
async function eventsOfDestroying(socket: Duplex): Promise<readonly string[]> {
  const events: string[] = [];
  socket.on("error", () => events.push("error"));
  socket.write(Buffer.alloc(32 * MIB), () => events.push("first write ended"));
  socket.write("queued", (error) => events.push(error ? "second write failed" : "written"));
  socket.destroy();
  await once(socket, "close");
  return events;
}

describeInPrivateSystem("fakes fail as Node.js and Linux do", import.meta.url, () => {
  it.each([
    ["missing", "ENOTFOUND"],
    ["failing", "EAI_AGAIN"],
  ] as const)("for the lookup of a %s name", async (record, code) => {
    (await startDnsServer()).set("peer.svc", record);

    const real = await new Promise((resolve) => {
      SYSTEM_RESOLVER.lookup("peer.svc", (...all) => resolve(all));
    });

    const fake = failedLookup(code, "peer.svc");
    expect(real).toMatchObject(fake.map((one) => ({ ...fieldsOf(one), message: one.message })));
  });

  it("for a lookup in a pod that the alert tests play", async () => {
    await startDnsServer();
    const hosts = join(await createTestFolder("hosts-"), "hosts.json");
    writeFileSync(hosts, "{}");
    const program = 'dns.lookup("a.svc", {}, (...all) => console.log(JSON.stringify(all)))';
    const run = async (...flags: readonly string[]): Promise<unknown> => {
      const args = [...flags, "--eval", program];
      const env = { RAFT_TEST_HOSTS: hosts };
      return JSON.parse((await promisify(execFile)(process.execPath, args, { env })).stdout);
    };

    expect(await run("--import", CLUSTER_DNS)).toEqual(await run());
  });

  it("for a full disk, which first takes a part of a write", async () => {
    await using file = await open(join(await smallDisk(), "file"), "w");
    const fake = fieldsOf(systemError("ENOSPC", "write"));

    expect(writeSync(file.fd, Buffer.alloc(17 * MIB))).toBe(16 * MIB);
    expect(exhaust(() => writeSync(file.fd, "more"))).toMatchObject(fake);
    await expect(file.write("more")).rejects.toMatchObject(fake);
  });

  it("for a disk without inodes", async () => {
    const folder = await smallDisk();

    const real = exhaust((round) => writeFileSync(join(folder, String(round)), ""));

    expect(real).toMatchObject(fieldsOf(systemError("ENOSPC", "open")));
    expect(describeExhaustion(real)).toContain("inodes");
  });

  it("for a full pipe", async () => {
    const path = join(await createTestFolder("pipe-"), "pipe");
    execFileSync("mkfifo", [path]);
    await using pipe = await open(path, constants.O_RDWR | constants.O_NONBLOCK);

    const real = exhaust(() => writeSync(pipe.fd, Buffer.alloc(MIB)));

    expect(real).toMatchObject(fieldsOf(systemError("EAGAIN", "write")));
  });

  it("for listening on an address that the machine lacks", async () => {
    const [real] = await once(createServer().listen({ host: "fd00::1", port: 0 }), "error");

    expect(real).toMatchObject(fieldsOf(systemError("EADDRNOTAVAIL", "listen")));
  });

  it("for a socket that is destroyed during a write", async () => {
    const server = createServer({ pauseOnConnect: true });
    onTestFinished(() => void server.close());
    const address = { host: "127.0.0.1", port: 0 };
    const real = connect(await listen(server, { purpose: "this test", address }));
    const [[accepted]] = await Promise.all([once(server, "connection"), once(real, "connect")]);
    onTestFinished(() => void accepted.destroy());
    const fake = new MemorySocket();
    fake.isStuck = true;

    expect(await eventsOfDestroying(fake)).toEqual(await eventsOfDestroying(real));
  });

  it("for a delay that is too long for a timer of Node.js", async () => {
    const fired = vi.fn();
    const fake = new ManualClock();
    using _fake = fake.after(2 ** 31, fired);
    using _real = new SystemClock().after(2 ** 31, fired);

    fake.advance(5);
    await pause(5);

    expect(fired).not.toHaveBeenCalled();
  });
});
