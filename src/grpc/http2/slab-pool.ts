/**
 * The size of a slab, which is a pooled output buffer. One slab usually holds all responses that a
 * connection produces in one event loop iteration, except large ones, which are not copied.
 */
export const SLAB_BYTES: number = 16 * 1024;
const FREE_SLABS_MAX = 64;

/**
 * A pool of slabs, the buffers for outgoing frames. A connection holds a slab only while it has
 * unsent frames, so idle connections hold none.
 */
export class SlabPool {
  readonly #free: Buffer[] = [];

  take(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(SLAB_BYTES);
  }

  /** Puts an output buffer back into the pool. Nobody may read it afterwards. */
  give(slab: Buffer): void {
    if (this.#free.length < FREE_SLABS_MAX) {
      this.#free.push(slab);
    }
  }
}
