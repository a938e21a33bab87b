import { describe, expect, it } from "vitest";
import { describeJsonMistake, withoutByteOrderMark } from "../../../src/utils/json-text.ts";

describe("a file with the JSON of a command", () => {
  const text = '{"name": "Zoë"}\r\n';
  const marked = `\ufeff${text}`;

  it.each([
    Buffer.from(marked),
    Buffer.from(marked, "utf16le"),
    Buffer.from(marked, "utf16le").swap16(),
  ])("is sent as plain UTF-8 if it has a byte order mark", (bytes) => {
    expect(String(withoutByteOrderMark(bytes))).toBe(text);
  });

  it("is not changed if it only begins like one", () => {
    const bytes = Buffer.of(0xff, 0xfe, 1, 2);

    expect(withoutByteOrderMark(bytes)).toBe(bytes);
  });

  it.each([
    ['{\n  "a": 1,\n}', 'line 3, column 1: found "}"'],
    ['\ufeff// why\n{"a": 1}', 'line 1, column 1: found "// why'],
    ['{"a": [1, tru]}', 'line 1, column 14: found "]}"'],
    ['{"a": "b', "line 1, column 9: the text ends too early"],
    ["{} {}", 'line 1, column 4: found "{}"'],
  ])("has the position of its mistake: %j", (given, expected) => {
    expect(describeJsonMistake(Buffer.from(given))).toContain(expected);
  });

  it("has the position of a character that is not UTF-8", () => {
    expect(describeJsonMistake(Buffer.from(text, "latin1"))).toMatch(/^line 1, column 13: /);
    expect(describeJsonMistake(Buffer.from(text))).toBeNull();
  });
});
