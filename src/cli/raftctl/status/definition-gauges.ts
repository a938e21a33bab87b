/** Reads the indexes and the calls of a definition from a member's metrics. */
import type { MachineCall, MachineIndex } from "../../../operator/admin/node-machine.ts";

type Gauges = ReadonlyMap<string, number>;

export function indexesOfGauges(gauges: Gauges): readonly MachineIndex[] {
  return seriesOf(gauges, "raft_machine_index_rows").map(([{ index = "", state = "" }, rows]) => ({
    name: index,
    state,
    rows,
    declaration: "",
    problem: "",
  }));
}

export function callsOfGauges(gauges: Gauges): readonly MachineCall[] {
  const calls = new Map<string, MachineCall>();
  const durations = new Map(
    seriesOf(gauges, "raft_machine_call_seconds_sum").map(([{ kind, name }, seconds]) => [
      `${kind} ${name}`,
      seconds,
    ]),
  );
  for (const [labels, count] of seriesOf(gauges, "raft_machine_calls_total")) {
    const { kind = "", name = "", outcome = "" } = labels;
    const key = `${kind} ${name}`;
    const outcomes = { ...calls.get(key)?.outcomes, [outcome]: count };
    calls.set(key, { kind, name, outcomes, seconds: durations.get(key) ?? 0 });
  }
  return [...calls.values()];
}

function seriesOf(
  gauges: Gauges,
  metric: string,
): readonly (readonly [Readonly<Record<string, string>>, number])[] {
  return [...gauges]
    .filter(([series]) => series.startsWith(`${metric}{`))
    .map(([series, value]) => {
      const labels = [...series.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(
        ([, name = "", text = ""]) => [name, text.replaceAll(/\\(.)/g, unescaped)] as const,
      );
      return [Object.fromEntries(labels), value];
    });
}

function unescaped(_escape: string, character: string): string {
  return character === "n" ? "\n" : character;
}
