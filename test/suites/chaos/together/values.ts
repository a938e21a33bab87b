import { createCipheriv, createHash } from "node:crypto";
import type { Random } from "../../../support/random.ts";
import type { ValueCodec } from "../workload.ts";

/**
 * A label such as `<<17:4096>>` stands for a value: it has a serial number and the size, and all
 * bytes of the value follow from it. The checks keep only labels, so their memory does not depend
 * on the size of the values. A value begins with its label, by which it is found in a file.
 */
const LABEL = /^<<(\d+):(\d+)>>/;
const LABEL_BYTES_MAX = 32;

export const VALUE_BYTES_MIN = 100;
export const VALUE_BYTES_MAX: number = 1024 * 1024;

/** Weights and size ranges. Most values are small, and most bytes are in large values. */
const SIZES = [
  [55, [VALUE_BYTES_MIN, 3000]],
  [36, [3000, 40_000]],
  [7, [40_000, 300_000]],
  [2, [300_000, VALUE_BYTES_MAX]],
] as const;

/** Incompressible bytes that are the same in each run. Each value is another part of them. */
const NOISE = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16)).update(
  Buffer.alloc(2 * VALUE_BYTES_MAX),
);
const NOISE_STEP = 104_729;

/** Hands out labels, none of them twice. */
export class Labels {
  readonly #random: Random;
  #count = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  next(bytes: number = this.#drawSize()): string {
    this.#count += 1;
    return `<<${this.#count}:${bytes}>>`;
  }

  #drawSize(): number {
    const [least, most] = this.#random.weighted<readonly [number, number]>(SIZES);
    return this.#random.between(least, most);
  }
}

export function sizeOf(label: string): number {
  return Number(LABEL.exec(label)?.[2]);
}

/** The bytes of a value that follow its label. */
function noiseOf(label: string): Buffer {
  const start = (Number(LABEL.exec(label)?.[1]) * NOISE_STEP) % VALUE_BYTES_MAX;
  return NOISE.subarray(start, start + sizeOf(label) - label.length);
}

export const LABELLED_VALUES: ValueCodec = {
  bytesOf: (label) => Buffer.concat([Buffer.from(label), noiseOf(label)]),
  /** Bytes that differ from the value in any way get a text that equals no label. */
  textOf: (bytes) => {
    const value = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const label = LABEL.exec(value.toString("latin1", 0, LABEL_BYTES_MAX))?.[0] ?? "";
    if (label !== "" && value.subarray(label.length).equals(noiseOf(label))) {
      return label;
    }
    const digest = createHash("sha256").update(value).digest("hex").slice(0, 16);
    return `${value.length} wrong bytes ${label} with the digest ${digest}`;
  },
};

export function isLabel(text: string): boolean {
  return LABEL.test(text);
}
