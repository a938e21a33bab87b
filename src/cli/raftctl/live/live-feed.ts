import { type Asker, assess } from "../status/assessment.ts";
import { machineFacts, machineView } from "../status/machine-view.ts";
import { CallRates } from "./call-rates.ts";
import { ChangeLog } from "./change-log.ts";
import type { LiveMachine, LiveReading, LiveSource, LiveState } from "./live-state.ts";

/**
 * The number of samples of the commit rate that are kept for the chart in `raftctl ui`: two minutes
 * at one poll a second.
 */
const RATES_MAX = 120;

/** Turns successive polls of the cluster into the states that the dashboard shows. */
export class LiveFeed {
  readonly #source: LiveSource;
  readonly #asker: Asker;
  readonly #unixMs: () => number;
  readonly #log = new ChangeLog();
  readonly #calls = new CallRates();
  #rates: readonly (number | null)[] = [];
  #committed: { readonly index: number; readonly unixMs: number } | null = null;
  /** It is kept while no member answers, so that the page does not turn into a key browser. */
  #machine: LiveMachine | null = null;
  #clusterId: string | null = null;

  constructor(dependencies: {
    readonly source: LiveSource;
    readonly asker: Asker;
    readonly unixMs: () => number;
  }) {
    this.#source = dependencies.source;
    this.#asker = dependencies.asker;
    this.#unixMs = dependencies.unixMs;
  }

  /** Polls the cluster once. @throws CliError, HostError, or the signal's reason. */
  async read(signal: AbortSignal): Promise<LiveState> {
    const reading = await this.#source.read(signal);
    return this.#stateOf(reading, this.#unixMs());
  }

  #stateOf(reading: LiveReading, unixMs: number): LiveState {
    const { reports, conditions, notices } = reading;
    const view = this.#log.add(reading.view, { reports, unixMs });
    const commits = view.members.flatMap(({ commit }) => (commit === null ? [] : [commit]));
    this.#addRate(commits.length === 0 ? null : Math.max(...commits), unixMs);
    const { writes, nextStep, warnings, findings } = assess(this.#asker, view);
    if (view.clusterId !== undefined && view.clusterId !== this.#clusterId) {
      this.#clusterId = view.clusterId;
      this.#machine = null;
    }
    const machine = machineView(view);
    const calls = this.#calls.add(view.members, unixMs);
    if (machine !== null) {
      this.#machine = { hasRows: machine.timers !== null, facts: machineFacts(machine), calls };
    } else if (reading.isCustom === true) {
      this.#machine ??= { hasRows: null, facts: [], calls: [] };
    }
    return {
      cluster: view.name,
      clusterId: this.#clusterId,
      place: this.#source.place,
      writes,
      nextStep,
      members: view.members.map((member) => ({
        ...member,
        awaySinceMs: this.#log.awaySince(member.pod),
      })),
      awayAdvice: reading.awayAdvice ?? "",
      operator: { doing: view.doing, conditions },
      machine: this.#machine,
      notices: [...notices, ...warnings, ...paragraphsOf(findings)],
      changes: this.#log.newest,
      rates: this.#rates,
      rateEveryMs: this.#source.intervalMs,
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

function paragraphsOf(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : lines.join("\n").split(/\n(?! )/);
}
