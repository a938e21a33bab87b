import type { MachineCall, NodeMachine } from "../../../operator/admin/node-machine.ts";
import type { LiveCall } from "./live-state.ts";

const POLLS_KEPT = 10;
/** After a longer pause, such as while no tab was open, the earlier polls are forgotten. */
const PAUSE_MS_MAX = 30_000;

interface Counts {
  readonly calls: number;
  readonly refused: number;
  readonly failed: number;
  readonly seconds: number;
}

interface Member {
  readonly pod: string;
  readonly machine?: NodeMachine;
}

/** Turns the totals that the members report into the rates of a definition's calls. */
export class CallRates {
  #last: { readonly unixMs: number; readonly totals: ReadonlyMap<string, Counts> } | null = null;
  /** What the members together have added between two polls, by the key of each call. */
  #intervals: { readonly ms: number; readonly added: readonly (readonly [string, Counts])[] }[] =
    [];

  add(members: readonly Member[], unixMs: number): readonly LiveCall[] {
    const reported = members.flatMap(({ pod, machine }) =>
      (machine?.calls ?? []).map((call) => ({ call, key: `${call.kind} ${call.name}`, pod })),
    );
    const last = this.#last;
    const totals = new Map(reported.map(({ call, key, pod }) => [`${pod} ${key}`, countsOf(call)]));
    this.#last = { unixMs, totals };
    if (last === null || unixMs - last.unixMs > PAUSE_MS_MAX) {
      this.#intervals = [];
    } else {
      const added = reported.flatMap(({ call, key, pod }) => {
        const [before, now] = [last.totals.get(`${pod} ${key}`), countsOf(call)];
        // A member that has restarted counts from zero again.
        const isContinued = before !== undefined && before.calls <= now.calls;
        return isContinued ? [[key, plus(now, before, -1)] as const] : [];
      });
      this.#intervals = [...this.#intervals, { ms: unixMs - last.unixMs, added }].slice(
        -POLLS_KEPT,
      );
    }
    return this.#rates(new Map(reported.map(({ key, call }) => [key, call])));
  }

  #rates(calls: ReadonlyMap<string, MachineCall>): readonly LiveCall[] {
    const sums = new Map<string, Counts>();
    for (const [key, counts] of this.#intervals.flatMap(({ added }) => added)) {
      sums.set(key, plus(sums.get(key) ?? NONE, counts, 1));
    }
    const ms = this.#intervals.reduce((sum, interval) => sum + interval.ms, 0);
    const rate = (count: number): number | null => (ms > 0 ? (1000 * count) / ms : null);
    return [...calls].map(([key, { kind, name }]) => {
      const sum = sums.get(key) ?? NONE;
      return {
        kind,
        name,
        perSecond: rate(sum.calls),
        refusedPerSecond: rate(sum.refused),
        failedPerSecond: rate(sum.failed),
        meanMs: sum.calls > 0 ? (1000 * sum.seconds) / sum.calls : null,
      };
    });
  }
}

const NONE: Counts = { calls: 0, refused: 0, failed: 0, seconds: 0 };

function countsOf({ outcomes, seconds }: MachineCall): Counts {
  const calls = Object.values(outcomes).reduce((sum, count) => sum + count, 0);
  const { ok = 0, refused = 0, invalid = 0 } = outcomes;
  return { calls, refused: refused + invalid, failed: calls - ok - refused - invalid, seconds };
}

function plus(one: Counts, other: Counts, sign: 1 | -1): Counts {
  return {
    calls: one.calls + sign * other.calls,
    refused: one.refused + sign * other.refused,
    failed: one.failed + sign * other.failed,
    seconds: one.seconds + sign * other.seconds,
  };
}
