/**
 * Keeps files of large values on disk for an open read snapshot, although no current row refers to
 * them any more.
 */
export interface FilePin extends Disposable {
  /**
   * The files of large values that garbage collection has given up, but that stay on disk for this
   * read snapshot, with their sizes.
   */
  readonly held: ReadonlyMap<number, number>;
  /**
   * Asks again whether the read snapshot needs this garbage-collected file of large values, and
   * stops keeping it on disk if not.
   */
  recheck(file: number): void;
}

interface Pin {
  readonly needs: (file: number) => boolean;
  readonly held: Map<number, number>;
}

/**
 * Delays the deletion of each garbage-collected file of large values until no open read snapshot
 * needs it.
 */
export class FilePins {
  readonly #deleteFile: (file: number) => void;
  readonly #pins = new Set<Pin>();
  /**
   * For each garbage-collected file of large values that is still on disk, the number of open read
   * snapshots that need it.
   */
  readonly #holders = new Map<number, number>();

  constructor(dependencies: { readonly deleteFile: (file: number) => void }) {
    this.#deleteFile = dependencies.deleteFile;
  }

  /**
   * Registers an open read snapshot, so that it can keep files of large values on disk. Whenever
   * such a file is about to be deleted, `needs` is asked whether the snapshot may still read it.
   */
  add(needs: (file: number) => boolean): FilePin {
    const pin: Pin = { needs, held: new Map() };
    this.#pins.add(pin);
    return {
      held: pin.held,
      recheck: (file): void => {
        if (pin.held.has(file) && !needs(file)) {
          this.#release(pin, file);
        }
      },
      [Symbol.dispose]: (): void => {
        this.#pins.delete(pin);
        for (const file of pin.held.keys()) {
          this.#release(pin, file);
        }
      },
    };
  }

  isHeld(file: number): boolean {
    return this.#holders.has(file);
  }

  /**
   * Deletes a file of large values now, or once the last open read snapshot that needs it has been
   * closed.
   */
  remove(file: number, bytes: number): void {
    const holders = [...this.#pins].filter(({ needs }) => needs(file));
    if (holders.length === 0) {
      this.#deleteFile(file);
      return;
    }
    this.#holders.set(file, holders.length);
    for (const { held } of holders) {
      held.set(file, bytes);
    }
  }

  #release(pin: Pin, file: number): void {
    pin.held.delete(file);
    const others = (this.#holders.get(file) ?? 0) - 1;
    if (others > 0) {
      this.#holders.set(file, others);
    } else {
      this.#holders.delete(file);
      this.#deleteFile(file);
    }
  }
}
