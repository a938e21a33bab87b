import type {
  ExchangeAnswer,
  ExchangePeers,
  WriteDifference,
  WriteDigest,
} from "../../api/integrity/machine-port.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { createDeferred } from "../../utils/deferred.ts";
import type { Logger } from "../../utils/logger.ts";
import { AgreedClock } from "./agreed-clock.ts";
import { WriteComparison } from "./write-comparison.ts";

const INTERVAL_MS = 3000;
/** Until the agreed time is known, the pause between calls doubles from the first to the second. */
const EARLY_PAUSE_MIN_MS = 25;
const EARLY_PAUSE_MAX_MS = 1000;
/** How often a member that is behind checks the others' digests, before it forgets its own. */
const CATCH_UP_MS = 50;

/** The running digests of a row machine's writes. */
export interface OwnDigests {
  /** Returns the digest at the applied index, or null if the cluster keeps no digests yet. */
  latest(): WriteDigest | null;
  at(index: LogIndex): number | null;
}

export interface MemberExchangeDependencies {
  /** Returns the ids of the voters, and of all members including learners. */
  readonly members: () => { readonly voters: readonly NodeId[]; readonly all: readonly NodeId[] };
  readonly digests: OwnDigests;
  readonly peers: ExchangePeers;
  readonly ownWallMs: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Peer {
  readonly writes: WriteComparison;
  isBusy: boolean;
  /** The difference that was last logged, or null if there was none or it has ended. */
  loggedIndex: LogIndex | null;
}

/**
 * Asks each other member for its clock and for the digest of its writes every few seconds. The
 * clocks give the agreed time, and the digests reveal a state machine that is not deterministic.
 * Neither ever takes a member out of service: each member may be as wrong as the others.
 */
export class MemberExchange {
  readonly #nodeId: NodeId;
  readonly #dependencies: MemberExchangeDependencies;
  readonly #time: AgreedClock;
  readonly #peers = new Map<NodeId, Peer>();
  #catchUp: Disposable | null = null;
  #early: Disposable | null = null;
  /** Resolves when a command that waits for the agreed time should look again. */
  #progress = createDeferred<void>();
  #isClosed = false;

  constructor(options: { readonly nodeId: NodeId }, dependencies: MemberExchangeDependencies) {
    this.#nodeId = options.nodeId;
    this.#dependencies = dependencies;
    this.#time = new AgreedClock(options, dependencies);
  }

  /** Calls the other members until the result is disposed. */
  start(): Disposable {
    const timer = this.#dependencies.clock.every(INTERVAL_MS, () => this.#askAll());
    this.#askEarly(EARLY_PAUSE_MIN_MS);
    return {
      [Symbol.dispose]: () => {
        this.#isClosed = true;
        for (const running of [timer, this.#early, this.#catchUp]) {
          running?.[Symbol.dispose]();
        }
        this.#progress.resolve();
        this.#dependencies.peers[Symbol.dispose]();
      },
    };
  }

  /**
   * Returns the agreed time in milliseconds since 1970. Until the clocks of a majority are known,
   * it returns a promise that resolves within a second, when the caller should ask again. The own
   * clock is no fallback, because a command that waits for a majority is committed later with its
   * stamp. Only a node that has stopped uses it, so that waiting commands get that node's error.
   */
  wallMs(): number | Promise<void> {
    return (
      this.#time.now() ?? (this.#isClosed ? this.#dependencies.ownWallMs() : this.#progress.promise)
    );
  }

  get clockSkewMs(): number {
    return this.#time.skewMs;
  }

  writeDifferences(): readonly WriteDifference[] {
    const { all } = this.#dependencies.members();
    return [...this.#peers].flatMap(([nodeId, { writes }]) =>
      writes.difference !== null && all.includes(nodeId) ? { nodeId, ...writes.difference } : [],
    );
  }

  answer(indexes: readonly LogIndex[]): ExchangeAnswer {
    const { digests, ownWallMs } = this.#dependencies;
    return {
      wallMs: ownWallMs(),
      agreedMs: this.#time.now(),
      latest: digests.latest(),
      asked: indexes.flatMap((index) => {
        const digest = digests.at(index);
        return digest === null ? [] : { index, digest };
      }),
    };
  }

  #askEarly(pauseMs: number): void {
    this.#askAll();
    this.#progress.resolve();
    if (this.#time.now() === null) {
      this.#progress = createDeferred();
      this.#early = this.#dependencies.clock.after(pauseMs, () =>
        this.#askEarly(Math.min(2 * pauseMs, EARLY_PAUSE_MAX_MS)),
      );
    }
  }

  #updateTime(): void {
    this.#time.update(this.#dependencies.members().voters);
    if (this.#time.now() !== null) {
      this.#progress.resolve();
    }
  }

  #followCatchUp(): void {
    if (this.#catchUp === null && [...this.#peers.values()].some(({ writes }) => writes.isBehind)) {
      this.#catchUp = this.#dependencies.clock.after(CATCH_UP_MS, () => {
        this.#catchUp = null;
        for (const [nodeId, peer] of this.#peers) {
          const isKnown = peer.writes.difference !== null;
          this.#checkWrites(peer);
          if (!isKnown && peer.writes.difference !== null) {
            this.#begin(nodeId, peer);
          }
        }
        this.#followCatchUp();
      });
    }
  }

  #askAll(): void {
    const { members, digests } = this.#dependencies;
    const { all } = members();
    for (const nodeId of this.#peers.keys()) {
      if (!all.includes(nodeId)) {
        this.#peers.delete(nodeId);
        this.#time.forget(nodeId);
        this.#dependencies.peers.forget(nodeId);
      }
    }
    this.#updateTime();
    for (const nodeId of all.filter((one) => one !== this.#nodeId)) {
      const peer = this.#peers.get(nodeId) ?? {
        writes: new WriteComparison((index) => digests.at(index)),
        isBusy: false,
        loggedIndex: null,
      };
      this.#peers.set(nodeId, peer);
      this.#begin(nodeId, peer);
    }
  }

  #begin(nodeId: NodeId, peer: Peer): void {
    if (peer.isBusy) {
      return;
    }
    peer.isBusy = true;
    void this.#exchange(nodeId, peer)
      // The transport already reports members that cannot be reached.
      .catch((err: unknown) =>
        this.#dependencies.logger.debug("a member did not report its clock", { peer: nodeId, err }),
      )
      .finally(() => {
        peer.isBusy = false;
      });
  }

  /** Calls a member once, and again at once for each step of a search for the first difference. */
  async #exchange(nodeId: NodeId, peer: Peer): Promise<void> {
    const { peers, clock } = this.#dependencies;
    const { writes } = peer;
    do {
      const questions = writes.questions();
      const sentMs = clock.now();
      const answer = await peers.ask(nodeId, questions);
      if (this.#isClosed) {
        return;
      }
      this.#time.record(nodeId, answer, sentMs);
      this.#updateTime();
      writes.narrow(questions, answer.asked);
      if (answer.latest !== null) {
        writes.expect(answer.latest);
      }
      this.#checkWrites(peer);
      this.#followCatchUp();
    } while (writes.questions().length > 0);
    this.#logDifference(nodeId, peer);
  }

  #checkWrites({ writes }: Peer): void {
    writes.check(this.#dependencies.digests.latest()?.index ?? 0);
  }

  #logDifference(nodeId: NodeId, peer: Peer): void {
    const { logger } = this.#dependencies;
    const { difference } = peer.writes;
    if (difference !== null && difference.index !== peer.loggedIndex) {
      logger.error("this member's writes differ from those of another member", {
        peer: nodeId,
        ...difference,
        advice: 'follow "Writes that differ" in docs/operating/damage.md',
      });
    } else if (difference === null && peer.loggedIndex !== null) {
      logger.info("this member's writes equal those of the other member again", { peer: nodeId });
    }
    peer.loggedIndex = difference?.index ?? null;
  }
}
