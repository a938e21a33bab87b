import { Buffer } from "node:buffer";
import { crc32 as zlibCrc32 } from "node:zlib";
import { describe, expect, it, vi } from "vitest";
import * as nativeCrc32 from "../../../src/utils/crc32.ts";
import * as nativeCrc32c from "../../../src/utils/crc32c.ts";
import { NATIVE_CHECKSUMS } from "../../../src/utils/native-checksums.ts";

vi.resetModules();
vi.doMock("../../../src/utils/native-checksums.ts", () => ({
  NATIVE_CHECKSUMS: { kind: "missing", reason: "the test hides them" },
}));
const portable = {
  ...(await import("../../../src/utils/crc32.ts")),
  ...(await import("../../../src/utils/crc32c.ts")),
};

it("loads the native checksums on this platform", () => {
  expect(NATIVE_CHECKSUMS).toMatchObject({ kind: "loaded" });
});

describe.each([
  ["native", { ...nativeCrc32, ...nativeCrc32c }],
  ["portable", portable],
])("the %s checksums", (_kind, { crc32, crc32c }) => {
  it("give the CRC-32 that earlier releases stored, for any range and seed", () => {
    const bytes = Buffer.from(Array.from({ length: 20_000 }, (_, at) => (at * at * 31) >>> 7));

    for (const [start, size] of [0, 1, 15, 64, 129, 4096, 19_001].entries()) {
      const part = bytes.subarray(start, start + size);
      expect(crc32(part)).toBe(zlibCrc32(part));
      expect(crc32(part, 0xfedc_ba98)).toBe(zlibCrc32(part, 0xfedc_ba98));
    }
  });

  // RFC 3720, appendix B.4, and the check value of the catalogue of CRCs.
  it.each([
    ["the digits", Buffer.from("123456789"), 0xe3069283],
    ["nothing", Buffer.alloc(0), 0],
    ["32 zeros", Buffer.alloc(32), 0x8a9136aa],
    ["32 ones", Buffer.alloc(32, 0xff), 0x62a8ab43],
    ["32 ascending", Buffer.from(Array.from({ length: 32 }, (_, at) => at)), 0x46dd794e],
    ["32 descending", Buffer.from(Array.from({ length: 32 }, (_, at) => 31 - at)), 0x113fdb5c],
  ])("give the published CRC-32C of %s", (_, bytes, expected) => {
    expect(crc32c(bytes)).toBe(expected);
  });

  it("give for large inputs what they give for their small pieces in turn", () => {
    const bytes = Buffer.from(Array.from({ length: 70_000 }, (_, at) => (at * at * 31) >>> 7));
    const sizes = [32_767, 32_768, 32_769, 32_775, 34_440, 34_448, 49_152, 69_990];

    for (const [start, size] of sizes.entries()) {
      const end = start + size;
      let expected = 0xfedc_ba98;
      for (let at = start; at < end; at += 100) {
        expected = crc32c(bytes, { start: at, end: Math.min(end, at + 100), seed: expected });
      }
      expect(crc32c(bytes, { start, end, seed: 0xfedc_ba98 })).toBe(expected);
    }
  });

  it("continue from the bytes before, at any cut, and within any range", () => {
    const bytes = Buffer.from(Array.from({ length: 300 }, (_, at) => (at * 37) & 0xff));
    const whole = crc32c(bytes);
    const byByte = bytes.reduce((seed, byte) => crc32c(Buffer.of(byte), { seed }), 0);

    expect(whole).toBe(byByte);

    for (let cut = 0; cut <= bytes.length; cut += 1) {
      const seed = crc32c(bytes, { end: cut });
      expect(crc32c(bytes, { start: cut, seed })).toBe(whole);
      expect(crc32c(bytes.subarray(cut))).toBe(crc32c(bytes, { start: cut }));
    }
  });
});
