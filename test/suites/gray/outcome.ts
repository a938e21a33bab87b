/** Says when a client learned of a revision, by the clock of the Go program. */
interface Sighting {
  readonly revision: number;
  readonly atMs: number;
}

/** What the clients in go/main.go have seen. */
export interface Observations {
  readonly leases: number;
  readonly leasesKept: number;
  /** The acknowledged writes, in the order of their responses. */
  readonly writes: readonly Sighting[];
  readonly failedWrites: number;
  /** The events of each watch, in the order of their arrival. */
  readonly watches: readonly (readonly Sighting[])[];
  /** The time at which the last write was started. */
  readonly endMs: number;
}

export interface ClientOutcome {
  readonly leases: number;
  readonly leasesKept: number;
  /** The longest time by which a watch got an event after any other client knew of it. */
  readonly watchDelayMs: number;
  /** The longest time that a watch went without an event, also because nothing was written. */
  readonly watchSilenceMs: number;
  /** The number of watches that missed an event, got one twice, or got them out of order. */
  readonly brokenWatches: number;
  readonly writePauseMs: number;
  readonly writes: number;
  readonly failedWrites: number;
}

export interface Outcome extends ClientOutcome {
  /** The time from the start of the fault to the first failed readiness probe, if one failed. */
  readonly unreadyAfterMs: number | null;
  /** The time from the end of the fault until the member was ready. Null if it never was. */
  readonly readyAfterMs: number | null;
  readonly hasLeaderChanged: boolean;
}

const WATCH_MS_MAX = 10_000;

export function summarize(observations: Observations): ClientOutcome {
  const { leases, leasesKept, writes, failedWrites, watches, endMs } = observations;
  // A write that timed out may have happened, and then only the watches know its revision.
  const knownAtMs = new Map<number, number>();
  for (const { revision, atMs } of [writes, ...watches].flat()) {
    knownAtMs.set(revision, Math.min(atMs, knownAtMs.get(revision) ?? atMs));
  }
  const revisions = [...knownAtMs.keys()].sort((left, right) => left - right);
  const lastAcknowledged = Math.max(...writes.map(({ revision }) => revision));
  const isBroken = (events: readonly Sighting[]): boolean =>
    events.some(({ revision }, at) => revision !== revisions[at]) ||
    (events.at(-1)?.revision ?? 0) < lastAcknowledged;
  const delaysMs = watches
    .flat()
    .map(({ revision, atMs }) => atMs - (knownAtMs.get(revision) ?? atMs));
  return {
    leases,
    leasesKept,
    watchDelayMs: delaysMs.reduce((longest, ms) => Math.max(longest, ms), 0),
    watchSilenceMs: Math.max(...watches.map((events) => longestPauseMs(events, endMs))),
    brokenWatches: watches.filter(isBroken).length,
    writePauseMs: longestPauseMs(writes, endMs),
    writes: writes.length,
    failedWrites,
  };
}

function longestPauseMs(sightings: readonly Sighting[], endMs: number): number {
  const timesMs = sightings.length === 0 ? [0] : sightings.map(({ atMs }) => atMs);
  return Math.max(0, ...timesMs.map((atMs, at) => (timesMs[at + 1] ?? endMs) - atMs));
}

/** Returns each way in which the outcome is worse than what the manual promises. */
export function findMisses(outcome: Outcome): readonly string[] {
  const { leases, leasesKept, watchDelayMs, watchSilenceMs, brokenWatches } = outcome;
  return [
    leasesKept < leases && `${leases - leasesKept} of ${leases} leases were lost`,
    watchDelayMs > WATCH_MS_MAX && `a watch got an event ${seconds(watchDelayMs)} late`,
    watchSilenceMs > WATCH_MS_MAX && `a watch got no event for ${seconds(watchSilenceMs)}`,
    brokenWatches > 0 && `${brokenWatches} watches did not get each event once and in order`,
    outcome.readyAfterMs === null && "the member did not become ready after the fault",
  ].filter((miss) => miss !== false);
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
