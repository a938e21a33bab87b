import type { BackupDestination } from "../../../src/backup/backup-destination.ts";
import { joinPieces } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";

/** Runs one request to a destination, and may delay it, fail it, or lose its answer. */
export type Carrier = <T>(request: () => T) => Promise<T>;

/** Objects in a map that several destinations may share. */
export class MapDestination implements BackupDestination {
  readonly objects: Map<string, Buffer>;
  readonly #carry: Carrier;

  constructor(objects: Map<string, Buffer>, carry: Carrier = async (request) => request()) {
    this.objects = objects;
    this.#carry = carry;
  }

  locationOf(key: string): string {
    return `map://${key}`;
  }

  async write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const bytes = await joinPieces(pieces);
    await this.#carry(() => {
      if (this.objects.has(key)) {
        throw new BackupError("EXISTS", `${key} exists`);
      }
      this.objects.set(key, bytes);
    });
  }

  async *read(key: string): AsyncGenerator<Uint8Array, void, void> {
    const bytes = await this.#carry(() => this.objects.get(key));
    if (bytes === undefined) {
      throw new BackupError("MISSING", `no object ${key}`);
    }
    yield bytes;
  }

  async list(folder: string): Promise<readonly string[]> {
    return await this.#carry(() =>
      [...this.objects.keys()].filter((key) => key.startsWith(folder)).sort(),
    );
  }

  async delete(key: string): Promise<void> {
    await this.#carry(() => this.objects.delete(key));
  }
}
