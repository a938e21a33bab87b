import { execFile } from "node:child_process";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import type { NodeMachine } from "../../../operator/admin/node-machine.ts";
import type { StartedModule } from "../../../operator/local-host/local-store.ts";
import { hashIfReadable, isRollingOutModule } from "../../../operator/local-host/module-rollout.ts";
import { isRunning } from "../../../operator/local-host/process-identity.ts";
import { declares, whyIndexesMayDiffer } from "../../../process/hosting/changed-indexes.ts";
import { type Releases, whyNotRun } from "../../../process/hosting/rules-choice.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import {
  adminEndpoints,
  isUp,
  type LocalCluster,
  readCluster,
} from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { nodeEnvironment } from "../shell/node-command.ts";
import { Refusal } from "../shell/refusal.ts";
import { askNodes, askSupportedNodes } from "../status/node-answers.ts";

const ANSWER_MS_MAX = 3000;
const CHECK_SECONDS_MAX = 60;

export interface ModuleChange {
  readonly module: Pick<StartedModule, "path" | "hash">;
  /** What to tell the user once the change is stored, or null if no member restarts. */
  readonly note: string | null;
}

/**
 * Finds out whether `local up` changes the cluster's module, because `given` is another file or
 * because the code was rebuilt. Returns null if it does not. This changes nothing yet.
 *
 * @throws CliError if the members of an existing cluster could not run the new code.
 */
export async function planModuleChange(
  context: CommandContext,
  { root, key }: { readonly root: string; readonly key: ClusterKey },
  given: string | null,
): Promise<ModuleChange | null> {
  const cluster = await readCluster(root, key);
  const before = cluster?.state.stateMachine;
  const path = given ?? before;
  if (path === undefined) {
    return null;
  }
  const module = { path, hash: await hashIfReadable(path) };
  if (cluster === null || before === undefined) {
    return { module, note: null };
  }
  const { pods, rollout } = cluster.state;
  const running = pods.filter(({ process }) => process !== null && isRunning(process));
  const differs = running.some(
    (pod) => pod.module?.path !== path || pod.module.hash !== module.hash,
  );
  if (!differs && path === before && rollout?.hash === module.hash) {
    return null;
  }
  const { removed, risk } = await checkModule(context, cluster, path);
  const what = path === before ? "the module has changed, so " : "";
  const isRestarting = differs || (cluster.runBy !== null && running.length < pods.length);
  const loss = removed.length === 0 ? "" : `, whose version removes ${removed.join(", ")}`;
  const note = `${what}the members restart one after another with ${path}${loss}`;
  const isRisky = isRestarting && risk !== null && pods.length > 1;
  if (isRisky && !context.command.flags.has("accept-changed-indexes")) {
    throw new Refusal(context, `${risk}${overwriteRisk(cluster, path)}`, {
      options: { "accept-changed-indexes": true },
    });
  }
  return { module, note: isRestarting ? note : null };
}

function overwriteRisk(cluster: LocalCluster, path: string): string {
  const isOverwritten = isUp(cluster) && path === cluster.state.stateMachine;
  return isOverwritten ? "; correct the file soon, because a member that dies loads it" : "";
}

/** Returns true once all members run the last module, and use its allowed rules and indexes. */
export async function isModuleInForce(
  cluster: LocalCluster,
  signal: AbortSignal,
): Promise<boolean> {
  if (cluster.state.stateMachine === undefined) {
    return true;
  }
  if (isRollingOutModule(cluster.state)) {
    return false;
  }
  const machines = await machinesOf(cluster, signal);
  const allowed = Math.min(
    ...machines.map((one) => one.allowedRulesVersion ?? one.knownRulesVersion ?? 0),
  );
  return machines.every(
    ({ rulesVersion, indexes = [] }) =>
      (rulesVersion ?? 0) >= allowed && indexes.every(({ state }) => state !== "building"),
  );
}

/** Returns what the members that respond say about their state machines. */
export async function machinesOf(
  cluster: LocalCluster,
  signal: AbortSignal,
  ask: typeof askNodes = askNodes,
): Promise<readonly (NodeMachine & { readonly formatVersion: number })[]> {
  const endpoints = isUp(cluster) ? await adminEndpoints(cluster) : [];
  const answers = await ask(endpoints, { deadlineMs: ANSWER_MS_MAX, signal });
  return answers.flatMap(({ status }) =>
    status?.state === "Assigned" && status.machine
      ? { ...status.machine, formatVersion: status.formatVersion ?? 0 }
      : [],
  );
}

/**
 * Returns the stored indexes that the module lacks, and the risk if it changes one unsafely.
 *
 * @throws CliError if the module cannot be loaded or does not fit the rules in force, or if the
 * members are too old.
 */
async function checkModule(
  context: CommandContext,
  cluster: LocalCluster,
  path: string,
): Promise<{ readonly removed: readonly string[]; readonly risk: string | null }> {
  const machines = await machinesOf(cluster, context.signal, askSupportedNodes);
  const inForce = Math.max(0, ...machines.map(({ rulesVersion }) => rulesVersion ?? 0));
  const current = machines.find(({ rulesVersion, timers }) => rulesVersion === inForce && timers);
  const trial = await tryModule(context, path, {
    needsVersion: inForce > 1 || current !== undefined,
  });
  const { name } = cluster.key;
  const stored = (current?.indexes ?? []).map(({ declaration }) => declaration);
  const listed = (indexes: readonly string[]): string => indexes.toSorted().join(", ") || "none";
  let problem = trial.kind === "failed" ? trial.problem : null;
  // No version is known while no member runs.
  const missing = trial.kind === "loaded" && inForce > 0 ? whyNotRun(trial.ranges, inForce) : null;
  if (trial.kind === "loaded" && trial.version < inForce) {
    problem = `${path} has version ${trial.version} of the rules, but ${name} already uses version ${inForce}, so its version must be at least ${inForce}`;
  } else if (missing !== null) {
    problem = `${name} uses version ${inForce} of the rules, but ${path} ${missing}`;
  } else if (trial.kind === "loaded" && trial.version === inForce) {
    problem =
      listed(trial.indexes) === listed(stored)
        ? null
        : `${path} changes the indexes, so its version must be at least ${inForce + 1}\nin ${name}: ${listed(stored)}\nin the module: ${listed(trial.indexes)}`;
  }
  if (problem !== null) {
    const risk = overwriteRisk(cluster, path);
    throw new CliError(`${problem}\nnothing was changed${risk}`, EXIT_CODE.configuration);
  }
  const declared = trial.kind === "loaded" ? trial.indexes : stored;
  const { indexes = [], formatVersion = 0 } = current ?? {};
  return {
    removed: indexes
      .filter(({ name: index }) => !declared.some((one) => declares(one, index)))
      .map(({ declaration }) => declaration),
    risk: whyIndexesMayDiffer({
      declared,
      resolvesIndexes: trial.kind === "loaded" && trial.resolvesIndexes,
      stored: indexes,
      formatVersion,
    }),
  };
}

type Trial =
  | {
      readonly kind: "loaded";
      readonly version: number;
      readonly ranges: Releases;
      readonly indexes: readonly string[];
      readonly resolvesIndexes: boolean;
    }
  | { readonly kind: "failed"; readonly problem: string };

/** Loads the module in a process of its own, because its code may exit, hang or print. */
function tryModule(
  { nodeCommand: [program, ...first], environment, signal }: CommandContext,
  path: string,
  { needsVersion }: { readonly needsVersion: boolean },
): Promise<Trial> {
  const check = needsVersion ? "--rules-version" : "--check-state-machine";
  const options = {
    env: nodeEnvironment(environment),
    signal,
    timeout: CHECK_SECONDS_MAX * 1000,
    killSignal: "SIGKILL",
    maxBuffer: 16 * MIB,
  } as const;
  return new Promise((resolve, reject) => {
    execFile(program, [...first, check, `--state-machine=${path}`], options, (error, out, err) => {
      const verdict = /the state machine can be loaded(?:, and has version (\d+))?/.exec(out);
      if (signal.aborted) {
        reject(new CliError("interrupted: nothing was changed", EXIT_CODE.interrupted));
      } else if (error === null && verdict !== null) {
        const indexes: string[] = JSON.parse(/^its indexes are (.*)$/m.exec(out)?.[1] ?? "[]");
        const resolvesIndexes = !/^it cannot read a changed index/m.test(out);
        const ranges: Releases = JSON.parse(/^its releases are (.*)$/m.exec(out)?.[1] ?? "[]");
        const version = Number(verdict[1] ?? 1);
        resolve({ kind: "loaded", version, ranges, indexes, resolvesIndexes });
      } else {
        const why =
          error?.killed === true
            ? `it has not loaded within ${CHECK_SECONDS_MAX} seconds`
            : `it ended the process with ${error?.signal ?? `code ${error?.code ?? 0}`}`;
        const [, said] = /^raft-node: ([^]*)/m.exec(err) ?? [];
        resolve({
          kind: "failed",
          problem: said?.trim() ?? `cannot load the state machine ${path}: ${why}`,
        });
      }
    });
  });
}
