import { table } from "../../../src/cli/raftctl/shell/terminal.ts";
import { median } from "../../bench/cluster/statistics.ts";

interface Row {
  failed: number;
  readonly ms: number[];
}

/** What all runs of the files have shown so far. */
export class Tally {
  readonly #rows = new Map<string, Row>();

  add(file: string, result: { readonly ms: number; readonly failed: boolean }): void {
    const row = this.#rows.get(file) ?? { failed: 0, ms: [] };
    this.#rows.set(file, row);
    row.ms.push(result.ms);
    row.failed += result.failed ? 1 : 0;
  }

  /** How often any file ended. */
  get done(): number {
    return this.#sum(({ ms }) => ms.length);
  }

  get failed(): number {
    return this.#sum((row) => row.failed);
  }

  /** As lines, the slowest file first. */
  table(): readonly string[] {
    const rows = [...this.#rows]
      .map(([file, { failed, ms }]) => ({ file, failed, runs: ms.length, medianMs: median(ms) }))
      .toSorted((left, right) => right.medianMs - left.medianMs)
      .map(({ file, failed, runs, medianMs }) => [
        file,
        String(runs),
        String(failed),
        `${(medianMs / 1000).toFixed(1)} s`,
      ]);
    return table([["file", "runs", "failed", "median time"], ...rows]);
  }

  #sum(part: (row: Row) => number): number {
    return [...this.#rows.values()].reduce((sum, row) => sum + part(row), 0);
  }
}
