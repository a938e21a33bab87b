import { randomInt } from "node:crypto";
import { readdir } from "node:fs/promises";
import { describe, expect, it } from "vitest";
import { isFree } from "../../../src/operator/local-host/ports.ts";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const ONE = "  replicas: 1\n";

/** Starts the cluster in the background, and returns the client port of its member. */
async function up(raftctl: RaftctlProcess, port: number): Promise<number | undefined> {
  const args = ["local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600"];
  const started = await raftctl.start(args, { RAFTCTL_CLIENT_PORT: String(port) }).finished;
  expect(started.code, started.stderr).toBe(0);
  const client = (await raftctl.cluster())?.state.ports["0"]?.client;
  expect(started.stdout).toContain(`ETCDCTL_ENDPOINTS=127.0.0.1:${client}`);
  return client;
}

describe("RAFTCTL_CLIENT_PORT", () => {
  it("gives a new cluster its first client port, which the cluster then keeps", async () => {
    const raftctl = await RaftctlProcess.create(ONE);
    // raftctl would avoid a port that `freePort` has reserved, so this one is below its range.
    const port = await poll("a free port", async () => {
      const tried = randomInt(10_300, 11_000);
      return (await isFree(tried)) && tried;
    });

    expect(await up(raftctl, port)).toBe(port);

    expect(await raftctl.run("local", "stop", "--timeout=600")).toMatchObject({ code: 0 });
    expect(await up(raftctl, 0)).toBe(port);
  });

  it("picks a free port if it is 0", async () => {
    expect(await up(await RaftctlProcess.create(ONE), 0)).toBeGreaterThanOrEqual(20_000);
  });

  it.each(["etcd", "-1", "1023", "65001", "1e4"])(
    "is refused as %j before anything is created",
    async (value) => {
      const raftctl = await RaftctlProcess.create(ONE);

      const refused = raftctl.start(["local", "up", "--detach"], { RAFTCTL_CLIENT_PORT: value });

      expect(await refused.finished).toMatchObject({
        code: 64,
        stderr: expect.stringContaining(
          `RAFTCTL_CLIENT_PORT must be a port from 1024 to 65000, or 0 to pick free ports, found "${value}"`,
        ),
      });
      expect(await readdir(raftctl.root)).toEqual(["raftcluster.yaml"]);
    },
  );
});
