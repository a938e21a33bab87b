import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type BackupDestination, joinPieces, keysIn } from "../../src/backup/backup-destination.ts";
import { MIB } from "../../src/utils/byte-units.ts";
import { objectsIn } from "../support/listed-objects.ts";

export interface DestinationHarness {
  readonly destination: BackupDestination;
  /** The parts of writes that have not ended, which cost space. */
  readonly unfinished: () => Promise<readonly string[]>;
  readonly close: () => Promise<void>;
}

/** Pieces of 1 MiB, each filled with its number; with an error at the end if `reason` is given. */
async function* pieces(count: number, reason?: Error): AsyncGenerator<Uint8Array, void, void> {
  for (let at = 0; at < count; at += 1) {
    yield await Promise.resolve(Buffer.alloc(MIB, at));
  }
  if (reason !== undefined) {
    throw reason;
  }
}

async function text(content: string): Promise<AsyncIterable<Uint8Array>> {
  return (async function* () {
    yield await Promise.resolve(Buffer.from(content));
  })();
}

/** What every destination of backups does. */
export function describeDestination(name: string, open: () => Promise<DestinationHarness>): void {
  describe(name, () => {
    let harness: DestinationHarness;
    let destination: BackupDestination;

    beforeAll(async () => {
      harness = await open();
      ({ destination } = harness);
    });
    afterAll(() => harness?.close());

    async function read(key: string): Promise<Buffer> {
      const found: Uint8Array[] = [];
      for await (const piece of destination.read(key)) {
        found.push(piece);
      }
      return Buffer.concat(found);
    }

    it.each([
      ["small", 1],
      ["larger than a part", 33],
    ])("reads what was written, and never replaces it: %s", async (size, count) => {
      const key = `kept/${size}`;
      await destination.write(key, pieces(count));

      await expect(destination.write(key, pieces(count + 1))).rejects.toMatchObject({
        code: "EXISTS",
        message: expect.stringContaining(destination.locationOf(key)) as string,
      });

      const content = await read(key);
      expect(content.length).toBe(count * MIB);
      expect(content.at(-1)).toBe(count - 1);
      expect(await harness.unfinished()).toEqual([]);
    });

    it.each([0, 16, 32])("stores exactly %i MiB, a whole number of parts", async (count) => {
      await destination.write(`whole/${count}`, pieces(count));

      const content = await read(`whole/${count}`);
      expect(content.length).toBe(count * MIB);
      expect(content.equals(await joinPieces(pieces(count)))).toBe(true);
    });

    it("lets one of two writers of a key win", async () => {
      const writes = ["one", "two"].map(async (word) =>
        destination.write("raced", await text(word)),
      );
      const results = await Promise.allSettled(writes);

      expect(results.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
      const winner = results[0]?.status === "fulfilled" ? "one" : "two";
      expect((await read("raced")).toString()).toBe(winner);
    });

    it.each([0, 1, 33])("leaves nothing of pieces that break after %i MiB", async (count) => {
      const reason = new Error("the member is gone");

      await expect(destination.write("broken/a", pieces(count, reason))).rejects.toBe(reason);

      expect(await keysIn(destination, "broken/")).toEqual([]);
      expect(await harness.unfinished()).toEqual([]);
    });

    it("lists one folder, and deletes", async () => {
      const keys = ["list/b c+ä", "list/a/1", "list-2/a"];
      for (const key of keys) {
        await destination.write(key, await text(key));
      }
      expect(await keysIn(destination, "list/")).toEqual(["list/a/1", "list/b c+ä"]);
      expect((await read("list/b c+ä")).toString()).toBe("list/b c+ä");

      await destination.delete("list/a/1");
      await destination.delete("list/a/1");
      expect(await keysIn(destination, "list/")).toEqual(["list/b c+ä"]);
      expect(await keysIn(destination, "nothing/")).toEqual([]);
    });

    it("lists in order, with stored times, by the start of a name and from a key on", async () => {
      // Some servers round the time down to a second.
      const beforeMs = Date.now() - 2000;
      for (const name of ["b3", "a1", "b1", "c1", "b2"]) {
        await destination.write(`times/${name}`, await text(name));
      }

      const objects = await objectsIn(destination, "times/b", { after: "times/b1" });

      expect(objects.map(({ key }) => key)).toEqual(["times/b2", "times/b3"]);
      expect(objects[0]?.storedMs).toBeGreaterThan(beforeMs);
      expect(objects[0]?.storedMs).toBeLessThan(Date.now() + 2000);
    });

    it("names what does not exist", async () => {
      await expect(read("no/such")).rejects.toMatchObject({
        code: "MISSING",
        message: expect.stringContaining(destination.locationOf("no/such")) as string,
      });
    });
  });
}
