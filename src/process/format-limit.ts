import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { FORMAT_VERSION_FIRST } from "../model/format-versions.ts";
import { writeDurably } from "../utils/durable-file.ts";
import type { Logger } from "../utils/logger.ts";

/** RocksDB and older releases ignore this file. */
const FILE_NAME = "format-limit";

/**
 * The highest format version that the cluster may begin to use, or 0 for any. The operator's value
 * is kept on the volume, so that it already holds in the first moments of an upgraded member.
 */
export class FormatLimit {
  readonly #path: string;
  readonly #ofOption: number;
  readonly #logger: Pick<Logger, "info" | "warn">;
  #given = 0;
  #stored = 0;
  #storing = Promise.resolve();

  constructor(
    options: { readonly dataDir: string; readonly maxFormatVersion: number },
    { logger }: { readonly logger: Pick<Logger, "info" | "warn"> },
  ) {
    this.#path = join(options.dataDir, FILE_NAME);
    this.#ofOption = options.maxFormatVersion;
    this.#logger = logger;
    const text = existsSync(this.#path) ? readFileSync(this.#path, "utf8") : "0";
    if (/^\d{1,9}\s*$/.test(text)) {
      [this.#given, this.#stored] = [Number(text), Number(text)];
    } else {
      logger.warn("the stored limit of the format is damaged, and is ignored", {
        path: this.#path,
      });
    }
  }

  get version(): number {
    return this.#given || this.#ofOption;
  }

  /** If the usual first format is too new, a new cluster begins like one of the first release. */
  firstOf(usual: number): number {
    return this.version === 0 || usual <= this.version ? usual : FORMAT_VERSION_FIRST;
  }

  /** A failed write is repeated with the operator's next call. */
  set(version: number): void {
    if (version !== this.#given) {
      this.#given = version;
      this.#logger.info("the limit of the format changed", { version: this.version });
    }
    this.#storing = this.#storing.then(() => this.#store());
  }

  async #store(): Promise<void> {
    const version = this.#given;
    try {
      await (version === this.#stored ? undefined : writeDurably(this.#path, `${version}\n`));
      this.#stored = version;
    } catch (err) {
      this.#logger.warn("the limit of the format cannot be stored", { err });
    }
  }
}
