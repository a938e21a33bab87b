import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { AdmissionSetting } from "../../api/member-settings.ts";
import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { Storage } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";
import { textAt } from "../../utils/json.ts";
import { mayExist } from "../../utils/missing-file.ts";
import { SettingsFile, type SettingsFileDependencies } from "../settings/settings-file.ts";

/** This file in the data folder keeps clients out, also across restarts. RocksDB ignores it. */
const BAR_FILE = "clients-held";
/** This file in the data folder has the id of the last admission that the member has completed. */
const ADMITTED_FILE = "clients-admitted";
/** The operator's record, beside the admin token. Its field `awaited` names an admission. */
const RECORD_FILE = "admission";
/** The operator's call for the status waits this long at most, and its next call tries again. */
const CATCH_UP_MS = 500;

export const CLIENTS_BARRED =
  "this member starts from earlier data, and serves clients once the operator has put the present users in force";

/** Marks a restored volume, so that its member serves no client until the operator admits them. */
export async function barClients(dataDir: string): Promise<void> {
  await writeDurably(join(dataDir, BAR_FILE), `${CLIENTS_BARRED}\n`);
}

export interface ClientBarDependencies extends SettingsFileDependencies {
  readonly clock: Pick<Clock, "after" | "now">;
  readonly storage: Pick<Storage, "identity" | "isFilled">;
  /** Returns the Raft node while it runs. */
  readonly node: () => Pick<RaftNode, "read"> | null;
}

/**
 * Keeps the client port of a member closed while its data may grant outdated access. A client
 * would take a refused login for a lasting error, unlike a closed port.
 *
 * The operator names an admission beside the admin token before it starts members on such data,
 * and removes the name afterwards. So no other start is barred, nor any member without an operator.
 */
export class ClientBar {
  readonly #dataDir: string;
  readonly #dependencies: ClientBarDependencies;
  readonly #record: SettingsFile | null;
  readonly #admittedFile: SettingsFile;
  #isRestoredInPlace: boolean;
  #admitted: string | null;
  #awaited: string | null = null;

  constructor(
    options: { readonly dataDir: string; readonly adminTokenFile: string | null },
    dependencies: ClientBarDependencies,
  ) {
    const { dataDir, adminTokenFile } = options;
    this.#dataDir = dataDir;
    this.#dependencies = dependencies;
    this.#isRestoredInPlace = mayExist(join(dataDir, BAR_FILE));
    this.#record =
      adminTokenFile === null
        ? null
        : new SettingsFile(join(dirname(adminTokenFile), RECORD_FILE), dependencies);
    this.#admittedFile = new SettingsFile(join(dataDir, ADMITTED_FILE), dependencies);
    this.#admitted = this.#admittedFile.read((text) => text);
    this.#await(this.#recorded());
  }

  get isBarred(): boolean {
    return this.#isRestoredInPlace || this.#awaited !== null;
  }

  /** Follows what the operator says about its latest admission. */
  async follow({ id, isComplete, closesPort }: AdmissionSetting): Promise<void> {
    const awaited = this.#awaited;
    if (!isComplete) {
      if (closesPort || awaited !== null) {
        this.#await(id);
      }
      return;
    }
    // A follower that has not applied the operator's changes would still accept the old passwords.
    const isKeptOut =
      awaited !== null &&
      ((awaited !== id && awaited === this.#recorded()) || !(await this.#catchUp()));
    if (!isKeptOut && this.#awaited === awaited) {
      this.#awaited = null;
      this.#admitted = id;
      await this.#admittedFile.store(id);
    }
  }

  /** Removes the mark of `barClients`. */
  async endRestore(): Promise<void> {
    if (this.#isRestoredInPlace) {
      await rm(join(this.#dataDir, BAR_FILE), { force: true });
      await syncFolder(this.#dataDir);
      this.#isRestoredInPlace = false;
    }
  }

  async close(): Promise<void> {
    await this.#admittedFile.close();
  }

  #await(id: string | null): void {
    if (id !== null && id !== this.#admitted && this.#hasData()) {
      this.#awaited = id;
    }
  }

  #hasData(): boolean {
    const { storage } = this.#dependencies;
    return storage.identity().kind === "assigned" || storage.isFilled?.() === true;
  }

  /** Returns false if the member cannot apply all that is committed now. */
  async #catchUp(): Promise<boolean> {
    const { clock, node } = this.#dependencies;
    try {
      const call = { deadlineMs: clock.now() + CATCH_UP_MS, failsFast: true };
      return (await node()?.read(call)) !== undefined;
    } catch (error) {
      if (error instanceof RaftError) {
        return false;
      }
      throw error;
    }
  }

  #recorded(): string | null {
    return this.#record?.read((text) => textAt(JSON.parse(text), "awaited")) ?? null;
  }
}
