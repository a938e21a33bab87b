/** What a client has read: the state of the keys, and the revision in the response's header. */
export interface Sighting {
  readonly revision: number;
  readonly content: string;
}

/** What the clients of one tenant have seen and hold. No backup contains it. */
export class Clients {
  sightings: readonly Sighting[] = [];
  /** Says for each lease whether its next renewal must succeed. */
  readonly leases: Map<number, boolean> = new Map();

  /** Acknowledged writes may be lost. */
  endLeases(): void {
    for (const id of this.leases.keys()) {
      this.leases.set(id, false);
    }
  }

  /** The clients of another copy come here, and bring what they have seen and hold. */
  receive(others: Clients): void {
    this.sightings = [...this.sightings, ...others.sightings];
    for (const [id, isAlive] of others.leases) {
      this.leases.set(id, isAlive);
    }
  }

  /** Demands nothing more of the live leases, or of the ended ones. Returns true if any existed. */
  forgetLeases({ isAlive }: { readonly isAlive: boolean }): boolean {
    const ids = [...this.leases.keys()].filter((id) => this.leases.get(id) === isAlive);
    for (const id of ids) {
      this.leases.delete(id);
    }
    return ids.length > 0;
  }
}
