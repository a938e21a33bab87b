import { FORMAT_VERSION_KEYSPACES } from "../../model/format-versions.ts";
import type { ChangeFileEntry } from "./archive-index.ts";
import { encodeChanges, type HistoryFacts, type Mark } from "./change-file.ts";
import {
  type Observation,
  OtherClusterError,
  type SourceConnection,
  SourceError,
  type WallClock,
} from "./change-source.ts";
import { type Continuity, Fingerprints } from "./fingerprints.ts";
import type { Continuation } from "./history-hold.ts";
import { LeaseReader, type Reading } from "./lease-reader.ts";
import { OpenFile } from "./open-file.ts";
import { RevisionReader } from "./revision-reader.ts";

/**
 * How often the cluster's revision is polled. A point-in-time restore yields a state that is at
 * most this much older than the requested time.
 */
const OBSERVE_INTERVAL_MS = 200;
const FILE_AGE_MAX_MS = 5000;
/**
 * How often a change file is written while nothing changes. Such a file only proves that there was
 * no change, so it is needed less often.
 */
const QUIET_FILE_AGE_MAX_MS = 60_000;
/**
 * After a break in polling the cluster, the archiver finishes the next change file this soon. A
 * point-in-time restore needs a time at which the cluster was being polled, and this quickly gives
 * the archive a whole second of such times again.
 */
const RESUMED_FILE_AGE_MAX_MS = 1000;
/**
 * A stopping archiver waits this long for a final `HashKV` result, which the next archiver needs to
 * verify that the cluster still has the archived data.
 */
const LAST_HASH_MAX_MS = 3000;
const UPTIME_MARGIN_MS = 1000;

/** The most recent change file in the archive, which a starting archiver tries to continue. */
export interface LastFile {
  readonly entry: ChangeFileEntry;
  /**
   * What the archive's last change file records about the cluster's data, such as the hash with
   * which a live cluster is compared. A string instead explains why no further changes can be
   * archived on top of that file.
   */
  readonly history: HistoryFacts | string;
  /** The cluster that the file belongs to, or null if the file cannot be read. */
  readonly clusterId: string | null;
}

export interface ChangeRecorderOptions {
  /**
   * An id of letters and digits that is unique to this archiver process. It becomes part of the
   * names of the change files that the process writes.
   */
  readonly writer: string;
  /** The change file that the recorder tries to continue, or null if the folder has none yet. */
  readonly last: LastFile | null;
  /**
   * The ids of the clusters whose changes may be written to this archive. If the list is empty, any
   * cluster will do.
   */
  readonly clusterIds: readonly string[];
  /**
   * The archiver finishes a change file and starts the next one once the changes in it have this
   * size.
   */
  readonly fileBytes: number;
}

export interface ChangeRecorderDependencies {
  readonly clock: WallClock;
  /** Compares the clock with the member's if that is due, and then returns true. */
  readonly checkClock?: (connection: SourceConnection) => Promise<boolean>;
  /** Stores a finished change file, and resolves once it is durable. */
  readonly store: (entry: ChangeFileEntry, bytes: Buffer) => Promise<void>;
  /** Called with the cluster's current revision after each successful poll. */
  readonly observed: (revision: number) => void;
  /**
   * Returns the number for a new timeline (an unbroken history of the cluster's data). `why`
   * explains why the previous timeline cannot be continued, and is null for an archive's first
   * timeline.
   */
  readonly beginTimeline: (why: string | null) => number;
}

/** A connection to a member whose data has been verified to match what is archived so far. */
export interface ProvedConnection {
  readonly run: string;
  readonly clusterId: string;
  readonly connection: SourceConnection;
}

/**
 * The state of a run, which is the sequence of change files that this process writes into one
 * timeline.
 */
interface Run {
  file: OpenFile;
  readonly fingerprints: Fingerprints;
  readonly hasDiverged: boolean;
  /**
   * The highest revision of any snapshot on top of which restores may apply this sequence of change
   * files. It includes a snapshot whose marker file, which records that permission, is about to be
   * written.
   */
  baseRevision: number;
  /**
   * The time and the users that the archiver had last seen in the cluster when it stored the
   * previous change file, or null before the first file. They decide when the next file is due.
   * `isLate` is true after a break in polling the cluster, which makes the next file due sooner.
   */
  closed: (Pick<Mark, "timeMs" | "users"> & { readonly isLate: boolean }) | null;
  closedHashRevision: number | null;
}

interface Session {
  readonly run: Run;
  readonly connection: SourceConnection;
  readonly watch: RevisionReader;
  readonly leases: LeaseReader;
  /** The users at the last poll whose changes are all recorded, or null before the first one. */
  users: Mark["users"] | null;
}

type Break = Exclude<Continuity, { readonly kind: "same" }>;

/**
 * Records a cluster's changes as change files. It polls the current revision, takes the changes up
 * to that revision from a watch, and only then records the time. A lagging watch therefore never
 * makes the archive look newer than it is. On each new connection it first proves that the cluster
 * still has the archived history, and starts a new timeline if it cannot.
 */
export class ChangeRecorder {
  readonly #options: ChangeRecorderOptions;
  readonly #dependencies: ChangeRecorderDependencies;
  #clusterIds: readonly string[];
  #run: Run | null = null;
  #runCount = 0;
  #proved: ProvedConnection | null = null;
  #leases: LeaseReader | null = null;
  #latest: { readonly mark: Mark; readonly observation: Observation } | null = null;
  /**
   * When the last successful poll of the cluster was sent, by the wall clock and by the monotonic
   * clock. It is reset when the archive has to start a new history.
   */
  #asked: { readonly nowMs: number; readonly steadyMs: number } | null = null;
  #storedRevision = 0;

  constructor(options: ChangeRecorderOptions, dependencies: ChangeRecorderDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#clusterIds = options.clusterIds;
    if (options.last !== null) {
      const { entry, history } = options.last;
      const { timeline, run, number } = entry.place;
      const place = { timeline, run: this.#nextRunName(), number: 0, parent: { run, number } };
      const file = new OpenFile(place, { revision: entry.last, timeMs: entry.untilMs });
      const facts = typeof history === "string" ? NO_FACTS : history;
      this.#begin(file, facts);
    }
  }

  /**
   * The name of the run (the sequence of change files) that is being written, or null before the
   * first one.
   */
  get run(): string | null {
    return this.#run?.file.place.run ?? null;
  }

  /**
   * The archiver's connection to a member, once that member's data has been verified to match what
   * is archived so far. It is null while the archiver is disconnected or still comparing.
   */
  get proved(): ProvedConnection | null {
    return this.#proved;
  }

  /**
   * The first revision that the archiver has seen in the cluster but has not yet stored in a change
   * file, or null if it has stored them all.
   */
  get firstUnstored(): number | null {
    const reported = this.#latest?.mark.revision ?? 0;
    return reported > this.#storedRevision ? this.#storedRevision + 1 : null;
  }

  /** What another archiver would need to continue after the last stored change file. */
  get continuation(): Continuation {
    const last = this.#storedRevision;
    const hashed = this.#run?.closedHashRevision ?? this.#run?.fingerprints.current?.revision;
    return { last, compared: Math.min(hashed ?? last, last) };
  }

  /**
   * Must be called before a snapshot is marked as a starting point for restoring the changes now
   * being recorded. `proved` is the connection over which the snapshot was shown to match the
   * archived history.
   *
   * @throws SourceError if that connection has ended, since the cluster's history may have changed.
   */
  acceptBase(proved: ProvedConnection, revision: number): void {
    if (this.#run === null || proved !== this.#proved) {
      throw new SourceError("the connection to the cluster was interrupted");
    }
    this.#run.baseRevision = Math.max(this.#run.baseRevision, revision);
    // The snapshot that restores will start from may contain a lease that was granted and ended
    // between two of the archiver's polls. The archiver never saw that lease, so it would not
    // record its end, and a restore would bring it back. The next poll therefore records the
    // complete list of leases.
    this.#leases?.reportAll();
  }

  /**
   * Records changes until `stop` aborts, and then reads the last ones. Everything received is
   * stored before this method ends, even with an error, since the cluster may be gone for good.
   *
   * @throws SourceError or OtherClusterError
   */
  async record(connection: SourceConnection, stop: AbortSignal): Promise<void> {
    const { revision, clusterId, uptimeMs } = await this.#observeOwnCluster(connection);
    let run = this.#run ?? this.#beginTimeline(revision, null);
    const found = await this.#compare(connection, run, { revision, uptimeMs });
    let broken = found.kind === "same" ? this.#otherCluster(run, clusterId) : found;
    if (broken === null && run.baseRevision > run.file.last) {
      run = this.#leaveBases(run);
    }
    do {
      if (broken !== null) {
        run = this.#beginTimeline((await this.#observeOwnCluster(connection)).revision, broken);
      }
      this.#proved = { run: run.file.place.run, clusterId, connection };
      try {
        const why = await this.#watch(connection, run, stop);
        const lost = `the changes after revision ${run.file.last} are lost: ${why}`;
        broken = why === null ? null : { kind: "unknown", why: lost };
      } finally {
        this.#proved = null;
        await this.#close(run);
      }
    } while (broken !== null);
  }

  async #compare(
    connection: SourceConnection,
    run: Run,
    { revision, uptimeMs }: Pick<Observation, "revision" | "uptimeMs">,
  ): Promise<Continuity> {
    const { last, place } = run.file;
    if (place.parent === null && place.number === 0) {
      // The archiver has stored no change file in this timeline (unbroken history of the cluster's
      // data) yet, so there is nothing to compare the cluster with. The first file simply begins at
      // the cluster's current revision.
      run.file = new OpenFile(place, { revision, timeMs: this.#dependencies.clock.now() });
      this.#storedRevision = revision;
      return { kind: "same" };
    }
    if (revision < last) {
      const why = `the cluster has revision ${revision}, but revision ${last} is already archived`;
      return { kind: "different", why };
    }
    const inherited = this.#options.last?.history;
    if (
      place.timeline === this.#options.last?.entry.place.timeline &&
      typeof inherited === "string"
    ) {
      return { kind: "unknown", why: inherited };
    }
    const ranThroughout = uptimeMs > this.#sinceAskedMs() + UPTIME_MARGIN_MS;
    const found = await run.fingerprints.compare(connection, last);
    // If the comparison of the cluster's data with the archive is inconclusive, the member's uptime
    // decides. Rolling volumes back stops all members, so a member that has run without a break
    // since the last poll still has the archived history.
    return found.kind === "unknown" && ranThroughout ? { kind: "same" } : found;
  }

  /**
   * Returns a reason to start a new timeline (a separate history in the archive) if the last change
   * file was written for another cluster. A restored cluster may have exactly the archived data,
   * but a restore never combines the files of two clusters.
   */
  #otherCluster({ file }: Run, clusterId: string): Break | null {
    const { last } = this.#options;
    return last?.entry.place.timeline === file.place.timeline && last.clusterId !== clusterId
      ? { kind: "unknown", why: `cluster ${clusterId} has replaced cluster ${last.clusterId}` }
      : null;
  }

  /**
   * Returns the time since the last successful poll. It takes the larger result of two clocks,
   * because the monotonic clock may stop while the machine is suspended, and the wall clock may be
   * set back.
   */
  #sinceAskedMs(): number {
    const { clock } = this.#dependencies;
    return this.#asked === null
      ? Infinity
      : Math.max(clock.now() - this.#asked.nowMs, clock.steadyMs() - this.#asked.steadyMs);
  }

  #beginTimeline(revision: number, broken: Break | null): Run {
    const { clock, beginTimeline } = this.#dependencies;
    const timeline = beginTimeline(broken?.why ?? null);
    const place = { timeline, run: this.#nextRunName(), number: 0, parent: null };
    const hasDiverged = broken?.kind === "different" || this.#run?.hasDiverged === true;
    this.#latest = null;
    this.#asked = null;
    const file = new OpenFile(place, { revision, timeMs: clock.now() });
    return this.#begin(file, { fingerprint: null, hasDiverged });
  }

  /**
   * Starts a new run (sequence of change files) that continues the current one, so that restores
   * cannot apply the new changes on top of a snapshot that is ahead of the archived revisions. The
   * snapshots accepted for the current run apply to the new one only up to the revision at which it
   * starts. This is needed after a reconnect: the archiver compares the cluster's data with the
   * archive only up to the last archived revision, so a later snapshot may hold data that has since
   * been rolled back.
   */
  #leaveBases({ file, fingerprints, hasDiverged }: Run): Run {
    const facts = { fingerprint: fingerprints.current, hasDiverged };
    return this.#begin(file.inChildRun(this.#nextRunName()), facts);
  }

  #begin(file: OpenFile, facts: Pick<HistoryFacts, "fingerprint" | "hasDiverged">): Run {
    const fingerprints = new Fingerprints(facts.fingerprint, this.#dependencies);
    const { hasDiverged } = facts;
    const nothingYet = { baseRevision: 0, closed: null, closedHashRevision: null };
    this.#run = { file, fingerprints, hasDiverged, ...nothingYet };
    this.#storedRevision = file.last;
    return this.#run;
  }

  #nextRunName(): string {
    this.#runCount += 1;
    return `${this.#options.writer}r${this.#runCount}`;
  }

  /**
   * Records changes from a watch until `stop` aborts, and then returns null. If the watch can no
   * longer deliver the next revision, it returns the reason.
   */
  async #watch(connection: SourceConnection, run: Run, stop: AbortSignal): Promise<string | null> {
    const { clock } = this.#dependencies;
    using watch = new RevisionReader(connection.watch(run.file.last + 1));
    this.#leases = new LeaseReader({ connection, clock });
    const session: Session = { run, connection, watch, leases: this.#leases, users: null };
    for (;;) {
      const isLast = stop.aborted;
      const why = await this.#catchUp(await this.#nextMark(session), session, isLast);
      if (why !== null) {
        return why;
      }
      if (isLast) {
        return null;
      }
      await clock.sleep(OBSERVE_INTERVAL_MS, stop);
    }
  }

  async #observeOwnCluster(connection: SourceConnection): Promise<Observation> {
    let observation = await connection.observe([]);
    if ((await this.#dependencies.checkClock?.(connection)) === true) {
      // An observation gets the time at which it arrives, so it must not wait for another call.
      observation = await connection.observe([]);
    }
    const { clusterId } = observation;
    if (this.#clusterIds.length > 0 && !this.#clusterIds.includes(clusterId)) {
      throw new OtherClusterError(
        `the folder has the backups of cluster ${this.#clusterIds.join(" and ")}, but the members belong to cluster ${clusterId}: give each cluster a folder of its own, or, if this cluster replaces the other, save a snapshot of it into the folder first`,
      );
    }
    this.#clusterIds = [clusterId];
    return observation;
  }

  async #nextMark({ run, connection, watch }: Session): Promise<Mark> {
    const { clock, observed } = this.#dependencies;
    const asked = { nowMs: clock.now(), steadyMs: clock.steadyMs() };
    const observation = await this.#observeOwnCluster(connection);
    const { revision, users } = observation;
    // The archiver has just polled the cluster's revision. If the member has restarted behind a
    // proxy, that poll may still have succeeded, and only the archiver's watch stream is broken.
    // The member's data may then have changed, so check the watch before trusting the poll's
    // result.
    watch.check();
    if (revision < run.file.last) {
      throw new SourceError(`the member went back from revision ${run.file.last} to ${revision}`);
    }
    const mark = { timeMs: clock.now(), revision, users };
    if (run.file.isLate(mark)) {
      await this.#close(run);
    }
    this.#asked = asked;
    this.#latest = { mark, observation };
    observed(revision);
    return mark;
  }

  /**
   * Adds the changes up to the polled revision (`mark.revision`) to the change file being filled,
   * and closes files as they become due. Returns null on success, or the reason why some changes
   * are lost.
   */
  async #catchUp(mark: Mark, session: Session, isLast: boolean): Promise<string | null> {
    const { run, connection, watch, leases } = session;
    const isLate = run.file.isLate(mark);
    const mayJump = this.#mayHaveJumped(mark, session);
    const record = (reading: Reading | null): void => {
      if (reading !== null) {
        run.file.addLeases({ ...reading, timeMs: mark.timeMs, revision: mark.revision });
      }
    };
    while (run.file.last < mark.revision) {
      if (run.file.bytes >= this.#options.fileBytes) {
        record(await leases.readNamed());
        await this.#close(run);
        continue;
      }
      const step = await watch.nextUpTo(mark.revision);
      if (step.kind === "lost") {
        return step.why;
      }
      // Without a jump, a revision that is skipped or has no changes means that they were lost.
      const isNext = step.revision === run.file.last + 1 && step.changes.length > 0;
      if (!(mayJump ? step.revision > run.file.last : isNext)) {
        return `the watch has continued with revision ${step.revision}`;
      }
      const changes = encodeChanges(step.changes);
      run.file.addRevision(step.revision, changes);
      run.fingerprints.add(changes);
      leases.noteChanges(step.changes);
    }
    run.file.addMark(mark);
    session.users = mark.users;
    run.fingerprints.renewIfDue(connection, mark.revision);
    record(await leases.read({ mustList: isLast }));
    if (isLast) {
      await this.#awaitLastHash(session);
    } else if (isLate || isDue(run, mark)) {
      await this.#close(run, isLate);
    }
    return null;
  }

  /**
   * Returns false if every revision since the previous poll must have a change. The revision jumps
   * only while a keyspace is filled or opened, and that keyspace then has a gate among the rows of
   * the users. A gate disappears with its tenant, so any change of these rows may hide one.
   */
  #mayHaveJumped({ users }: Mark, session: Session): boolean {
    const { formatVersion = 0, hasGates = false } = this.#latest?.observation ?? {};
    const mayHaveGates = users === session.users ? hasGates : users.length > 0;
    return formatVersion >= FORMAT_VERSION_KEYSPACES && mayHaveGates;
  }

  async #awaitLastHash({ run, connection }: Session): Promise<void> {
    const waiting = new AbortController();
    await Promise.race([
      run.fingerprints.renewNow(connection, run.file.last),
      this.#dependencies.clock.sleep(LAST_HASH_MAX_MS, waiting.signal),
    ]);
    waiting.abort();
  }

  async #close(run: Run, isLate = false): Promise<void> {
    const latest = this.#latest;
    if (run.file.isEmpty || latest === null) {
      return;
    }
    const { hasDiverged, fingerprints } = run;
    const fingerprint = fingerprints.current;
    const facts = { ...latest.observation, hasDiverged, fingerprint };
    const { entry, bytes } = run.file.encode(latest.mark, facts);
    await this.#dependencies.store(entry, bytes);
    this.#storedRevision = entry.last;
    run.file = run.file.next();
    run.closed = { ...latest.mark, isLate };
    run.closedHashRevision = fingerprint?.revision ?? null;
  }
}

const NO_FACTS = { fingerprint: null, hasDiverged: false };

function isDue({ file, closed, closedHashRevision, fingerprints }: Run, mark: Mark): boolean {
  if (closed === null) {
    return true;
  }
  const hashRevision = fingerprints.current?.revision ?? null;
  // The first `HashKV` result is stored at once. Without it, the next archiver could not verify the
  // cluster's data and would have to start a new history in the archive.
  if (closedHashRevision === null && hashRevision !== null) {
    return true;
  }
  const ageMs = mark.timeMs - closed.timeMs;
  if (closed.isLate) {
    return ageMs >= RESUMED_FILE_AGE_MAX_MS;
  }
  const isQuiet =
    file.isQuiet && mark.users === closed.users && hashRevision === closedHashRevision;
  return ageMs >= (isQuiet ? QUIET_FILE_AGE_MAX_MS : FILE_AGE_MAX_MS);
}
