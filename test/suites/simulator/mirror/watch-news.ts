import type { WatchNews } from "../../../../src/mirror/ports.ts";
import { fromByteString } from "../../../../src/state-machine/bytes.ts";
import { decodeRecord } from "../../../../src/state-machine/kv/rows/stored-record.ts";
import type { SimKeyspace } from "./keyspace.ts";
import type { World } from "./world.ts";

/** etcd reports a put that its own transaction deletes again, but the store does not keep it. */
const UNDONE_PUT = { createRevision: 1, version: 1, lease: 0, value: new Uint8Array(0) };

/** Returns the next response of a watch that has reached the revision `from`. */
export function newsFrom(world: World, keyspace: SimKeyspace, from: number): WatchNews {
  const { machine } = keyspace.cluster.kv;
  return machine.readChanges((reader) => {
    if (from < Math.max(reader.firstRevision, keyspace.gate.historyFrom)) {
      return { kind: "lost", why: `revision ${from} is compacted` };
    }
    const settled = machine.settledRevision();
    const last = world.random.chance(30) ? Math.min(settled, from) : settled;
    if (last < from) {
      return { kind: "changes", changes: [], through: from - 1 };
    }
    // Some releases of etcd lose the events of a revision.
    const lost = keyspace.kind === "etcd" && world.hasFault(1) ? from : 0;
    const page = reader.read({
      from: { revision: from, sub: 0 },
      end: { revision: last + 1, sub: 0 },
    });
    const changes = page.changes
      .filter(
        ({ key, revision }) => revision !== lost && key.startsWith(keyspace.name + keyspace.prefix),
      )
      .map((change) => {
        const found = reader.records(change);
        const record = found === null ? UNDONE_PUT : found.record && decodeRecord(found.record);
        return keyspace.changeOf(change.revision, fromByteString(change.key), record);
      });
    return { kind: "changes", changes, through: page.next.revision - 1 };
  }, !keyspace.cluster.isEtcd);
}
