import { describe, expect, it } from "vitest";
import {
  checkWatches,
  type WatchHistory,
  type WatchRecord,
} from "../../suites/chaos/watch-check.ts";
import type { AcknowledgedWrite } from "../../suites/chaos/write-log.ts";

/** `key=value@revision`, or `key@revision` for a deletion. */
function event(text: string): { revision: number; key: string; value: string | null } {
  const [change = "", revision] = text.split("@");
  const [key = "", value = null] = change.split("=");
  return { revision: Number(revision), key, value };
}

function write(...texts: readonly string[]): AcknowledgedWrite {
  return { revision: event(texts[0]!).revision, changes: texts.map(event) };
}

function told(...texts: readonly string[]): WatchRecord {
  return { kind: "events", events: texts.map(event) };
}

function progress(revision: number): WatchRecord {
  return { kind: "progress", revision };
}

function compacted(revision: number): WatchRecord {
  return { kind: "compacted", revision };
}

function opened(startRevision: number): WatchRecord {
  return { kind: "opened", place: 2, startRevision };
}

/** Of the keys from a to before d. */
function watch(...records: readonly WatchRecord[]): WatchHistory {
  return { name: "watch", from: "a", to: "d", startRevision: 2, records: [opened(2), ...records] };
}

const WRITES = [
  write("a=1@2"),
  write("b=1@3"),
  write("x=1@4"),
  write("a=2@5", "c=1@5"),
  write("b@6"),
];

describe("what watches were told", () => {
  it.each([
    ["all at once", [told("a=1@2", "b=1@3", "a=2@5", "c=1@5", "b@6")]],
    [
      "in parts, with progress",
      [
        told("a=1@2"),
        progress(2),
        told("b=1@3"),
        progress(4),
        progress(3),
        told("a=2@5", "c=1@5", "b@6"),
      ],
    ],
    [
      "over a break",
      [told("a=1@2", "b=1@3"), opened(4), told("a=2@5", "c=1@5"), opened(6), told("b@6")],
    ],
    [
      "from what was not compacted",
      [told("a=1@2"), opened(3), compacted(5), opened(5), told("a=2@5", "c=1@5", "b@6")],
    ],
    ["to the compacted revision itself", [compacted(6), opened(6), told("b@6"), progress(9)]],
    ["so far", [told("a=1@2")]],
    ["also of a write whose client was told nothing", [progress(6), told("c=7@7")]],
  ])("is right: %s", (_, records) => {
    const writes = records[0]?.kind === "progress" ? [] : WRITES;

    expect(checkWatches([watch(...records)], writes)).toBeNull();
  });

  it.each([
    [
      "ordered",
      "later revisions come first, in one response",
      [told("b=1@3", "a=1@2")],
      "was told revision 3, and then a=1 at revision 2",
    ],
    [
      "ordered",
      "later revisions come first",
      [told("b=1@3"), told("a=1@2")],
      "was told revision 3, and only then a=1 at revision 2",
    ],
    [
      "unique",
      "an event comes twice in a response",
      [told("a=1@2", "a=1@2")],
      "was told twice of a=1 at revision 2",
    ],
    [
      "unique",
      "an event comes again after a break",
      [told("a=1@2", "b=1@3"), opened(4), told("b=1@3")],
      "was told twice of b=1 at revision 3",
    ],
    [
      "atomic",
      "a revision comes in two responses",
      [told("a=1@2", "b=1@3", "a=2@5"), told("c=1@5")],
      "was told of a at revision 5 without c=1 of the same revision, as its client was told",
    ],
    [
      "atomic",
      "a revision is split by progress",
      [told("a=1@2", "b=1@3", "c=1@5"), progress(5), told("a=2@5")],
      "was told of c at revision 5 without a=2 of the same revision, as its client was told",
    ],
    [
      "reliable",
      "an event between two others is missing",
      [told("a=1@2"), told("a=2@5", "c=1@5")],
      "was told of all after revision 2 up to revision 5, but never of b=1 at revision 3, as its client was told",
    ],
    [
      "reliable",
      "an event is missing, and only progress comes",
      [told("a=1@2"), progress(4)],
      "was told of all after revision 2 up to revision 4, but never of b=1 at revision 3, as its client was told",
    ],
    [
      "resumable",
      "an event is missing after a break",
      [told("a=1@2"), opened(3), told("a=2@5", "c=1@5")],
      "was opened again after revision 2 and told of all up to revision 5, but never of b=1 at revision 3, as its client was told",
    ],
    [
      "resumable",
      "the compacted revision itself is missing",
      [compacted(5), opened(5), told("b@6")],
      "was opened again after revision 4 and told of all up to revision 6, but never of a=2 at revision 5, as its client was told",
    ],
    [
      "resumable",
      "a watch is told of the time before its beginning",
      [compacted(5), opened(5), told("b=1@3")],
      "was to go on from revision 5, and was told b=1 at revision 3",
    ],
    [
      "resumable",
      "a watch is ended that needs nothing of what is compacted",
      [told("a=1@2", "b=1@3"), opened(4), compacted(4)],
      "was ended as compacted at revision 4, but had only to be told of revision 4 and later",
    ],
    [
      "bookmarkable",
      "progress comes before an event that it covers",
      [told("a=1@2"), progress(3), told("b=1@3")],
      "was told progress up to revision 3, and only then b=1 at revision 3",
    ],
    [
      "true",
      "an event has another value than its write",
      [told("a=9@2")],
      "but it was a=1 there, as its client was told",
    ],
    [
      "true",
      "a revision has a change that its writer did not make",
      [told("a=1@2", "c=9@2")],
      "was told c=9 at revision 2, but it was a=1 there, as its client was told",
    ],
    [
      "true",
      "a key is not of the range",
      [told("a=1@2"), told("x=1@4")],
      "was told of another key: x=1",
    ],
  ] as const)("is not %s: %s", (guarantee, _, records, message) => {
    const violation = checkWatches([watch(...records)], WRITES);

    expect(violation).toEqual({ guarantee, message: expect.stringContaining(message) });
    expect(violation?.message).toMatch(/^watch of \[a, d\)/);
  });

  it("is compared with what other watches were told, where no writer was", () => {
    const other = { ...watch(told("a=1@2", "b=1@3")), name: "other" };

    expect(checkWatches([watch(progress(2)), other], [])).toEqual({
      guarantee: "reliable",
      message:
        "watch of [a, d), at place 2, was told of all after revision 1 up to revision 2, but never of a=1 at revision 2, as other of [a, d) was told",
    });
  });

  it("shows a write that was done twice", () => {
    expect(checkWatches([watch(told("a=1@2", "b=1@3", "a=1@4"))], WRITES.slice(0, 2))).toEqual({
      guarantee: "unique",
      message:
        "a=1 was written once, and is at revision 2, as its client was told, and at revision 4, as watch of [a, d) was told",
    });
  });

  it("cannot be right where two writes have one revision", () => {
    expect(checkWatches([], [write("a=1@2"), write("b=1@2")])).toEqual({
      guarantee: "true",
      message: "two writes were acknowledged at revision 2: a=1 and b=1",
    });
  });
});
