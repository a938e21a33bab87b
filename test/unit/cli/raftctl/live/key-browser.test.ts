import { expect, it } from "vitest";
import { listKeys, readValue } from "../../../../../src/cli/raftctl/live/key-browser.ts";
import { readHistory } from "../../../../../src/cli/raftctl/live/key-history.ts";
import { idOf, keyOf } from "../../../../../src/cli/raftctl/live/key-names.ts";
import { KeyReader } from "../../../../../src/cli/raftctl/live/key-reader.ts";
import type { KeyRange, KeyRow, KeyStore } from "../../../../../src/cli/raftctl/live/key-store.ts";
import type { KeyHistory } from "../../../../../src/cli/raftctl/live/key-views.ts";

const MEMBER = { pod: "demo-0", signal: new AbortController().signal };
const KEY = Buffer.from("k");
const ALL = { prefix: Buffer.alloc(0), start: null, revision: 0 };

function row(given: Partial<KeyRow> = {}): KeyRow {
  return {
    key: Buffer.from("k"),
    value: Buffer.from("v"),
    createRevision: 2,
    modRevision: 2,
    version: 1,
    lease: "0",
    ...given,
  };
}

function browse(
  rowsOf: (request: KeyRange) => readonly KeyRow[] | "compacted",
  { hasLeader = true, deletions = [] as readonly number[] } = {},
): { readonly reader: KeyReader; readonly asked: readonly KeyRange[] } {
  const asked: KeyRange[] = [];
  const store: KeyStore = {
    range: async (request) => {
      asked.push(request);
      const rows = rowsOf(request);
      return rows === "compacted"
        ? { kind: rows }
        : { kind: "rows", revision: 30, rows, more: false };
    },
    findDeletions: async ({ from, through, found }) => {
      deletions.filter((at) => from <= at && at <= through).forEach((at) => found(KEY, at));
    },
  };
  const reader = new KeyReader({ store, members: { hasLeader, ask: (read) => read(MEMBER) } });
  return { reader, asked };
}

async function valueOf(value: Uint8Array, isWhole = false): Promise<object> {
  return await readValue(
    browse(() => [row({ value })]).reader,
    { key: KEY, revision: 0, isWhole },
    null,
  );
}

async function historyOf(
  reader: KeyReader,
  previous: KeyHistory | null = null,
): Promise<KeyHistory> {
  const request = { key: KEY, revision: 0 };
  const deletions = async () =>
    ({
      kind: "answer",
      value: await reader.deletions(request, null),
      unixMs: 0,
      currentForMs: 1,
    }) as const;
  return await readHistory(reader, { ...request, previous, deletions });
}

it("lists keys in pages, and refreshes a page without counting the later keys", async () => {
  const rows = Array.from({ length: 101 }, (_, at) => row({ key: Buffer.from(`a\n${100 + at}`) }));
  const { reader, asked } = browse(() => rows);
  const page = { prefix: Buffer.from("a"), start: Buffer.from("a\n1"), revision: 0 };

  const list = await listKeys(reader, page, null);

  expect(await listKeys(reader, page, list)).toEqual(list);
  expect(
    asked.map(({ key, rangeEnd = [], keysOnly }) => [
      Buffer.from(key).toString(),
      Buffer.from(rangeEnd).toString(),
      keysOnly,
    ]),
  ).toEqual([
    ["a\n1", "b", true],
    ["a\n1", "a\n200\0", true],
  ]);
  expect(list).toMatchObject({ revision: 30, isOutdated: false, next: "a\n200" });
  expect(list.keys).toHaveLength(100);
  expect(list.keys[0]).toEqual({
    id: "a\n100",
    name: String.raw`a\n100`,
    version: 1,
    modRevision: 2,
  });
});

it("shows a key that is too long for an address, but does not open it", async () => {
  const key = Buffer.alloc(100_000, "k");

  const list = await listKeys(browse(() => [row({ key })]).reader, ALL, null);

  expect(list.keys).toMatchObject([{ id: null, name: `${"k".repeat(512)}… (100000 bytes)` }]);
});

it.each(["plain", "\u00FF", "base64:aw"])("finds the key %j again by its id", (text) => {
  const key = Buffer.from(text, "latin1");

  expect(keyOf(idOf(key) ?? "")).toEqual(key);
});

it.each<[string, Uint8Array, object]>([
  ["text", Buffer.from("<i>ü</i>\n"), { text: "<i>ü</i>\n", isEscaped: false }],
  ["control characters", Buffer.from("a\u001Bb"), { text: String.raw`a\x1bb`, isEscaped: true }],
  ["binary data", Uint8Array.of(0xff, 0x41), { text: String.raw`\xffA`, isEscaped: true }],
  ["nothing", new Uint8Array(), { text: "", bytes: 0, shownBytes: 0 }],
])("shows %s as text", async (_name, value, shown) => {
  expect(await valueOf(value)).toMatchObject({ kind: "found", ...shown });
});

it("cuts a long value between two characters, unless all of it is wanted", async () => {
  const value = Buffer.from(`a${"ü".repeat(20_000)}`);

  expect(await valueOf(value)).toMatchObject({
    text: `a${"ü".repeat(8191)}`,
    isEscaped: false,
    bytes: 40_001,
    shownBytes: 16_383,
  });
  expect(await valueOf(value, true)).toMatchObject({ shownBytes: 40_001 });
});

it("finds the versions of a key across a deletion", async () => {
  const { reader } = browse(
    ({ revision }) => {
      const at = revision || 30;
      const modRevision = [3, 7, 20].findLast((one) => one <= at);
      const isMissing = modRevision === undefined || (at >= 10 && at < 20);
      return isMissing ? [] : [row({ modRevision, version: modRevision === 7 ? 2 : 1 })];
    },
    { deletions: [10] },
  );

  expect(await historyOf(reader)).toEqual({
    entries: [
      { kind: "version", revision: 20, version: 1, readAt: 20 },
      { kind: "deletion", revision: 10 },
      { kind: "version", revision: 7, version: 2, readAt: 7 },
      { kind: "version", revision: 3, version: 1, readAt: 3 },
    ],
    before: { kind: "nothing" },
  });
});

it("reads the oldest version at a revision that compaction has left", async () => {
  const { reader } = browse(({ revision }) =>
    revision === 0 || revision > 25 ? [row({ modRevision: 20, version: 9 })] : "compacted",
  );

  expect(await historyOf(reader)).toMatchObject({
    entries: [{ revision: 20, readAt: 30 }],
    before: { kind: "compacted" },
  });
});

it("ends a long history after a page, and refreshes it with two reads", async () => {
  const { reader, asked } = browse(({ revision }) => [
    row({ modRevision: revision || 30, version: 50 }),
  ]);

  const history = await historyOf(reader);
  const { length } = asked;

  expect([history.entries.length, history.before]).toEqual([20, { kind: "more", revision: 10 }]);
  expect(await historyOf(reader, history)).toEqual(history);
  expect(asked).toHaveLength(length + 2);
});

it("asks one member for its own state while there is no leader", async () => {
  const { reader, asked } = browse(() => [], { hasLeader: false });

  expect(await readValue(reader, { key: KEY, revision: 0, isWhole: false }, null)).toEqual({
    kind: "missing",
    name: "k",
    revision: 30,
    isOutdated: true,
  });
  expect(asked).toMatchObject([{ serializable: true }]);
});

it("says that a revision was compacted", async () => {
  await expect(
    listKeys(browse(() => "compacted").reader, { ...ALL, revision: 3 }, null),
  ).rejects.toThrow("revision 3 was removed by compaction, so choose a later one");
});
