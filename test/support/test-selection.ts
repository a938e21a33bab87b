import { readdirSync } from "node:fs";
import type { TestProjectInlineConfiguration } from "vitest/config";
import { sized } from "./test-size.ts";

/**
 * The files and folders of `npm test`, which must stay at about a minute on two cores. A new test
 * elsewhere runs in `npm run test:modules`, or in `npm run test:rest` if it is an integration test.
 */
export const QUICK: readonly string[] = [
  // The algorithm.
  "test/golden/",
  "test/paper/",
  "test/property/raft/",
  "test/unit/raft/",
  // The layers of the node.
  "test/unit/core/",
  "test/unit/messaging/",
  "test/unit/node/",
  "test/unit/transport/",
  "test/property/transport/",
  // The storage.
  "test/property/storage/",
  "test/unit/storage/",
  // The operator's planning.
  "test/unit/operator/admin/",
  "test/unit/operator/facts/",
  "test/unit/operator/verdicts/",
  "test/unit/operator/crd/spec.test.ts",
  "test/unit/operator/reconcile/assess.test.ts",
  "test/unit/operator/reconcile/plan.test.ts",
  "test/unit/operator/reconcile/replacement.test.ts",
  "test/unit/operator/reconcile/scaling.test.ts",
  "test/unit/operator/reconcile/scaling.property.test.ts",
  // Some tests of every other module, and the rules for imports.
  "test/unit/api/admin/",
  "test/unit/api/pipeline/",
  "test/unit/backup/archive-files.test.ts",
  "test/unit/backup/restore-plan.test.ts",
  "test/unit/cli/raftctl/shell/",
  "test/unit/client/",
  "test/unit/define/definition.test.ts",
  "test/unit/etcd-client/connection-problem.test.ts",
  "test/unit/fairness/",
  "test/unit/grpc/unary-call.test.ts",
  "test/unit/key-restore/",
  "test/unit/mirror/tenant-gates.test.ts",
  "test/unit/model/",
  "test/unit/page/",
  "test/unit/process/identity/",
  "test/unit/process/memory/",
  "test/unit/snapshot-files/file-fit.test.ts",
  "test/unit/state-machine/kv/command.test.ts",
  "test/unit/state-machine/kv/etcd-rules.test.ts",
  "test/unit/state-machine/sessions/",
  "test/unit/testing/",
  "test/unit/tidy.test.ts",
  "test/unit/tls/entrance.test.ts",
  "test/unit/utils/bounded-queue.test.ts",
  "test/unit/utils/checksums.test.ts",
  "test/unit/utils/deadline.test.ts",
  // Real members, which are scaled under writes.
  "test/integration/local/three-members.test.ts",
  "test/integration/server/grpc-front.test.ts",
];

/**
 * The tests that `npm run test:modules` leaves to `npm run test:rest`. Each takes seconds even in
 * its short form, because it plays long scenarios, reaches real limits with large data, waits for
 * real timeouts, or starts other programs.
 */
export const SLOW: readonly string[] = [
  "test/compliance/azure-bucket.test.ts",
  "test/compliance/backup-destination.test.ts",
  "test/compliance/gcs-bucket.test.ts",
  "test/compliance/host-local.test.ts",
  "test/unit/operator/reconcile/fleet.test.ts",
  "test/property/state-machine/leases-on-disk.test.ts",
  "test/simulation/archive/archive.test.ts",
  "test/simulation/archive/long.test.ts",
  "test/simulation/archive/timelines.test.ts",
  "test/simulation/damage/damage.test.ts",
  "test/simulation/definition/definition.test.ts",
  "test/simulation/mirror/scenes.test.ts",
  "test/simulation/replacement/replacement.test.ts",
  "test/simulation/replay.test.ts",
  "test/simulation/restore-in-place.test.ts",
  "test/simulation/tenants/scenes.test.ts",
  "test/simulation/tenants/seeds.test.ts",
  "test/unit/api/kv/costly-txns.test.ts",
  "test/unit/api/kv/large-deletions.test.ts",
  "test/unit/api/kv/range-stream.test.ts",
  "test/unit/api/lock/one-holder.test.ts",
  "test/unit/api/watch/etcd-faults.test.ts",
  "test/unit/api/watch/large-deletion.test.ts",
  "test/unit/api/watch/large-revisions.test.ts",
  "test/unit/backup/s3/s3-store.test.ts",
  "test/unit/bench/calls.test.ts",
  "test/unit/cli/raftctl/check/check.test.ts",
  "test/unit/etcd-client/any-member.test.ts",
  "test/unit/etcd-client/distance.test.ts",
  "test/unit/etcd-client/kv-client.test.ts",
  "test/unit/cli/raftctl/snapshot/saved-folder.test.ts",
  "test/unit/cli/raftctl/status/status.test.ts",
  "test/unit/manifests/chart.test.ts",
  "test/unit/manifests/existing-definition.test.ts",
  "test/unit/manifests/rights.test.ts",
  "test/unit/operator/backup/restore-snapshot.test.ts",
  "test/unit/operator/kubernetes-host/ending-namespaces.test.ts",
  "test/unit/operator/kubernetes-host/idle-cluster.test.ts",
  "test/unit/operator/kubernetes-host/refused-writes.test.ts",
  "test/unit/operator/local-host/local-host.test.ts",
  "test/unit/operator/reconcile/damage.test.ts",
  "test/unit/operator/reconcile/disruption-budget.test.ts",
  "test/unit/operator/reconcile/guarded-replacement.test.ts",
  "test/unit/operator/reconcile/recovery.test.ts",
  "test/unit/operator/rotation/rotation.test.ts",
  "test/unit/release/bundle.test.ts",
  "test/unit/release/command.test.ts",
  "test/unit/simulator/regressions.test.ts",
  "test/unit/simulator/run.test.ts",
  "test/unit/state-machine/kv/key-counts.test.ts",
  "test/unit/state-machine/kv/large-values.test.ts",
  "test/unit/state-machine/kv/listed-rows.test.ts",
  "test/unit/state-machine/kv/recent-records.test.ts",
  "test/unit/state-machine/kv/snapshot-work.test.ts",
  "test/unit/state-machine/rows/draft-work.test.ts",
];

/**
 * The files that `npm run test:rest` only runs with `RAFT_FULL=1`. Each is slow, and most are
 * variants of other tests or suites, which check the same feature in every run.
 */
export const FULL_ONLY: readonly string[] = [
  "test/integration/bad-input/few-descriptors.test.ts",
  "test/integration/bad-input/foreign-volume.test.ts",
  "test/integration/bad-input/no-inodes.test.ts",
  "test/integration/bad-input/proposal-flood.test.ts",
  "test/integration/damage/damaged-database.test.ts",
  "test/integration/damage/raftctl.test.ts",
  "test/integration/interrupted-run/interrupted-run.test.ts",
  "test/integration/local/closed-restores.test.ts",
  "test/integration/local/control-plane.test.ts",
  "test/integration/local/custom-backups.test.ts",
  "test/integration/local/damaged-member.test.ts",
  "test/integration/local/everyday.test.ts",
  "test/integration/local/failback.test.ts",
  "test/integration/local/failed-start.test.ts",
  "test/integration/local/local-commands.test.ts",
  "test/integration/local/recovery-crashes.test.ts",
  "test/integration/local/released-folder.test.ts",
  "test/integration/local/scaling-after-deletion.test.ts",
  "test/integration/local/scaling.test.ts",
  "test/integration/local/snapshot-files.test.ts",
  "test/integration/local/snapshot-s3.test.ts",
  "test/integration/local/users.test.ts",
  "test/integration/member/observed-machine.test.ts",
  "test/integration/mirror/failovers.test.ts",
  "test/integration/mirror/history.test.ts",
  "test/integration/mirror/promotions.test.ts",
  "test/integration/mirror/saved-standby.test.ts",
  "test/integration/operator/user-hosts.test.ts",
  "test/integration/samples/job-queue.test.ts",
  "test/integration/server/archive-etcd-differential.test.ts",
  "test/integration/server/clients-on-any-member.test.ts",
  "test/integration/server/cramped-member.test.ts",
  "test/integration/server/etcd-client-leaderless.test.ts",
  "test/integration/server/etcd3-client.test.ts",
  "test/integration/server/etcdctl-tls.test.ts",
  "test/integration/server/full-cluster.test.ts",
  "test/integration/server/full-collections.test.ts",
  "test/integration/server/gateway-differential.test.ts",
  "test/integration/server/hanging-disk.test.ts",
  "test/integration/server/kube-apiserver-large-deletion.test.ts",
  "test/integration/server/node-process-clients.test.ts",
  "test/integration/server/old-cluster.test.ts",
  "test/integration/server/returning-members.test.ts",
  "test/integration/server/tls-reconnects.test.ts",
  "test/integration/server/usable-volume.test.ts",
  "test/integration/server/watch-compacted.test.ts",
  "test/integration/server/watch-large-revisions.test.ts",
  "test/integration/soak.test.ts",
];

/** Tests that replace a module (`vi.mock`), and so cannot share those of other tests. */
export const REPLACING_MODULES: readonly string[] = [
  "test/integration/storage/staged-values.test.ts",
  "test/property/state-machine/kv.test.ts",
  "test/property/state-machine/leases-on-disk.test.ts",
  "test/unit/state-machine/kv/changes.test.ts",
  "test/unit/state-machine/kv/large-ranges.test.ts",
  "test/unit/state-machine/kv/leases.test.ts",
];

/**
 * Tests that count what survives a young collection. In a shared process, V8 may have learned from
 * earlier tests to allocate the same objects in the old generation at once.
 */
const NEEDING_NEW_HEAP: readonly string[] = ["test/unit/api/watch/garbage.test.ts"];

/** Tests that choose the system's CAs, which a process reads only once. */
const NEEDING_OWN_CAS: readonly string[] = ["test/unit/tls/outgoing-trust.test.ts"];

/**
 * The quick tests keep both cores busy and make much garbage that dies young. These options of V8
 * collect it less often, and without threads that would compete with the other worker.
 */
const QUICK_NODE_OPTIONS = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--single-threaded-gc",
  // Node.js 20 would spend much time on optimizing code that few tests run. Later versions refuse
  // this option.
  ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=2000000"] : []),
];

const SELECTIONS = ["quick", "modules", "rest"] as const;

/** Returns the one value of `RAFT_TESTS` that runs a file, given from the repository's root. */
function selectionOf(file: string): (typeof SELECTIONS)[number] {
  if (SLOW.includes(file)) {
    return "rest";
  }
  if (QUICK.some((start) => file.startsWith(start))) {
    return "quick";
  }
  return file.startsWith("test/integration/") ? "rest" : "modules";
}

/** Returns the files for a value of `RAFT_TESTS`, or all files if it is unset. */
export function selectTests(selection: string | undefined): string[] {
  const all = readdirSync(new URL("..", import.meta.url), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => `test/${file}`);
  if (selection === undefined) {
    return all;
  }
  if (!SELECTIONS.some((known) => known === selection)) {
    throw new Error(
      `RAFT_TESTS is ${JSON.stringify(selection)}: it must be ${SELECTIONS.join(", ")} or unset`,
    );
  }
  const omitted = sized({ short: FULL_ONLY, full: [] });
  return all.filter((file) => selectionOf(file) === selection && !omitted.includes(file));
}

/** Most files share the modules that they import, which takes half the time. */
export function createProjects(selection: string | undefined): TestProjectInlineConfiguration[] {
  const files = selectTests(selection);
  const execArgv = selection === "quick" || selection === "modules" ? QUICK_NODE_OPTIONS : [];
  const isolated = [...REPLACING_MODULES, ...NEEDING_NEW_HEAP, ...NEEDING_OWN_CAS];
  const own = isolated.filter((file) => files.includes(file));
  // Unlike a list of files, a pattern also finds those that are added in watch mode.
  const include = selection === undefined ? ["test/**/*.test.ts"] : files;
  const shared = { isolate: false, include, exclude: isolated };
  return [
    { extends: true, test: { name: "shared", execArgv, ...shared } },
    { extends: true, test: { name: "own modules", execArgv, include: own } },
  ];
}
