/** Small files that a member keeps beside its database. RocksDB ignores them. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "../../utils/durable-file.ts";
import { integerAt, listAt, textAt } from "../../utils/json.ts";

export interface SideFile {
  readonly dataDir: string;
  readonly clusterId: string;
  /** The file is `history-NAME.json`, and has a list of that name. */
  readonly name: "holds" | "times" | "recent";
}

function pathOf({ dataDir, name }: SideFile): string {
  return join(dataDir, `history-${name}.json`);
}

/**
 * Returns the stored items, with the age that they have now. The items of a cluster that was on
 * this volume before a restore or a recovery are left out.
 *
 * @throws if the file is damaged or cannot be read.
 */
export function readAged(
  file: SideFile,
  wallMs: number,
): { readonly item: unknown; readonly ageMs: number }[] {
  const path = pathOf(file);
  const stored: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : null;
  const sinceMs = Math.max(0, wallMs - (integerAt(stored, "writtenMs") ?? wallMs));
  const items = textAt(stored, "clusterId") === file.clusterId ? listAt(stored, file.name) : [];
  return items.map((item) => ({ item, ageMs: (integerAt(item, "ageMs") ?? 0) + sinceMs }));
}

export async function writeAged(
  file: SideFile,
  items: readonly { readonly ageMs: number }[],
  writtenMs: number,
): Promise<void> {
  const contents = { clusterId: file.clusterId, [file.name]: items, writtenMs };
  await writeDurably(pathOf(file), `${JSON.stringify(contents)}\n`);
}
