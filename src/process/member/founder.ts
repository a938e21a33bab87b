import type { FounderPort } from "../../api/service-environment.ts";
import type { Storage } from "../../storage/types.ts";

/**
 * What a member knows about its cluster from its options and its volume, before it has asked its
 * peers. The peer port tells this to the others.
 */
export class Founder implements FounderPort {
  readonly address: string;
  /** The other members that the options name, without duplicates. */
  readonly peers: readonly string[];
  readonly founders: readonly string[];
  readonly clusterId: string | null;
  readonly storeId: string;
  readonly isRestored: boolean;
  /** The addresses whose certificates count as those of members. Newly found members are added. */
  readonly knownPeers: Set<string>;
  #wasDialled = false;

  constructor(
    options: {
      readonly address: string;
      readonly peers: readonly string[];
      readonly clusterId?: string | undefined;
    },
    storage: Pick<Storage, "identity" | "isFilled">,
  ) {
    this.address = options.address;
    this.founders = [...new Set([options.address, ...options.peers])].sort();
    this.peers = this.founders.filter((peer) => peer !== options.address);
    this.knownPeers = new Set(this.peers);
    this.clusterId = options.clusterId ?? null;
    this.storeId = storage.identity().storeId;
    this.isRestored = storage.isFilled?.() === true;
  }

  /** True if a member of some cluster has called this address since the start. */
  get wasDialled(): boolean {
    return this.#wasDialled;
  }

  noteDial(): void {
    this.#wasDialled = true;
  }
}
