/** Restores the tenant `inner0/` of a whole cluster again and again, one key at a time. */
import { Buffer } from "node:buffer";
import { RESTORE_PLAN } from "../../../../src/model/closure.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import {
  copied,
  declareTenant,
  NextEntries,
  rangeOfPrefix,
} from "../../../support/keyspace-commands.ts";
import type { KvDriver } from "../../../support/kv-driver.ts";
import type { Random } from "../../../support/random.ts";
import type { SimCluster } from "./cluster.ts";

const PREFIX = "inner0/";
const KEYS = ["a", "b", "c"];
/** No two values fit into one entry of a mirror. */
const VALUE_BYTES = 2500;

/** Returns the values of the keys that a restore writes. A missing key has the empty value. */
export function restoredValues({ machine }: KvDriver, prefix: string): readonly string[] {
  const found = machine.range({ ...KV_RANGE_DEFAULTS, ...rangeOfPrefix(prefix) });
  const values = found.kind === "rejected" ? [] : found.kvs.map(({ value }) => value);
  return KEYS.map((_, at) => Buffer.from(values[at] ?? []).toString());
}

/** Takes the next step of a restore, or may begin one. The caller must be within `serially`. */
export async function restoreStep(cluster: SimCluster, random: Random): Promise<void> {
  const { state } = cluster.kv.machine.auth;
  const gate = state.gateOf(PREFIX);
  const next = new NextEntries(cluster.kv, PREFIX);
  const value = `${gate.attempt}`.padEnd(VALUE_BYTES, ".");
  const key = KEYS[restoredValues(cluster.kv, PREFIX).findIndex((found) => found !== value)];
  if (!state.tenants.has(PREFIX)) {
    await cluster.apply(declareTenant(PREFIX, 7));
  } else if (gate.state === "open") {
    if (random.chance(25)) {
      await cluster.apply(next.close({ plan: RESTORE_PLAN }));
    }
  } else if (key === undefined) {
    await cluster.apply(next.open({ hidesHistory: true }));
  } else {
    // A tenant that moves in brings low create revisions along, which must not look like a fork.
    const fields = { createRevision: random.pick([0, 1]) };
    await cluster.apply(next.copy({ changes: [copied(0, key, value, fields)] }));
  }
}
