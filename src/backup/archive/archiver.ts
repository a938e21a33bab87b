import { exponentialMs } from "../../utils/backoff.ts";
import { whenAborted } from "../../utils/on-abort.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import { claimFolder } from "../cluster-claims.ts";
import type { ArchiveFolder, ChangeFileEntry } from "./archive-index.ts";
import { BaseSnapshots } from "./base-snapshots.ts";
import { ChangeRecorder } from "./change-recorder.ts";
import {
  type ChangeSource,
  MirrorTargetError,
  OtherClusterError,
  SourceError,
  type WallClock,
} from "./change-source.ts";
import { CheckedClock } from "./checked-clock.ts";
import { deleteOutdated } from "./deletion.ts";
import { type FileBuffer, writeOnce } from "./file-buffer.ts";
import { HistoryHolder } from "./history-hold.ts";
import { KnownIndex, type OwnHistory } from "./known-index.ts";
import { deletionTexts, outdatedFiles } from "./outdated.ts";
import { Receipts } from "./receipts.ts";
import { findStart } from "./recorder-start.ts";
import { fileCountOf } from "./spans.ts";
import type { Timeline } from "./timeline.ts";

const IDLE_MS = 200;
const STOP_POLL_MS = 50;
const RETRY = { baseMs: 250, maxMs: 5000 };
/**
 * The backoff after a failed snapshot. It is long, because a snapshot that keeps failing near its
 * end must not keep a member busy all the time.
 */
const UPKEEP_RETRY = { baseMs: 1000, maxMs: 300_000 };
/**
 * How often the archive's folder is listed. The interval grows with the number of files: a bucket
 * lists 1,000 names per request, so listing costs about one request every 30 seconds.
 */
const LIST_INTERVAL = { minMs: 30_000, perFileMs: 30, maxMs: 3_600_000 };
const DELETIONS_PER_BATCH = 1024;
/**
 * An upload that takes longer than this is reported as a problem, long before its request times
 * out.
 */
const UPLOAD_SLOW_MS = 15_000;
/**
 * The time limits for the steps of a shutdown, all counted from its start. They are short because
 * Kubernetes kills a pod after 30 seconds.
 */
const STOP = { snapshotMaxMs: 6000, readMaxMs: 12_000, uploadMaxMs: 20_000 };
/** A stopping archiver waits this long for the receipt of its last file, which no restore needs. */
const LAST_RECEIPT_MAX_MS = 3000;

export interface ArchiverOptions {
  /**
   * An id of letters and digits that is unique to this archiver process. It becomes part of the
   * names of the change files that the process writes.
   */
  readonly writer: string;
  readonly fileBytes: number;
  /** How far into the past restores must remain possible. With Infinity, nothing is deleted. */
  readonly keepMs: number;
  /**
   * The archiver saves a new snapshot of the cluster once the newest one in the archive is this
   * old.
   */
  readonly snapshotAgeMaxMs: number;
  /**
   * True if the operator replaces this archiver when it replaces the cluster, as in a restore in
   * place. An archiver that meets the new cluster first then waits for that instead of failing.
   */
  readonly isOperated?: boolean;
}

export interface ArchiveEvent {
  readonly event: "snapshot" | "timeline" | "gap" | "deletion" | "problem" | "recovery";
  readonly message: string;
}

export interface ArchiverDependencies {
  readonly source: ChangeSource;
  readonly folder: ArchiveFolder;
  readonly buffer: FileBuffer;
  readonly clock: WallClock;
  readonly report: (event: ArchiveEvent) => void;
  /** Called for each failed attempt to read from the cluster or to use the backup storage. */
  readonly failed: (of: "cluster" | "destination") => void;
}

/** The reason why the archive is not up to date, or `Archiving` if all is well. */
export type ArchiveReason =
  | "Archiving"
  | "Starting"
  | "SavingSnapshot"
  | "WaitingForPromotion"
  | "ClusterUnavailable"
  | "DestinationUnavailable"
  | "BufferFull";

export interface ArchiveState extends Timeline {
  readonly reason: ArchiveReason;
  readonly message: string;
  /**
   * The last revision that can be restored from the changes of the cluster's present data, or null
   * if there is none. Archived revisions from before a rollback of the cluster do not count.
   */
  readonly revision: number | null;
  readonly clusterRevision: number | null;
  readonly bufferedBytes: number;
  /** The earliest name among the snapshots that the archive still holds, or null if it has none. */
  readonly oldestKept: string | null;
}

type Task = "start" | "buffer" | "upload" | "record" | "upkeep" | "list" | "delete" | "receipt";
type Problem = Pick<ArchiveState, "reason" | "message">;

/**
 * Archives a cluster continuously into a folder. It runs three loops that do not wait for each
 * other: one records the cluster's changes into a local buffer, one uploads them, and one saves
 * snapshots and deletes old files. Several archivers may share a folder, because files are never
 * replaced and each archiver writes its own sequence of files (a run).
 */
export class Archiver {
  readonly #options: ArchiverOptions;
  readonly #dependencies: ArchiverDependencies;
  readonly #known: KnownIndex;
  readonly #clock: CheckedClock;
  readonly #receipts: Receipts;
  readonly #problems = new Map<Task, Problem>();
  #recorder: ChangeRecorder | null = null;
  /**
   * False as long as this process continues the history that the archive already holds, and true
   * once it has had to start a new one (a new timeline).
   */
  #hasBegunTimeline = false;
  #lastTimeline = 0;
  #clusterRevision: number | null = null;
  #lookedMs = -Infinity;
  /** The deletion of the files that were outdated at the last listing, until it has ended. */
  #deletion: AsyncGenerator<readonly string[], void, void> | null = null;
  #uploadBegunMs: number | null = null;
  /** The last uploaded file, with the monotonic time at which its upload ended. */
  #lastUpload: { readonly entry: ChangeFileEntry; readonly steadyMs: number } | null = null;
  /** The admitted cluster, and whether the folder has been claimed for it. */
  #cluster: { readonly clusterId: string; isClaimed: boolean } | null = null;
  #isStopping = false;

  constructor(options: ArchiverOptions, dependencies: ArchiverDependencies) {
    this.#options = options;
    this.#clock = new CheckedClock(dependencies.clock, (event, message) =>
      dependencies.report({ event, message }),
    );
    this.#dependencies = { ...dependencies, clock: this.#clock };
    this.#known = new KnownIndex(dependencies.folder);
    this.#receipts = new Receipts(dependencies.folder);
  }

  /** The time that the archiver records, which differs from its machine's if that is wrong. */
  get nowMs(): number {
    return this.#clock.now();
  }

  state(): ArchiveState {
    const { timeline, oldestSnapshot } = this.#known;
    const own = this.#ownHistory();
    const inherited = this.#hasBegunTimeline
      ? null
      : (timeline.periods.at(-1)?.untilRevision ?? null);
    return {
      ...timeline,
      ...this.#reason(),
      revision: own === null ? inherited : own.restorableRevision,
      clusterRevision: this.#clusterRevision,
      bufferedBytes: this.#dependencies.buffer.bytes,
      oldestKept: oldestSnapshot,
    };
  }

  /**
   * Archives until the signal aborts. Then it reads the cluster's last changes, if the cluster
   * still answers, and uploads what is left for a limited time.
   *
   * @returns a sentence about what the archive lacks, or null if it has all that the cluster
   * reported.
   * @throws BackupError REFUSED if the archive's folder belongs to another cluster.
   */
  async run(signal: AbortSignal): Promise<string | null> {
    const { clock } = this.#dependencies;
    const [stop, reading, uploading] = [
      new AbortController(),
      new AbortController(),
      new AbortController(),
    ];
    const recording = this.#record({ stop: stop.signal, signal: reading.signal });
    const loops = [recording, this.#upload(uploading.signal), this.#keepUp(stop.signal)];
    try {
      await Promise.race([...loops, whenAborted(signal)]);
    } finally {
      const read = async (): Promise<void> => {
        await this.#waitWhile(() => signal.aborted && this.#awaitsSnapshot(), STOP.snapshotMaxMs);
        stop.abort();
        await Promise.allSettled([recording]);
      };
      const stoppedMs = clock.steadyMs();
      // Calls to the backup storage cannot be cancelled, so every wait for them has a timeout.
      await Promise.race([read(), clock.sleep(STOP.readMaxMs, reading.signal)]);
      reading.abort();
      let isRecording = true;
      void Promise.allSettled([recording]).then(() => (isRecording = false));
      await this.#waitWhile(
        () => isRecording || this.#dependencies.buffer.oldest !== null,
        STOP.uploadMaxMs - (clock.steadyMs() - stoppedMs),
      );
      this.#isStopping = true;
      await this.#waitWhile(
        () => this.#receipts.isMissing,
        Math.min(LAST_RECEIPT_MAX_MS, STOP.uploadMaxMs - (clock.steadyMs() - stoppedMs)),
      );
      uploading.abort();
    }
    return this.#shortfall();
  }

  async #waitWhile(isBusy: () => boolean, maxMs: number): Promise<void> {
    const { clock } = this.#dependencies;
    const { signal } = new AbortController();
    for (const endMs = clock.steadyMs() + maxMs; isBusy() && clock.steadyMs() < endMs;) {
      await clock.sleep(STOP_POLL_MS, signal);
    }
  }

  /**
   * Returns true if the changes that the archiver is now reading from the cluster cannot be
   * restored yet, because no complete snapshot exists to apply them to.
   */
  #awaitsSnapshot(): boolean {
    const own = this.#ownHistory();
    const isConnected = (this.#recorder?.proved ?? null) !== null;
    return isConnected && (own?.lacksSnapshot ?? this.#hasBegunTimeline);
  }

  #shortfall(): string | null {
    const first = this.#dependencies.buffer.oldest?.first ?? this.#recorder?.firstUnstored ?? null;
    if (first !== null) {
      const { message } = this.#reason();
      return `the changes from revision ${first} on were not uploaded${message === "" ? "" : ` (${message})`}`;
    }
    const own = this.#ownHistory();
    return own?.lacksSnapshot === true
      ? `the last changes of timeline ${own.timeline} cannot be restored, because its snapshot was not complete`
      : null;
  }

  #ownHistory(): OwnHistory | null {
    const run = this.#recorder?.run ?? null;
    return run === null ? null : this.#known.historyOf(run);
  }

  /**
   * Records the cluster's changes, and reconnects after failures. Once `stop` aborts, it makes at
   * most one more attempt to connect. `signal` ends all attempts at once.
   */
  async #record({ stop, signal }: Readonly<Record<"stop" | "signal", AbortSignal>>): Promise<void> {
    const { source, clock } = this.#dependencies;
    const recorder = await this.#retrying("start", stop, () => this.#createRecorder(signal));
    if (recorder === null) {
      return;
    }
    const attempt = async (): Promise<void> => {
      using connection = await source.connect(signal);
      await recorder.record(connection, stop);
    };
    for (let failures = 0; !signal.aborted; failures += 1) {
      const isLastAttempt = stop.aborted;
      try {
        await attempt();
        return;
      } catch (thrown) {
        const isReplaced = thrown instanceof OtherClusterError && this.#options.isOperated === true;
        const error = isReplaced ? new SourceError(REPLACED, { cause: thrown }) : thrown;
        if (!(error instanceof SourceError || signal.aborted)) {
          throw error;
        }
        failures = this.#problems.has("record") ? failures : 0;
        this.#fail("record", error, signal);
      }
      if (isLastAttempt) {
        return;
      }
      await clock.sleep(exponentialMs(RETRY, failures), stop);
    }
  }

  async #createRecorder(signal: AbortSignal): Promise<ChangeRecorder> {
    const { buffer, clock } = this.#dependencies;
    // The files that wait for upload are noted before the archive's folder is listed, because a
    // file that is uploaded during the listing may be missing from the listing.
    const buffered = buffer.entries;
    if (!(await this.#known.listNewest(clock.now()))) {
      await this.#list();
    }
    const index = this.#known.indexWith(buffered);
    this.#lastTimeline = lastTimelineOf(index.files);
    const start = await findStart(index, this.#dependencies);
    const holder = new HistoryHolder(clock, (message) =>
      this.#dependencies.report({ event: "problem", message }),
    );
    this.#recorder = new ChangeRecorder(
      { ...this.#options, ...start },
      {
        clock,
        checkClock: (connection) => this.#clock.check(connection),
        store: (entry, bytes) => this.#store(entry, bytes, signal),
        observed: (revision) => {
          this.#clusterRevision = revision;
          const clusterId = this.#recorder?.proved?.clusterId;
          this.#cluster ??= clusterId === undefined ? null : { clusterId, isClaimed: false };
          this.#succeed("record");
          if (this.#recorder?.proved) {
            const { proved, continuation } = this.#recorder;
            holder.renewIfDue(proved.connection, continuation, buffer.oldest?.first ?? null);
          }
        },
        beginTimeline: (why) => {
          // The previous archiver may have been killed before it wrote its last receipt.
          const { last } = start;
          if (
            typeof last?.history === "object" &&
            !this.#hasBegunTimeline &&
            buffered.length === 0
          ) {
            this.#receipts.inherited(last.entry);
          }
          return this.#beginTimeline(why);
        },
      },
    );
    return this.#recorder;
  }

  #beginTimeline(why: string | null): number {
    this.#lastTimeline = Math.max(this.#lastTimeline, lastTimelineOf(this.#known.index.files)) + 1;
    this.#hasBegunTimeline = true;
    if (why !== null) {
      const message = `timeline ${this.#lastTimeline} begins with a new snapshot, because ${why}`;
      this.#dependencies.report({ event: "timeline", message });
    }
    return this.#lastTimeline;
  }

  /**
   * Adds a change file to the local upload buffer. While the buffer is full, this waits and so
   * pauses the reading of changes. New changes then remain only in the cluster's revision history.
   */
  async #store(entry: ChangeFileEntry, bytes: Buffer, signal: AbortSignal): Promise<void> {
    const add = (): Promise<void> => this.#dependencies.buffer.add(entry, bytes);
    if ((await this.#retrying("buffer", signal, add)) === null) {
      signal.throwIfAborted();
    }
  }

  async #upload(signal: AbortSignal): Promise<void> {
    const { buffer, clock } = this.#dependencies;
    while (!signal.aborted) {
      const entry = buffer.oldest;
      await (entry === null
        ? clock.sleep(IDLE_MS, signal)
        : this.#retrying("upload", signal, () => this.#uploadFile(entry)));
      if (entry !== null || this.#isStopping) {
        await this.#writeReceiptIfDue(signal);
      }
    }
  }

  /** A receipt that cannot be written is tried again later, and never holds up a change file. */
  async #writeReceiptIfDue(signal: AbortSignal): Promise<void> {
    const { buffer, clock } = this.#dependencies;
    if (buffer.oldest !== null || !this.#receipts.isMissing) {
      return;
    }
    const snapshot = this.#ownHistory()?.snapshots.at(-1);
    if (this.#isStopping || this.#receipts.isDueFor(snapshot)) {
      try {
        await this.#receipts.write(snapshot);
        this.#succeed("receipt");
      } catch (error) {
        this.#fail("receipt", error, signal);
        await clock.sleep(RETRY.maxMs / 5, signal);
      }
    }
  }

  async #uploadFile(entry: ChangeFileEntry): Promise<void> {
    const { buffer, folder, clock, report } = this.#dependencies;
    let bytes: Buffer;
    try {
      bytes = await buffer.read(entry);
    } catch (error) {
      if (!hasCode(error, "DAMAGED", "MISSING")) {
        throw error;
      }
      report({ event: "gap", message: error.message });
      await buffer.remove(entry);
      return;
    }
    const beginsTimeline = entry.place.number === 0 && entry.place.parent === null;
    this.#uploadBegunMs = clock.steadyMs();
    try {
      if (this.#cluster?.isClaimed === false) {
        await claimFolder(folder, { ...this.#cluster, of: "changes" }, this.#known.index.claims);
        this.#cluster.isClaimed = true;
      }
      if (beginsTimeline) {
        // Without a receipt, a loss at the end of a timeline would look like a part of the gap.
        await this.#receipts.write();
      }
      await writeOnce(folder.destination, `${folder.key}${entry.name}`, bytes);
    } finally {
      this.#uploadBegunMs = null;
    }
    this.#known.uploaded(entry);
    this.#receipts.uploaded(entry);
    this.#lastUpload = { entry, steadyMs: clock.steadyMs() };
    if (beginsTimeline) {
      // This shows the timeline to a restore that lists only higher revisions.
      await this.#receipts.write();
    }
    await buffer.remove(entry);
  }

  async #keepUp(signal: AbortSignal): Promise<void> {
    const { clock } = this.#dependencies;
    let bases: BaseSnapshots | null = null;
    while (!signal.aborted) {
      const recorder = this.#recorder;
      if (recorder !== null && this.#known.isPartial) {
        // This does not wait for the cluster, since the status matters most while that is down.
        await this.#retrying("list", signal, () => this.#list());
      }
      if (recorder !== null && this.#clusterRevision !== null) {
        const own = (bases ??= new BaseSnapshots({
          ...this.#dependencies,
          known: this.#known,
          recorder,
        }));
        await this.#lookForSnapshots(own, signal);
        await this.#retrying("upkeep", signal, () => this.#saveIfNeeded(own, signal));
        await this.#deleteSome(signal);
      }
      await clock.sleep(IDLE_MS, signal);
    }
  }

  /**
   * Lists the folder periodically to find snapshots that other programs have saved. A failed
   * listing is not retried before the next one is due.
   */
  async #lookForSnapshots(bases: BaseSnapshots, signal: AbortSignal): Promise<void> {
    const nowMs = this.#dependencies.clock.steadyMs();
    const { minMs, perFileMs, maxMs } = LIST_INTERVAL;
    const count = this.#known.index.files.reduce((sum, entry) => sum + fileCountOf(entry), 0);
    const intervalMs = Math.min(maxMs, Math.max(minMs, perFileMs * count));
    if (this.#connectedHistory() === null || nowMs - this.#lookedMs < intervalMs) {
      return;
    }
    this.#lookedMs = nowMs;
    try {
      await this.#listAndAdopt(bases);
    } catch (error) {
      this.#fail("list", error, signal);
    }
  }

  async #listAndAdopt(bases: BaseSnapshots): Promise<void> {
    await this.#list();
    const own = this.#connectedHistory();
    if (own !== null) {
      await bases.adopt(own);
    }
    this.#succeed("list");
  }

  async #saveIfNeeded(bases: BaseSnapshots, signal: AbortSignal): Promise<void> {
    const { report } = this.#dependencies;
    // Before the archiver saves a snapshot itself, it lists the archive's folder, because another
    // program may already have saved a snapshot there that can be used.
    if (this.#needsSnapshot(bases)) {
      await this.#listAndAdopt(bases);
    }
    if (this.#needsSnapshot(bases)) {
      const location = await bases.save(signal);
      await this.#list();
      report({ event: "snapshot", message: `saved ${location}` });
    }
  }

  /**
   * Returns the history that this archiver is writing, or null unless it is connected to the
   * cluster and has uploaded some changes.
   */
  #connectedHistory(): OwnHistory | null {
    return (this.#recorder?.proved ?? null) === null ? null : this.#ownHistory();
  }

  /**
   * Returns true if the archiver should save a new snapshot. That is never the case before it
   * records the cluster's changes. Recording must start first, so that no change after the snapshot
   * is missed, however long the snapshot takes to save.
   */
  #needsSnapshot(bases: BaseSnapshots): boolean {
    const own = this.#connectedHistory();
    const newestMs = own === null ? 0 : bases.newestMs(own);
    const isOld = this.#dependencies.clock.now() - newestMs >= this.#options.snapshotAgeMaxMs;
    return own !== null && (isOld || own.lacksSnapshot);
  }

  async #list(): Promise<void> {
    const upload = this.#lastUpload;
    await this.#known.list(this.#clock, upload === null ? [] : [upload.entry.place]);
    const { index } = this.#known;
    const uploaded = index.files.findLast(({ name }) => name === upload?.entry.name);
    if (upload !== null && uploaded?.storedMs !== undefined) {
      this.#clock.sawStorage(uploaded.storedMs, upload.steadyMs);
    }
    const { keepMs } = this.#options;
    const { namedMs, storedMs } = this.#clock.presentFor(keepMs);
    // Until the destination's time is known, no file is old by its clock.
    const storedNowMs = storedMs ?? -Infinity;
    const second = { nowMs: this.#clock.now(), storedNowMs, storedSinceMs: storedNowMs - keepMs };
    if (upload !== null) {
      const outdated = outdatedFiles(index, namedMs - keepMs, second);
      await this.#deletion?.return();
      this.#deletion = deleteOutdated(this.#dependencies.folder, outdated);
    }
  }

  /** Deletes the next batch of outdated files. After a failure, the rest waits for a listing. */
  async #deleteSome(signal: AbortSignal): Promise<void> {
    const names: string[] = [];
    try {
      while (this.#deletion !== null && names.length < DELETIONS_PER_BATCH && !signal.aborted) {
        const { done, value } = await this.#deletion.next();
        if (done === true) {
          this.#deletion = null;
          this.#succeed("delete");
        } else {
          names.push(...value);
        }
      }
    } catch (error) {
      this.#deletion = null;
      this.#fail("delete", error, signal);
    }
    if (names.length > 0) {
      this.#known.deleted(names);
    }
    for (const message of deletionTexts(names, this.#options.keepMs)) {
      this.#dependencies.report({ event: "deletion", message });
    }
  }

  /**
   * Runs `work` at least once, and retries it with backoff. Returns null if the signal aborts
   * before it succeeds.
   */
  async #retrying<T>(task: Task, signal: AbortSignal, work: () => Promise<T>): Promise<T | null> {
    for (let failures = 0; failures === 0 || !signal.aborted; failures += 1) {
      try {
        const result = await work();
        this.#succeed(task);
        return result;
      } catch (error) {
        this.#fail(task, error, signal);
      }
      const delayMs = exponentialMs(task === "upkeep" ? UPKEEP_RETRY : RETRY, failures);
      await this.#dependencies.clock.sleep(delayMs, signal);
    }
    return null;
  }

  /**
   * Records and reports that a task has failed.
   *
   * @throws the error itself if it comes from neither the cluster nor the destination, since it is
   * then a bug.
   */
  #fail(task: Task, error: unknown, signal: AbortSignal): void {
    if (signal.aborted) {
      return;
    }
    if (!(error instanceof SourceError || error instanceof BackupError)) {
      throw error;
    }
    const isCluster = error instanceof SourceError;
    const failure = isCluster ? "ClusterUnavailable" : "DestinationUnavailable";
    const isWaiting = error instanceof MirrorTargetError;
    const reason = isWaiting ? "WaitingForPromotion" : task === "buffer" ? "BufferFull" : failure;
    const message = `${FAILURES[task]}: ${error.message}`;
    if (!isWaiting) {
      this.#dependencies.failed(isCluster ? "cluster" : "destination");
    }
    if (this.#problems.get(task)?.reason !== reason) {
      this.#dependencies.report({ event: "problem", message });
    }
    this.#problems.set(task, { reason, message });
  }

  #succeed(task: Task): void {
    if (this.#problems.delete(task)) {
      this.#dependencies.report({ event: "recovery", message: RECOVERIES[task] });
    }
  }

  #reason(): Problem {
    const { clock, folder } = this.#dependencies;
    const waitedMs = clock.steadyMs() - (this.#uploadBegunMs ?? Infinity);
    const slow: Problem = {
      reason: "DestinationUnavailable",
      message: `${folder.destination.locationOf(folder.key)} has not answered for ${Math.round(waitedMs / 1000)} s`,
    };
    const upload = this.#problems.get("upload") ?? (waitedMs >= UPLOAD_SLOW_MS ? slow : undefined);
    const full = this.#problems.get("buffer");
    if (full !== undefined && upload !== undefined) {
      return { ...full, message: `${full.message}; ${upload.message}` };
    }
    const problem = full ?? upload ?? this.#problems.get("start") ?? this.#problems.get("record");
    if (problem !== undefined) {
      return problem;
    }
    const own = this.#ownHistory();
    if (own?.lacksSnapshot === true) {
      const message = "later changes can be restored once a new snapshot is complete";
      return this.#problems.get("upkeep") ?? { reason: "SavingSnapshot", message };
    }
    if (this.#clusterRevision === null || own === null) {
      return { reason: "Starting", message: "no changes are archived yet" };
    }
    const minor =
      this.#problems.get("upkeep") ?? this.#problems.get("delete") ?? this.#problems.get("list");
    return { reason: "Archiving", message: minor?.message ?? "" };
  }
}

const REPLACED =
  "the members now belong to another cluster, for which the operator starts a new archiver";

const FAILURES: Readonly<Record<Task, string>> = {
  start: "archiving cannot begin until the folder can be read",
  buffer: "new changes wait in the cluster's history, and are lost if it is compacted",
  upload: "changes wait in the buffer",
  record: "changes cannot be read from the cluster",
  upkeep: "a snapshot cannot be saved",
  list: "the folder cannot be checked for snapshots that other programs have saved",
  delete: "outdated files cannot be deleted",
  receipt: "the upload of the last change file cannot be recorded",
};

const RECOVERIES: Readonly<Record<Task, string>> = {
  start: "the folder can be read again",
  buffer: "the buffer has space again",
  upload: "changes are uploaded again",
  record: "changes are read again",
  upkeep: "snapshots can be saved again",
  list: "the folder can be checked for the snapshots of other programs again",
  delete: "outdated files are deleted again",
  receipt: "uploads are recorded again",
};

function lastTimelineOf(files: readonly ChangeFileEntry[]): number {
  return files.reduce((last, { place }) => Math.max(last, place.timeline), 0);
}
