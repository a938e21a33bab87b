import {
  type BackupDestination,
  joinPieces,
  type ListedObject,
  type ListingOptions,
} from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";

/** Runs one request to a destination, and may delay it, fail it, or lose its answer. */
export type Carrier = <T>(request: () => T) => Promise<T>;

/** When an object was stored and with which key. It follows the object into copies of its map. */
const STORED = new WeakMap<Buffer, { readonly storedMs?: number; readonly key?: string }>();

interface Access {
  /** The destination's clock. Without it, the times of new objects are unknown. */
  readonly now?: () => number;
  /** Stands for an encryption key. A destination without one can read all objects. */
  readonly key?: string | undefined;
}

/** Objects in a map that several destinations may share. */
export class MapDestination implements BackupDestination {
  readonly objects: Map<string, Buffer>;
  readonly #carry: Carrier;
  readonly #access: Access;

  constructor(
    objects: Map<string, Buffer>,
    carry: Carrier = async (request) => request(),
    access: Access = {},
  ) {
    this.#access = access;
    this.objects = objects;
    this.#carry = carry;
  }

  get encrypts(): boolean {
    return this.#access.key !== undefined;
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
      const { now, key: lock } = this.#access;
      STORED.set(bytes, { ...(now && { storedMs: now() }), ...(lock && { key: lock }) });
      this.objects.set(key, bytes);
    });
  }

  async *read(key: string): AsyncGenerator<Uint8Array, void, void> {
    const bytes = await this.#carry(() => this.objects.get(key));
    if (bytes === undefined) {
      throw new BackupError("MISSING", `no object ${key}`);
    }
    if (this.encrypts && (STORED.get(bytes)?.key ?? this.#access.key) !== this.#access.key) {
      throw new BackupError("NO_KEY", `${key} is encrypted to another key`);
    }
    yield bytes;
  }

  async *listing(prefix: string, options?: ListingOptions): AsyncIterable<ListedObject> {
    yield* await this.#carry(() =>
      [...this.objects]
        .filter(([key]) => key.startsWith(prefix) && key > (options?.after ?? ""))
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(([key, bytes]) => ({
          key,
          storedMs: STORED.get(bytes)?.storedMs ?? null,
          isCold: false,
        })),
    );
  }

  async delete(key: string): Promise<void> {
    await this.#carry(() => this.objects.delete(key));
  }
}
