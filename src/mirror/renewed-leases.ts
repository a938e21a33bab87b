/**
 * A fenced etcd still renews leases, so a client that stays connected to it believes that it holds
 * its locks. If the copies of these leases expired, the target would give the locks to others.
 */
import type { Int64 } from "../utils/bytes.ts";
import type { EtcdPort, MirrorClock, Source, Target } from "./ports.ts";

const CALLS_AT_ONCE = 256;
/** A round is short, because the fence is not checked meanwhile. */
const LEASES_A_ROUND = 4096;
/** Each lease is looked at this often within its time to live. */
const LOOKS_A_LIFE = 3;

interface Parts {
  readonly source: Pick<Source, "leaseIds">;
  readonly etcd: Pick<EtcdPort, "leaseTimes">;
  readonly target: Pick<Target, "renewLease">;
  readonly clock: Pick<MirrorClock, "now">;
  /** The target's leases started with their full time to live after this time. */
  readonly openedAtMs: number;
}

/** Repeats at the target the renewals that clients still make at the fenced etcd. */
export class RenewedLeases {
  readonly #parts: Parts;
  readonly #watched = new Map<Int64, { readonly renewedMs: number; readonly dueMs: number }>();
  /** The leases that have not been looked at yet. A fenced etcd grants no new ones. */
  #unseen: Int64[] | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async renewDue(): Promise<void> {
    const { source, clock } = this.#parts;
    this.#unseen ??= [...(await source.leaseIds())];
    const nowMs = clock.now();
    const due = [...this.#watched]
      .filter(([, { dueMs }]) => dueMs <= nowMs)
      .toSorted(([, left], [, right]) => left.dueMs - right.dueMs)
      .slice(0, LEASES_A_ROUND)
      .map(([id]) => id);
    const ids = [...due, ...this.#unseen.splice(0, LEASES_A_ROUND)];
    for (let at = 0; at < ids.length; at += CALLS_AT_ONCE) {
      await Promise.all(ids.slice(at, at + CALLS_AT_ONCE).map((id) => this.#look(id)));
    }
  }

  async #look(id: Int64): Promise<void> {
    const { etcd, target, clock, openedAtMs } = this.#parts;
    const nowMs = clock.now();
    const { grantedMs, leftMs } = await etcd.leaseTimes(id);
    const renewedMs = this.#watched.get(id)?.renewedMs ?? openedAtMs;
    const outlivesCopy = nowMs + leftMs > renewedMs + grantedMs;
    if (leftMs < 0 || (outlivesCopy && !(await target.renewLease(id)))) {
      this.#watched.delete(id);
    } else {
      const dueMs = nowMs + grantedMs / LOOKS_A_LIFE;
      this.#watched.set(id, { renewedMs: outlivesCopy ? nowMs : renewedMs, dueMs });
    }
  }
}
