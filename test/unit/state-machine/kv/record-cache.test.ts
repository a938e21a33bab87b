import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { RecordCache } from "../../../../src/state-machine/kv/reading/record-cache.ts";
import { encodeRecord, referenceTo } from "../../../../src/state-machine/kv/rows/stored-record.ts";

const bytes = (length: number): Uint8Array => Buffer.alloc(length);

describe("record cache", () => {
  it("gives what was set last, and nothing after a deletion", () => {
    const cache = new RecordCache({ bytesMax: 10_000 });
    cache.set("a", bytes(1));
    cache.set("a", bytes(2));
    cache.set("b", bytes(3));
    cache.delete("b");

    expect(cache.get("a")).toHaveLength(2);
    expect(cache.get("b")).toBeNull();
  });

  it("forgets the oldest past its bytes and keeps the newest", () => {
    const cache = new RecordCache({ bytesMax: 10_000 });
    const keys = Array.from({ length: 100 }, (_, number) => `key ${number}`);
    for (const key of keys) {
      cache.set(key, bytes(300));
    }
    const kept = keys.filter((key) => cache.get(key) !== null);

    expect(kept.length).toBeGreaterThan(5);
    expect(kept.length * 300).toBeLessThan(10_000);
    expect(kept).toEqual(keys.slice(-kept.length));
  });

  it("uses most of its memory for records as short as references", () => {
    const cache = new RecordCache({ bytesMax: 128 * 1024 });
    const keys = Array.from({ length: 1800 }, (_, number) => `pod-${number}`.padStart(36, "/"));
    for (const key of keys) {
      cache.set(key, bytes(12));
    }

    expect(keys.filter((key) => cache.get(key) === null)).toHaveLength(0);
  });

  it("does not give up many records for a large one that was only read", () => {
    const cache = new RecordCache({ bytesMax: 1024 * 1024 });
    cache.keep("small", bytes(16 * 1024));
    cache.keep("large", bytes(16 * 1024 + 1));

    expect(cache.get("small")).toHaveLength(16 * 1024);
    expect(cache.get("large")).toBeNull();
  });

  it("keeps only the reference of a large record that was read", () => {
    const cache = new RecordCache({ bytesMax: 1024 * 1024 });
    const head = { modRevision: 7, createRevision: 2, version: 3, lease: 0 };
    const small = encodeRecord({ ...head, value: bytes(1000) }, 0);
    const large = encodeRecord({ ...head, value: bytes(20_000) }, 0);
    cache.keep("small", small);
    cache.keep("large", large);

    expect(cache.get("small")).toEqual(small);
    expect(cache.get("large")).toEqual(referenceTo(large));
  });

  it("never gives a record that was deleted, or replaced by one too large for it", () => {
    const cache = new RecordCache({ bytesMax: 1_000 });
    cache.set("old", bytes(100));
    cache.set("filler", bytes(300));
    cache.set("old", bytes(5_000));
    expect(cache.get("old")).toBeNull();

    cache.set("gone", bytes(1));
    cache.set("filler", bytes(300));
    cache.delete("gone");
    expect(cache.get("gone")).toBeNull();
  });
});
