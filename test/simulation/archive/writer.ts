import { clusterOfSnapshot } from "../../../src/backup/adapters/snapshot-cluster.ts";
import { listArchive } from "../../../src/backup/archive/list-archive.ts";
import { type ArchiveEvent, Archiver } from "../../../src/backup/archive/archiver.ts";
import {
  type ChangeSource,
  type ChangeWatch,
  type SourceConnection,
  SourceError,
} from "../../../src/backup/archive/change-source.ts";
import { FileBuffer } from "../../../src/backup/archive/file-buffer.ts";
import { onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { claimFolder } from "../../../src/backup/cluster-claims.ts";
import { writeHash } from "../../../src/backup/snapshot-hash.ts";
import { snapshotName } from "../../../src/backup/snapshot-names.ts";
import type { Random } from "../../support/random.ts";
import type { VirtualTime } from "../../support/virtual-time.ts";
import type { ModelCluster } from "./model-cluster.ts";
import { type Carrier, MapDestination } from "./world.ts";

export const FOLDER = "default/demo/c1/";
/** Makes even a small archive count as long, so that it has spans and is listed in parts. */
export const LONG_FOLDER = { key: FOLDER, shortFilesMax: 3 };
/** Of a request, and again of its answer. */
export const LATENCY_MAX_MS = 40;

export interface World {
  readonly time: VirtualTime;
  readonly random: Random;
  cluster: ModelCluster;
  /** The histories that were given up, the oldest first. */
  readonly abandoned: ModelCluster[];
  readonly bucket: Map<string, Buffer>;
  /** Of all requests to the bucket and to the cluster. */
  lostPercent: number;
  /** How far the members' clocks are ahead. With null they do not tell, as in older releases. */
  memberAheadMs: number | null;
  storageAheadMs: number;
}

export interface WriterSettings {
  readonly bufferBytes: number;
  readonly keepMs: number;
  readonly snapshotAgeMaxMs: number;
  /** Stands for the encryption key. */
  readonly key?: string | undefined;
  /** How far the machine's clock is ahead when the process starts. */
  readonly aheadMs?: number;
  readonly isOperated?: boolean;
}

/** One process of `raftctl archive`, with a network of its own. */
export class Writer {
  /** How far the machine's clock is ahead. */
  aheadMs: number;
  bucketAwayUntilMs = 0;
  clusterAwayUntilMs = 0;
  /** Until this time the watch delivers nothing, while the member answers all other calls. */
  watchLagsUntilMs = 0;
  /** The watch silently leaves out the changes of this revision. */
  droppedRevision = 0;
  archiver: Archiver | null = null;
  /** A bug, or a refusal. */
  failure: unknown = null;
  /** What the archiver said that it had not uploaded when it ended. */
  shortfall: string | null = null;
  readonly events: ArchiveEvent[] = [];
  readonly disk: Map<string, Buffer>;
  readonly ended: Promise<void>;
  readonly #world: World;
  readonly #stop = new AbortController();
  #isKilled = false;

  constructor(world: World, settings: WriterSettings, disk: Map<string, Buffer> = new Map()) {
    this.#world = world;
    this.disk = disk;
    this.aheadMs = settings.aheadMs ?? 0;
    this.ended = this.#run(settings).catch((error: unknown) => {
      this.failure = error;
    });
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Requests that are on their way still arrive. */
  kill(): void {
    this.#isKilled = true;
  }

  async #run(settings: WriterSettings): Promise<void> {
    const { time, random } = this.#world;
    const toBucket = this.#carrier(
      () => this.bucketAwayUntilMs,
      () => new BackupError("UNAVAILABLE", "the bucket does not answer"),
    );
    const destination = bucketOf(this.#world, settings.key, toBucket);
    const disk = new MapDestination(this.disk, async (request) => {
      await this.#sleep(1);
      return request();
    });
    this.archiver = new Archiver(
      { ...settings, writer: `w${random.below(1e9)}`, fileBytes: 300 },
      {
        source: this.#source(destination),
        folder: { destination, ...LONG_FOLDER },
        buffer: await FileBuffer.open(disk, settings.bufferBytes),
        clock: {
          now: () => time.now() + this.aheadMs,
          steadyMs: () => time.now(),
          sleep: (delayMs, signal) => this.#sleep(delayMs, signal),
        },
        report: (event) => this.events.push(event),
        failed: () => undefined,
      },
    );
    this.shortfall = await this.archiver.run(this.#stop.signal);
    this.kill();
  }

  async #sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    await this.#world.time.sleep(delayMs, signal);
    if (this.#isKilled) {
      await new Promise(() => undefined);
    }
  }

  #carrier(awayUntilMs: () => number, failure: () => Error): Carrier {
    const { time, random } = this.#world;
    return async (request) => {
      await time.sleep(random.below(LATENCY_MAX_MS));
      if (time.now() < awayUntilMs()) {
        await this.#sleep(random.below(3000));
        throw failure();
      }
      const answer = await Promise.allSettled([(async () => request())()]);
      await this.#sleep(random.below(LATENCY_MAX_MS));
      if (random.chance(this.#world.lostPercent)) {
        throw failure();
      }
      if (answer[0].status === "rejected") {
        throw answer[0].reason;
      }
      return answer[0].value;
    };
  }

  #source(destination: MapDestination): ChangeSource {
    const { random } = this.#world;
    const carry = this.#carrier(
      () => this.clusterAwayUntilMs,
      () => new SourceError("the member does not answer"),
    );
    return {
      connect: () => carry(() => this.#connection(this.#world.cluster, carry)),
      saveSnapshot: async (_signal, begun, now) => {
        const saved = await carry(() => snapshotOf(this.#world.cluster));
        const name = snapshotName(now(), saved.revision);
        await begun(name);
        await this.#sleep(random.below(8000));
        await store(destination, name, saved);
        return name;
      },
      clusterOf: (name) => clusterOfSnapshot({ destination, key: `${FOLDER}${name}` }),
    };
  }

  /** The connection breaks when the cluster's history is replaced, since its members stop. */
  #connection(cluster: ModelCluster, carry: Carrier): SourceConnection {
    const nothing = { [Symbol.dispose]: () => undefined };
    const check = (): void => {
      if (cluster !== this.#world.cluster) {
        throw new SourceError("the member has stopped");
      }
    };
    const ask = <T>(request: () => T): Promise<T> =>
      carry(() => {
        check();
        return request();
      });
    const watch = (first: number): ChangeWatch => {
      let next = first;
      return {
        ...nothing,
        check,
        next: async () => {
          if (this.#world.random.chance(10)) {
            await ask(() => undefined);
          }
          while (this.#world.time.now() < this.watchLagsUntilMs) {
            await this.#sleep(500);
            check();
          }
          if (next < cluster.sweptRevision) {
            return { kind: "lost", why: "compacted" };
          }
          // A watch reports a revision without changes only as its progress, after all events.
          const { revision, changes } = cluster.revisions.find(
            (one) =>
              one.revision >= next &&
              one.changes.length > 0 &&
              one.revision !== this.droppedRevision,
          ) ?? { revision: cluster.revision, changes: [] };
          next = revision + 1;
          return { kind: "revision", revision, changes };
        },
      };
    };
    return {
      ...nothing,
      watch,
      observe: (ids) => ask(() => cluster.observe(ids)),
      clockAheadMs: () =>
        ask(() => {
          const { memberAheadMs } = this.#world;
          return memberAheadMs === null ? null : memberAheadMs - this.aheadMs;
        }),
      leaseIds: () => ask(() => [...cluster.leases.keys()]),
      hash: (revision) => ask(() => cluster.hash(revision)),
      ...(cluster.waitsForHold && { hold: (revisions) => ask(() => cluster.hold(revisions)) }),
    };
  }
}

interface Saved {
  readonly clusterId: string;
  readonly revision: number;
  readonly bytes: Buffer;
  readonly hash: number;
}

async function snapshotOf(cluster: ModelCluster): Promise<Saved> {
  const hash = cluster.hash(cluster.revision)!;
  return { ...(await cluster.snapshot()), hash, clusterId: cluster.clusterId };
}

function bucketOf(world: World, key: string | undefined, carry?: Carrier): MapDestination {
  const now = (): number => world.time.now() + world.storageAheadMs;
  return new MapDestination(world.bucket, carry, { key, now });
}

async function store(destination: MapDestination, name: string, saved: Saved): Promise<void> {
  await destination.write(`${FOLDER}${name}`, onePiece(saved.bytes));
  if (destination.encrypts) {
    const folder = { destination, key: FOLDER };
    await claimFolder(folder, { ...saved, of: "snapshots" }, (await listArchive(folder)).claims);
  }
  await writeHash(destination, `${FOLDER}${name}`, saved.hash);
}

/** Saves a snapshot into the folder, as a Job does, without telling any archiver. */
export async function saveLikeAJob(
  world: World,
  { key, aheadMs = 0 }: Pick<WriterSettings, "key" | "aheadMs"> = {},
): Promise<void> {
  const saved = await snapshotOf(world.cluster);
  const name = snapshotName(world.time.now() + aheadMs, saved.revision);
  if (!world.bucket.has(`${FOLDER}${name}`)) {
    await store(bucketOf(world, key), name, saved);
  }
}
