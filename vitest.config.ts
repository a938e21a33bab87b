import { defineConfig, type ViteUserConfig } from "vitest/config";
import { BriefReporter } from "./test/support/brief-reporter.ts";
import { LongestFirst } from "./test/support/longest-first.ts";
import { HANGS_AFTER_MS } from "./test/support/patience.ts";
import { createProjects } from "./test/support/test-selection.ts";

const config: ViteUserConfig = defineConfig({
  test: {
    reporters: [new BriefReporter()],
    projects: createProjects(process.env["RAFT_TESTS"]),
    setupFiles: "test/support/fixed-seeds.ts",
    globalSetup: "test/support/run-folder.ts",
    // Vitest would wrap each built-in module in a proxy, which slows down every use of `Buffer`.
    deps: { interopDefault: false },
    // Keeps the compiled modules under node_modules/ for the next run.
    experimental: { fsModuleCache: true },
    // Two cores: integration tests start processes of their own.
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
    testTimeout: HANGS_AFTER_MS,
    hookTimeout: HANGS_AFTER_MS,
  },
});

export default config;
