import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { choosePorts, freePorts, isFree } from "../../../../src/operator/local-host/ports.ts";

const NOBODY: ReadonlySet<number> = new Set();

/** A port that another program holds until it is released. */
async function claimPort(port = 0): Promise<{ port: number; release: () => Promise<void> }> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(port, "127.0.0.1", resolve);
  });
  const release = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
    });
  onTestFinished(release);
  const address = server.address() as AddressInfo;
  return { port: address.port, release };
}

/** A port that another process has chosen for a member, and keeps until the test ends. */
async function keptElsewhere(): Promise<number> {
  const module = new URL("../../../../src/operator/local-host/ports.ts", import.meta.url);
  const child = spawn(
    process.execPath,
    [
      "--import",
      "tsx",
      "--input-type=module",
      "--eval",
      `import { choosePorts } from ${JSON.stringify(module.href)};
       console.log((await choosePorts({ taken: new Set(), client: null })).client);
       setInterval(() => {}, 60_000);`,
    ],
    { stdio: ["ignore", "pipe", "inherit"] },
  );
  onTestFinished(() => void child.kill("SIGKILL"));
  const [line] = (await once(child.stdout, "data")) as [Buffer];
  return Number(line.toString());
}

describe("the ports of a member", () => {
  it("are four that nobody listens on, the one for clients where it was asked for", async () => {
    const { client } = await choosePorts({ taken: NOBODY, client: null });

    const ports = await choosePorts({ taken: NOBODY, client });

    expect(ports.client).toBe(client);
    const values = Object.values(ports);
    expect(new Set(values).size).toBe(4);
    expect(await Promise.all(values.map(isFree))).toEqual([true, true, true, true]);
  });

  it("leave alone what another program or another cluster has", async () => {
    const held = await claimPort();
    const free = await choosePorts({ taken: NOBODY, client: null });

    expect((await choosePorts({ taken: NOBODY, client: held.port })).client).not.toBe(held.port);
    const taken = new Set([free.client]);
    expect((await choosePorts({ taken, client: free.client })).client).not.toBe(free.client);
  });

  it("leave alone what another process keeps for a member that does not listen", async () => {
    const ports = await choosePorts({ taken: NOBODY, client: null });
    const port = await keptElsewhere();

    expect(await isFree(port)).toBe(true);
    expect((await choosePorts({ taken: NOBODY, client: port })).client).not.toBe(port);
    const moved = await freePorts({ ...ports, client: port }, { taken: NOBODY, mayReturn: true });
    expect(moved.client).not.toBe(port);
  });

  it("move on with the time, so that they avoid those of a cluster that is restarting", async () => {
    const now = vi.spyOn(Date, "now");
    onTestFinished(() => now.mockRestore());
    const thousandsAt = async (seconds: number): Promise<readonly number[]> => {
      now.mockReturnValue(seconds * 1000);
      const ports = await choosePorts({ taken: NOBODY, client: null });
      return Object.values(ports).map((port: number) => Math.floor(port / 1000));
    };

    expect(await thousandsAt(40)).toEqual([21, 21, 21, 21]);
    expect(await thousandsAt(80)).toEqual([22, 22, 22, 22]);
    expect(await thousandsAt(440)).toEqual([21, 21, 21, 21]);
  });

  it("stay as they are while they are free", async () => {
    const ports = await choosePorts({ taken: NOBODY, client: null });

    expect(await freePorts(ports, { taken: NOBODY, mayReturn: true })).toBe(ports);
  });

  it("move when another program holds one, and come back at a start after it let go", async () => {
    const ports = await choosePorts({ taken: NOBODY, client: null });
    const held = await claimPort(ports.client);

    const moved = await freePorts(ports, { taken: NOBODY, mayReturn: true });
    expect(moved).toEqual({
      ...ports,
      client: expect.any(Number) as number,
      clientBefore: ports.client,
    });
    expect(moved.client).not.toBe(ports.client);

    await held.release();
    expect(await freePorts(moved, { taken: NOBODY, mayReturn: false })).toBe(moved);
    expect(await freePorts(moved, { taken: NOBODY, mayReturn: true })).toEqual(ports);
  });

  it("keep the one for peers, by which the other members know it", async () => {
    const ports = await choosePorts({ taken: NOBODY, client: null });
    await claimPort(ports.peer);

    expect(await freePorts(ports, { taken: NOBODY, mayReturn: true })).toBe(ports);
  });
});
