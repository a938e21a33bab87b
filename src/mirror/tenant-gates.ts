/**
 * A mirror reads the source's latest gates, while the keys of its copy may be older. If a tenant
 * was restored or moved in meanwhile, its gate is open again although the copy has only a part of
 * the new keys. The copy's gate must then be closed, because the source may be lost at any time.
 */
import { Buffer } from "node:buffer";
import type { KeyValue } from "../model/key-value.ts";
import { type Gate, NEVER_CLOSED } from "../model/keyspaces.ts";
import { compareBytes } from "../state-machine/bytes.ts";
import {
  authValueAt,
  gateKey,
  isTenantRow,
  secretOfTenantRow,
  sinceOfTenantRow,
} from "../state-machine/kv/auth/auth-rows.ts";
import { decodeGate } from "../state-machine/kv/rows/keyspace-rows.ts";

const GATE_KEY_START = gateKey("");

/** The copy's keys may be at any revision of the source from `from` to `through`. */
export interface Span {
  readonly from: number;
  readonly through: number;
}

/** Returns the gates in the stored rows of a cluster's users, by the prefixes of their tenants. */
export function tenantGatesIn(rows: readonly KeyValue[]): ReadonlyMap<string, Gate> {
  const gates = rows.filter(isTenantGate);
  return new Map(gates.map((row) => [prefixOf(row), decodeGate(row.value)]));
}

/** Returns the prefixes of the tenants whose history begins after a revision of the source. */
export function tenantsCreatedAfter(
  rows: readonly KeyValue[],
  revision: number,
): readonly string[] {
  return rows.filter((row) => isTenantRow(row) && sinceOfTenantRow(row) > revision).map(prefixOf);
}

/** Returns the source's rows of users, with the tenants and gates that fit the span of the keys. */
export function rowsDuring(
  span: Span,
  originals: readonly KeyValue[],
  copies: readonly KeyValue[],
): readonly KeyValue[] {
  const ahead = new Map(
    [...tenantGatesIn(originals)].filter(([, { historyFrom }]) => historyFrom > span.from),
  );
  if (ahead.size === 0) {
    return originals;
  }
  const copiedGates = tenantGatesIn(copies);
  const [secrets, copiedSecrets] = [secretsIn(originals), secretsIn(copies)];
  return originals.map((row) => {
    const gate = isTenantGate(row) || isTenantRow(row) ? ahead.get(prefixOf(row)) : undefined;
    if (gate === undefined) {
      return row;
    }
    // A tenant that was deleted and created again counts its attempts from the beginning.
    const isSameTenant = secrets.get(prefixOf(row)) === copiedSecrets.get(prefixOf(row));
    const copy = (isSameTenant ? copiedGates.get(prefixOf(row)) : undefined) ?? NEVER_CLOSED;
    const rewind = {
      revision: isTenantRow(row) ? span.from : Math.min(span.through, gate.historyFrom - 1),
      knownAttempt: () => attemptOfKeys(copy),
      unhiddenUntil: span.from,
    };
    return { key: row.key, value: authValueAt(row, rewind) };
  });
}

/** Returns an attempt that the source's gate had reached when it had the keys of the copy. */
function attemptOfKeys({ state, attempt, closedAt, historyFrom }: Gate): number {
  if (state !== "open") {
    // A closed copy may be in the middle of any earlier attempt.
    return 0;
  }
  // A copy is also open while its keys are from before the source's last closing. Its attempt then
  // counts that closing and perhaps the opening, and its history was set back to before them.
  return historyFrom > closedAt ? attempt : Math.max(0, attempt - 2);
}

function secretsIn(rows: readonly KeyValue[]): ReadonlyMap<string, number> {
  const tenants = rows.filter(isTenantRow);
  return new Map(tenants.map((row) => [prefixOf(row), secretOfTenantRow(row)]));
}

function isTenantGate({ key }: KeyValue): boolean {
  const { length } = GATE_KEY_START;
  return key.length > length && compareBytes(key.subarray(0, length), GATE_KEY_START) === 0;
}

function prefixOf({ key }: KeyValue): string {
  return Buffer.from(key.subarray(GATE_KEY_START.length)).toString();
}
