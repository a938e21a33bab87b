import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Clock } from "../../utils/clock.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";

/** Beside the admin token: in Kubernetes both are keys of the Secret that every pod mounts. */
const LISTED_FILE = "abandoned-clusters";
/** On the volume. RocksDB ignores files with unknown names, and so does every release. */
const NOTED_FILE = "abandoned-clusters.json";
/** How long a changed list may go unnoticed. */
const RECHECK_MS = 1000;
/** A late request is one of the last few: each recovery needs a person. */
const GIVEN_UP_MAX = 16;

/** Ids by how this node learned of them. The volume stores them under these names. */
interface Notes {
  /** By the operator, which takes it back if a recovery is given up. */
  readonly told: readonly string[];
  /** By a member of the new cluster. That is final. */
  readonly heard: readonly string[];
  /** The node has left these clusters for a new one. */
  readonly left: readonly string[];
  /** New clusters that the node must not begin, because the old one has gone on. */
  readonly givenUp: readonly string[];
}

const NOTHING: Notes = { told: [], heard: [], left: [], givenUp: [] };

export interface AbandonedClustersOptions {
  /** Null if no list of abandoned clusters is kept. */
  readonly adminTokenFile: string | null;
  readonly dataDir: string;
}

/**
 * Ids of clusters that lost their quorum for good and were replaced by a new one. Members that
 * return, even as a majority, must not serve: their clients would write to a cluster that nobody
 * keeps. They learn it from the list, which has one id on each line and does not exist before the
 * first recovery, from the operator, or from a member of the new cluster.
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

  /** Whether a member of this cluster must not serve. */
  has(clusterId: string): boolean {
    const { told, heard } = this.#notes;
    return this.#isListed(clusterId) || told.includes(clusterId) || heard.includes(clusterId);
  }

  /** Whether a caller of another cluster than this node's can be told that its own is replaced. */
  isReplaced(clusterId: string): boolean {
    return this.has(clusterId) || this.#notes.left.includes(clusterId);
  }

  /** Replaces the operator's list. */
  set(clusterIds: readonly string[]): void {
    const { told } = this.#notes;
    const isKnown =
      told.length === clusterIds.length &&
      clusterIds.every((clusterId) => told.includes(clusterId));
    if (!isKnown || !this.#isStored) {
      this.#note({ ...this.#notes, told: clusterIds });
    }
  }

  /** A member of the new cluster has reported it. */
  add(clusterId: string): void {
    if (!this.#notes.heard.includes(clusterId)) {
      this.#note({ ...this.#notes, heard: [...this.#notes.heard, clusterId] });
    }
  }

  /** This node is about to leave the cluster for a new one. Rejects if that cannot be stored. */
  async leave(clusterId: string): Promise<void> {
    if (!this.#notes.left.includes(clusterId)) {
      this.#notes = { ...this.#notes, left: [...this.#notes.left, clusterId] };
    }
    await this.#store();
  }

  get givenUp(): readonly string[] {
    return this.#notes.givenUp;
  }

  /** This node will never begin the new cluster. Rejects if that cannot be stored. */
  async giveUp(clusterId: string): Promise<void> {
    const others = this.#notes.givenUp.filter((other) => other !== clusterId);
    this.#notes = { ...this.#notes, givenUp: [...others, clusterId].slice(-GIVEN_UP_MAX) };
    await this.#store();
  }

  /** Resolves once everything is stored, or could not be. */
  async settled(): Promise<void> {
    await this.#writes;
  }

  /** It counts at once. If it cannot be stored, the next start has to learn it again. */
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
    // A failed write must not fail the next one.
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

  /** If the file cannot be read, what was known stays in force. */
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
      // The other members, the list and the operator still know it.
      this.#logger.error("the file of abandoned clusters is damaged, so they are learned again", {
        path: this.#notesPath,
      });
    }
    // Older releases do not write `givenUp`.
    return { told: told ?? [], heard: heard ?? [], left: left ?? [], givenUp: givenUp ?? [] };
  }

  /** Empty if there is no such file; null if it cannot be read. */
  #readIfThere(path: string): string | null {
    try {
      return readFileSync(path, "utf8");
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
