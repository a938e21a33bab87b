import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import { encodeCalled, encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
import {
  consecutiveRevisions,
  type RevisionRuler,
  WrittenRevisions,
} from "../../state-machine/kv/counting/written-revisions.ts";
import {
  beyondRevisions,
  isBounded,
  type HistoryBounds,
  HistoryWindow,
} from "../../state-machine/kv/history-window.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { storedProgress } from "../../state-machine/kv/rows/keyspace-rows.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import { ANONYMOUS, CLUSTER } from "../../model/caller.ts";
import { FORMAT_VERSION_KEYSPACES } from "../../model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import { lastCompleteOf } from "../../model/last-complete-copy.ts";
import { isBeingRestored, RESTORE_HOLD_MINUTES } from "../../model/restore-gate.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { HistoryTimes } from "../holds/history-times.ts";
import type { ReaderWait } from "../holds/reader-wait.ts";
import type { SpaceCut } from "../holds/space-cut.ts";
import { type ChoreProposal, LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 1000;
/**
 * How long to wait after a refused compaction, so that the log does not fill with refusals.
 */
const PAUSE_MS = 30_000;
/**
 * The most revisions that one compaction covers. A long history is compacted in steps, each after
 * the rows of the previous step are removed, so that clients hardly notice. A step covers more
 * revisions than a cluster writes in that time.
 */
const STEP_REVISIONS_MAX = 200_000;
/** The pause between two pages while the revisions of the history are counted. */
const COUNT_PAUSE_MS = 5;

export interface KvCompactorDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly machine: Pick<
    KvStateMachine,
    "auth" | "changeCount" | "compaction" | "readRows" | "settledRevision"
  >;
  /** Returns the format version that the cluster uses. */
  readonly formatVersion: () => number;
  /**
   * Returns the limits on how many old revisions are kept, and for how long. It is a function
   * because they can change at run time.
   */
  readonly bounds: () => HistoryBounds;
  /** Makes compaction wait for archivers and mirrors that are behind. */
  readonly readers?: Pick<ReaderWait, "limit" | "preparation"> | undefined;
  readonly cut?: Pick<SpaceCut, "look"> | undefined;
  readonly times?: Pick<HistoryTimes, "read" | "keep"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Compacts the key history automatically when it exceeds its limits or fills a volume. While this
 * node is the leader, it proposes the same command as a client's `Compact`, so all members compact.
 * `KvSweeper` then removes the rows.
 */
export class KvCompactor implements Disposable {
  readonly #dependencies: KvCompactorDependencies;
  readonly #window: HistoryWindow;
  readonly #written = new WrittenRevisions();
  readonly #chore: LeaderChore;
  #counting: Disposable | null = null;
  /** When this member first saw each unfinished copy, by the revision at which it began. */
  #copiesSinceMs: ReadonlyMap<number, number> = new Map();
  /**
   * The message of the last refused compaction that was logged, so that a repeated refusal is
   * logged once.
   */
  #loggedRefusal: string | null = null;

  constructor(dependencies: KvCompactorDependencies) {
    this.#dependencies = dependencies;
    this.#window = new HistoryWindow(dependencies.times?.read());
    this.#chore = new LeaderChore(
      {
        pollIntervalMs: POLL_INTERVAL_MS,
        pauseMs: PAUSE_MS,
        poll: (atMs) => this.#poll(atMs),
        logFailure: (err) => this.#logRefusal(err),
      },
      dependencies,
    );
  }

  [Symbol.dispose](): void {
    this.#chore[Symbol.dispose]();
    this.#counting?.[Symbol.dispose]();
  }

  #poll(atMs: number): ChoreProposal | null {
    const { node, machine, readers, cut, times } = this.#dependencies;
    const bounds = this.#dependencies.bounds();
    const compaction = machine.compaction();
    const compacted = Math.max(compaction.revision, FIRST_REVISION);
    const revision = machine.settledRevision();
    const ruler = this.#ruler({ compacted, revision }, bounds);
    const ofTenants = this.#heldForTenants(atMs);
    // A standby has no other writers, and its mirror checks that the volumes have room.
    const ofStandby = this.#lastCompleteCopy(WHOLE_KEYSPACE) ?? Infinity;
    // A tenant never suspends `maxRevisions`, because that limit protects the volumes.
    const held = Math.min(Math.max(ofTenants, beyondRevisions(ruler, bounds)), ofStandby);
    const beyond = this.#window.look({ atMs, revision }, bounds, ruler);
    void times?.keep(this.#window.marks);
    const isAutomatic = isBounded(bounds);
    const limit = isAutomatic && node.isLeader() ? Math.min(ofTenants, ofStandby) : 0;
    const forSpace = cut?.look({ atMs, revision, compacted, limit, isAutomatic }) ?? 0;
    const due = Math.max(Math.min(beyond, held), forSpace, compaction.revision);
    const swept = compaction.sweptRevision;
    const allowed = readers?.limit({ atMs, revision, swept, due }) ?? due;
    const next = Math.min(allowed, ruler.afterFirst(STEP_REVISIONS_MAX));
    if (next <= compacted || !compaction.isSwept) {
      return null;
    }
    return readers?.preparation() ?? ((call) => this.#compact(next, call));
  }

  #ruler(
    ends: Readonly<Record<"compacted" | "revision", number>>,
    bounds: HistoryBounds,
  ): RevisionRuler {
    const { machine, formatVersion } = this.#dependencies;
    if (!isBounded(bounds) || formatVersion() < FORMAT_VERSION_KEYSPACES) {
      return consecutiveRevisions(ends);
    }
    this.#written.advance({ ...ends, changeCount: machine.changeCount() });
    this.#countSoon();
    return this.#written;
  }

  #countSoon(): void {
    if (!this.#written.isCounted) {
      this.#counting ??= this.#dependencies.clock.after(COUNT_PAUSE_MS, () => this.#count());
    }
  }

  #count(): void {
    this.#counting = null;
    try {
      this.#dependencies.machine.readRows(({ past }) => this.#written.countNext(past().view));
      this.#countSoon();
    } catch (err) {
      // The store cannot be read while a snapshot replaces it. The next poll tries again.
      this.#logRefusal(err);
    }
  }

  /**
   * Returns the oldest revision that is needed to undo a copy into a tenant, or Infinity. The time
   * is limited, because the longer history counts against the limits of all other tenants.
   */
  #heldForTenants(atMs: number): number {
    const { machine } = this.#dependencies;
    const revisions = [...machine.auth.state.gates].map(([keyspace, gate]) => {
      const ofMirror = keyspace === WHOLE_KEYSPACE ? null : this.#lastCompleteCopy(keyspace);
      return isBeingRestored(gate) ? gate.closedAt : ofMirror;
    });
    this.#copiesSinceMs = new Map(
      revisions
        .filter((revision) => revision !== null)
        .filter((revision) => revision >= machine.compaction().revision)
        .map((revision) => [revision, this.#copiesSinceMs.get(revision) ?? atMs]),
    );
    const recent = [...this.#copiesSinceMs].filter(
      ([, sinceMs]) => atMs - sinceMs < RESTORE_HOLD_MINUTES * 60_000,
    );
    return Math.min(...recent.map(([revision]) => revision));
  }

  /** Returns the revision to which a failover would take a mirror's target back, or null. */
  #lastCompleteCopy(keyspace: string): number | null {
    const { node, machine } = this.#dependencies;
    // A follower's rows cannot be read while a snapshot replaces them, and it compacts nothing.
    if (machine.auth.state.gateOf(keyspace).state !== "target" || !node.isLeader()) {
      return null;
    }
    const last = machine.readRows(({ past }) =>
      lastCompleteOf(storedProgress(past().view, keyspace)),
    );
    return last !== null && last.revision >= machine.compaction().revision ? last.revision : null;
  }

  async #compact(revision: number, call: { readonly deadlineMs: number }): Promise<void> {
    const { node, machine, logger } = this.#dependencies;
    // With authentication on, a Compact command must name its caller, so it is proposed under the
    // cluster's own internal identity.
    const caller = machine.auth.state.mode === "Off" ? ANONYMOUS : CLUSTER;
    await node.propose(encodeCalled(caller, encodeKvCommand({ type: "compact", revision })), call);
    logger.debug("old history is compacted", { revision });
    this.#loggedRefusal = null;
  }

  #logRefusal(err: unknown): void {
    const { logger } = this.#dependencies;
    const isUsual = err instanceof RaftError;
    const message = isUsual ? err.message : String(err);
    if (message !== this.#loggedRefusal) {
      this.#loggedRefusal = message;
      logger[isUsual ? "info" : "error"]("old history cannot be compacted yet", { err });
    }
  }
}
