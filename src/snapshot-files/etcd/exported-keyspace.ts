/**
 * etcd's format has no tenants, so an export says in its `meta` bucket whose keys it has. etcd
 * ignores that entry but keeps it, so it only counts while the file has the same revision.
 */
import { integerAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import type { SavedKeyspace } from "../file-fit.ts";
import type { Snapshot } from "../snapshot.ts";
import type { BboltFile } from "./bbolt-file.ts";
import type { BboltEntry } from "./bbolt-format.ts";

const KEY = "raftclusterKeyspace";

export function keyspaceEntries(keyspace: SavedKeyspace, revision: number): readonly BboltEntry[] {
  const value = Buffer.from(JSON.stringify({ ...keyspace, revision }));
  return keyspace.tenant === undefined && keyspace.hasTenants !== true
    ? []
    : [{ key: Buffer.from(KEY), value }];
}

export async function readKeyspace(
  file: BboltFile,
  revision: number,
): Promise<Pick<Snapshot, "tenant" | "tenantIdentity" | "hasTenants">> {
  const found = parseJson(String(await file.get("meta", KEY)));
  const tenant = textAt(found, "tenant");
  if (integerAt(found, "revision") !== revision) {
    return {};
  }
  return tenant === null
    ? { hasTenants: valueAt(found, "hasTenants") === true }
    : { tenant, tenantIdentity: textAt(found, "tenantIdentity") ?? undefined };
}
