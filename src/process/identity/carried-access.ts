import { hash } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { CarriedAccess, CarriedAccessStatus } from "../../api/process-control.ts";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import { accessDifferences } from "../../state-machine/kv/auth/access-differences.ts";
import { authFromText, authWrites, storedAuth } from "../../state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import {
  formatVersionOfAccess,
  restoredAccess,
} from "../../state-machine/kv/auth/restored-access.ts";
import type { AuthMode } from "../../state-machine/kv/commands/auth-change.ts";
import { storedRevision } from "../../state-machine/kv/rows/stored-state.ts";
import type { IdentityAssignment, Storage } from "../../storage/types.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { errorCode } from "../../utils/thrown.ts";

type Rows = NonNullable<NonNullable<IdentityAssignment["initial"]>["rows"]>;

/** Keeps one text across restarts. */
export interface AccessFile {
  read(): Promise<string | null>;
  write(text: string): Promise<void>;
}

/** This file in the data folder has password hashes. RocksDB ignores it. */
const FILE = "carried-access";

export function accessFileIn(dataDir: string): AccessFile {
  const path = join(dataDir, FILE);
  return {
    read: () =>
      readFile(path, "utf8").catch((error: unknown) => {
        if (errorCode(error) === "ENOENT") {
          return null;
        }
        throw error;
      }),
    write: (text) => writeDurably(path, text, 0o600),
  };
}

export async function removeAccessFile(dataDir: string): Promise<void> {
  await rm(join(dataDir, FILE), { force: true });
}

/**
 * Holds the old cluster's users and fences on the new volume of a restore in place. The rows of the
 * backup stay unchanged until a cluster begins, so that each new reading is compared with them.
 */
export class AccessCarrier {
  readonly #storage: Pick<Storage, "stateView">;
  readonly #file: AccessFile;
  #status: CarriedAccessStatus = { carried: null, differences: [] };
  #access: AuthState | null = null;

  constructor(dependencies: { storage: Pick<Storage, "stateView">; file: AccessFile }) {
    this.#storage = dependencies.storage;
    this.#file = dependencies.file;
  }

  get status(): CarriedAccessStatus {
    return this.#status;
  }

  /**
   * Returns the changes to the volume's rows with which a cluster begins: the carried access, if
   * there is any, and an authentication mode that is at least `floor`. The volume may be empty.
   */
  rowsFor(floor: AuthMode, { isFilled = true } = {}): Rows {
    const saved = isFilled ? this.#savedAccess() : AuthState.EMPTY;
    const access = (this.#access ?? saved).atLeast(floor);
    const formatVersion = formatVersionOfAccess(access);
    // A cluster that has never had users gets no row of them, which its first format lacks.
    const isUnused = formatVersion === FORMAT_VERSION_FIRST && saved === AuthState.EMPTY;
    return { writes: isUnused ? [] : [...authWrites(saved, access)], formatVersion };
  }

  #savedAccess(): AuthState {
    const view = this.#storage.stateView();
    try {
      return storedAuth(view);
    } finally {
      view.close();
    }
  }

  /** Reads what an earlier process has received. Rejects if that is damaged. */
  async load(): Promise<void> {
    const content = await this.#file.read();
    if (content === null) {
      return;
    }
    const json = content.slice(content.indexOf("\n") + 1);
    if (!content.startsWith(`${hash("sha256", json)}\n`)) {
      throw new Error(`the file ${FILE} on the restored volume is damaged`);
    }
    const access: CarriedAccess = JSON.parse(json);
    [this.#status, this.#access] = this.#merge(access);
  }

  /** Stores the access, unless it is older than what was stored. Calls must not overlap. */
  async carry(access: CarriedAccess): Promise<void> {
    if (access.appliedIndex >= (this.#status.carried?.appliedIndex ?? 0)) {
      const merged = this.#merge(access);
      const json = JSON.stringify(access);
      await this.#file.write(`${hash("sha256", json)}\n${json}`);
      [this.#status, this.#access] = merged;
    }
  }

  #merge({ text, ...carried }: CarriedAccess): [CarriedAccessStatus, AuthState] {
    const view = this.#storage.stateView();
    try {
      const [saved, revision] = [storedAuth(view), storedRevision(view)];
      const sources = { ...carried.choices, saved, revision, present: authFromText(text) };
      const restored = restoredAccess(sources);
      return [{ carried, differences: accessDifferences(sources, restored) }, restored];
    } finally {
      view.close();
    }
  }
}
