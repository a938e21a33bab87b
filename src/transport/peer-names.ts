import { type LookupAddress, lookup as lookUpName } from "node:dns";
import type { LookupFunction } from "node:net";
import type { Clock } from "../utils/clock.ts";

/** How long a connection waits for DNS before it falls back to the peer's last known IP address. */
const PATIENCE_MS = 250;
/**
 * If DNS responds after a connection attempt has stopped waiting for it, the result is kept this
 * long for the next attempt. This is longer than the pause between two attempts. An older result
 * may point to an address that the peer's pod no longer has.
 */
const LATE_MAX_MS = 10_000;

export type FoundAddresses = readonly LookupAddress[];

/**
 * Asks the system for the addresses of a name, which may take a minute while DNS is down. With an
 * error, Node.js passes no addresses at all, although its declarations promise an array.
 */
export type NameLookup = (
  name: string,
  found: (error: NodeJS.ErrnoException | null, addresses?: FoundAddresses) => void,
) => void;

interface PendingLookup {
  readonly isWanted: () => boolean;
  readonly done: (error: NodeJS.ErrnoException | null, addresses: FoundAddresses) => void;
}

export interface PeerNamesDependencies {
  readonly clock: Pick<Clock, "now" | "after">;
  /** Resolves a host name. The default is the system's resolver. */
  readonly lookup?: NameLookup;
}

/**
 * Resolves the host names of peers, one name at a time. The system's resolver blocks a thread for
 * as long as DNS does not respond. Node.js has only four such threads, which the database needs
 * too, so a few unanswered lookups would stop every write of this node.
 */
export class PeerNames {
  readonly #clock: Pick<Clock, "now" | "after">;
  readonly #lookup: NameLookup;
  /** The pending lookups by host name, in the order in which the names will be resolved. */
  readonly #waiting = new Map<string, PendingLookup[]>();
  /**
   * DNS results that arrived after their connection had stopped waiting. The next connection to
   * that name uses them.
   */
  readonly #late = new Map<string, { readonly addresses: FoundAddresses; readonly atMs: number }>();
  #isBusy = false;

  constructor(dependencies: PeerNamesDependencies) {
    this.#clock = dependencies.clock;
    this.#lookup = dependencies.lookup ?? ((name, found) => lookUpName(name, { all: true }, found));
  }

  /**
   * Returns the DNS lookup function for one connection. `lastHost` is the IP address at which the
   * peer was found before, which is used while the name does not resolve. `isWanted` returns false
   * once the connection is given up.
   */
  lookupFor(options: {
    readonly lastHost: string | null;
    readonly isWanted: () => boolean;
  }): LookupFunction {
    return (name, { all }, callback) => {
      this.#find(name, options, (error, addresses) => {
        const [first] = addresses;
        if (error !== null || first === undefined) {
          callback(error ?? new Error(`${name} has no address`), []);
        } else if (all === true) {
          callback(null, [...addresses]);
        } else {
          callback(null, first.address, first.family);
        }
      });
    };
  }

  #find(
    name: string,
    options: { readonly lastHost: string | null; readonly isWanted: () => boolean },
    done: PendingLookup["done"],
  ): void {
    const late = this.#late.get(name);
    this.#late.delete(name);
    if (late !== undefined && this.#clock.now() - late.atMs < LATE_MAX_MS) {
      setImmediate(() => done(null, late.addresses));
      return;
    }
    const { lastHost } = options;
    let isDone = false;
    const finish: PendingLookup["done"] = (error, addresses) => {
      isDone = true;
      patience?.[Symbol.dispose]();
      done(error, addresses);
    };
    const last: FoundAddresses =
      lastHost === null ? [] : [{ address: lastHost, family: lastHost.includes(":") ? 6 : 4 }];
    const patience =
      lastHost === null ? null : this.#clock.after(PATIENCE_MS, () => finish(null, last));
    const waiter: PendingLookup = {
      isWanted: () => !isDone && options.isWanted(),
      done: (error, addresses) =>
        error === null || lastHost === null ? finish(error, addresses) : finish(null, last),
    };
    const others = (this.#waiting.get(name) ?? []).filter(({ isWanted }) => isWanted());
    this.#waiting.set(name, [...others, waiter]);
    this.#lookUpNext();
  }

  #lookUpNext(): void {
    if (this.#isBusy) {
      return;
    }
    for (const [name, waiters] of this.#waiting) {
      if (waiters.some(({ isWanted }) => isWanted())) {
        this.#isBusy = true;
        this.#lookup(name, (error, addresses = []) => this.#found(name, error, addresses));
        return;
      }
      this.#waiting.delete(name);
    }
  }

  #found(name: string, error: NodeJS.ErrnoException | null, addresses: FoundAddresses): void {
    this.#isBusy = false;
    const wanted = (this.#waiting.get(name) ?? []).filter(({ isWanted }) => isWanted());
    this.#waiting.delete(name);
    if (wanted.length === 0 && error === null) {
      this.#late.set(name, { addresses, atMs: this.#clock.now() });
    }
    for (const { done } of wanted) {
      done(error, addresses);
    }
    this.#lookUpNext();
  }
}
