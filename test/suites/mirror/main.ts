/**
 * `npm run mirror -- [--short] [--verbose] [NAME...]` moves data with `raftctl mirror` between real
 * processes. A name selects a scenario, and a name that ends with a dash selects all that begin
 * with it. `--short` selects a few quick scenarios, and `--verbose` shows the output of raftctl.
 *
 * Exit codes: 0 nothing failed, 1 a scenario failed, 64 wrong option.
 */
import { parseArgs } from "node:util";
import { errorText } from "../../../src/utils/thrown.ts";
import { setup } from "../../support/run-folder.ts";
import { compaction } from "./scenarios/compaction.ts";
import { distantStandby } from "./scenarios/distant-standby.ts";
import { etcdFence, fenceAfterNoSpace } from "./scenarios/etcd-fence.ts";
import { kills, PARTS, VICTIMS } from "./scenarios/kills.ts";
import { largeCopy } from "./scenarios/large-copy.ts";
import { lostSource } from "./scenarios/lost-source.ts";
import { migration } from "./scenarios/migration.ts";
import { redirection } from "./scenarios/redirection.ts";
import { clientCertificates, password, tooOld } from "./scenarios/sources.ts";
import { switchover } from "./scenarios/switchover.ts";
import { tenants } from "./scenarios/tenants.ts";
import { type Scenario, Scene, Skipped } from "./scene.ts";

/** These scenarios also run with older releases of etcd. */
const OF_ETCD = {
  migration,
  compaction,
  certificates: clientCertificates,
  password,
  fence: etcdFence,
};
const SHORT = ["switchover", "lost-source", "compaction", "password"];

const scenarios = new Map<string, Scenario>(
  Object.entries({ ...OF_ETCD, redirection, switchover, "lost-source": lostSource, tenants }),
);
for (const kind of ["etcd", "raft"] as const) {
  for (const victim of VICTIMS) {
    for (const part of PARTS) {
      scenarios.set(`kills-${part}-${kind}-${victim}`, (scene) =>
        kills(scene, { kind, victim, part }),
      );
    }
  }
}
for (const version of ["3.6.6", "3.5.18"]) {
  for (const [name, scenario] of Object.entries(OF_ETCD)) {
    scenarios.set(`${version}-${name}`, (scene) => scenario(scene, version));
  }
}
scenarios.set("3.5.18-nospace", (scene) => fenceAfterNoSpace(scene, "3.5.18"));
scenarios.set("large-copy", largeCopy);
scenarios.set("distant-standby", distantStandby);
scenarios.set("too-old", (scene) => tooOld(scene, "3.5.17"));

function select(word: string): readonly (readonly [string, Scenario])[] {
  const found = [...scenarios].filter(([name]) =>
    word.endsWith("-") ? name.startsWith(word) : name === word,
  );
  if (found.length === 0) {
    throw new Error(
      `there is no scenario ${word}. Choose from ${[...scenarios.keys()].join(", ")}`,
    );
  }
  return found;
}

function readArguments(): { chosen: ReadonlyMap<string, Scenario>; isVerbose: boolean } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { short: { type: "boolean" }, verbose: { type: "boolean" } },
    });
    const words = [...(values.short === true ? SHORT : []), ...positionals];
    const chosen = words.length === 0 ? scenarios : new Map(words.flatMap(select));
    return { chosen, isVerbose: values.verbose === true };
  } catch (error) {
    console.error(`mirror: ${errorText(error)}`);
    return process.exit(64);
  }
}

async function play(
  scenario: Scenario,
  isVerbose: boolean,
): Promise<"passed" | "failed" | "skipped"> {
  await using scene = await Scene.create(isVerbose);
  try {
    await scenario(scene);
    return "passed";
  } catch (error) {
    if (error instanceof Skipped) {
      console.log(`SKIPPED, because ${error.message}`);
      return "skipped";
    }
    console.log(scene.output.slice(-20).join("\n"));
    console.log(error);
    return "failed";
  }
}

const { chosen, isVerbose } = readArguments();
const counts = { passed: 0, failed: 0, skipped: 0 };
const endRun = setup();
for (const [name, scenario] of chosen) {
  console.log(name);
  const startedMs = performance.now();
  const outcome = await play(scenario, isVerbose);
  counts[outcome] += 1;
  console.log(`${name} ${outcome} (${Math.round((performance.now() - startedMs) / 1000)} s)\n`);
}
await endRun();
console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exit(counts.failed === 0 ? 0 : 1);
