import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";

/** This file in the data folder keeps clients out, also across restarts. RocksDB ignores it. */
const HOLD_FILE = "clients-held";

export const CLIENTS_HELD =
  "this member was restored, and serves clients once the operator has put the present users in force";

/** Marks a restored volume, so that its member serves no client until the operator admits them. */
export async function holdClients(dataDir: string): Promise<void> {
  await writeDurably(join(dataDir, HOLD_FILE), `${CLIENTS_HELD}\n`);
}

/**
 * Keeps the client port of a member closed after a restore in place. Its managed users are disabled
 * at first, and a client would take a refused login for a lasting error, unlike a closed port.
 */
export class ClientHold {
  readonly #dataDir: string;
  #isHeld: boolean;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#isHeld = existsSync(join(dataDir, HOLD_FILE));
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  async release(): Promise<void> {
    if (this.#isHeld) {
      await rm(join(this.#dataDir, HOLD_FILE), { force: true });
      await syncFolder(this.#dataDir);
      this.#isHeld = false;
    }
  }
}
