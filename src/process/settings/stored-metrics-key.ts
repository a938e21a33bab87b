import { join } from "node:path";
import { isMetricsKey, METRICS_KEY_DIGITS } from "../../model/metrics-key.ts";
import { SettingsFile, type SettingsFileDependencies } from "./settings-file.ts";

/** This file lies in the data folder, beside the database, which ignores it. */
const FILE_NAME = "metrics-key";

/** Keeps the secret for the ids in the metrics on the volume, so that a restart reveals no name. */
export class StoredMetricsKey {
  readonly #file: SettingsFile;
  #key: string;

  constructor({ dataDir }: { readonly dataDir: string }, dependencies: SettingsFileDependencies) {
    this.#file = new SettingsFile(join(dataDir, FILE_NAME), dependencies);
    this.#key = this.#file.read(parseKey) ?? "";
  }

  /** It is empty if the metrics show the names of users. */
  get key(): string {
    return this.#key;
  }

  async set(key: string): Promise<void> {
    if (key !== this.#key) {
      this.#key = key;
      await this.#file.store(`${key}\n`);
    }
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function parseKey(text: string): string {
  const key = text.trim();
  if (key !== "" && !isMetricsKey(key)) {
    throw new Error(`the file must be empty or hold ${METRICS_KEY_DIGITS} hexadecimal digits`);
  }
  return key;
}
