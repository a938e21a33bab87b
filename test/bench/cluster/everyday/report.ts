import { formatFigures } from "../figures.ts";

const LINES = [
  ["writesPerSecond", "writes a second", 0],
  ["millicores", "CPU of all members, millicores", 0],
  ["cpuMsPerWrite", "CPU time of a write, ms", 2],
  ["switchesPerWrite", "context switches of a write", 1],
  ["peakMib", "peak memory of the fullest member, MiB", 0],
  ["p50Ms", "median latency, ms", 2],
  ["p99Ms", "p99 latency, ms", 1],
  ["idleMillicores", "idle: CPU of all members, millicores", 1],
  ["idleSwitchesPerSecond", "idle: context switches a second", 0],
  ["idleMib", "idle: memory of the fullest member, MiB", 0],
] as const;

export interface EverydayFigures extends Readonly<Record<(typeof LINES)[number][0], number>> {
  readonly name: string;
}

export function formatEveryday(subjects: readonly EverydayFigures[]): string {
  const figures = LINES.map(([field, what, digits]) => ({
    what,
    digits,
    of: (found: EverydayFigures) => found[field],
  }));
  return formatFigures("the everyday load", { subjects, figures });
}
