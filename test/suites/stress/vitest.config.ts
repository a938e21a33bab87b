import process from "node:process";
import { defineConfig, type ViteUserConfig } from "vitest/config";
import base from "../../../vitest.config.ts";
import { ProgressReporter } from "./progress-reporter.ts";

/** One of several test runs that share a machine, each with its own order of files. */
const config: ViteUserConfig = defineConfig({
  test: {
    ...base.test,
    reporters: ["default", new ProgressReporter()],
    // The projects inherit this value, and would ignore the option --maxWorkers.
    maxWorkers: Number(process.env["RAFT_STRESS_WORKERS"] ?? 1),
    setupFiles: [
      "test/support/fixed-seeds.ts",
      ...(process.env["RAFT_PAUSES"] === "true" ? ["test/suites/stress/pauses.ts"] : []),
    ],
    sequence: { shuffle: { files: true, tests: false } },
  },
});

export default config;
