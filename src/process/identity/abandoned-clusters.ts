import { readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Clock } from "../../utils/clock.ts";
import { decodeText } from "../../utils/decode-text.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";

/**
 * The file that lists the ids of abandoned clusters (those replaced by a new cluster after losing
 * their quorum). It is in the folder of the admin token, because in Kubernetes both files are keys
 * of the Secret that every pod mounts.
 */
const LISTED_FILE = "abandoned-clusters";
/**
 * The file in the data folder in which the node remembers which clusters were replaced in a
 * disaster recovery. RocksDB ignores files with unknown names, and so does every release of this
 * program.
 */
const NOTED_FILE = "abandoned-clusters.json";
/**
 * The file that lists clusters replaced in a disaster recovery is read again when the last read is
 * this old.
 */
const RECHECK_MS = 1000;
/**
 * How many cancelled disaster recoveries a node remembers, in order to refuse a delayed Recover
 * request for one of them. Such a request can only belong to one of the last few, because each
 * recovery is started by a person.
 */
const GIVEN_UP_MAX = 16;

/**
 * The cluster ids that this node remembers from disaster recoveries, grouped by how it learned of
 * them. The field names are also those of the file on the volume.
 */
interface Notes {
  /**
   * The clusters that the operator has reported as replaced in a disaster recovery. It takes an id
   * back if the recovery is cancelled.
   */
  readonly told: readonly string[];
  /**
   * The ids of the clusters that were replaced by a new cluster in a disaster recovery, as this
   * node has heard from a member of that new cluster. Such a report is never taken back.
   */
  readonly heard: readonly string[];
  /**
   * The ids of the clusters that this node has left in order to start a new cluster, in a recovery
   * from quorum loss.
   */
  readonly left: readonly string[];
  /**
   * The ids of the new clusters that cancelled recoveries from quorum loss would have created. This
   * node must never start a cluster with one of these ids, because the old cluster has continued.
   */
  readonly givenUp: readonly string[];
}

const NOTHING: Notes = { told: [], heard: [], left: [], givenUp: [] };

export interface AbandonedClustersOptions {
  /**
   * The path of the admin token. Its folder also holds the file that lists the clusters replaced in
   * a disaster recovery. If the path is null, there is no such list.
   */
  readonly adminTokenFile: string | null;
  readonly dataDir: string;
}

/**
 * Tracks the ids of clusters that lost their quorum permanently and were replaced by a new cluster.
 * Their members must not serve when they return, even as a majority, because clients would write to
 * a cluster that nobody keeps.
 *
 * A node learns such an id from the operator, from a member of the new cluster, or from a list
 * file. That file has one id on each line and does not exist before the first recovery.
 */
export class AbandonedClusters {
  readonly #listPath: string | null;
  readonly #notesPath: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #listed: ReadonlySet<string> = new Set();
  #checkedAtMs = -Infinity;
  #notes: Notes;
  #isStored = true;
  #writes: Promise<void> = Promise.resolve();

  constructor(
    { adminTokenFile, dataDir }: AbandonedClustersOptions,
    dependencies: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#listPath = adminTokenFile === null ? null : join(dirname(adminTokenFile), LISTED_FILE);
    this.#notesPath = join(dataDir, NOTED_FILE);
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
    this.#notes = this.#readNotes();
  }

  /**
   * Returns true if the given cluster was replaced in a disaster recovery, so that its members must
   * not serve.
   */
  has(clusterId: string): boolean {
    const { told, heard } = this.#notes;
    return this.#isListed(clusterId) || told.includes(clusterId) || heard.includes(clusterId);
  }

  /**
   * Returns true if a peer from the given cluster may be told that its cluster was replaced in a
   * disaster recovery. This covers the clusters reported as replaced, and also those that this node
   * has itself left for a new cluster.
   */
  isReplaced(clusterId: string): boolean {
    return this.has(clusterId) || this.#notes.left.includes(clusterId);
  }

  /**
   * Sets the ids of the clusters that the operator reports as replaced in a disaster recovery. Its
   * earlier report is discarded.
   */
  set(clusterIds: readonly string[]): void {
    const { told } = this.#notes;
    const isKnown =
      told.length === clusterIds.length &&
      clusterIds.every((clusterId) => told.includes(clusterId));
    if (!isKnown || !this.#isStored) {
      this.#note({ ...this.#notes, told: clusterIds });
    }
  }

  /**
   * Records that the given cluster was replaced in a disaster recovery, as a member of the new
   * cluster has reported.
   */
  add(clusterId: string): void {
    if (!this.#notes.heard.includes(clusterId)) {
      this.#note({ ...this.#notes, heard: [...this.#notes.heard, clusterId] });
    }
  }

  /**
   * Records that this node is about to leave the given cluster for a new one. Rejects if the record
   * cannot be stored.
   */
  async leave(clusterId: string): Promise<void> {
    if (!this.#notes.left.includes(clusterId)) {
      this.#notes = { ...this.#notes, left: [...this.#notes.left, clusterId] };
    }
    await this.#store();
  }

  /** The mounted list is left out, because its Secret may outlive a cluster and its volumes. */
  get earlier(): readonly string[] {
    return [...new Set([...this.#notes.told, ...this.#notes.left])];
  }

  get givenUp(): readonly string[] {
    return this.#notes.givenUp;
  }

  /**
   * Records that a recovery from quorum loss was cancelled, so that this node never starts the new
   * cluster that the recovery would have created with the given id. Rejects if the record cannot be
   * stored.
   */
  async giveUp(clusterId: string): Promise<void> {
    const others = this.#notes.givenUp.filter((other) => other !== clusterId);
    this.#notes = { ...this.#notes, givenUp: [...others, clusterId].slice(-GIVEN_UP_MAX) };
    await this.#store();
  }

  /** Resolves once all pending writes to the volume have succeeded or failed. */
  async settled(): Promise<void> {
    await this.#writes;
  }

  /**
   * Updates in memory the lists of cluster ids that this node remembers from disaster recoveries,
   * and writes them to the volume in the background. If the write fails, the node has to learn
   * these ids again after its next start.
   */
  #note(notes: Notes): void {
    this.#notes = notes;
    this.#store().catch((error: unknown) => {
      this.#logger.error("the ids of abandoned clusters cannot be written to the volume", {
        path: this.#notesPath,
        error: errorText(error),
      });
    });
  }

  async #store(): Promise<void> {
    const write = this.#writes.then(async () => {
      this.#isStored = false;
      await writeDurably(this.#notesPath, `${JSON.stringify(this.#notes)}\n`);
      this.#isStored = true;
    });
    // Writes of the file are chained, so that they run one at a time. The chain ignores errors, so
    // that a failed write does not fail the next one.
    this.#writes = write.catch(() => undefined);
    await write;
  }

  #isListed(clusterId: string): boolean {
    const now = this.#clock.now();
    if (this.#listPath !== null && now - this.#checkedAtMs >= RECHECK_MS) {
      this.#checkedAtMs = now;
      this.#listed = this.#readList(this.#listPath);
    }
    return this.#listed.has(clusterId);
  }

  /**
   * Reads the file that lists the ids of clusters replaced in a disaster recovery. If it cannot be
   * read, the previous list stays in force.
   */
  #readList(path: string): ReadonlySet<string> {
    const text = this.#readIfThere(path);
    return text === null ? this.#listed : new Set(text.split(/\s+/));
  }

  #readNotes(): Notes {
    const text = this.#readIfThere(this.#notesPath);
    if (text === null || text === "") {
      return NOTHING;
    }
    const { told, heard, left, givenUp } = parseNotes(text);
    if (told === null || heard === null || left === null) {
      // A damaged file of replaced clusters is only logged and does not stop the node, which can
      // learn their ids again from the other members, the mounted Secret and the operator.
      this.#logger.error("the file of abandoned clusters is damaged, so they are learned again", {
        path: this.#notesPath,
      });
    }
    // A list that is missing from the file counts as empty. That is normal for `givenUp` (the
    // cancelled recoveries), which the files of early releases lack.
    return { told: told ?? [], heard: heard ?? [], left: left ?? [], givenUp: givenUp ?? [] };
  }

  /** Returns the text of a file, "" if it does not exist, or null if it cannot be read. */
  #readIfThere(path: string): string | null {
    try {
      // The list is usually missing, and an exception every second costs more than this check.
      const exists = statSync(path, { throwIfNoEntry: false }) !== undefined;
      return exists ? decodeText(readFileSync(path)) : "";
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return "";
      }
      this.#logger.warn("the list of abandoned clusters cannot be read", {
        path,
        error: errorText(error),
      });
      return null;
    }
  }
}

function parseNotes(text: string): { readonly [Name in keyof Notes]: readonly string[] | null } {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    found = null;
  }
  const field = (name: keyof Notes): readonly string[] | null => {
    const value: unknown =
      typeof found === "object" && found !== null ? Reflect.get(found, name) : null;
    return Array.isArray(value) && value.every((one) => typeof one === "string") ? value : null;
  };
  return {
    told: field("told"),
    heard: field("heard"),
    left: field("left"),
    givenUp: field("givenUp"),
  };
}
