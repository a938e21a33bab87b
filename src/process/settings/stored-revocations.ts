import { join } from "node:path";
import type { NodeTls } from "../../tls/node-tls.ts";
import {
  mergeRevoked,
  REVOKED_NAMES_RULE,
  type RevokedName,
  revokedNamesIn,
  unexpired,
} from "../../tls/revoked-names.ts";
import { SettingsFile, type SettingsFileDependencies } from "./settings-file.ts";

/** This file lies in the data folder, beside the database, which ignores it. */
const FILE_NAME = "revoked-names.json";

/**
 * Keeps the revoked client certificates on the volume. A request can only add to them, so that an
 * operator that has lost its record, or has an older copy of it, brings no certificate back.
 */
export class StoredRevocations {
  readonly #file: SettingsFile;
  #names: readonly RevokedName[] | null;

  constructor({ dataDir }: { readonly dataDir: string }, dependencies: SettingsFileDependencies) {
    this.#file = new SettingsFile(join(dataDir, FILE_NAME), dependencies);
    this.#names = this.#file.read(parseNames);
  }

  /** It is null if this member has never been given a revocation. */
  get names(): readonly RevokedName[] | null {
    return this.#names;
  }

  /** Puts the revocations in force at once, and then stores them. */
  async add(given: readonly RevokedName[], tls: Pick<NodeTls, "setRevokedNames">): Promise<void> {
    this.#names = mergeRevoked([...unexpired(this.#names ?? [], Date.now()), ...given]);
    tls.setRevokedNames(this.#names);
    await this.#file.store(`${JSON.stringify(this.#names)}\n`);
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function parseNames(text: string): readonly RevokedName[] {
  const names = revokedNamesIn(JSON.parse(text));
  if (names === null) {
    throw new Error(`the file must hold ${REVOKED_NAMES_RULE}`);
  }
  return names;
}
