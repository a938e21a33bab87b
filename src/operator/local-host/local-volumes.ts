import { randomUUID } from "node:crypto";
import { mkdir, readFile, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { VolumeObservation } from "../facts/host.ts";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";
import { errorCode } from "../../utils/thrown.ts";

const UID_FILE = "volume-uid";
const DOOMED_PREFIX = "deleting-";
const KEPT_PREFIX = "kept-";

/**
 * The fields of a volume's reported state that are the same for all volumes of a local cluster. The
 * sizes are null because such a volume is a plain folder, and the node enforces its disk limit
 * itself.
 */
const FOLDER = {
  terminating: false,
  bytes: null,
  requestedBytes: null,
  growthProblem: null,
  growsWithNextPod: false,
  problem: null,
} as const;

/**
 * Folders as volumes: `<folder>/<ordinal>/data`. Each has a uid next to its data, so that a folder
 * that was created again counts as another volume.
 */
export class LocalVolumes {
  readonly #folder: string;

  constructor(options: { readonly folder: string }) {
    this.#folder = options.folder;
  }

  folderOf(ordinal: number): string {
    return join(this.#folder, String(ordinal));
  }

  dataFolder(ordinal: number): string {
    return join(this.folderOf(ordinal), "data");
  }

  async list(clusterName: string): Promise<readonly VolumeObservation[]> {
    const ordinals = (await this.#names()).filter((name) => /^\d+$/.test(name)).map(Number);
    const volumes = ordinals
      .sort((left, right) => left - right)
      .map(async (ordinal): Promise<readonly VolumeObservation[]> => {
        const uid = await this.uid(ordinal);
        const name = `data-${clusterName}-${ordinal}`;
        return uid === null ? [] : [{ ...FOLDER, ordinal, name, uid }];
      });
    return (await Promise.all(volumes)).flat();
  }

  /** Returns the uid of the volume at this ordinal, or null if there is no such volume. */
  async uid(ordinal: number): Promise<string | null> {
    try {
      const text = await readFile(join(this.#folder, String(ordinal), UID_FILE), "utf8");
      return text.trim();
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return null;
      }
      throw error;
    }
  }

  /** Creates the volume if it does not exist; returns its uid. */
  async ensure(ordinal: number, uid: string = randomUUID()): Promise<string> {
    const existing = await this.uid(ordinal);
    if (existing !== null) {
      return existing;
    }
    await mkdir(this.dataFolder(ordinal), { recursive: true, mode: 0o700 });
    // The file with the volume's uid is written last and atomically, because a folder only counts
    // as a volume once it has that file. A crash therefore cannot leave a half-created volume.
    await writeDurably(join(this.#folder, String(ordinal), UID_FILE), `${uid}\n`);
    await syncFolder(this.#folder);
    return uid;
  }

  /**
   * Deletes the volume (a member's data folder) at this ordinal, but only if it still has this uid.
   * The folder is first renamed, so that the volume disappears in one step, and then its files are
   * removed.
   */
  async delete(volume: { readonly ordinal: number; readonly uid: string }): Promise<void> {
    if ((await this.uid(volume.ordinal)) !== volume.uid) {
      return;
    }
    const doomed = join(this.#folder, `${DOOMED_PREFIX}${volume.uid}`);
    await rename(join(this.#folder, String(volume.ordinal)), doomed);
    await rm(doomed, { recursive: true, force: true });
    await syncFolder(this.#folder);
  }

  /**
   * Renames the volume's folder so that its data is kept but no member uses it, and returns its new
   * path.
   */
  async setAside(volume: { readonly ordinal: number; readonly uid: string }): Promise<string> {
    const path = join(this.#folder, `${KEPT_PREFIX}${volume.ordinal}-${volume.uid}`);
    await rename(join(this.#folder, String(volume.ordinal)), path);
    await syncFolder(this.#folder);
    return path;
  }

  /** Returns the data folders of the volumes that were set aside. */
  async keptDataFolders(): Promise<readonly string[]> {
    const names = (await this.#names()).filter((name) => name.startsWith(KEPT_PREFIX));
    return names.sort().map((name) => join(this.#folder, name, "data"));
  }

  /** Moves the folder of a whole volume to an ordinal that has none, in one step. */
  async moveIn(path: string, ordinal: number): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await rename(path, this.folderOf(ordinal));
    await syncFolder(this.#folder);
  }

  /** Removes the folders of volumes whose deletion was interrupted, for example by a crash. */
  async clean(): Promise<void> {
    for (const name of await this.#names()) {
      if (name.startsWith(DOOMED_PREFIX)) {
        await rm(join(this.#folder, name), { recursive: true, force: true });
      }
    }
  }

  async #names(): Promise<readonly string[]> {
    try {
      return await readdir(this.#folder);
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return [];
      }
      throw error;
    }
  }
}
