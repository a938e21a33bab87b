/**
 * Keeps files of large values on disk for an open read snapshot, although no current row refers to
 * them any more.
 */
export interface FilePin extends Disposable {
  /** The removed files that stay on disk because of this pin, with their sizes. */
  readonly held: ReadonlyMap<number, number>;
  /** Gives up a held file if the reader no longer needs it. */
  recheck(file: number): void;
}

interface Pin {
  readonly needs: (file: number) => boolean;
  readonly held: Map<number, number>;
}

/** Delays the deletion of each removed file until no reader needs it. */
export class FilePins {
  readonly #deleteFile: (file: number) => void;
  readonly #pins = new Set<Pin>();
  /** The number of pins that hold each removed file. */
  readonly #holders = new Map<number, number>();

  constructor(dependencies: { readonly deleteFile: (file: number) => void }) {
    this.#deleteFile = dependencies.deleteFile;
  }

  /** Creates a pin. Whenever a file is removed, `needs` is asked whether it must stay on disk. */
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

  /** Deletes the file now, or when the last reader that needs it has finished. */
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
