import type { Life } from "./life.ts";
import type { Simulation } from "./simulation.ts";

/** How long a kubelet takes to renew a mounted Secret, in election timeouts: a minute or more. */
const LIST_ELECTIONS = 80;
/** How long a member may lead on once it can reach one of the cluster that has replaced its own. */
const NOTICE_ELECTIONS = 3;

/** What each volume's member knows of clusters that were replaced by a new one. */
export class Abandonment {
  readonly #simulation: Simulation;
  /** By place and cluster: what the mounted list said when it was last renewed. */
  readonly #lists = new Map<string, { readonly atUs: number; readonly isListed: boolean }>();
  /** By volume: what the operator told last. */
  readonly #told = new Map<string, readonly string[]>();
  /** By volume and cluster: a member of the new cluster has refused it. */
  readonly #heard = new Set<string>();
  /** By volume: new clusters that its member will never begin. */
  readonly #givenUp = new Map<string, readonly string[]>();
  /** Leaders of a replaced cluster, with the time since which they can reach its successor. */
  readonly #reached = new WeakMap<Life, { readonly sinceUs: number; seenUs: number }>();

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  isKnownTo({ volume, process }: Life, clusterId: string): boolean {
    return (
      this.#heard.has(`${volume.storeId} ${clusterId}`) ||
      this.#told.get(volume.storeId)?.includes(clusterId) === true ||
      this.#isListed(process.place, clusterId)
    );
  }

  hear({ volume, parts }: Life): void {
    this.#heard.add(`${volume.storeId} ${parts?.clusterId}`);
  }

  tell({ volume }: Life, clusterIds: readonly string[]): void {
    this.#told.set(volume.storeId, clusterIds);
  }

  givenUpBy({ volume }: Life): readonly string[] {
    return this.#givenUp.get(volume.storeId) ?? [];
  }

  giveUp(life: Life, clusterId: string): void {
    this.#givenUp.set(life.volume.storeId, [...this.givenUpBy(life), clusterId]);
  }

  /** True if it leads a replaced cluster although it can reach the new one, and not just now. */
  leadsOn(life: Life): boolean {
    const { parts } = life;
    const { nowUs } = this.#simulation.world;
    if (parts?.node.isLeader() !== true || !parts.transport.isRefused) {
      this.#reached.delete(life);
      return false;
    }
    const before = this.#reached.get(life);
    if (before === undefined || nowUs - before.seenUs > this.#electionUs) {
      this.#reached.set(life, { sinceUs: nowUs, seenUs: nowUs });
      return false;
    }
    before.seenUs = nowUs;
    return nowUs - before.sinceUs > NOTICE_ELECTIONS * this.#electionUs;
  }

  get #electionUs(): number {
    const { raft, tickMs } = this.#simulation.options;
    return (raft.electionTicks ?? 10) * tickMs * 1000;
  }

  #isListed(place: number, clusterId: string): boolean {
    const { nowUs } = this.#simulation.world;
    const key = `${place} ${clusterId}`;
    const before = this.#lists.get(key);
    if (before !== undefined && nowUs - before.atUs < LIST_ELECTIONS * this.#electionUs) {
      return before.isListed;
    }
    const isListed = this.#simulation.isAbandoned(clusterId);
    this.#lists.set(key, { atUs: nowUs, isListed });
    return isListed;
  }
}
