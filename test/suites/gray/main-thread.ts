import { readFileSync } from "node:fs";
import { errorText } from "../../../src/utils/thrown.ts";
import { statFields } from "../../bench/cluster/process-usage.ts";

const NS_PER_MS = 1_000_000;
const MAJOR_FAULTS_FIELD = 9;

/** The totals are counted from the start of the thread. */
interface Sample {
  readonly state: string;
  readonly kernelFunction: string;
  readonly runningMs: number;
  readonly runnableMs: number;
  readonly majorFaults: number;
}

function readSample(pid: number): Sample {
  const thread = `/proc/${pid}/task/${pid}`;
  const read = (name: string): string => readFileSync(`${thread}/${name}`, "utf8");
  const fields = statFields(`${thread}/stat`);
  const [runningNs, runnableNs] = read("schedstat").split(" ");
  return {
    state: fields[0] ?? "?",
    kernelFunction: read("wchan"),
    runningMs: Math.round(Number(runningNs) / NS_PER_MS),
    runnableMs: Math.round(Number(runnableNs) / NS_PER_MS),
    majorFaults: Number(fields[MAJOR_FAULTS_FIELD]),
  };
}

/**
 * Returns a function that says what the main thread of a process has done since the last call. If
 * a member stands still, this shows whether it computed, got no processor or waited in the kernel.
 */
export function followMainThread(pid: number): () => string {
  let before = readSample(pid);
  return () => {
    let now: Sample;
    try {
      now = readSample(pid);
    } catch (error) {
      // The process has ended, which the trial reports by itself.
      return `cannot be read: ${errorText(error)}`;
    }
    const text = [
      `ran ${now.runningMs - before.runningMs} ms`,
      `waited ${now.runnableMs - before.runnableMs} ms for a processor`,
      `had ${now.majorFaults - before.majorFaults} major page faults`,
      `is in state ${now.state}${now.kernelFunction === "0" ? "" : ` in ${now.kernelFunction}`}`,
    ].join(", ");
    before = now;
    return text;
  };
}
