import { join } from "node:path";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import type { Logger } from "../../utils/logger.ts";
import { SettingsFile, type SettingsFileDependencies } from "./settings-file.ts";

/** The limit has a file of its own, because a member must still find it after a downgrade. */
const FILE_NAME = "format-limit";

/**
 * The highest format version that the cluster may begin to use, or 0 for any. The operator's value
 * is kept on the volume, so that it already holds in the first moments of an upgraded member.
 */
export class FormatLimit {
  readonly #file: SettingsFile;
  readonly #ofOption: number;
  readonly #logger: Pick<Logger, "info">;
  #given: number;

  constructor(
    options: { readonly dataDir: string; readonly maxFormatVersion: number },
    dependencies: SettingsFileDependencies,
  ) {
    this.#file = new SettingsFile(join(options.dataDir, FILE_NAME), dependencies);
    this.#ofOption = options.maxFormatVersion;
    this.#logger = dependencies.logger;
    // A new format cannot be undone, so an unknown limit allows none until the operator calls.
    this.#given = this.#file.read(parseLimit, FORMAT_VERSION_FIRST) ?? 0;
  }

  get version(): number {
    return this.#given || this.#ofOption;
  }

  set(version: number): void {
    if (version !== this.#given) {
      this.#given = version;
      this.#logger.info("the limit of the format changed", { version: this.version });
      void this.#file.store(`${version}\n`);
    }
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function parseLimit(text: string): number {
  if (!/^\d{1,9}\s*$/.test(text)) {
    throw new Error(
      `the file must hold a format version, found ${JSON.stringify(text.slice(0, 40))}`,
    );
  }
  return Number(text);
}
