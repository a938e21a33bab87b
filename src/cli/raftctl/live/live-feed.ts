import { setTimeout as sleep } from "node:timers/promises";
import { HostError } from "../../../operator/crd/host-error.ts";
import { WakeUp } from "../../../utils/wake-up.ts";
import { CliError } from "../shell/cli-error.ts";
import { differenceSentence, newestComparison, stillDiffers } from "../status/differences.ts";
import { machineFacts, machineProblems, machineView } from "../status/machine-view.ts";
import { CallRates } from "./call-rates.ts";
import { ChangeLog } from "./change-log.ts";
import type { LiveMachine, LiveMessage, LiveReading, LiveSource, LiveState } from "./live-state.ts";
import { writeStateOf } from "./write-state.ts";

/**
 * The number of samples of the commit rate that are kept for the chart in `raftctl ui`: two minutes
 * at one poll a second.
 */
const RATES_MAX = 120;

export interface LiveFeedOptions {
  readonly intervalMs: number;
}

/**
 * Polls the cluster once for all browser tabs that show `raftctl ui`. It polls only while a tab is
 * open, so that a forgotten `raftctl ui` puts no load on the cluster.
 */
export class LiveFeed {
  readonly #options: LiveFeedOptions;
  readonly #source: LiveSource;
  readonly #unixMs: () => number;
  readonly #log = new ChangeLog();
  readonly #calls = new CallRates();
  readonly #receivers = new Set<(message: LiveMessage) => void>();
  readonly #wanted = new WakeUp();
  #rates: readonly (number | null)[] = [];
  #committed: { readonly index: number; readonly unixMs: number } | null = null;
  #last: LiveMessage | null = null;
  /** It is kept while no member answers, so that the page does not turn into a key browser. */
  #machine: LiveMachine | null = null;

  constructor(
    options: LiveFeedOptions,
    dependencies: { readonly source: LiveSource; readonly unixMs: () => number },
  ) {
    this.#options = options;
    this.#source = dependencies.source;
    this.#unixMs = dependencies.unixMs;
  }

  /** False if the latest poll found no leader. True if it found one, or if nothing is known. */
  get hasLeader(): boolean {
    return this.#last?.kind !== "state" || this.#last.state.members.some(isLeader);
  }

  /** The pods of the members in the latest poll, with the most up-to-date one first. */
  get podsByProgress(): readonly string[] {
    const members = this.#last?.kind === "state" ? this.#last.state.members : [];
    return members
      .filter(({ role }) => role !== "Removed")
      .toSorted((left, right) => (right.applied ?? -1) - (left.applied ?? -1))
      .map(({ pod }) => pod);
  }

  /** Calls `receive` with the latest message, if there is one, and with every later message. */
  subscribe(receive: (message: LiveMessage) => void): Disposable {
    if (this.#last !== null) {
      receive(this.#last);
    }
    this.#receivers.add(receive);
    this.#wanted.ring();
    return { [Symbol.dispose]: () => this.#receivers.delete(receive) };
  }

  /** Polls the cluster while there are subscribers, until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.#wanted.ring(), { once: true });
    while (!signal.aborted) {
      if (this.#receivers.size === 0) {
        await this.#wanted.wait();
        continue;
      }
      const message = await this.#read(signal);
      if (message !== null) {
        this.#last = message;
        this.#receivers.forEach((receive) => receive(message));
      }
      await sleep(this.#options.intervalMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /**
   * Polls the cluster once and returns the update to send to the browsers, or null if the signal
   * aborted meanwhile.
   */
  async #read(signal: AbortSignal): Promise<LiveMessage | null> {
    try {
      const reading = await this.#source.read(signal);
      const unixMs = this.#unixMs();
      return { kind: "state", unixMs, state: this.#stateOf(reading, unixMs) };
    } catch (error) {
      if (signal.aborted) {
        return null;
      }
      if (error instanceof CliError || error instanceof HostError) {
        return { kind: "problem", unixMs: this.#unixMs(), sentence: error.message };
      }
      throw error;
    }
  }

  #stateOf(reading: LiveReading, unixMs: number): LiveState {
    const { reports, conditions, notices } = reading;
    const view = this.#log.add(reading.view, { reports, unixMs });
    const commits = view.members.flatMap(({ commit }) => (commit === null ? [] : [commit]));
    this.#addRate(commits.length === 0 ? null : Math.max(...commits), unixMs);
    const comparison = newestComparison(view);
    const differences =
      comparison !== null && stillDiffers(comparison, view.members)
        ? [differenceSentence(comparison, view)]
        : [];
    const machine = machineView(view);
    const calls = this.#calls.add(view.members, unixMs);
    if (machine !== null) {
      this.#machine = { hasRows: machine.timers !== null, facts: machineFacts(machine), calls };
    } else if (reading.isCustom === true) {
      this.#machine ??= { hasRows: null, facts: [], calls: [] };
    }
    return {
      cluster: view.name,
      place: this.#source.place,
      writes: writeStateOf(view.members),
      members: view.members.map((member) => ({
        ...member,
        awaySinceMs: this.#log.awaySince(member.pod),
      })),
      operator: { doing: view.doing, conditions },
      machine: this.#machine,
      notices: [...notices, ...machineProblems(machine), ...differences],
      changes: this.#log.newest,
      rates: this.#rates,
      rateEveryMs: this.#options.intervalMs,
    };
  }

  #addRate(index: number | null, unixMs: number): void {
    const before = this.#committed;
    this.#committed = index === null ? null : { index, unixMs };
    if (before === null && this.#rates.length === 0) {
      return;
    }
    const seconds = before === null ? 0 : (unixMs - before.unixMs) / 1000;
    const rate =
      index === null || before === null || seconds <= 0 || index < before.index
        ? null
        : (index - before.index) / seconds;
    this.#rates = [...this.#rates, rate].slice(-RATES_MAX);
  }
}

function isLeader({ role }: { readonly role: string }): boolean {
  return role === "Leader";
}
