/** Counts the work that a lone client's puts and gets cause. */
import { parseArgs } from "node:util";
import { formatTable } from "../cluster/table.ts";
import { CALLS, Meter, ROLES } from "./meter.ts";

/** V8 needs about this many calls until it has optimized the code that serves them. */
const WARM_UP_CALLS = 6000;
const MEASURED_CALLS = 500;
const FUNCTIONS_SHOWN = 60;

const { values: options } = parseArgs({
  options: {
    program: { type: "string" },
    functions: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

await using meter = await Meter.start({
  program: options.program ?? null,
  runtimeFlags: [],
});
for (const call of CALLS) {
  console.error(`warming up with ${WARM_UP_CALLS} ${call}s`);
  await meter.read("metrics", call, WARM_UP_CALLS);
}
const rows: Record<string, Record<string, number>> = {};
// Promises are counted last, because V8 keeps them slow once a hook has been installed.
const instruments = options.functions
  ? (["functions"] as const)
  : (["bytes", "metrics", "promises"] as const);
for (const instrument of instruments) {
  for (const call of CALLS) {
    const reading = await meter.read(instrument, call, MEASURED_CALLS);
    for (const role of ROLES) {
      rows[`${call}, ${role}`] = { ...rows[`${call}, ${role}`], ...reading[role] };
    }
  }
}

if (options.json) {
  console.log(JSON.stringify(rows, null, 2));
} else if (options.functions) {
  for (const [title, totals] of Object.entries(rows)) {
    const largest = Object.entries(totals)
      .sort(([, left], [, right]) => right - left)
      .slice(0, FUNCTIONS_SHOWN)
      .map(([name, bytes]) => [name, bytes.toFixed(0)]);
    console.log(`${formatTable([[title, "bytes"], ...largest])}\n`);
  }
} else {
  const lines = Object.entries(rows).map(([title, { bytes = 0, turns, promises, messages }]) => [
    title,
    ...[bytes / 1000, turns, promises, messages].map((figure = 0) => figure.toFixed(1)),
  ]);
  const titles = ["for each call", "allocated kB", "turns", "awaited promises", "messages sent"];
  console.log(formatTable([titles, ...lines]));
}
