import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Random } from "../../support/random.ts";
import { checkHistory, checkNodes, compareStates, untilWhole, WHOLE_WITHIN_MS } from "./checks.ts";
import {
  createDiskFullFault,
  createFaults,
  type DiskFullFault,
  type Fault,
  type FaultCounts,
  kvBallast,
  pause,
  rowBallast,
} from "./faults.ts";
import { DISK_HANGS, DISK_IS_SLOW } from "./hanging-disk.ts";
import { ChaosCluster } from "./members.ts";
import { MembershipKeeper, type MembershipKeeperResult } from "./membership.ts";
import { RegisterHistory, type WorkloadResult } from "./register-history.ts";
import { SessionWorkload } from "./session-workload.ts";
import { findShortfall } from "./targets.ts";
import { Witnesses, type WitnessResult } from "./witnesses.ts";
import { type Load, Workload } from "./workload.ts";
import { WriteLog } from "./write-log.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

export interface ChaosOptions {
  readonly seconds: number;
  readonly members: number;
  readonly tickMs: number;
  readonly clients: number;
  /** Draws the faults, and the requests; processes keep their own time. */
  readonly seed: number;
  /**
   * The last place lives on a small file system of its own, which is filled up now and then. Left
   * out where it cannot be mounted.
   */
  readonly diskFull: boolean;
  /**
   * True: a row-based state machine, and clients with sessions, in place of etcd's API with watches
   * and leases.
   */
  readonly rows: boolean;
}

export interface ChaosDependencies {
  /** What just happened, a line each. */
  readonly report: (line: string) => void;
}

export interface ChaosResult {
  readonly counts: FaultCounts;
  /** How often each fault was done. */
  readonly faults: ReadonlyMap<string, number>;
  readonly notPossibleHere: readonly string[];
  readonly membership: MembershipKeeperResult;
  readonly workload: WorkloadResult;
  /** Null with `rows`. */
  readonly witnesses: WitnessResult | null;
  readonly checkedRequests: number;
  readonly checkMs: number;
  readonly state: { readonly index: number; readonly hash: string };
}

/**
 * Of a node. Small, so that memtables are flushed and write-ahead logs change all the time, and a
 * full disk is soon felt: RocksDB reserves the next log ahead.
 */
const MEMORY_LIMIT_MIB = 400;
const HEAP_MIB = 160;
/** The leader killed, the leader split off. */
const FIRST_FAULTS = 2;
const ROWS_MODULE: string = fileURLToPath(new URL("registers.mjs", import.meta.url));
const BETWEEN_FAULTS_MS_MAX = 1000;
const LOOK_AT_END_MS = 100;
const TIME_FACTOR_MAX = 3;
const POLL_MS = 100;

/**
 * Members that are killed, stopped, cut off, slowed, filled up and replaced under clients, for as
 * long as the options say; then everything heals.
 *
 * @throws ChaosViolation when the history is not linearizable or cannot be decided, when a node
 * ends by itself, when the members do not come together again in time, or when their states differ.
 * The volumes are kept then.
 */
export async function runChaos(
  options: ChaosOptions,
  dependencies: ChaosDependencies,
): Promise<ChaosResult> {
  const { report } = dependencies;
  const folder = await createTempFolder("raft-chaos-");
  const smallDisk = options.members - 1;
  const smallDiskFolder = join(folder, `place-${smallDisk}`);
  await mkdir(smallDiskFolder);
  const ballast = options.rows ? rowBallast : kvBallast;
  const diskFull = options.diskFull
    ? await createDiskFullFault(smallDisk, { folder: smallDiskFolder, ballast })
    : ({ kind: "notPossible", reason: "left out by request" } as const);
  const cluster = new ChaosCluster({
    folder,
    places: options.members,
    tickMs: options.tickMs,
    args: [
      "--log-retain-entries=500",
      `--memory-limit-mb=${MEMORY_LIMIT_MIB}`,
      ...(options.rows ? [`--state-machine=${ROWS_MODULE}`] : []),
    ],
    environment: { NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB}` },
  });
  const run = new ChaosRun(options, { cluster, diskFull, report });
  try {
    await cluster.start();
    const result = await run.run();
    await cluster.close();
    if (diskFull.kind === "possible") {
      await diskFull.unmount();
    }
    await rm(folder, { recursive: true, force: true });
    return result;
  } catch (error) {
    await cluster.close();
    await cluster.writeLogs();
    await run.writeHistories(folder);
    report(`the volumes, the nodes' logs and the histories are kept in ${folder}`);
    throw error;
  }
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #cluster: ChaosCluster;
  readonly #random: (bound: number) => number;
  readonly #report: (line: string) => void;
  readonly #keeper: MembershipKeeper;
  readonly #history: RegisterHistory;
  readonly #workload: Load;
  readonly #witnesses: Witnesses | null;
  readonly #counts: FaultCounts = { kills: 0, leaderKills: 0 };
  readonly #done = new Map<string, number>();
  readonly #faults: readonly Fault[];
  readonly #notPossibleHere: readonly string[];
  /**
   * Each kind once, last one first, before any is drawn by its weight: so that a short run has them
   * all. The first of the list come before the others, which are in a random order: however slow
   * the machine, no run is without them.
   */
  readonly #firstRound: Fault[];
  readonly #startedMs = performance.now();

  constructor(
    options: ChaosOptions,
    dependencies: ChaosDependencies & {
      readonly cluster: ChaosCluster;
      readonly diskFull: DiskFullFault;
    },
  ) {
    const { cluster, report, diskFull } = dependencies;
    const seeded = new Random(options.seed);
    const faults = seeded.fork("faults");
    const requests = seeded.fork("requests");
    const witnesses = seeded.fork("witnesses");
    this.#options = options;
    this.#cluster = cluster;
    this.#random = (bound) => faults.below(bound);
    this.#report = report;
    this.#keeper = new MembershipKeeper({ cluster });
    const random = (bound: number): number => requests.below(bound);
    this.#history = new RegisterHistory(
      {
        // The order of appended values is hard to check if many come at once.
        keys: Math.ceil(options.clients * (options.rows ? 2 : 2 / 3)),
        requestsPerKey: 250,
        appends: options.rows,
      },
      { random },
    );
    const clients = {
      places: cluster.places,
      clientAddress: (place: number) => cluster.clientAddress(place),
      history: this.#history,
      random,
    };
    if (options.rows) {
      this.#workload = new SessionWorkload(options, clients);
      this.#witnesses = null;
    } else {
      const writes = new WriteLog();
      this.#workload = new Workload(
        { clients: options.clients, requestTimeoutMs: 3000 },
        { ...clients, writes },
      );
      this.#witnesses = new Witnesses({
        ...clients,
        writes,
        random: (bound) => witnesses.below(bound),
      });
    }
    this.#faults = [
      ...createFaults(this.#counts),
      DISK_HANGS,
      DISK_IS_SLOW,
      ...(diskFull.kind === "possible" ? [diskFull.fault] : []),
    ];
    this.#notPossibleHere = diskFull.kind === "possible" ? [] : [`disk full: ${diskFull.reason}`];
    const others = this.#faults.slice(FIRST_FAULTS);
    this.#firstRound = [
      ...faults.take(others, others.length),
      ...this.#faults.slice(0, FIRST_FAULTS).reverse(),
    ];
  }

  async run(): Promise<ChaosResult> {
    await untilWhole(this.#cluster, this.#keeper);
    this.#say(`${this.#options.members} voters are up`);
    const workload = this.#workload;
    const faultsOver = new AbortController();
    const loadOver = new AbortController();
    const load = workload.run(loadOver.signal);
    const witnessing = this.#witnesses?.run() ?? Promise.resolve();
    const keeping = this.#keep(faultsOver.signal);
    // Whichever of them fails, the faults have no more point; the failure itself is thrown below.
    for (const task of [load, witnessing, keeping]) {
      task.catch(() => faultsOver.abort());
    }
    const startMs = performance.now();
    const timer = setInterval(() => {
      if (this.#isEnough((performance.now() - startMs) / 1000)) {
        faultsOver.abort();
      }
    }, LOOK_AT_END_MS);
    try {
      await this.#runFaults(faultsOver.signal);
      await keeping;
      await untilWhole(this.#cluster, this.#keeper);
      this.#say("all faults are over, all members are back");
      loadOver.abort();
      await load;
      await this.#witnesses?.finish({ withinMs: WHOLE_WITHIN_MS });
      await witnessing;
    } finally {
      clearInterval(timer);
      faultsOver.abort();
      loadOver.abort();
      await this.#witnesses?.stop();
      await Promise.allSettled([load, witnessing, keeping]);
    }
    await workload.readAll();
    checkNodes(this.#cluster);
    const state = await compareStates(this.#cluster);
    this.#witnesses?.check();
    const { checkedRequests, checkMs } = checkHistory(this.#history);
    return {
      counts: this.#counts,
      faults: this.#done,
      notPossibleHere: this.#notPossibleHere,
      membership: this.#keeper.result,
      workload: this.#history.result,
      witnesses: this.#witnesses?.result ?? null,
      checkedRequests,
      checkMs,
      state,
    };
  }

  /** What clients asked and were told so far: a line a request, a watch, a lease, a lock. */
  async writeHistories(folder: string): Promise<void> {
    const histories = { history: this.#history.operations, ...this.#witnesses?.histories };
    for (const [name, records] of Object.entries(histories)) {
      await writeFile(
        join(folder, `${name}.jsonl`),
        records.map((record) => `${JSON.stringify(record)}\n`),
      );
    }
  }

  /** A busy machine gets more time for what a long run must show. */
  #isEnough(passedSeconds: number): boolean {
    const { seconds } = this.#options;
    const { acknowledgedWrites } = this.#history.result;
    const isShown = findShortfall(seconds, { ...this.#counts, acknowledgedWrites }) === null;
    return passedSeconds >= seconds * (isShown ? 1 : TIME_FACTOR_MAX);
  }

  async #runFaults(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const fault = this.#drawFault();
      const what = await fault.run({ cluster: this.#cluster, random: this.#random, signal });
      checkNodes(this.#cluster);
      if (what === null) {
        this.#firstRound.unshift(...(this.#done.has(fault.name) ? [] : [fault]));
      } else {
        this.#done.set(fault.name, (this.#done.get(fault.name) ?? 0) + 1);
        const { acknowledgedWrites } = this.#history.result;
        this.#say(`${what} (${acknowledgedWrites} writes acknowledged)`);
      }
      await pause(this.#random(BETWEEN_FAULTS_MS_MAX), signal);
    }
    this.#cluster.network.heal();
    for (const place of this.#cluster.places) {
      this.#cluster.resume(place);
      await this.#cluster.startNode(place);
    }
  }

  #drawFault(): Fault {
    const first = this.#firstRound.pop();
    if (first !== undefined) {
      return first;
    }
    const total = this.#faults.reduce((sum, { weight }) => sum + weight, 0);
    let at = this.#random(total);
    for (const fault of this.#faults) {
      at -= fault.weight;
      if (at < 0) {
        return fault;
      }
    }
    throw new RangeError("the weights of the faults do not add up");
  }

  async #keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#keeper.step();
      await sleep(POLL_MS);
    }
  }

  #say(line: string): void {
    const seconds = (performance.now() - this.#startedMs) / 1000;
    this.#report(`${seconds.toFixed(1).padStart(6)} s  ${line}`);
  }
}
