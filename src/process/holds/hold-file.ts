/** Keeps a member's holds on its volume. RocksDB and older releases ignore the file. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { toSharedHold } from "../../api/holds/hold-messages.ts";
import type { SharedHold } from "../../model/history-holds.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { integerAt, listAt, textAt } from "../../utils/json.ts";

const FILE_NAME = "history-holds.json";

export interface HoldPlace {
  readonly dataDir: string;
  readonly clusterId: string;
}

/**
 * Returns the stored holds, aged by the time since they were written. The holds of a cluster that
 * was on this volume before a restore or a recovery are left out.
 *
 * @throws if the file is damaged or cannot be read.
 */
export function readHolds({ dataDir, clusterId }: HoldPlace, wallMs: number): SharedHold[] {
  const path = join(dataDir, FILE_NAME);
  const file: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : null;
  const sinceMs = Math.max(0, wallMs - (integerAt(file, "writtenMs") ?? 0));
  return (textAt(file, "clusterId") === clusterId ? listAt(file, "holds") : []).map((hold) =>
    toSharedHold({
      name: textAt(hold, "name"),
      host: textAt(hold, "host"),
      revisions: listAt(hold, "revisions").map(Number),
      version: integerAt(hold, "version"),
      ageMs: (integerAt(hold, "ageMs") ?? 0) + sinceMs,
    }),
  );
}

export async function writeHolds(
  { dataDir, clusterId }: HoldPlace,
  contents: { readonly holds: readonly SharedHold[]; readonly writtenMs: number },
): Promise<void> {
  await writeDurably(join(dataDir, FILE_NAME), `${JSON.stringify({ clusterId, ...contents })}\n`);
}
