import type { Registry } from "prom-client";
import type { CallTotals } from "../../api/integrity/machine-port.ts";
import type { RaftNode } from "../../node.ts";
import type { Term } from "../../raft/types.ts";
import type {
  CallKind,
  EndedCall,
  RowAdministration,
  TrialVerdict,
} from "../../state-machine/row-inspection.ts";
import { MetricSet } from "../../utils/metric-set.ts";

const KINDS: readonly CallKind[] = ["command", "query", "timer"];
const BUCKETS = [0.0001, 0.001, 0.01, 0.1, 1];
/** A member may apply an entry after it has lost the leadership, but not many terms later. */
const TERMS_KEPT = 8;

interface Tally {
  readonly labels: { readonly kind: CallKind; readonly name: string };
  readonly outcomes: Map<string, number>;
  readonly observe: (seconds: number) => void;
  seconds: number;
}

/** Counts the calls of a definition by their names, for the metrics and for the dashboard. */
export class MachineCallMetrics {
  readonly #set = new MetricSet();
  readonly #tallies: Readonly<Record<CallKind, Map<string, Tally>>> = {
    command: new Map(),
    query: new Map(),
    timer: new Map(),
  };
  readonly #seconds = this.#set.batched(
    "raft_machine_call_seconds",
    "How long the commands, queries and timers of a definition have run, without the time for consensus",
    { buckets: BUCKETS, labels: ["kind", "name"] },
  );
  readonly #refusals = this.#set.counter(
    "raft_machine_trials_refused_total",
    "Commands and timers that this member has not proposed, because their trial run ran out of a resource: time, stack or memory",
    ["name", "resource"],
  );

  constructor({ registry }: { readonly registry: Registry }) {
    this.#set.readCounter(
      "raft_machine_calls_total",
      "Commands, queries and timers of a definition, by their outcome: ok, refused, invalid, limit, bug or unavailable. The leader counts commands and timers, and each member counts its own queries and failed trial runs",
      {
        labels: ["kind", "name", "outcome"],
        read: () =>
          this.#all().flatMap(({ labels, outcomes }) =>
            [...outcomes].map(([outcome, count]) => [{ ...labels, outcome }, count] as const),
          ),
      },
    );
    this.#set.addTo(registry);
  }

  /** Begins to count, and lets the machine know which commands are this member's to report. */
  observe(
    administration: RowAdministration,
    node: Pick<RaftNode, "onLeadershipChange">,
  ): Disposable {
    for (const kind of KINDS) {
      for (const name of administration.names?.[kind] ?? []) {
        const labels = { kind, name };
        this.#tallies[kind].set(name, {
          labels,
          outcomes: new Map([["ok", 0]]),
          observe: this.#seconds.observer(labels),
          seconds: 0,
        });
      }
    }
    let led: readonly Term[] = [];
    const stop = node.onLeadershipChange(({ isLeader, term }) => {
      led = isLeader ? [term, ...led].slice(0, TERMS_KEPT) : led;
    });
    administration.observe({
      hasLed: (term) => led.includes(term),
      called: (call) => this.#count(call),
    });
    return { [Symbol.dispose]: stop };
  }

  /** Counts a command that has failed its trial run, which the dashboard shows among its errors. */
  countRefusal({ call, name, resource }: Extract<TrialVerdict, { kind: "refused" }>): void {
    this.#refusals.inc({ name, resource });
    const outcomes = this.#tallies[call].get(name)?.outcomes;
    outcomes?.set("limit", (outcomes.get("limit") ?? 0) + 1);
  }

  totals(): readonly CallTotals[] {
    return this.#all().map(({ labels, outcomes, seconds }) => ({
      ...labels,
      outcomes: [...outcomes].map(([outcome, count]) => ({ outcome, count })),
      seconds,
    }));
  }

  #all(): readonly Tally[] {
    return KINDS.flatMap((kind) => [...this.#tallies[kind].values()]);
  }

  #count({ kind, name, outcome, seconds }: EndedCall): void {
    const tally = this.#tallies[kind].get(name);
    if (tally !== undefined) {
      tally.outcomes.set(outcome, (tally.outcomes.get(outcome) ?? 0) + 1);
      tally.seconds += seconds;
      tally.observe(seconds);
    }
  }
}
