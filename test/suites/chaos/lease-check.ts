import { assertNever } from "../../../src/utils/assert.ts";

/** What its client saw of one lease, in this order. Times are of the client's clock. */
export type LeaseRecord =
  /** Granted or kept alive: from when this was asked, the lease has its time again. */
  | { readonly kind: "renewed"; readonly sentMs: number; readonly ttlMs: number }
  /** Asked for, and nobody knows whether it came to pass; also a grant. */
  | { readonly kind: "mayBeRenewed"; readonly answeredMs: number; readonly ttlMs: number }
  /** All its keys were put, at this revision. */
  | { readonly kind: "keysPut"; readonly revision: number }
  /** The client has asked for its end. */
  | { readonly kind: "revoked" }
  | { readonly kind: "alive"; readonly sentMs: number; readonly revision: number }
  | { readonly kind: "gone"; readonly answeredMs: number; readonly revision: number }
  /** A linearizable read of its keys. */
  | {
      readonly kind: "keysRead";
      readonly found: number;
      readonly answeredMs: number;
      readonly revision: number;
    };

export interface LeaseHistory {
  readonly id: number;
  /** How many keys are put with it, all at once. */
  readonly keys: number;
  readonly records: readonly LeaseRecord[];
}

export interface LeaseRules {
  /**
   * Since when nothing disturbs the cluster. Each change of leader gives the leases their time
   * again.
   */
  readonly calmSinceMs: number;
  /** How much later than its time a lease may end in a calm cluster. */
  readonly lateMsMax: number;
}

/** What contradicts what, with the revisions; null: every lease lived as long as it should. */
export function checkLeases(histories: readonly LeaseHistory[], rules: LeaseRules): string | null {
  for (const history of histories) {
    const lease = new LeaseFollower(history, rules);
    for (const record of history.records) {
      const wrong = lease.read(record);
      if (wrong !== null) {
        return `lease ${history.id} ${wrong}`;
      }
    }
  }
  return null;
}

class LeaseFollower {
  readonly #history: LeaseHistory;
  readonly #rules: LeaseRules;
  #renewal: { readonly sentMs: number; readonly ttlMs: number } = { sentMs: -Infinity, ttlMs: 0 };
  /** No later than this its time is over, in a calm cluster. */
  #overMs = -Infinity;
  #keysRevision: number | null = null;
  #isRevoked = false;
  #goneRevision: number | null = null;
  #keysGoneRevision: number | null = null;

  constructor(history: LeaseHistory, rules: LeaseRules) {
    this.#history = history;
    this.#rules = rules;
  }

  read(record: LeaseRecord): string | null {
    switch (record.kind) {
      case "renewed":
        return this.#renewed(record);
      case "mayBeRenewed":
        this.#mayLast(record.answeredMs, record.ttlMs);
        return null;
      case "keysPut":
        this.#keysRevision = record.revision;
        return this.#lives(`took keys at revision ${record.revision}`);
      case "revoked":
        this.#isRevoked = true;
        return null;
      case "alive":
        return this.#alive(record);
      case "gone":
        this.#goneRevision ??= record.revision;
        return this.#ends(record, "was gone");
      case "keysRead":
        return this.#keysRead(record);
      default:
        return assertNever(record);
    }
  }

  #renewed({ sentMs, ttlMs }: LeaseRecord & { readonly kind: "renewed" }): string | null {
    if (sentMs + ttlMs > this.#renewal.sentMs + this.#renewal.ttlMs) {
      this.#renewal = { sentMs, ttlMs };
    }
    // Until its answer came, which was before the next record.
    this.#mayLast(sentMs, ttlMs);
    return this.#lives("was renewed");
  }

  #mayLast(fromMs: number, ttlMs: number): void {
    this.#overMs = Math.max(this.#overMs, fromMs + ttlMs);
  }

  #alive({ sentMs, revision }: LeaseRecord & { readonly kind: "alive" }): string | null {
    const { calmSinceMs, lateMsMax } = this.#rules;
    const lateMs = sentMs - Math.max(this.#overMs, calmSinceMs);
    return lateMs > lateMsMax
      ? `lives for ever: at revision ${revision} it is still there, ${seconds(lateMs)} after its time was over and all faults, too`
      : this.#lives(`was alive at revision ${revision}`);
  }

  #keysRead(record: LeaseRecord & { readonly kind: "keysRead" }): string | null {
    const { found, revision } = record;
    const { keys } = this.#history;
    if (found !== 0 && found !== keys) {
      return `has ${found} of its ${keys} keys at revision ${revision}: they were put at once, and must go at once`;
    }
    if (found > 0) {
      return this.#lives(`had its keys at revision ${revision}`);
    }
    if (this.#keysRevision === null) {
      return null;
    }
    this.#keysGoneRevision ??= revision;
    return this.#ends(record, `had lost the keys of revision ${this.#keysRevision}`);
  }

  /** The lease, or what belongs to it, was seen: then it cannot have been gone before. */
  #lives(what: string): string | null {
    if (this.#goneRevision !== null) {
      return `was gone at revision ${this.#goneRevision}, and afterwards it ${what}`;
    }
    return this.#keysGoneRevision === null
      ? null
      : `had lost its keys at revision ${this.#keysGoneRevision}, and afterwards it ${what}`;
  }

  #ends(
    { answeredMs, revision }: { readonly answeredMs: number; readonly revision: number },
    what: string,
  ): string | null {
    const { sentMs, ttlMs } = this.#renewal;
    const earlyMs = sentMs + ttlMs - answeredMs;
    return this.#isRevoked || earlyMs <= 0
      ? null
      : `ended early: it ${what} at revision ${revision}, ${seconds(answeredMs - sentMs)} after a renewal for ${seconds(ttlMs)}`;
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}
