import { expect, it } from "vitest";
import { escapeUnprintable } from "../../../../../src/utils/printable-bytes.ts";

it.each([
  [Buffer.from("plain\ttext\nZürich 漢字 \\ 😀"), null],
  [Buffer.from("\u001B[2J\\"), String.raw`\x1b[2J\\`],
  [Buffer.from("é\u009B"), String.raw`é\xc2\x9b`],
  [Buffer.from("\u202Etxt"), String.raw`\xe2\x80\xaetxt`],
  [Buffer.from([0, 0xff, 0x61, 0x0a]), `${String.raw`\x00\xffa`}\n`],
])("%j is shown as %j", (bytes, text) => {
  expect(escapeUnprintable(bytes)).toBe(text);
});
