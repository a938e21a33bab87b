import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { OrderedRows } from "../../../../src/model/ordered-rows.ts";
import {
  MemoryStateBatch,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import { DraftRows } from "../../../../src/state-machine/rows/draft-rows.ts";
import { EmptySpans } from "../../../../src/state-machine/rows/empty-spans.ts";
import { LateUseError } from "../../../../src/state-machine/rows/late-use.ts";
import { Random } from "../../../support/random.ts";
import { sized } from "../../../support/test-size.ts";

const bytes = (text: string): Buffer => Buffer.from(text);
const textOf = (key: Uint8Array): string => Buffer.from(key).toString();
const rangeOf = (start: string, end: string) => ({ start: bytes(start), end: bytes(end) });
const draftOf = (store: MemoryStateStore): DraftRows =>
  new DraftRows({ commandBytesMax: Infinity }, { view: store.view() });

/** Does the same to a draft and to a Map, and compares each row that a scan returns. */
class Comparison {
  readonly #random: Random;
  readonly #keys: readonly string[];
  readonly #store = new MemoryStateStore();
  #draft = draftOf(this.#store);
  #model = new Map<string, string>();
  /** A scan stays open while rows are written and commands are undone. */
  #scans: (() => string | undefined)[] = [];

  constructor(random: Random) {
    this.#random = random;
    // Some keys follow each other directly, and some are too long to be the bounds of a span.
    const endings = ["", "\0", "\0\0", "x".repeat(300)];
    this.#keys = Array.from({ length: random.pick([3, 10, 60]) }, (_, at) => 100 + at).flatMap(
      (number) => endings.map((ending) => `${number}${ending}`),
    );
  }

  runBatch(): void {
    for (let commands = this.#random.between(1, 12); commands > 0; commands -= 1) {
      const before = new Map(this.#model);
      this.#draft.beginCommand();
      for (let steps = this.#random.between(1, 15); steps > 0; steps -= 1) {
        this.#step();
      }
      if (this.#random.chance(35)) {
        this.#draft.undoCommand();
        this.#model = before;
      }
    }
    const batch = new MemoryStateBatch();
    this.#draft.writeTo(batch);
    this.#store.commit(batch, 1);
    [this.#draft, this.#scans] = [draftOf(this.#store), []];
  }

  #step(): void {
    const random = this.#random;
    const at = random.below(this.#keys.length);
    const some = this.#keys.slice(at, at + random.pick([1, 1, 4, 30]));
    const read = (next: () => string | undefined): void => {
      const isTaken = random.chance(50);
      for (let count = random.pick([1, 3, 20]), key; count > 0 && (key = next()); count -= 1) {
        if (isTaken) {
          this.#write([key], null);
        }
      }
    };
    random.weighted<() => void>([
      [2, () => this.#write(some, String(random.below(100)))],
      [3, () => this.#write(some, null)],
      [4, () => read(this.#open())],
      [1, () => read(this.#scans.length > 0 ? random.pick(this.#scans) : this.#open())],
    ])();
  }

  #write(keys: readonly string[], value: string | null): void {
    for (const key of keys) {
      if (value === null) {
        this.#draft.deleteRaw(bytes(key));
        this.#model.delete(key);
      } else {
        this.#draft.putRaw(bytes(key), bytes(value));
        this.#model.set(key, value);
      }
    }
  }

  #open(): () => string | undefined {
    const random = this.#random;
    const reverse = random.chance(50);
    const [start = "", end = ""] = ["0", "9"].map((outer) =>
      random.chance(50) ? outer : random.pick(this.#keys),
    );
    const scan = this.#draft.scan(rangeOf(start, end), reverse);
    const inRange = this.#keys.filter((key) => key >= start && key < end);
    let rest = reverse ? inRange.toReversed() : inRange;
    const next = (): string | undefined => {
      const key = rest.find((one) => this.#model.has(one));
      rest = key === undefined ? [] : rest.slice(rest.indexOf(key) + 1);
      const { value: row } = scan.next();
      expect(row ? [textOf(row.key), textOf(row.value)] : undefined).toEqual(
        key && [key, this.#model.get(key)],
      );
      return key;
    };
    this.#scans.push(next);
    return next;
  }
}

describe("a draft that jumps over empty spans", () => {
  it("returns the rows of a Map, across undone commands and batches", () => {
    for (let seed = 1; seed <= sized({ short: 20, full: 500 }); seed += 1) {
      const comparison = new Comparison(new Random(seed));
      try {
        for (let batch = 0; batch < 5; batch += 1) {
          comparison.runBatch();
        }
      } catch (error) {
        throw new Error(`seed ${seed} has failed`, { cause: error });
      }
    }
  });

  it("refuses a late scan, even of a range that it knows to be empty", () => {
    const draft = draftOf(new MemoryStateStore());
    const scan = (): unknown => [...draft.scan(rangeOf("a", "z"), false)];
    ["b", "c", "d"].forEach((key) => draft.deleteRaw(bytes(key)));
    scan();

    draft.close();

    expect(scan).toThrow(LateUseError);
  });
});

describe("the memory of empty spans", () => {
  function spansAround(...deleted: readonly string[]): EmptySpans {
    const changes = OrderedRows.EMPTY.edit();
    deleted.forEach((key) => changes.put({ key: bytes(key), value: bytes("") }));
    return new EmptySpans({ changes: () => changes.rows });
  }

  it("holds no part of a span that has no deletion", () => {
    const spans = spansAround("b", "c");
    spans.add(rangeOf("a", "y"));

    spans.split(bytes("m"));

    expect(spans.skip(rangeOf("a", "z"), false)).toEqual(rangeOf("m", "z"));
    expect(spans.skip(rangeOf("n", "z"), false)).toBeNull();
  });

  it("holds no long bound of a scan", () => {
    const spans = spansAround("b", "c");

    spans.add(rangeOf("a".repeat(1000), "y".repeat(1000)));

    expect(spans.skip(rangeOf("b", "z"), false)).toEqual(rangeOf("c\0", "z"));
    expect(spans.skip(rangeOf("a", "c"), true)).toEqual(rangeOf("a", "b"));
  });
});
