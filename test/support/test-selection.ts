import type { TestProjectInlineConfiguration } from "vitest/config";

/**
 * The integration tests that belong to `npm test`: the most telling ones of each module that take
 * seconds. `npm run test:all` runs all of them.
 */
const QUICK_INTEGRATION = [
  "test/integration/bad-input/foreign-volume.test.ts",
  "test/integration/operator/raft-operator.test.ts",
  "test/integration/samples/library-example.test.ts",
  "test/integration/server/gateway.test.ts",
  "test/integration/server/graceful-stop.test.ts",
  "test/integration/server/grpc-front.test.ts",
  "test/integration/server/locks.test.ts",
  "test/integration/storage/crash.test.ts",
  "test/integration/storage/sync.test.ts",
  "test/integration/transport/raft-over-grpc.test.ts",
  "test/integration/transport/refusals.test.ts",
];
const QUICK = [
  "test/{unit,property,golden,paper,compliance,simulation}/**/*.test.ts",
  ...QUICK_INTEGRATION,
];
const INTEGRATION = "test/integration/**/*.test.ts";

/** Tests that replace a module (`vi.mock`), and so cannot share those of other tests. */
export const REPLACING_MODULES: readonly string[] = [
  "test/integration/storage/staged-values.test.ts",
  "test/property/state-machine/kv.test.ts",
  "test/property/state-machine/leases-on-disk.test.ts",
  "test/unit/state-machine/kv/changes.test.ts",
  "test/unit/state-machine/kv/large-ranges.test.ts",
  "test/unit/state-machine/kv/leases.test.ts",
];

interface Selection {
  readonly include: string[];
  readonly exclude: string[];
}

/** Most files share the modules that they import, which takes half the time. */
export function createProjects(selection: string | undefined): TestProjectInlineConfiguration[] {
  const { include, exclude } = selectTests(selection);
  const shared: TestProjectInlineConfiguration = {
    extends: true,
    test: { name: "shared", isolate: false, include, exclude: [...exclude, ...REPLACING_MODULES] },
  };
  const own: TestProjectInlineConfiguration = {
    extends: true,
    test: { name: "own modules", include: [...REPLACING_MODULES] },
  };
  return selection === "rest" ? [shared] : [shared, own];
}

/** The files for `RAFT_TESTS`: `quick`, `rest` for all others, or unset for all. */
function selectTests(selection: string | undefined): Selection {
  switch (selection) {
    case undefined:
      return { include: [...QUICK, INTEGRATION], exclude: [] };
    case "quick":
      return { include: QUICK, exclude: [] };
    case "rest":
      return { include: [INTEGRATION], exclude: QUICK_INTEGRATION };
    default:
      throw new Error(
        `RAFT_TESTS is ${JSON.stringify(selection)}: it must be quick, rest or unset`,
      );
  }
}
