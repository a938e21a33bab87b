import { rm } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";
import { mayExist } from "../../utils/missing-file.ts";

/** This file in the data folder keeps clients out, also across restarts. RocksDB ignores it. */
const BAR_FILE = "clients-held";

export const CLIENTS_BARRED =
  "this member was restored, and serves clients once the operator has put the present users in force";

/** Marks a restored volume, so that its member serves no client until the operator admits them. */
export async function barClients(dataDir: string): Promise<void> {
  await writeDurably(join(dataDir, BAR_FILE), `${CLIENTS_BARRED}\n`);
}

/**
 * Keeps the client port of a member closed after a restore in place. Its managed users are disabled
 * at first, and a client would take a refused login for a lasting error, unlike a closed port.
 */
export class ClientBar {
  readonly #dataDir: string;
  #isBarred: boolean;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.#isBarred = mayExist(join(dataDir, BAR_FILE));
  }

  get isBarred(): boolean {
    return this.#isBarred;
  }

  async lift(): Promise<void> {
    if (this.#isBarred) {
      await rm(join(this.#dataDir, BAR_FILE), { force: true });
      await syncFolder(this.#dataDir);
      this.#isBarred = false;
    }
  }
}
