/**
 * A keyspace can be closed for several reasons at once. It is open only when none is left, and
 * ending one reason never ends another. This file alone knows how a gate stores them.
 */
import { integerAt, parseJson, textAt } from "../utils/json.ts";
import type { CloseKeyspace, Gate, OpenKeyspace } from "./keyspaces.ts";

/**
 * - `foreign`: The keys may be those of another tenant with this name, because its namespace was
 *   created again, or because a restore in place has brought them back.
 * - `fenced`: The clients have moved to another copy.
 * - `copying`: A mirror is filling the keyspace, or `reopen --discard` is emptying it.
 * - `incomplete`: A tenant restore is unfinished, or a backup has only a part of a copy.
 * - `suspended`: The cluster's owner keeps the tenant out.
 *
 * `raftctl reopen` ends them in this order, one at a time.
 */
export const CLOSED_REASONS = ["foreign", "fenced", "copying", "incomplete", "suspended"] as const;

export type ClosedReason = (typeof CLOSED_REASONS)[number];

/** Says which mirror has fenced a keyspace. */
export interface FenceRecord {
  readonly name: string;
  readonly mark: number;
  readonly fence: number;
  /** The keyspace to which the clients move. Mirrors before 0.7.0 do not record it. */
  readonly target?: { readonly clusterId: number; readonly space: string } | undefined;
}

export interface Closure {
  /** The reasons in the order of `CLOSED_REASONS`. An open keyspace has none. */
  readonly reasons: readonly ClosedReason[];
  /** Null unless a mirror has fenced the keyspace. */
  readonly fence: FenceRecord | null;
  /** The tenant's identity if a restore has given it the secret of another tenant, or else null. */
  readonly identity: string | null;
  /** The plan of the last mirror into the keyspace, or the note of another program. */
  readonly plan: string;
}

type StoredClosure = Pick<Gate, "state" | "plan">;

/*
 * Each reason wraps the gate's plan. The suspension is the innermost reason, so that a release that
 * sees only the outermost one never ends another reason with it.
 */
export const RESTORE_PLAN = "tenant restore";
const PREFIXES = [
  ["incomplete", RESTORE_PLAN],
  ["foreign", "foreign keys"],
  ["suspended", "suspension"],
] as const;
const IDENTITY = /^identity ([\da-f]+);/;
/** Marks a gate that is open only between the two entries of `entriesFor`. */
const STAYS_CLOSED = "stays closed";

/** Returns every reason for which a keyspace is closed. Members, restores and mirrors use it. */
export function closureOf(gate: StoredClosure): Closure {
  const found = unwrapped(gate.plan);
  if (isOpen(gate)) {
    return { ...found, reasons: [], fence: null };
  }
  if (gate.state === "target") {
    return withReason(found, "copying", !found.reasons.includes("incomplete"));
  }
  const complete = withReason(found, "incomplete", false);
  return complete.reasons.length === 0 ? withReason(complete, "fenced", true) : complete;
}

/** Returns true if `closureOf` finds no reason. It is cheap enough for every call of a client. */
export function isOpen({ state, plan }: StoredClosure): boolean {
  return state === "open" && !plan.startsWith(STAYS_CLOSED);
}

export function isClosedFor(gate: StoredClosure, reason: ClosedReason): boolean {
  return !isOpen(gate) && closureOf(gate).reasons.includes(reason);
}

/** Adds or ends one reason, and keeps all others. */
export function withReason(closure: Closure, reason: ClosedReason, holds: boolean): Closure {
  const reasons = CLOSED_REASONS.filter((one) =>
    one === reason ? holds : closure.reasons.includes(one),
  );
  return { ...closure, reasons, fence: reasons.includes("fenced") ? closure.fence : null };
}

/** Returns true for the reasons that only the owner ends, whatever happens to the keys. */
export function isOwnersReason(reason: ClosedReason): reason is "foreign" | "suspended" {
  return reason === "foreign" || reason === "suspended";
}

/** Returns the fields of a gate from which `closureOf` reads this closure. */
export function storedClosure({ reasons, fence, identity, plan }: Closure): StoredClosure {
  const [restore, ...owners] = PREFIXES.map(([reason, text]) =>
    reasons.includes(reason) ? text : "",
  );
  const before = `${owners.join("")}${identity === null ? "" : `identity ${identity};`}${plan}`;
  const needsRecord = reasons.includes("fenced") && (fence !== null || reasons.length > 1);
  const text = needsRecord ? JSON.stringify({ kind: "fence", ...fence, before }) : before;
  if (reasons.includes("copying") || reasons.includes("incomplete")) {
    return { state: "target", plan: `${restore}${text}` };
  }
  return { state: reasons.length === 0 ? "open" : "fenced", plan: text };
}

/** The keyspace, and what the sender of an entry has last seen of it. */
export type GatePosition = Pick<OpenKeyspace, "space" | "attempt" | "step"> & Pick<Gate, "state">;

export type EntryOptions = Partial<
  Pick<OpenKeyspace, "revision" | "hidesHistory"> & Pick<CloseKeyspace, "copiesUsers">
>;

/**
 * Returns the log entries that give a keyspace this closure. The first one makes the change.
 *
 * Only an entry that opens a keyspace can end a copy. If other reasons remain, that entry records
 * them, so that the tenant's calls are still refused. A second entry then stops its leases again.
 * That entry may be dropped if it is outdated, because every later change does the same.
 */
export function entriesFor(
  { space, attempt, step, state: present }: GatePosition,
  closure: Closure,
  { revision = 0, hidesHistory = false, copiesUsers = false }: EntryOptions = {},
): readonly [CloseKeyspace | OpenKeyspace, CloseKeyspace?] {
  const { state, plan } = storedClosure(closure);
  const open = { type: "openSpace", space, attempt, step, revision, hidesHistory, plan } as const;
  if (state === "open") {
    return [open];
  }
  const close = { type: "closeSpace", space, attempt, state, copiesUsers, plan } as const;
  return present === "target" && state === "fenced"
    ? [
        { ...open, plan: `${STAYS_CLOSED}${plan}` },
        { ...close, attempt: attempt + 1 },
      ]
    : [close];
}

/** Accepts the wrappers in any order, because plans stored before 0.7.0 have no fixed order. */
function unwrapped(plan: string): Closure {
  const prefix = PREFIXES.find(([, text]) => plan.startsWith(text));
  if (prefix !== undefined) {
    return withReason(unwrapped(plan.slice(prefix[1].length)), prefix[0], true);
  }
  if (plan.startsWith(STAYS_CLOSED)) {
    return unwrapped(plan.slice(STAYS_CLOSED.length));
  }
  const [text, identity] = IDENTITY.exec(plan) ?? [];
  if (text !== undefined && identity !== undefined) {
    return { ...unwrapped(plan.slice(text.length)), identity };
  }
  const record = plan.includes('"fence"') ? parseJson(plan) : null;
  if (textAt(record, "kind") !== "fence") {
    return { reasons: [], fence: null, identity: null, plan };
  }
  const before = unwrapped(textAt(record, "before") ?? "");
  return { ...withReason(before, "fenced", true), fence: fenceIn(record) };
}

function fenceIn(record: unknown): FenceRecord | null {
  const name = textAt(record, "name");
  const [mark, fence] = [integerAt(record, "mark"), integerAt(record, "fence")];
  if (name === null || mark === null || fence === null) {
    return null;
  }
  const clusterId = integerAt(record, "target", "clusterId");
  const space = textAt(record, "target", "space");
  const target = clusterId === null || space === null ? {} : { target: { clusterId, space } };
  return { name, mark, fence, ...target };
}
