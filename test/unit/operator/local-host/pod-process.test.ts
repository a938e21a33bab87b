import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { PodFailure } from "../../../../src/operator/local-host/local-store.ts";
import { PodProcess } from "../../../../src/operator/local-host/pod-process.ts";
import { eventually } from "../../../support/eventually.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { makeFolder } from "./support.ts";

it("a process that runs well again has no restarts behind it, and its next death counts as the first", async () => {
  const folder = await makeFolder();
  const lucky = join(folder, "lucky");
  const clock = new ManualClock();
  const events: string[] = [];
  const failures: (PodFailure | null | undefined)[] = [];
  const deaths = (): number => events.filter((reason) => reason === "Exited").length;
  const program = `if (!require("fs").existsSync(${JSON.stringify(lucky)})) process.exit(1); setInterval(() => {}, 1000)`;
  const pod = new PodProcess(
    { podName: "demo-0", environment: {}, logFile: join(folder, "demo-0.log") },
    {
      clock,
      command: () => Promise.resolve([process.execPath, "-e", program]),
      event: ({ reason }) => events.push(reason),
      record: ({ failure }) => failures.push(failure),
      changed: () => undefined,
    },
  );
  onTestFinished(() => pod.stop(0));
  pod.start();
  for (let count = 1; count <= 6; count += 1) {
    await eventually(() => expect(deaths()).toBe(count));
    if (count === 6) {
      await writeFile(lucky, "");
    }
    clock.advance(10_000);
  }
  await eventually(() => expect(pod.running).toBe(true));
  expect(pod.restarts).toBe(6);
  expect(failures.at(-1)).toMatchObject({ exitCode: 1, times: 6 });

  clock.advance(10_000);
  expect(pod.restarts).toBe(0);
  expect(failures.at(-1)).toBeNull();
  process.kill(pod.process?.pid ?? 0, "SIGKILL");

  await eventually(() => expect(deaths()).toBe(7));
  expect(failures.at(-1)).toEqual({ problem: "killed by SIGKILL", exitCode: null, times: 1 });
  clock.advance(200);
  await eventually(() => expect(pod.running).toBe(true));
  expect(pod.restarts).toBe(1);
});
