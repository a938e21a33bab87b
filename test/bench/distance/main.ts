/**
 * `npm run bench:distance -- [--round-trip-ms N] [--link-kb N] [--mb N] [--value-bytes N] [--json]`
 * measures each bulk transfer between real processes, first without a delay and then with one.
 * `--link-kb` limits the delayed link to that many kB/s.
 */
import { parseArgs } from "node:util";
import type { Distance } from "../../support/tcp-proxy.ts";
import { type Figures, Stage } from "./stage.ts";
import { measureTransfers } from "./transfers.ts";

const { values } = parseArgs({
  options: {
    "round-trip-ms": { type: "string", default: "80" },
    "link-kb": { type: "string" },
    mb: { type: "string", default: "64" },
    "value-bytes": { type: "string", default: "8192" },
    json: { type: "boolean", default: false },
  },
});

function integer(name: Exclude<keyof typeof values, "json">): number {
  if (!/^[1-9]\d*$/.test(values[name] ?? "")) {
    throw new Error(`--${name} must be a positive integer, found ${values[name]}`);
  }
  return Number(values[name]);
}

const workload = { bytes: integer("mb") * 1e6, valueBytes: integer("value-bytes") };
const distance: Distance = {
  roundTripMs: integer("round-trip-ms"),
  ...(values["link-kb"] === undefined ? {} : { bytesPerSecond: 1000 * integer("link-kb") }),
};

async function series(of: Distance): Promise<ReadonlyMap<string, Figures>> {
  const stage = await Stage.create(of, workload);
  const rows = new Map<string, Figures>();
  try {
    for await (const [transfer, figures] of measureTransfers(stage)) {
      rows.set(transfer, figures);
      process.stderr.write(`${of.roundTripMs} ms, ${transfer}: ${rate(figures)}\n`);
    }
  } finally {
    await stage.close();
  }
  return rows;
}

function rate({ megabytesPerSecond }: Figures): string {
  return `${megabytesPerSecond.toFixed(megabytesPerSecond < 1 ? 2 : 1)} MB/s`;
}

const near = await series({ roundTripMs: 0 });
const transfers = [...(await series(distance))].map(([transfer, delayed]) => ({
  transfer,
  undelayed: near.get(transfer)!,
  delayed,
}));
const table = [
  `| transfer | without delay | at ${distance.roundTripMs} ms | sender's memory | receiver's memory |`,
  "|---|---|---|---|---|",
  ...transfers.map(({ transfer, undelayed, delayed }) => {
    const memory = [delayed.senderMib, delayed.receiverMib].map((mib) => `${Math.round(mib)} MiB`);
    return `| ${[transfer, rate(undelayed), rate(delayed), ...memory].join(" | ")} |`;
  }),
];
const report = values.json
  ? JSON.stringify({ ...workload, ...distance, transfers })
  : table.join("\n");
process.stdout.write(`${report}\n`);
