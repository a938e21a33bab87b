import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { poll } from "../../support/poll.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const ONE = "  replicas: 1\n";
/** Several looks at the cluster's files fit into this time. */
const LOOKS_MS = 1000;

const waitInVain = (): Promise<never> => poll<never>("what never comes", () => false);

describe("a wait beside a local cluster", () => {
  it("ends when a member or the detached supervisor dies, but not when it is stopped", async () => {
    const raftctl = await RaftctlProcess.create(ONE);
    const up = ["local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600"];
    await raftctl.succeed(...up);
    await raftctl.succeed("local", "stop", "--timeout=600");
    await raftctl.succeed(...up);
    await poll("no exit is reported", () => sleep(LOOKS_MS, true));
    const { pid, runBy } = await raftctl.ready();

    process.kill(pid, "SIGKILL");
    await expect(waitInVain()).rejects.toThrow(
      /member it-0 has exited unexpectedly: killed by SIGKILL[^]*client port opens/,
    );

    process.kill(runBy!, "SIGKILL");
    await expect(waitInVain()).rejects.toThrow(
      /raftctl local up \(pid \d+\) has exited unexpectedly[^]*it-0 runs as process/,
    );
  });

  it("ends when `local up` fails in the foreground", async () => {
    const raftctl = await RaftctlProcess.create("  replicas: 10\n");

    raftctl.up();

    await expect(raftctl.ready()).rejects.toThrow(/unexpectedly: code \d+\n[^]*spec.replicas/);
  });
});
