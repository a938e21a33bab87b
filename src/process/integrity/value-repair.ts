import type { MemberChecks, ValueCopy, WantedValue } from "../../api/integrity/integrity-port.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { ValueRepairs } from "../../state-machine/kv/kv-state-machine.ts";
import { type ValueVersion, versionOfRow } from "../../state-machine/kv/rows/value-copies.ts";
import { createClosedError, REPLACE_ADVICE } from "../../storage/storage-errors.ts";
import type { CheckSteps, DamagedValue, StoreChecks } from "../../storage/store-checks.ts";
import { StorageError } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { errorText } from "../../utils/thrown.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import { pause } from "../../utils/pause.ts";

/**
 * The most damaged values that are tracked at once, which limits the memory. Files with further
 * damage are checked again once half of these values are gone.
 */
const PENDING_MAX = 20_000;
/**
 * The most damaged values that are repaired in one batch. Batches are small because each repair
 * costs a disk sync, and a value that blocks applying the log may have to wait for one whole batch
 * before its own repair.
 */
const BATCH_VALUES_MAX = 32;
const BATCH_BYTES_MAX: number = 2 * 1024 * 1024;
const RETRY_MS_MIN = 100;
const RETRY_MS_MAX = 30_000;
/**
 * A good copy of a damaged value that blocks applying the log is requested from the peers at least
 * this often.
 */
const NEEDED_RETRY_MS_MAX = 1000;
/**
 * A peer that is ahead may have removed a damaged value that this member is about to remove, too.
 * So a damaged value counts as lost only after no peer has had a copy for this long.
 */
const LOST_AFTER_MS = 2000;
/**
 * After this time, a member stops waiting for a copy of a damaged value that it needs to apply its
 * log, if all other members have removed that value.
 */
const GIVE_UP_AFTER_MS = 10_000;
/** A damaged log entry that is already applied is compacted away after this many failed repairs. */
const ENTRY_ATTEMPTS_MAX = 3;

export interface ValueRepairDependencies {
  readonly checks: StoreChecks;
  /** Returns clients for all other members, including learners. */
  readonly peers: () => ReadonlyMap<NodeId, Pick<MemberChecks, "fetchValues">>;
  readonly appliedIndex: () => LogIndex;
  /** Removes all applied entries from the log. */
  readonly compactLog: () => Promise<unknown>;
  /**
   * Called after the set of damaged values has changed, with the number of values just repaired.
   */
  readonly changed: (repairedCount: number) => void;
  /**
   * Called with the reason if this member can never apply its next log entry, because the entry
   * needs a damaged value that all other members have already removed.
   */
  readonly stuck: (sentence: string) => void;
  /** Called with an error of the store or an unexpected error. Repairs continue a second later. */
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A damaged value that is not repaired yet. */
export interface PendingValue {
  readonly value: DamagedValue;
  readonly wanted: WantedValue;
  readonly foundAtMs: number;
  attempts: number;
  dueAtMs: number;
  /**
   * Since when every peer has responded without a good copy of the damaged value, or null if some
   * peer has not.
   */
  missingSinceMs: number | null;
  /** True once every peer has confirmed that it has no good copy of the damaged value. */
  isLost: boolean;
  /**
   * The id of a peer that has already removed the key version to which the damaged value belongs,
   * and so has a newer state than this member. It is null if no such peer is known.
   */
  removedBy: NodeId | null;
  /**
   * Why the last attempt to repair this damaged value failed, as a message with each peer's
   * response.
   */
  problem: string;
}

type Answer = ValueCopy["kind"] | "noSpace" | { readonly failure: string };

/**
 * Repairs the damaged values that the store reports, with copies from the other members. It works
 * beside the run loop and does not need it, because the run loop may be waiting for a repair.
 */
export class ValueRepair implements ValueRepairs {
  readonly #dependencies: ValueRepairDependencies;
  readonly #pending = new Map<string, PendingValue>();
  /** The callbacks of reads that wait for damaged values to be repaired, by the values' ids. */
  readonly #observers = new Map<string, Set<(isRepaired: boolean) => void>>();
  /** The id of the damaged value that applying the log is waiting for, or null if there is none. */
  #neededId: string | null = null;
  /**
   * The value files (which hold large values outside RocksDB) that are still to be scanned for more
   * damage, because damage rarely comes alone.
   */
  readonly #suspects: Set<number>;
  readonly #rememberedFiles: ReadonlySet<number>;
  /**
   * The numbers of the files that must be scanned again later, because damaged values in them could
   * not be queued for repair while the repair queue was full.
   */
  readonly #postponed = new Set<number>();
  #checking: { readonly file: number; readonly steps: CheckSteps } | null = null;
  #unrepaired: readonly ValueVersion[] | null = null;
  #isBusy = true;
  readonly #wakeUp = new WakeUp();
  readonly #closing = new AbortController();
  #running: Promise<void> | null = null;

  /** `suspectFiles` are the files in which an earlier process has found damage. */
  constructor(
    { suspectFiles }: { readonly suspectFiles: readonly number[] },
    dependencies: ValueRepairDependencies,
  ) {
    this.#dependencies = dependencies;
    this.#rememberedFiles = new Set(suspectFiles);
    this.#suspects = new Set([...suspectFiles, ...dependencies.checks.incompleteFiles()]);
  }

  start(): void {
    this.#dependencies.checks.observe(() => {
      this.#isBusy = true;
      this.#wakeUp.ring();
    });
    this.#running ??= this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort(createClosedError());
    this.#wakeUp.ring();
    await this.#running;
  }

  get pending(): ReadonlyMap<string, Readonly<PendingValue>> {
    return this.#pending;
  }

  /**
   * True while the background repair of damaged values has work to do now. It is false once every
   * known damaged value is either repaired or waiting for its next repair attempt.
   */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /**
   * The numbers of the files of large values in which a value is known or suspected to be damaged.
   */
  get damagedFiles(): readonly number[] {
    const files = Array.from(this.#pending.values(), ({ value }) => value.file);
    return [...new Set([...files, ...this.#suspects, ...this.#postponed])].sort((a, b) => a - b);
  }

  /** The damaged value or entry that keeps this member from applying its log, if there is one. */
  get blocking(): Readonly<PendingValue> | null {
    return this.#pending.size === 0
      ? null
      : ([...this.#pending.values()].find((one) => this.#isNeeded(one)) ?? null);
  }

  /** Makes the next repair attempt of every damaged value due now. */
  retryAll(): void {
    const now = this.#dependencies.clock.now();
    for (const one of this.#pending.values()) {
      one.dueAtMs = now;
      this.#isBusy = true;
    }
    this.#wakeUp.ring();
  }

  unrepairedValues(): readonly ValueVersion[] {
    // A damaged value counts as unrepaired once an attempt to fetch a good copy has failed. If its
    // file was already recorded as damaged before this process started, it counts at once, because
    // the earlier process may have made that attempt.
    this.#unrepaired ??= [...this.#pending.values()].flatMap(({ wanted, value, attempts }) =>
      wanted.kind === "version" && (attempts > 0 || this.#rememberedFiles.has(value.file))
        ? [wanted]
        : [],
    );
    return this.#unrepaired;
  }

  whenRepaired(error: unknown): Promise<void> | null {
    const id = valueIdIn(error);
    return id === null ? null : this.#waitFor(id);
  }

  observe(error: unknown, settled: (isRepaired: boolean) => void): Disposable {
    return this.#observe(valueIdIn(error) ?? "", settled);
  }

  #observe(id: string, settled: (isRepaired: boolean) => void): Disposable {
    const observers = this.#observers.get(id) ?? new Set();
    this.#observers.set(id, observers.add(settled));
    this.#wakeUp.ring();
    return { [Symbol.dispose]: () => void observers.delete(settled) };
  }

  /**
   * Waits until the damaged value `id`, which is needed to apply a log entry, is repaired. A
   * client's read stops waiting if no member has a good copy, but this method keeps waiting.
   */
  async #waitFor(id: string): Promise<void> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    this.#neededId = id;
    try {
      await new Promise<void>((resolve, reject) => {
        const listening = onAbort(signal, () => reject(createClosedError()));
        this.#observe(id, (isRepaired) => {
          if (isRepaired) {
            listening[Symbol.dispose]();
            resolve();
          }
        });
      });
    } finally {
      this.#neededId = null;
    }
  }

  async #run(): Promise<void> {
    const { clock, failed } = this.#dependencies;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      let delayMs = RETRY_MS_MAX;
      try {
        const startedMs = clock.now();
        if (await this.#step()) {
          // Pause for as long as this round of repairs took, up to a limit, so that repairing many
          // damaged values leaves about half of the time for serving clients.
          await pause(Math.min(clock.now() - startedMs, RETRY_MS_MIN), signal, clock);
          signal.throwIfAborted();
          continue;
        }
        for (const { dueAtMs } of this.#pending.values()) {
          delayMs = Math.min(delayMs, dueAtMs - clock.now());
        }
      } catch (error) {
        if (signal.aborted) {
          return;
        }
        failed(error);
        delayMs = NEEDED_RETRY_MS_MAX;
      }
      this.#isBusy = false;
      using _timer = clock.after(delayMs, () => this.#wakeUp.ring());
      await this.#wakeUp.wait();
    }
  }

  /**
   * Does one round of repairing damaged values: it collects new damage reports and repairs the
   * values that are due, or else scans for more damage. Returns false if there was nothing to do.
   */
  async #step(): Promise<boolean> {
    const hadReports = this.#admitReports();
    const batch = this.#takeDue();
    if (batch.length > 0) {
      await this.#repair(batch);
    }
    // A read that waits for the repair of a damaged value assumes that the repair is done once the
    // value is not in the list of pending repairs. So newly reported damage must be added to that
    // list before such reads are woken.
    const hasMoreReports = this.#admitReports();
    if (!hasMoreReports) {
      this.#tellObservers();
    }
    return hadReports || hasMoreReports || batch.length > 0 || (await this.#scanSuspects());
  }

  #admitReports(): boolean {
    const { checks, clock, logger, changed } = this.#dependencies;
    const reports = checks.takeReports(BATCH_VALUES_MAX);
    let isChanged = false;
    for (const value of reports ?? []) {
      const known = this.#pending.get(value.id);
      if (known !== undefined) {
        // If the same damaged value is reported again, a reader needs it, so the next repair
        // attempt is made earlier.
        known.dueAtMs = Math.min(known.dueAtMs, clock.now() + NEEDED_RETRY_MS_MAX);
      } else if (this.#pending.size >= PENDING_MAX && !this.#observers.has(value.id)) {
        this.#postponed.add(value.file);
      } else if (checks.isStillDamaged(value)) {
        const { owner, file, offset, length } = value;
        const wanted: WantedValue =
          owner.kind === "entry"
            ? owner
            : { kind: "version", ...versionOfRow({ key: owner.key, value: owner.head }) };
        if (!this.#suspects.has(file)) {
          logger.warn("a damaged value was found, so its whole file is checked", {
            file,
            offset,
            length,
          });
          this.#suspects.add(file);
        }
        const now = clock.now();
        const fresh = {
          attempts: 0,
          missingSinceMs: null,
          isLost: false,
          removedBy: null,
          problem: "",
        };
        this.#pending.set(value.id, { value, wanted, foundAtMs: now, dueAtMs: now, ...fresh });
        isChanged = true;
      }
    }
    if (isChanged) {
      this.#unrepaired = null;
      changed(0);
    }
    return reports !== null;
  }

  /**
   * Returns the next batch of values whose repair is due. Values that a read waits for come first.
   */
  #takeDue(): readonly PendingValue[] {
    const now = this.#dependencies.clock.now();
    const awaited = [...this.#observers.keys()].flatMap((id) => this.#pending.get(id) ?? []);
    const batch = new Set<PendingValue>();
    let bytes = 0;
    for (const values of [awaited, this.#pending.values()]) {
      for (const one of values) {
        if (batch.size >= BATCH_VALUES_MAX || bytes >= BATCH_BYTES_MAX) {
          return [...batch];
        }
        if (one.dueAtMs <= now && !batch.has(one)) {
          batch.add(one);
          bytes += one.value.length;
        }
      }
    }
    return [...batch];
  }

  /**
   * Fetches copies of a batch of damaged values and repairs them. All peers are asked at once, so
   * that a peer that is down delays no repair.
   */
  async #repair(batch: readonly PendingValue[]): Promise<void> {
    const { checks, peers, clock, logger, changed } = this.#dependencies;
    const answers = new Map<PendingValue, Map<NodeId, Answer>>();
    for (const one of batch) {
      // The next attempt to repair this value is scheduled before the current one begins, so that
      // it does not follow at once if the current one throws.
      one.dueAtMs = clock.now() + NEEDED_RETRY_MS_MAX;
      if (checks.isStillDamaged(one.value)) {
        answers.set(one, new Map());
      } else {
        this.#finish(one);
      }
    }
    const asked = [...answers.keys()];
    const ending = new AbortController();
    using _closing = onAbort(this.#closing.signal, () => ending.abort());
    const calls = new Map(
      [...(asked.length === 0 ? [] : peers())].map(([nodeId, peer]) => {
        const call = peer
          .fetchValues(
            asked.map(({ wanted }) => wanted),
            ending,
          )
          .then(
            (copies) => ({ nodeId, copies, failure: "it sent too few values" }),
            (error: unknown) => ({ nodeId, copies: [], failure: errorText(error) }),
          );
        return [nodeId, call];
      }),
    );
    let repairedCount = 0;
    try {
      while (calls.size > 0 && answers.size > 0) {
        const { nodeId, copies, failure } = await Promise.race(calls.values());
        calls.delete(nodeId);
        for (const [at, one] of asked.entries()) {
          const answer = answers.has(one) ? await this.#useCopy(one, copies[at], failure) : null;
          if (answer === "repaired" || answer === "unneeded") {
            answers.delete(one);
            this.#finish(one);
            repairedCount += answer === "repaired" ? 1 : 0;
          } else if (answer !== null) {
            answers.get(one)?.set(nodeId, answer);
          }
        }
      }
      for (const [one, ofPeers] of answers) {
        this.#judgeFailure(one, ofPeers);
      }
    } finally {
      ending.abort();
      if (repairedCount > 0) {
        logger.warn("damaged values were repaired with copies from other members", {
          repairedCount,
        });
      }
      this.#unrepaired = null;
      changed(repairedCount);
    }
  }

  /**
   * Stops tracking a value that is no longer damaged, and wakes the reads that wait for its repair.
   * They are woken here because the repair loop, which otherwise wakes them after each round, skips
   * that step when new damage has just been reported.
   */
  #finish({ value: { id } }: PendingValue): void {
    const observers = this.#observers.get(id) ?? [];
    this.#pending.delete(id);
    this.#observers.delete(id);
    for (const settled of observers) {
      settled(true);
    }
  }

  async #useCopy(
    { value }: PendingValue,
    copy: ValueCopy | undefined,
    failure: string,
  ): Promise<Answer | "repaired" | "unneeded"> {
    this.#closing.signal.throwIfAborted();
    if (copy?.kind !== "found") {
      return copy?.kind ?? { failure };
    }
    const outcome = await this.#dependencies.checks.repair(value, copy.data);
    // The store reports `wrongCopy` if the bytes from a peer are not those of the value that is
    // being repaired. That happens if the peer has a log entry of another term at the same index,
    // so the peer is treated as having no copy.
    return outcome === "wrongCopy" ? "absent" : outcome;
  }

  #judgeFailure(one: PendingValue, ofPeers: ReadonlyMap<NodeId, Answer>): void {
    const { clock, logger, compactLog, stuck } = this.#dependencies;
    const now = clock.now();
    const answers = [...ofPeers.values()];
    const isMissing = answers.every((answer) => answer === "absent" || answer === "damaged");
    const isNeeded = this.#isNeeded(one);
    one.attempts += 1;
    one.problem = [...ofPeers].map(([id, answer]) => `node ${id} ${textOf(answer)}`).join(", ");
    // A peer that no longer has a damaged version of a key must have removed it, and so has a newer
    // state. That conclusion does not hold for a log entry, which the peer may never have received.
    if (one.wanted.kind === "version") {
      one.removedBy = [...ofPeers].find(([, answer]) => answer === "absent")?.[0] ?? one.removedBy;
    }
    one.missingSinceMs = isMissing ? (one.missingSinceMs ?? now) : null;
    const missingMs = now - (one.missingSinceMs ?? now);
    const delayMsMax = isNeeded || (isMissing && !one.isLost) ? NEEDED_RETRY_MS_MAX : RETRY_MS_MAX;
    one.dueAtMs = now + Math.min(RETRY_MS_MIN * 2 ** one.attempts, delayMsMax);
    if (one.wanted.kind === "entry" && !isNeeded) {
      // The damaged log entry is already applied, so only lagging members need it, and they can be
      // sent a snapshot instead. If no good copy can be fetched, the log is therefore compacted to
      // drop the entry.
      if (isMissing || one.attempts >= ENTRY_ATTEMPTS_MAX) {
        compactLog().catch((error: unknown) =>
          logger.warn("a damaged entry could not be removed from the log", { error }),
        );
      }
      return;
    }
    // A damaged value counts as lost once all peers have said for some time that they have no good
    // copy, or at once if there are no peers. The flag is not cleared if a peer later becomes
    // unreachable, because that peer has already answered.
    if (!one.isLost && isMissing && (answers.length === 0 || missingMs >= LOST_AFTER_MS)) {
      if (![...this.#pending.values()].some(({ isLost }) => isLost)) {
        logger.error("no member has a good copy of a damaged value", { id: one.value.id });
      }
      one.isLost = true;
    }
    // This member gives up waiting for the repair of a damaged value only if every peer says that
    // it has already deleted its own copy. A peer that is unreachable, or that cannot read its copy
    // now, may still send a good copy later.
    const isRemovedByAll = answers.length > 0 && answers.every((answer) => answer === "absent");
    if (isNeeded && isRemovedByAll && missingMs >= GIVE_UP_AFTER_MS) {
      stuck(
        `this member needs a damaged value to apply its log, and the other members have already removed that value; ${REPLACE_ADVICE}`,
      );
    }
  }

  #isNeeded({ value, wanted }: PendingValue): boolean {
    return wanted.kind === "entry"
      ? wanted.index > this.#dependencies.appliedIndex()
      : value.id === this.#neededId;
  }

  #tellObservers(): void {
    for (const [id, observers] of this.#observers) {
      const one = this.#pending.get(id);
      if (one === undefined || one.isLost) {
        for (const settled of observers) {
          settled(one === undefined);
        }
      }
      if (one === undefined || observers.size === 0) {
        this.#observers.delete(id);
      }
    }
  }

  /**
   * Takes one step in scanning the files in which a damaged value was found, to look for more
   * damaged values. Returns false if no file is left to scan.
   */
  async #scanSuspects(): Promise<boolean> {
    const { checks, changed } = this.#dependencies;
    if (this.#pending.size < PENDING_MAX / 2) {
      for (const file of this.#postponed) {
        this.#suspects.add(file);
      }
      this.#postponed.clear();
    }
    const [file] = this.#suspects;
    if (file === undefined) {
      return false;
    }
    const checking = (this.#checking ??= { file, steps: checks.checkFile(file) });
    const step = await checking.steps.next().catch((error: unknown) => {
      // Scanning a file for damaged values has failed. The scan is a generator, which cannot
      // continue after it has thrown, so the file must be scanned anew. It goes to the end of the
      // queue, so that it cannot block the other files.
      this.#checking = null;
      this.#suspects.delete(checking.file);
      this.#suspects.add(checking.file);
      throw error;
    });
    if (step.done === true) {
      this.#checking = null;
      this.#suspects.delete(checking.file);
      changed(0);
    }
    return true;
  }
}

function valueIdIn(error: unknown): string | null {
  return error instanceof StorageError && error.detail.code === "VALUE_DAMAGED"
    ? error.detail.valueId
    : null;
}

function textOf(answer: Answer): string {
  if (typeof answer !== "string") {
    return `was not reached (${answer.failure})`;
  }
  const texts = {
    found: "sent a copy",
    absent: "has no copy",
    damaged: "cannot read its own copy",
    later: "cannot send it yet",
    noSpace: "sent a copy for which this volume has no space",
  };
  return texts[answer];
}
