import type {
  ConfState,
  Entry,
  LogIndex,
  Message,
  NodeId,
  Term,
} from "../../../../src/raft/index.ts";
import type {
  ApplyOperations,
  MemberBook,
  PersistOperations,
} from "../../../../src/storage/types.ts";
import type { Coverage } from "../coverage.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";

/**
 * - `one-configuration-change`: a leader appends no change while another is unapplied.
 * - `overlapping-quorums`: majorities of consecutive configurations have a common member.
 * - `campaign-in-force`: nobody asks for votes based on a configuration that it knows to be
 *   outdated.
 * - `equal-configurations`: all members have the same configuration at an index.
 * - `ids-never-reused`: an id belongs to one volume and never returns.
 */
export class Configurations implements Check {
  readonly #world: World;
  readonly #coverage: Coverage;
  /** By the index of the change that led to it. */
  readonly #known = new Map<LogIndex, string>();
  readonly #volumes = new Map<NodeId, string>();
  readonly #removed = new Set<NodeId>();
  /** Indexes at which some log had, or was sent, a change, above the newest in force. */
  readonly #changes = new Set<LogIndex>();
  readonly #isChange: (index: LogIndex) => boolean;
  #last: { readonly index: LogIndex; readonly confState: ConfState };
  #previous: ConfState;

  constructor(
    options: {
      readonly index: LogIndex;
      readonly confState: ConfState;
      readonly memberBook: MemberBook;
    },
    dependencies: {
      readonly world: World;
      readonly coverage: Coverage;
      /** Whether what is committed there is a configuration change. */
      readonly isChange: (index: LogIndex) => boolean;
    },
  ) {
    this.#last = options;
    this.#previous = options.confState;
    this.#isChange = dependencies.isChange;
    this.#world = dependencies.world;
    this.#coverage = dependencies.coverage;
    this.#known.set(options.index, JSON.stringify([options.confState, options.memberBook.members]));
    this.#checkIds(options.memberBook);
  }

  /**
   * True where a configuration change was made that is neither in force nor ruled out: it may still
   * come.
   */
  isOpen(committedIndex: LogIndex): boolean {
    if (this.#last.confState.votersOutgoing.length > 0) {
      return true;
    }
    for (const index of this.#changes) {
      if (index <= this.#last.index) {
        this.#changes.delete(index);
      }
    }
    for (const index of this.#changes) {
      if (index > committedIndex || this.#isChange(index)) {
        return true;
      }
    }
    return false;
  }

  wasMember(nodeId: NodeId): boolean {
    return this.#volumes.has(nodeId);
  }

  /**
   * Those by which members may go at this moment: the newest that was applied anywhere, and the one
   * before it.
   */
  get inForce(): readonly [ConfState, ConfState] {
    return [this.#previous, this.#last.confState];
  }

  /** The newest that was applied anywhere. */
  get latest(): { readonly index: LogIndex; readonly confState: ConfState } {
    return this.#last;
  }

  sending(life: Life, message: Message): void {
    if (message.type === "requestVote" || message.type === "requestPreVote") {
      this.#checkCampaign(life, message);
    }
    if (message.type === "append") {
      for (const { type, index } of message.entries) {
        if (type !== "normal") {
          this.#changes.add(index);
        }
      }
    }
  }

  persisting(life: Life, { entries }: PersistOperations): void {
    for (const [at, entry] of entries.entries()) {
      if (entry.type !== "normal") {
        this.#changes.add(entry.index);
        if (life.parts?.node.isLeader() === true) {
          this.#checkAlone(life, entry, entries.slice(0, at));
        }
      }
    }
  }

  /** What a dead life was writing may have come to stand. */
  started(life: Life): void {
    this.#observe(life);
  }

  persisted(life: Life, { snapshot }: PersistOperations): void {
    if (snapshot !== null) {
      this.#observe(life);
    }
  }

  applied(life: Life, { confState }: ApplyOperations): void {
    if (confState !== null) {
      this.#observe(life);
    }
  }

  #checkCampaign(life: Life, { term, to }: { readonly term: Term; readonly to: NodeId }): void {
    const { role, commit } = life.parts?.node.status() ?? {};
    // Who has heard of a commit since is no candidate any more.
    if ((role !== "candidate" && role !== "preCandidate") || commit === undefined) {
      return;
    }
    const change = findConfChange(life, life.storage.appliedIndex() + 1, commit + 1);
    if (life.storage.isStateMissing()) {
      this.#checkAsked(life, { change, commit, to });
    } else if (change !== null) {
      this.#world.violate(
        "campaign-in-force",
        `node ${life.nodeId} asks for votes in term ${term} by the configuration before that of ${change.term}/${change.index}, which it knows to be committed`,
      );
    }
  }

  /** Without its state, a member applies no change, and campaigns by those in its log. */
  #checkAsked(
    life: Life,
    asked: {
      readonly change: Entry | null;
      readonly commit: LogIndex;
      readonly to: NodeId;
    },
  ): void {
    let newest: Entry | null = null;
    for (let next = asked.change; next !== null;) {
      newest = next;
      next = findConfChange(life, next.index + 1, asked.commit + 1);
    }
    const known = newest === null ? undefined : this.#known.get(newest.index);
    if (known === undefined) {
      return;
    }
    const [{ voters, votersOutgoing }]: [ConfState] = JSON.parse(known);
    if (!voters.includes(asked.to) && !votersOutgoing.includes(asked.to)) {
      this.#world.violate(
        "campaign-in-force",
        `node ${life.nodeId} asks node ${asked.to} for its vote, which has none since ${newest?.term}/${newest?.index}`,
      );
    }
  }

  #observe(life: Life): void {
    const book = life.storage.memberBook();
    const { confState } = life.storage.initialState();
    const index = book.configurationIndex;
    if (index === 0) {
      return;
    }
    const text = JSON.stringify([confState, book.members]);
    const known = this.#known.get(index);
    if (known !== undefined) {
      if (known !== text) {
        this.#world.violate(
          "equal-configurations",
          `node ${life.nodeId} has at index ${index} the configuration ${text}, another member ${known}`,
        );
      }
      return;
    }
    this.#known.set(index, text);
    if (index > this.#last.index) {
      this.#checkTransition(life, this.#last.confState, confState);
      this.#previous = this.#last.confState;
      this.#last = { index, confState };
      this.#coverage.add("configurationChanges");
      if (confState.votersOutgoing.length > 0) {
        this.#coverage.add("jointChanges");
      }
    }
    this.#checkIds(book);
  }

  #checkAlone(life: Life, entry: Entry, before: readonly Entry[]): void {
    const { nodeId, storage } = life;
    if (entry.term !== storage.initialState().hardState.term) {
      return;
    }
    const applied = storage.appliedIndex();
    const firstNew = before[0]?.index ?? entry.index;
    const other =
      before.find(({ type, index }) => type !== "normal" && index > applied) ??
      findConfChange(life, applied + 1, firstNew);
    if (other !== undefined && other !== null) {
      this.#world.violate(
        "one-configuration-change",
        `leader ${nodeId} appended a configuration change at ${entry.term}/${entry.index} while that at ${other.term}/${other.index} is not applied`,
      );
    }
  }

  #checkTransition(life: Life, before: ConfState, after: ConfState): void {
    const wasJoint = before.votersOutgoing.length > 0;
    const isJoint = after.votersOutgoing.length > 0;
    let isRight: boolean;
    if (wasJoint) {
      isRight = !isJoint && isSameSet(before.voters, after.voters);
    } else if (isJoint) {
      isRight = isSameSet(before.voters, after.votersOutgoing);
    } else {
      isRight = differenceOf(before.voters, after.voters) <= 1;
    }
    if (!isRight || after.voters.length === 0) {
      this.#world.violate(
        "overlapping-quorums",
        `node ${life.nodeId} went from configuration ${JSON.stringify(before)} to ${JSON.stringify(after)}`,
      );
    }
  }

  #checkIds({ members }: MemberBook): void {
    for (const { nodeId, storeId } of members) {
      const known = this.#volumes.get(nodeId);
      if (this.#removed.has(nodeId) || (known !== undefined && known !== storeId)) {
        this.#world.violate(
          "ids-never-reused",
          `id ${nodeId} was that of volume ${known} and is given to volume ${storeId}`,
        );
      }
      for (const [otherId, otherStoreId] of this.#volumes) {
        if (otherId !== nodeId && otherStoreId === storeId) {
          this.#world.violate(
            "ids-never-reused",
            `volume ${storeId} is member ${otherId} and member ${nodeId}`,
          );
        }
      }
      this.#volumes.set(nodeId, storeId);
    }
    const present = new Set(members.map(({ nodeId }) => nodeId));
    for (const nodeId of this.#volumes.keys()) {
      if (!present.has(nodeId)) {
        this.#removed.add(nodeId);
      }
    }
  }
}

function findConfChange(life: Life, low: LogIndex, high: LogIndex): Entry | null {
  const read =
    low < high && low >= life.storage.firstIndex()
      ? life.storage.inner.entries(low, high, Number.MAX_SAFE_INTEGER)
      : null;
  return read?.kind === "entries"
    ? (read.entries.find(({ type }) => type !== "normal") ?? null)
    : null;
}

function isSameSet(left: readonly NodeId[], right: readonly NodeId[]): boolean {
  return differenceOf(left, right) === 0;
}

/** Members that only one of the two has. */
function differenceOf(left: readonly NodeId[], right: readonly NodeId[]): number {
  return (
    left.filter((id) => !right.includes(id)).length +
    right.filter((id) => !left.includes(id)).length
  );
}
