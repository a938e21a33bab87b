import { describe, expect, it } from "vitest";
import { readDocuments } from "../../../../src/cli/yaml/documents.ts";
import { sourceTextOf, YamlError } from "../../../../src/cli/yaml/source-text.ts";

function read(text: string | Uint8Array): readonly unknown[] {
  return readDocuments(sourceTextOf(Buffer.from(text))).map(({ value }) => value);
}

const OPENED =
  "a quote or bracket is opened here and not closed, or the lines up to its end are not indented";

function problemOf(text: string | Uint8Array): string {
  try {
    read(text);
  } catch (error) {
    if (error instanceof YamlError) {
      return `${error.line ?? "-"}: ${error.message}`;
    }
    throw error;
  }
  return "none";
}

/** Every value is what `kubectl label --local -o json` (1.32) makes of it. */
describe("a scalar is read as kubectl reads it", () => {
  it.each([
    ["yes", true],
    ["No", false],
    ["ON", true],
    ["y", true],
    ["yEs", "yEs"],
    ["~", null],
    ["", null],
    ["0o17", 15],
    ["012", 10],
    ["-012", -10],
    ["08", 8],
    ["0x1F", 31],
    ["-0b11", -3],
    ["1_000", 1000],
    ["_1", "_1"],
    ["1:30", "1:30"],
    ["190:20:30", "190:20:30"],
    ["1.50", 1.5],
    [".5", 0.5],
    ["1e3", 1000],
    ["1e400", "1e400"],
    ["1.5.2", "1.5.2"],
    ["2001-01-01", "2001-01-01"],
    ["0x", "0x"],
    ["e3", "e3"],
    [".", "."],
    ["1_2.5", 12.5],
    ["!!str 123", "123"],
    ["!!int '3'", 3],
    ["!!bool 'yes'", true],
    ["!mine 3", "3"],
    ["'yes'", "yes"],
    ["3 # three", 3],
  ])("%s is %j", (text, value) => {
    expect(read(`a: ${text}\n`)).toEqual([{ a: value }]);
  });
});

describe("documents are read as kubectl reads them", () => {
  it.each([
    [
      "anchors and merge keys",
      "a: &x {b: 1, c: 2}\nd: {<<: *x, c: 3}",
      [{ a: { b: 1, c: 2 }, d: { b: 1, c: 3 } }],
    ],
    [
      "a merge key after a field",
      "a: &x {b: 1}\nd: {b: 3, <<: *x}",
      [{ a: { b: 1 }, d: { b: 1 } }],
    ],
    ["the first of several merged", "d: {<<: [{b: 1}, {b: 2, c: 3}]}", [{ d: { b: 1, c: 3 } }]],
    ["an anchor that is set again", "a: &x 1\nb: *x\nc: &x 2\nd: *x", [{ a: 1, b: 1, c: 2, d: 2 }]],
    ["<< in quotes", "d: {'<<': {b: 1}}", [{ d: { "<<": { b: 1 } } }]],
    ["names that are no text", "1: a\n1.50: b\nyes: c", [{ 1: "a", 1.5: "b", true: "c" }]],
    ["a name given twice", "a: 1\na: 2", [{ a: 2 }]],
    ["documents of comments only", "# a\n---\n# b\n---\na: 1\n---\n", [{ a: 1 }]],
    ["several documents", "a: 1\n--- # next\nb: 2\n...\n---\nc: 3", [{ a: 1 }, { b: 2 }, { c: 3 }]],
    ["tabs between tokens", "a:\t3\t# c\nb: 4", [{ a: 3, b: 4 }]],
    [
      "comments without a space",
      'a: {b: "c"}# {\nd: "e"#\nf: g#h',
      [{ a: { b: "c" }, d: "e", f: "g#h" }],
    ],
    ["a tab below a text that goes on", "a: b\n \t\n  c", [{ a: "b\nc" }]],
    ["line ends of Windows", "a: |\r\n  b\r\n  c\r\nd: 1\r\n", [{ a: "b\nc\n", d: 1 }]],
    ["line ends of old Macs", "a: 1\rb: 2\r", [{ a: 1, b: 2 }]],
    ["a byte order mark in each document", "\uFEFFa: 1\n---\n\uFEFFb: 2", [{ a: 1 }, { b: 2 }]],
    ["JSON", '{\n\t"a": "yes", "b": [1.0, null]\n}\n', [{ a: "yes", b: [1, null] }]],
    [
      "JSON documents in a row",
      '{"a": 1}\n{\n "b": {}\n}\n\n{"c": 1}',
      [{ a: 1 }, { b: {} }, { c: 1 }],
    ],
    ["a name that JavaScript knows", "__proto__: {a: 1}", [JSON.parse('{"__proto__": {"a": 1}}')]],
    ["nothing", "  \n", []],
  ])("%s", (_name, text, documents) => {
    expect(read(text)).toEqual(documents);
  });

  it.each([
    ["UTF-16 little-endian", Buffer.from("\uFEFFa: é", "utf16le")],
    ["UTF-16 big-endian", Buffer.from("\uFEFFa: é", "utf16le").swap16()],
    ["UTF-8 with a mark", Buffer.from("\uFEFFa: é")],
    ["an encoding that only a comment needs", Buffer.from("a: \\u00e9 # \xe9", "latin1")],
  ])("%s", (name, bytes) => {
    expect(read(bytes)).toEqual([{ a: name.startsWith("an ") ? "\\u00e9" : "é" }]);
  });
});

describe("what cannot be read is told with its line and what to do", () => {
  it.each([
    [
      "a: 1\nreplicas 3\n",
      '2: "replicas 3" is not written as name: value: did you mean replicas: 3?',
    ],
    [
      "a:\n  replicas 3\n  b: 1",
      '2: "replicas 3" is not written as name: value: did you mean replicas: 3?',
    ],
    ["a: 1\n---\nb: 1\nc:3", '4: "c:3" is not written as name: value: did you mean c: 3?'],
    ["a: b: c", '1: "a: b: c" has a second colon: write the value in quotes'],
    [
      "a: 1\n b: 2",
      '1: "a: 1" has a value, but the next line is indented further: indent both alike',
    ],
    [
      "a:\n    b: 2\n  c: 3",
      '3: "c: 3" does not line up with the fields above it: indent both alike',
    ],
    [
      "a:\n  b: 2\n  # c\n    d: 3",
      '4: "d: 3" does not line up with the fields above it: indent both alike',
    ],
    ["a:\n\tb: 3", "2: is indented with a tab: use spaces"],
    ["b: 1\na: 'x\nc: 1", `2: ${OPENED}`],
    ["b: 1\na: {x: 1\nc: 1", `2: ${OPENED}`],
    ['a: "b\n\nc"\nd: e', `1: ${OPENED}`],
    [
      "a: @x",
      '1: "a: @x" cannot be read as YAML: Plain value cannot start with reserved character @',
    ],
    ["a: *x", "1: *x has no &x above it; a string that begins with * needs quotes"],
    ["a: &a [*a]", "1: *a has no &a above it; a string that begins with * needs quotes"],
    ["~: a", "1: the name of a field must be a string"],
    ["? [a]\n: b", "1: the name of a field must be a string"],
    ["a: {<<: 3}", "1: << takes a mapping, or a list of them"],
    ["%YAML 1.2\n---\na: 1", '1: "%YAML 1.2" is not supported: write only --- between documents'],
    ["--- {a: 1}", '1: "--- {a: 1}" is not supported: write only --- between documents'],
    [
      "```yaml\na: 1\n```",
      '1: "```yaml" is Markdown around the manifest: delete the lines with ```',
    ],
    [
      "a:\u00A0b\nc: 1",
      "1: holds a no-break space (U+00A0), as text copied from a page has: write ordinary spaces",
    ],
    [
      Buffer.from("a: 1", "utf16le"),
      '-: is not text in UTF-8: save it as UTF-8 (an editor\'s "Save with encoding")',
    ],
    [
      Buffer.from("a: 1\nb: \xe9", "latin1"),
      "2: has characters that are not in UTF-8: save it as UTF-8",
    ],
  ])("%j", (text, problem) => {
    expect(problemOf(text)).toBe(problem);
  });

  it("aliases that unfold without end, and nesting without end", () => {
    const lines = Array.from({ length: 12 }, (_value, at) => {
      const inner = at === 0 ? "1" : `*a${at - 1}`;
      return `a${at}: &a${at} [${Array.from({ length: 10 }, () => inner).join(", ")}]`;
    });

    expect(problemOf(lines.join("\n"))).toMatch(/^5: has aliases for more than 20000 values/);
    expect(problemOf(`a: ${"[".repeat(50_000)}`)).toMatch(/^1: nests too deeply/);
  });
});

it("time grows no faster than the file", () => {
  const timeOf = (fields: number): number => {
    const lines = Array.from(
      { length: fields },
      (_value, at) => `k${at}: &a${at} v\nr${at}: *a${at}`,
    );
    const before = process.cpuUsage();
    expect(read(lines.join("\n"))).toHaveLength(1);
    return process.cpuUsage(before).user;
  };
  timeOf(1000);

  // Ten times the lines: what looked through the file for each line would take a hundred times as
  // long.
  expect(timeOf(10_000) / timeOf(1000)).toBeLessThan(40);
});
