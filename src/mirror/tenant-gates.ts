/**
 * A mirror reads the source's latest gates, while the keys of its copy may be older. If a tenant
 * was restored or moved in meanwhile, its gate is open again although the copy has only a part of
 * the new keys. The copy's gate must then be closed, because the source may be lost at any time.
 */
import { Buffer } from "node:buffer";
import type { KeyValue } from "../model/key-value.ts";
import { type Gate, NEVER_CLOSED } from "../model/keyspaces.ts";
import { RESTORE_PLAN } from "../model/restore-gate.ts";
import { compareBytes } from "../state-machine/bytes.ts";
import { authValueAt, gateKey, isTenantRow } from "../state-machine/kv/auth/auth-rows.ts";
import { decodeGate, encodeGate } from "../state-machine/kv/rows/keyspace-rows.ts";

const GATE_KEY_START = gateKey("");
/** Closing a tenant and opening it again count as two attempts. */
const ATTEMPTS_OF_ONE_COPY = 2;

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
  return originals.map((row) => {
    const gate = isTenantGate(row) || isTenantRow(row) ? ahead.get(prefixOf(row)) : undefined;
    if (gate === undefined) {
      return row;
    }
    const copy = copiedGates.get(prefixOf(row)) ?? NEVER_CLOSED;
    const value = isTenantRow(row)
      ? authValueAt(row, { revision: span.from, knownAttempt: () => 0, unhiddenUntil: span.from })
      : encodeGate(gateDuring(span, gate, copy));
    return { key: row.key, value };
  });
}

function gateDuring({ from, through }: Span, gate: Gate, copy: Gate): Gate {
  // A gate only tells when it was last closed, so nothing is known about earlier copies.
  const isOnlyCopy = gate.state === "open" && gate.attempt - copy.attempt === ATTEMPTS_OF_ONE_COPY;
  if (copy.state === "open" && isOnlyCopy && through <= gate.closedAt) {
    return copy;
  }
  return {
    ...gate,
    state: "target",
    closedAt: Math.min(gate.closedAt, copy.state === "open" ? from : copy.closedAt),
    historyFrom: copy.historyFrom,
    plan: gate.plan.startsWith(RESTORE_PLAN) ? gate.plan : `${RESTORE_PLAN}${gate.plan}`,
  };
}

function isTenantGate({ key }: KeyValue): boolean {
  const { length } = GATE_KEY_START;
  return key.length > length && compareBytes(key.subarray(0, length), GATE_KEY_START) === 0;
}

function prefixOf({ key }: KeyValue): string {
  return Buffer.from(key.subarray(GATE_KEY_START.length)).toString();
}
