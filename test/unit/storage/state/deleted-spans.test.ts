import { describe, expect, it } from "vitest";
import {
  DELETIONS_PER_LOOKUP,
  DELETIONS_PER_SPAN,
  DeletedSpans,
} from "../../../../src/storage/state/deleted-spans.ts";

/** Deletes so many keys that each of these becomes a sample. */
function sample(spans: DeletedSpans, ...keys: readonly string[]): void {
  const numbers = [...Array(DELETIONS_PER_SPAN).keys()];
  for (const key of keys) {
    const write = { op: "delete", key: Buffer.from(key) } as const;
    spans.wrote(
      numbers.map(() => write),
      0,
    );
  }
}

function due(spans: DeletedSpans, nowMs: number, { isFinished = true } = {}): readonly string[] {
  return spans.due(nowMs).map((span) => {
    if (isFinished) {
      span.finish();
    } else {
      span.postpone(nowMs, { wantsSeal: false });
    }
    return [span.start, span.end].map((key) => Buffer.from(key).toString()).join("-");
  });
}

describe("the spans of deleted keys", () => {
  it("lie between neighbouring samples, and are due again when a sample divides them", () => {
    const spans = new DeletedSpans();

    sample(spans, "e", "a", "c", "c");
    expect(due(spans, 0)).toEqual(["a-c", "c-e"]);
    expect(due(spans, 1e9)).toEqual([]);
    sample(spans, "d");
    expect(due(spans, 1e9)).toEqual(["c-d", "d-e"]);
  });

  it("are found in each table that commands delete from in turn, and not among puts", () => {
    const spans = new DeletedSpans();

    for (let at = 10_000; at < 10_000 + 2 * DELETIONS_PER_SPAN; at += 1) {
      spans.wrote(
        [
          { op: "delete", key: Buffer.from(`a${at}`) },
          { op: "put", key: Buffer.from(`b${at}`), value: Buffer.of() },
          { op: "delete", key: Buffer.from(`c${at}`) },
        ],
        0,
      );
    }

    expect(due(spans, 0).map((span) => span.replaceAll(/\d/g, ""))).toEqual(["a-a", "a-c", "c-c"]);
  });

  it("are due ever more rarely while they have rows, and finally never", () => {
    const spans = new DeletedSpans();
    sample(spans, "a", "b");

    const seconds = Array.from({ length: 20_000 }, (_, second) => second).filter(
      (second) => due(spans, second * 1000, { isFinished: false }).length > 0,
    );

    expect(seconds).toEqual([0, 2, 6, 14, 30, 62, 126, 254, 510, 1022, 2046, 4094]);
  });

  it("stay due after their padding, unless they have lost further rows meanwhile", () => {
    const spans = new DeletedSpans();
    sample(spans, "a", "b", "c");
    for (const span of spans.due(0)) {
      span.postpone(0, { wantsSeal: true });
      span.padded();
    }

    const write = { op: "delete", key: Buffer.from("b") } as const;
    spans.wrote(
      Array.from({ length: DELETIONS_PER_LOOKUP }, () => write),
      7,
    );

    expect(due(spans, 0)).toEqual(["a-b"]);
    expect(spans.due(2000)).toMatchObject([{ deletedAt: 7, wantsSeal: false }]);
  });

  it("keep only the start of long keys, and only the latest samples", () => {
    const [long, many] = [new DeletedSpans(), new DeletedSpans()];

    sample(long, "a".repeat(5000), "b");
    sample(many, ...Array.from({ length: 2100 }, (_, at) => String(1000 + at)));

    expect(due(long, 0)).toEqual([`${"a".repeat(1024)}-b`]);
    const kept = due(many, 0);
    expect([kept.length, kept[0], kept.at(-1)]).toEqual([2047, "1052-1053", "3098-3099"]);
  });
});
