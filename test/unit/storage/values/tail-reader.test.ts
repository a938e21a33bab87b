import { describe, expect, it } from "vitest";
import { readsMaxFor, TailReader } from "../../../../src/storage/values/tail-reader.ts";
import type { Tail, TailRun } from "../../../../src/storage/values/tail-runs.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";

/** Files whose reads take `takesMs` in this thread, and end in others when the test says so. */
class Disk {
  takesMs = 0;
  /** Reads in this thread. */
  blockingCount = 0;
  readonly running: { readonly file: number; readonly end: (error?: Error) => void }[] = [];
  readonly reader: TailReader;
  #nowMs = 0;

  constructor(readsMax: number) {
    const files = {
      readInto: (): void => {
        this.blockingCount += 1;
        this.#nowMs += this.takesMs;
      },
      readInBackground: ([{ place }]: TailRun): Promise<void> =>
        new Promise((resolve, reject) => {
          const end = (error?: Error): void => (error === undefined ? resolve() : reject(error));
          this.running.push({ file: place.file, end });
        }),
    };
    this.reader = new TailReader({ readsMax }, { files, now: () => this.#nowMs });
  }

  /** Ends the oldest read, and returns its file. */
  async endOne(error?: Error): Promise<number | undefined> {
    const read = this.running.shift();
    read?.end(error);
    await yieldToIo();
    return read?.file;
  }

  /** Reads single tails, one after another, and returns how many blocked the thread. */
  async blockingOf(count: number, takesMs: (at: number) => number): Promise<number> {
    this.blockingCount = 0;
    for (let at = 0; at < count; at += 1) {
      this.takesMs = takesMs(at);
      const reading = this.reader.read(tailsOf(1, 1));
      this.running.shift()?.end();
      await reading;
    }
    return this.blockingCount;
  }
}

function tailsOf(file: number, count: number): readonly Tail[] {
  const place = { file, offset: 0, length: 16_000, checksum: 0 };
  return Array.from({ length: count }, () => ({ place, target: new Uint8Array(0) }));
}

async function slowDisk(readsMax: number): Promise<Disk> {
  const disk = new Disk(readsMax);
  await disk.blockingOf(10, () => 1);
  return disk;
}

describe("tails", () => {
  it.each([
    ["the page cache", () => 0.01],
    ["a fast disk", () => 0.1],
    ["the page cache of a process that often loses its CPU", (at: number) => (at % 50 ? 0.01 : 80)],
  ])("from %s are read in this thread", async (_, takesMs) => {
    expect(await new Disk(2).blockingOf(2000, takesMs)).toBe(2000);
  });

  it.each([
    ["all", () => 1],
    ["every other one", (at: number) => (at % 2 ? 0.01 : 1)],
  ])("hardly block this thread if %s comes from a slow disk", async (_, takesMs) => {
    expect(await new Disk(2).blockingOf(2000, takesMs)).toBeLessThan(40);
  });

  it("are read in this thread again once they are cached", async () => {
    const disk = await slowDisk(2);

    expect(await disk.blockingOf(2000, () => 0.01)).toBeGreaterThan(1700);
  });

  it("of one list are handed over as soon as the disk proves slow", async () => {
    const disk = new Disk(2);
    disk.takesMs = 1;
    const reading = disk.reader.read(tailsOf(1, 70));
    let handedOver = 0;
    for (; disk.running.length > 0; handedOver += 1) {
      expect(disk.running.length).toBeLessThanOrEqual(2);
      await disk.endOne();
    }

    await reading;
    expect(disk.blockingCount).toBeLessThan(10);
    expect(disk.blockingCount + handedOver).toBe(70);
  });

  it("that follow each other in a file are read by one call in another thread", async () => {
    const disk = new Disk(2);
    const inOrder = Array.from({ length: 70 }, (_, at) => ({
      place: { file: 2, offset: at * 16_100, length: 16_000, checksum: 0 },
      target: new Uint8Array(0),
    }));

    const reading = disk.reader.read([...inOrder, ...tailsOf(1, 3)]);

    expect(disk.blockingCount).toBe(3);
    expect([await disk.endOne(), await disk.endOne()]).toEqual([2, undefined]);
    await reading;
  });

  it("of a single key do not wait for those of a list", async () => {
    const disk = await slowDisk(1);
    void disk.reader.read(tailsOf(1, 50));
    const key = disk.reader.read(tailsOf(2, 1));

    expect([await disk.endOne(), await disk.endOne(), await disk.endOne()]).toEqual([1, 1, 2]);
    await key;
  });

  it("fail together, once no thread reads any of them, and others go on", async () => {
    const disk = await slowDisk(2);
    const errors: unknown[] = [];
    void disk.reader.read(tailsOf(1, 50))?.catch((error: unknown) => errors.push(error));
    const other = disk.reader.read(tailsOf(2, 1));
    const damage = new Error("damaged");

    await disk.endOne(damage);
    expect(errors).toEqual([]);
    await disk.endOne();
    expect(errors).toEqual([damage]);
    expect(await disk.endOne()).toBe(2);
    await other;
    expect(disk.running).toEqual([]);
  });

  it.each([
    [undefined, 2],
    ["10", 8],
    ["1", 1],
    ["many", 2],
  ])("leave two threads to writes, with UV_THREADPOOL_SIZE %s", (size, readsMax) => {
    expect(readsMaxFor({ UV_THREADPOOL_SIZE: size })).toBe(readsMax);
  });
});
