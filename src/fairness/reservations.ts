import { NumberMap } from "../utils/number-map.ts";
import { isLimited, type Party } from "./party.ts";

/** Ends whatever uses a reservation, for example by closing a connection. `sentence` says why. */
export type Evict = (sentence: string) => void;

/** A part of a `FairBudget` that one party uses until it calls `release`. */
export interface Reservation {
  readonly party: Party;
  readonly amount: number;
  /** True if a call waits because the budget is full, or because this party's share is used up. */
  readonly isWanted: boolean;
  /**
   * Sets the amount that is really in use. This never waits and may exceed the budget, which then
   * delays others. It has no effect after `release`.
   */
  resize(amount: number): void;
  /** Returns the amount to the budget. Calling it again has no effect. */
  release(): void;
  /**
   * Allows the budget to take this reservation back for a party that holds less, or forbids that
   * again if `evict` is null. The budget releases the reservation and then calls `evict`. Only the
   * reservations of users and guests are ever evicted, beginning with the one that has been
   * evictable for longest.
   */
  setEvictable(evict: Evict | null): void;
}

/** What one party holds of a budget. It exists only while the party has a reservation. */
class Account {
  readonly party: Party;
  amount = 0;
  reservations = 0;
  /** The party's evictable reservations, oldest first, or null if it has never had one. */
  evictable: NumberMap<OpenReservation> | null = null;

  constructor(party: Party) {
    this.party = party;
  }
}

/** Keeps the accounts of one budget: how much each party holds, and what can be taken back. */
export class Reservations {
  total = 0;
  readonly accounts: NumberMap<Account> = new NumberMap();
  /** The accounts that have an evictable reservation. */
  readonly evictable: NumberMap<Account> = new NumberMap();
  /** Is called after the amount that a party holds has changed by `amount`. */
  readonly changed: (party: Party, amount: number) => void;
  /** Returns true if a call is waiting for what the party holds. */
  readonly isWanted: (party: Party) => boolean;

  constructor({ changed, isWanted }: Pick<Reservations, "changed" | "isWanted">) {
    this.isWanted = isWanted;
    this.changed = changed;
  }

  amountOf(party: Party): number {
    return this.accounts.get(party.id)?.amount ?? 0;
  }

  open(party: Party, amount: number): Reservation {
    let account = this.accounts.get(party.id);
    if (account === undefined) {
      account = new Account(party);
      this.accounts.set(party.id, account);
    }
    account.reservations += 1;
    const reservation = new OpenReservation(this, account);
    reservation.resize(amount);
    return reservation;
  }

  /**
   * Evicts one reservation of the party that holds the most, provided that this is more than
   * `above`. Returns false if there is no such reservation.
   */
  evictLargest(above: number, sentenceOf: (party: Party, amount: number) => string): boolean {
    let largest: Account | null = null;
    for (const account of this.evictable.values()) {
      if (account.amount > (largest?.amount ?? above)) {
        largest = account;
      }
    }
    const reservation = largest?.evictable?.first();
    if (largest === null || reservation === undefined) {
      return false;
    }
    reservation.evict(sentenceOf(largest.party, largest.amount));
    return true;
  }
}

class OpenReservation implements Reservation {
  amount = 0;
  readonly #reservations: Reservations;
  readonly #account: Account;
  #isReleased = false;
  #evict: Evict | null = null;
  /** This reservation's key among the account's evictable reservations, while it is evictable. */
  #key = 0;

  constructor(reservations: Reservations, account: Account) {
    this.#reservations = reservations;
    this.#account = account;
  }

  get party(): Party {
    return this.#account.party;
  }

  get isWanted(): boolean {
    return !this.#isReleased && this.#reservations.isWanted(this.party);
  }

  resize(amount: number): void {
    if (!this.#isReleased) {
      this.#set(amount);
    }
  }

  release(): void {
    if (this.#isReleased) {
      return;
    }
    this.setEvictable(null);
    this.#isReleased = true;
    this.#account.reservations -= 1;
    if (this.#account.reservations === 0) {
      this.#reservations.accounts.delete(this.party.id);
    }
    this.#set(0);
  }

  setEvictable(evict: Evict | null): void {
    const account = this.#account;
    if (this.#isReleased || !isLimited(account.party)) {
      return;
    }
    if (evict !== null && this.#evict === null) {
      account.evictable ??= new NumberMap();
      this.#key = account.evictable.nextKey();
      account.evictable.set(this.#key, this);
      this.#reservations.evictable.set(account.party.id, account);
    } else if (evict === null && this.#evict !== null) {
      account.evictable?.delete(this.#key);
      if (account.evictable?.size === 0) {
        this.#reservations.evictable.delete(account.party.id);
      }
    }
    this.#evict = evict;
  }

  evict(sentence: string): void {
    const evict = this.#evict;
    this.release();
    evict?.(sentence);
  }

  #set(amount: number): void {
    const change = amount - this.amount;
    this.amount = amount;
    this.#account.amount += change;
    this.#reservations.total += change;
    this.#reservations.changed(this.party, change);
  }
}
