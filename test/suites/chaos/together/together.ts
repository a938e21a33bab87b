import { cp, mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateIdentity } from "age-encryption";
import { poll } from "../../../support/poll.ts";
import { Random } from "../../../support/random.ts";
import { pause } from "../faults.ts";
import { ChaosCluster } from "../members.ts";
import { mountSmallDisk, type SmallDisk } from "../small-disk.ts";
import type { Feature } from "./feature.ts";
import { BASIC_FEATURES, FEATURES } from "./features.ts";
import { untilWhole } from "./operator.ts";
import { Stage } from "./stage.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

/** Small enough to be filled in seconds, and large enough for the live data and the margin. */
export const VOLUME_MIB = 96;
/** How much longer than planned a run may take on a busy machine, to exercise every feature. */
const EXTRA_SECONDS_MAX = 900;
const LOOK_MS = 500;
const REPORT_MISSING_MS = 60_000;
const NODE_ARGUMENTS = [
  "--memory-limit-mb=512",
  // A short log makes members that were down need a snapshot, and leaves the volume to the values.
  "--log-retain-entries=500",
  `--log-retain-bytes=${4 * 1024 * 1024}`,
];

export interface TogetherOptions {
  readonly seconds: number;
  readonly members: number;
  readonly tickMs: number;
  /** The number of clients of each user. */
  readonly clients: number;
  readonly seed: number;
  /** Names in `FEATURES`. */
  readonly without: readonly string[];
  /** False: the nodes' own disk limit keeps the volumes small, even if tmpfs can be mounted. */
  readonly mounts: boolean;
}

/**
 * Runs all features at once on small volumes, for the given time and until each was exercised.
 *
 * @param dependencies.signal ends the run early, as a failure.
 * @returns how often each thing happened.
 * @throws Error if a check or a wait fails. The volumes, logs and histories are kept then.
 */
export async function runTogether(
  options: TogetherOptions,
  { report, signal }: { readonly report: (line: string) => void; readonly signal: AbortSignal },
): Promise<Readonly<Record<string, number>>> {
  const folder = await createTempFolder("raft-chaos-");
  const disks = new Map<string, SmallDisk>();
  for (let place = 0; place < options.members; place += 1) {
    const path = join(folder, `place-${place}`);
    await mkdir(path);
    const unwanted = { kind: "notPossible", reason: "left out by request" } as const;
    disks.set(path, options.mounts ? await mountSmallDisk(path, VOLUME_MIB) : unwanted);
  }
  const missing = [...disks.values()].find((disk) => disk.kind === "notPossible");
  if (missing !== undefined) {
    report(`the nodes limit their own volumes, since there is no tmpfs: ${missing.reason}`);
  }
  const cluster = new ChaosCluster({
    folder,
    places: options.members,
    tickMs: options.tickMs,
    args: [...NODE_ARGUMENTS, ...(missing === undefined ? [] : [`--disk-limit-mb=${VOLUME_MIB}`])],
    environment: { NODE_OPTIONS: "--max-old-space-size=200" },
    deletesLostVolumes: true,
  });
  const failure = new AbortController();
  const failed = AbortSignal.any([failure.signal, signal]);
  const stage = new Stage(
    { folder, clients: options.clients },
    { cluster, random: new Random(options.seed), report, failed },
  );
  try {
    await writeFile(stage.raftctl.tokenFile, cluster.token, { mode: 0o600 });
    await writeFile(stage.raftctl.encryptionKey, await generateIdentity(), { mode: 0o600 });
    await cluster.start();
    await perform(stage, options, { failed, fail: (error) => failure.abort(error) });
  } catch (error) {
    await cluster.close();
    await cluster.writeLogs();
    await writeFile(join(folder, "chronicle.jsonl"), stage.chronicle.lines());
    for (const [path, disk] of disks) {
      if (disk.kind === "mounted") {
        await cp(path, `${path}-copy`, { recursive: true });
        await disk.unmount();
      }
    }
    report(`the volumes, the nodes' logs and the histories are kept in ${folder}`);
    throw error;
  }
  await cluster.close();
  for (const disk of disks.values()) {
    if (disk.kind === "mounted") {
      await disk.unmount();
    }
  }
  await rm(folder, { recursive: true });
  return stage.tally.counts;
}

interface Part {
  readonly feature: Feature;
  /** The names of the required counters that the feature has declared. */
  readonly counters: readonly string[];
  /** Ends the feature's `run`. */
  readonly over: AbortController;
}

/** The first failure ends all features, and is thrown once they have stopped. */
async function perform(
  stage: Stage,
  options: TogetherOptions,
  { failed, fail }: { readonly failed: AbortSignal; readonly fail: (error: unknown) => void },
): Promise<void> {
  const chosen = Object.entries(FEATURES).filter(([name]) => !options.without.includes(name));
  const parts = [...chosen.flatMap(([, creators]) => creators), ...BASIC_FEATURES].map(
    (create): Part => {
      const before = stage.tally.missing.length;
      const feature = create(stage);
      return { feature, counters: stage.tally.missing.slice(before), over: new AbortController() };
    },
  );
  const features = parts.map(({ feature }) => feature);
  const serviceOver = new AbortController();
  const serving = AbortSignal.any([failed, serviceOver.signal]);
  const services: (Promise<void> | undefined)[] = [];
  try {
    await untilWhole(stage);
    for (const feature of features) {
      await feature.prepare?.();
    }
    services.push(...features.map((feature) => feature.serve?.(serving).catch(fail)));
    stage.say(`${options.members} voters are up, and all features begin`);
    await Promise.all([
      ...parts.map(async ({ feature, over }) => {
        await feature.run?.(AbortSignal.any([failed, over.signal])).catch(fail);
      }),
      endOnceExercised(stage, parts, { seconds: options.seconds, failed }).catch(fail),
    ]);
    await untilWhole(stage);
    stage.say("all faults are over, and all members are back");
    for (const feature of features) {
      failed.throwIfAborted();
      await feature.finish?.();
    }
  } catch (error) {
    fail(error);
  }
  serviceOver.abort();
  await Promise.all(services.map(async (service) => await service));
  failed.throwIfAborted();
}

async function endOnceExercised(
  stage: Stage,
  parts: readonly Part[],
  { seconds, failed }: { readonly seconds: number; readonly failed: AbortSignal },
): Promise<void> {
  await pause(seconds * 1000, failed);
  let reportAtMs = 0;
  const isOver = (): boolean => {
    const { missing } = stage.tally;
    for (const { feature, counters, over } of parts) {
      const isDone = !counters.some((name) => missing.includes(name));
      if (missing.length === 0 || (isDone && feature.isDisruptive === true)) {
        over.abort();
      }
    }
    if (missing.length === 0 || failed.aborted) {
      return true;
    }
    if (performance.now() > reportAtMs) {
      reportAtMs = performance.now() + REPORT_MISSING_MS;
      stage.say(`the run goes on until it has had: ${missing.join("; ")}`);
    }
    return false;
  };
  await poll("every feature was exercised", isOver, {
    waitMs: EXTRA_SECONDS_MAX * 1000,
    everyMs: LOOK_MS,
    explain: () => `; the run had none of these: ${stage.tally.missing.join("; ")}`,
  });
}
