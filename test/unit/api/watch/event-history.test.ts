import { describe, expect, it } from "vitest";
import { EventHistory } from "../../../../src/api/watch/event-history.ts";
import { keyOnly } from "../../../../src/api/watch/watch-index.ts";
import { CHANGES_PAGE_MAX } from "../../../../src/state-machine/kv/reading/changes.ts";

const PAGES = 100;
const LAST = PAGES * CHANGES_PAGE_MAX;
const QUIET = LAST / 2;

/** Each revision puts another key; one of them is in the middle of all. */
function setup(): EventHistory {
  const history = new EventHistory(
    { bytesMax: Number.POSITIVE_INFINITY, revision: 0 },
    {
      machine: {
        compaction: () => ({ revision: -1, sweptRevision: -1, isSwept: true }),
        followChanges: (changes) => changes,
        readChanges: () => {
          throw new Error("everything is in memory");
        },
      },
    },
  );
  const record = new Uint8Array(0);
  const changes = Array.from({ length: LAST }, (_, at) => ({
    revision: at + 1,
    sub: 0,
    kind: "put" as const,
    key: at + 1 === QUIET ? "quiet" : `key-${at}`,
    record,
    previous: null,
  }));
  history.advance({ revision: LAST, changes });
  return history;
}

/** How many events a watch looks at until it has seen all, and the revisions of those it wants. */
function catchUp(history: EventHistory, key: string): { looks: number; found: readonly number[] } {
  const range = keyOnly(key);
  const found: number[] = [];
  let looks = 0;
  for (let from = { revision: 1, sub: 0 }; from.revision <= LAST;) {
    const answer = history.read({
      from,
      isFragment: false,
      through: LAST,
      matchedAfter: LAST,
      range,
      isWanted: (event) => {
        looks += 1;
        if (event.key === key) {
          found.push(event.revision);
        }
        return false;
      },
      withPrevious: false,
      bytesMax: 1,
      fragmentBytesMax: 1,
    });
    from = answer.kind === "events" ? answer.next : { revision: LAST + 1, sub: 0 };
  }
  return { looks, found };
}

describe("the events of the past", () => {
  it("are mostly passed over by a watch that wants none of them", () => {
    const { looks, found } = catchUp(setup(), "none");

    expect(found).toEqual([]);
    expect(looks).toBeLessThan(LAST / 10);
  });

  it("are all found by the watch that wants them", () => {
    expect(catchUp(setup(), "quiet").found).toEqual([QUIET]);
    expect(catchUp(setup(), "key-0").found).toEqual([1]);
    expect(catchUp(setup(), `key-${LAST - 1}`).found).toEqual([LAST]);
  });
});
