import { join } from "node:path";
import type { Random } from "../../../support/random.ts";
import type { RaftctlOptions } from "../../../support/raftctl-child.ts";
import { untilCluster } from "../checks.ts";
import type { ChaosCluster } from "../members.ts";
import { MembershipKeeper } from "../membership.ts";
import type { ClientDependencies } from "../roaming-client.ts";
import { WriteLog } from "../write-log.ts";
import { Chronicle, type State } from "./chronicle.ts";
import { Tally } from "./tally.ts";
import { Labels } from "./values.ts";

const POLL_MS = 200;

export interface StageOptions {
  /** Features keep their files here. */
  readonly folder: string;
  /** The number of clients of each user. */
  readonly clients: number;
}

export interface StageDependencies {
  readonly cluster: ChaosCluster;
  readonly random: Random;
  readonly report: (line: string) => void;
  /** Aborted when the run has failed, which ends all waits. */
  readonly failed: AbortSignal;
}

/** What the features of a run share: the cluster, what is known of its history, and the tally. */
export class Stage {
  readonly options: StageOptions;
  readonly cluster: ChaosCluster;
  readonly chronicle: Chronicle = new Chronicle();
  /** The writes that clients were told of, with the keys as the owner of the cluster sees them. */
  readonly acknowledged: WriteLog = new WriteLog();
  readonly tally: Tally = new Tally();
  readonly labels: Labels;
  readonly #keeper: MembershipKeeper;
  readonly #dependencies: StageDependencies;
  readonly #startedMs = performance.now();
  #lastQueued: Promise<unknown> = Promise.resolve();
  #lastStep: Promise<unknown> = Promise.resolve();
  #progress = 0;

  constructor(options: StageOptions, dependencies: StageDependencies) {
    this.options = options;
    this.cluster = dependencies.cluster;
    this.#dependencies = dependencies;
    this.labels = new Labels(this.random("labels"));
    this.#keeper = new MembershipKeeper(dependencies);
  }

  /** A sequence of its own for each label. */
  random(label: string): Random {
    return this.#dependencies.random.fork(label);
  }

  /** For clients that may use all keys. */
  owner(random: Random): ClientDependencies {
    const { cluster } = this;
    return {
      places: cluster.places,
      clientAddress: (place) => cluster.clientAddress(place),
      random: (bound) => random.below(bound),
      token: () => cluster.token,
    };
  }

  get raftctl(): RaftctlOptions & { readonly tokenFile: string; readonly encryptionKey: string } {
    const { folder } = this.options;
    return { folder, tokenFile: join(folder, "token"), encryptionKey: join(folder, "backup-key") };
  }

  /** The option of `raftctl` that names all members, in a random order. */
  endpoints(random: Random): string {
    const { places } = this.cluster;
    const shuffled = random.take(places, places.length);
    return `--endpoints=${shuffled.map((place) => this.cluster.clientAddress(place)).join()}`;
  }

  say(line: string): void {
    const seconds = (performance.now() - this.#startedMs) / 1000;
    this.#dependencies.report(`${seconds.toFixed(1).padStart(6)} s  ${line}`);
  }

  /** Like `untilCluster`, but it also ends when another feature has failed. */
  async until<T>(what: string, look: () => Promise<T | null | false>): Promise<T> {
    const lookUnlessFailed = async (): Promise<T | null | false> => {
      this.#dependencies.failed.throwIfAborted();
      return await look();
    };
    const options = { everyMs: POLL_MS, progress: () => this.#progress };
    return await untilCluster(this.cluster, what, lookUnlessFailed, options);
  }

  /**
   * A fault that holds up the other features through several waits of its own calls this after each
   * of them. The others then do not give up while the fault is still on its way to its end.
   */
  noteProgress(): void {
    this.#progress += 1;
  }

  /**
   * Whoever stops a node or takes its volume waits for a permit, so that two faults together never
   * destroy a majority. Permits are given in the order of the calls. The fault is skipped if the
   * signal is aborted by then.
   */
  async serially(signal: AbortSignal, fault: () => Promise<void>): Promise<void> {
    const queued = this.#lastQueued.then(async () => {
      if (!signal.aborted) {
        await fault();
      }
    });
    this.#lastQueued = queued;
    await queued;
  }

  /** Takes the operator's next step. Returns true if each place is a voter, and no other node. */
  async keepMembers(): Promise<boolean> {
    const step = this.#lastStep.then(async () => await this.#keeper.step());
    this.#lastStep = step;
    return await step;
  }

  /** Waits until the chronicle has this revision. */
  async untilRecorded(revision: number): Promise<void> {
    await this.until(`a watch reports revision ${revision}`, async () => {
      return this.chronicle.revision >= revision;
    });
  }

  /** @throws ChaosViolation unless the cluster really had this state. */
  async checkState(source: string, state: State): Promise<void> {
    await this.untilRecorded(state.revision);
    this.chronicle.checkState(source, state);
  }
}
