import type { LookupFunction } from "node:net";
import { type Clock, SystemClock } from "../utils/clock.ts";
import { type FoundAddresses, type NameResolver, SYSTEM_RESOLVER } from "./system-resolver.ts";

/**
 * After this time, DNS counts as slow. A connection then falls back to the peer's last known IP
 * address, and a name that still waits for a thread is probed.
 */
const PATIENCE_MS = 250;
/**
 * If a connection attempt has stopped waiting for DNS, its place in the queue and a late result are
 * kept this long for the next attempt. This is longer than the pause between two attempts. An older
 * result may point to an address that belongs to another pod.
 */
const KEPT_MS = 10_000;

interface Waiter {
  /** Returns false once the connection is given up. */
  readonly isWanted: () => boolean;
  readonly done: (error: NodeJS.ErrnoException | null, addresses: FoundAddresses) => void;
}

interface PendingName {
  /** A name is `responsive` if it still waits for a thread, and its probe has succeeded. */
  state: "queued" | "responsive" | "running";
  waiters: readonly Waiter[];
  askedAtMs: number;
}

interface ConnectionAttempt extends Pick<Waiter, "isWanted"> {
  /** The IP address at which the peer was found before. It is used while the name fails. */
  readonly lastHost: string | null;
  /** The IP addresses that are tried last, in this order. */
  readonly failedHosts?: readonly string[] | undefined;
}

export interface PeerNamesDependencies {
  readonly clock: Pick<Clock, "now" | "after">;
  readonly resolver: NameResolver;
}

/**
 * Resolves the host names of peers, so that names for which DNS is silent do not delay the others.
 * A lookup blocks a thread until DNS responds, and by default only two can run at once. So each
 * name has at most one lookup, and one thread is reserved for names whose probe has succeeded.
 */
export class PeerNames {
  readonly #clock: PeerNamesDependencies["clock"];
  readonly #resolver: NameResolver;
  /** The names in the order in which they were first asked for. */
  readonly #pending = new Map<string, PendingName>();
  /** The latest results that no connection attempt has used yet. */
  readonly #late = new Map<string, { readonly addresses: FoundAddresses; readonly atMs: number }>();
  readonly #freeThreads: { common: number; reserved: number };

  constructor({ clock, resolver }: PeerNamesDependencies) {
    this.#clock = clock;
    this.#resolver = resolver;
    this.#freeThreads = { common: Math.max(1, resolver.lookupsMax - 1), reserved: 1 };
  }

  /** Returns the lookup function for one attempt to open a stream to a peer. */
  lookupFor(attempt: ConnectionAttempt): LookupFunction {
    const { failedHosts = [] } = attempt;
    return (name, { all }, callback) => {
      this.#findOrFallBack(name, attempt, (error, found) => {
        const addresses = found.toSorted(
          (one, other) => failedHosts.indexOf(one.address) - failedHosts.indexOf(other.address),
        );
        const [first] = addresses;
        if (error !== null || first === undefined) {
          callback(error ?? new Error(`${name} has no address`), []);
        } else if (all === true) {
          callback(null, addresses);
        } else {
          callback(null, first.address, first.family);
        }
      });
    };
  }

  /** Looks up a name, or joins the lookup that is pending for it. */
  find(name: string, waiter: Waiter): void {
    const known = this.#pending.get(name);
    const pending = known ?? { state: "queued", waiters: [], askedAtMs: 0 };
    pending.waiters = [...pending.waiters.filter(({ isWanted }) => isWanted()), waiter];
    pending.askedAtMs = this.#clock.now();
    if (known === undefined) {
      this.#pending.set(name, pending);
      this.#startLookups();
      this.#probeWhileQueued(name, pending);
    }
  }

  #findOrFallBack(name: string, attempt: ConnectionAttempt, done: Waiter["done"]): void {
    const late = this.#late.get(name);
    this.#late.delete(name);
    if (late !== undefined && this.#clock.now() - late.atMs < KEPT_MS) {
      setImmediate(() => done(null, late.addresses));
      return;
    }
    const { lastHost } = attempt;
    let isDone = false;
    const finish: Waiter["done"] = (error, addresses) => {
      isDone = true;
      patience?.[Symbol.dispose]();
      done(error, addresses);
    };
    const last: FoundAddresses =
      lastHost === null ? [] : [{ address: lastHost, family: lastHost.includes(":") ? 6 : 4 }];
    const patience =
      lastHost === null ? null : this.#clock.after(PATIENCE_MS, () => finish(null, last));
    this.find(name, {
      isWanted: () => !isDone && attempt.isWanted(),
      done: (error, addresses) => {
        this.#late.delete(name);
        return error === null || lastHost === null ? finish(error, addresses) : finish(null, last);
      },
    });
  }

  #probeWhileQueued(name: string, pending: PendingName): void {
    const isQueued = (): boolean =>
      pending.state === "queued" && this.#pending.get(name) === pending;
    const probe = async (): Promise<void> => {
      if (isQueued() && (await this.#resolver.probe(name)) && isQueued()) {
        pending.state = "responsive";
      }
      this.#startLookups();
      this.#probeWhileQueued(name, pending);
    };
    if (isQueued()) {
      this.#clock.after(PATIENCE_MS, () => void probe());
    }
  }

  #startLookups(): void {
    const free = this.#freeThreads;
    for (const [name, pending] of this.#pending) {
      if (pending.state === "running") {
        continue;
      }
      const thread = pending.state === "responsive" && free.reserved > 0 ? "reserved" : "common";
      const isRecent = this.#clock.now() - pending.askedAtMs < KEPT_MS;
      if (!isRecent && !pending.waiters.some(({ isWanted }) => isWanted())) {
        this.#pending.delete(name);
      } else if (free[thread] > 0) {
        free[thread] -= 1;
        pending.state = "running";
        this.#resolver.lookup(name, (error, addresses = []) => {
          free[thread] += 1;
          this.#found(name, error, addresses);
        });
      }
    }
  }

  #found(name: string, error: NodeJS.ErrnoException | null, addresses: FoundAddresses): void {
    const waiters = this.#pending.get(name)?.waiters ?? [];
    this.#pending.delete(name);
    if (error === null) {
      this.#late.set(name, { addresses, atMs: this.#clock.now() });
    }
    for (const { done } of waiters.filter(({ isWanted }) => isWanted())) {
      done(error, addresses);
    }
    this.#startLookups();
  }
}

/** The threads belong to the process, so all of its members and their calls share one queue. */
export const PEER_NAMES: PeerNames = new PeerNames({
  clock: new SystemClock(),
  resolver: SYSTEM_RESOLVER,
});
