import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { defaultPod, heapFlagsIn } from "../../bench/cluster/default-pod.ts";
import { withDefaults } from "../../support/raft-node-process.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { parseNodeOptions } from "../../../src/process/options.ts";

const PLACE = ["--data-dir=/data", "--admin-token-file=/token"];

describe("the pod that the bench measures", () => {
  it("has what the operator gives, but for its place", () => {
    const { args, memoryMib } = defaultPod();
    const parsed = parseNodeOptions({ args: [...PLACE, ...args], environment: {} });

    expect(args.join(" ")).not.toMatch(/--(?:data-dir|admin-token-file|listen-|advertise-)/);
    expect(memoryMib).toBe(1024);
    expect(parsed).toMatchObject({
      kind: "run",
      options: { tickMs: 100, electionTicks: 10, memoryLimitBytes: 1024 ** 3, logLevel: "info" },
    });
  });

  it("follows the spec", () => {
    const limits = { memory: "512Mi" };
    const pod = defaultPod({ raft: { tickMs: 50 }, resources: { limits }, connectionsMax: 777 });

    expect(pod.memoryMib).toBe(512);
    expect(pod.args).toEqual(
      expect.arrayContaining(["--tick-ms=50", "--connections-max=777", "--memory-limit-mb=512"]),
    );
  });

  it("gives another build the environment of its own image, if it has a Dockerfile", async () => {
    const checkout = await createTempFolder("bench-checkout-");
    onTestFinished(() => rm(checkout, { recursive: true }));
    const program = join(checkout, "dist/cli/raft-node.js");
    expect(defaultPod({}, program).environment).toEqual({
      ...defaultPod().environment,
      NODE_OPTIONS: heapFlagsIn(1024).join(" "),
    });

    await writeFile(join(checkout, "Dockerfile"), "FROM scratch\nENV MALLOC_ARENA_MAX=7\n");

    expect(defaultPod({}, program).environment).toMatchObject({ MALLOC_ARENA_MAX: "7" });
    expect(defaultPod({}, program).environment).not.toHaveProperty("NODE_ENV");
  });

  it("plans with 1 GiB where a pod has no limit", () => {
    expect(defaultPod({ resources: {} }).memoryMib).toBe(1024);
  });

  it("says what is wrong with a spec", () => {
    expect(() => defaultPod({ replica: 3 })).toThrow(/spec\.replica is an unknown field/);
  });

  it("has the old space that Node.js chooses in a container", () => {
    expect(heapFlagsIn(512)).toEqual(["--max-old-space-size=256", "--max-semi-space-size=16"]);
    expect(heapFlagsIn(65_536)).toEqual(["--max-old-space-size=4096", "--max-semi-space-size=16"]);
  });

  it("gives each option once where one is overridden", () => {
    expect(withDefaults(["--a=1", "--b=2"], ["--a=3", "--c=4"])).toEqual([
      "--b=2",
      "--a=3",
      "--c=4",
    ]);
  });
});
