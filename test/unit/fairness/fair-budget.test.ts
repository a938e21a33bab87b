import { describe, expect, it } from "vitest";
import { FairBudget, PATIENCE_MS } from "../../../src/fairness/fair-budget.ts";
import type { Reservation } from "../../../src/fairness/reservations.ts";
import { CLUSTER_PARTY, createParty, GUESTS, type Party } from "../../../src/fairness/party.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../support/service-fakes.ts";

const CONNECTION = createParty("connection", "a connection");
const ANN = createParty("user", "ann");
const BOB = createParty("user", "bob");
const EVE = createParty("user", "eve");

function setup(options: { readonly waitersMax?: number; readonly floor?: number } = {}) {
  const clock = new ManualClock();
  const fairness = fakeFairness(clock);
  const metrics = {
    bytes: 0,
    get refusals(): string[] {
      return fairness.events.filter((event) => !event.startsWith("delayed"));
    },
  };
  const budget = new FairBudget(
    { name: "memory", unit: "bytes", capacity: 100, ...options },
    { ...fairness, used: (bytes) => void (metrics.bytes += bytes) },
  );
  const granted: string[] = [];
  const evicted: string[] = [];
  const reservations = new Map<string, Reservation>();
  return {
    budget,
    clock,
    metrics,
    granted,
    evicted,
    /** Asks the budget, and notes the name when it is served. */
    ask: async (
      name: string,
      bytes: number,
      call: {
        readonly signal?: AbortSignal;
        readonly deadlineMs?: number;
        readonly party?: Party;
      } = {},
    ): Promise<void> => {
      const reservation = await budget.take(
        call.party ?? CONNECTION,
        bytes,
        fakeContext({ deadlineMs: Infinity, ...call }),
      );
      granted.push(name);
      reservations.set(name, reservation);
    },
    of: (name: string): Reservation => reservations.get(name)!,
    /** Seizes single evictable bytes until the budget refuses, and returns how many it got. */
    seizeAll: (party: Party): number => {
      for (let count = 0; ; count += 1) {
        const reservation = budget.seize(party, 1);
        if (reservation === null) {
          return count;
        }
        reservation.setEvictable((sentence) => void evicted.push(sentence));
      }
    },
  };
}

/** Lets every promise that can settle do so. */
async function settled(): Promise<void> {
  await new Promise((resolve) => {
    setImmediate(resolve);
  });
}

describe("a fair budget with one party", () => {
  it("grants at once what fits, without asking for the call's signal", async () => {
    const { budget } = setup();

    await budget.take(CONNECTION, 60, {
      deadlineMs: 1000,
      get signal(): AbortSignal {
        throw new Error("asked");
      },
    });
    await budget.take(CONNECTION, 40, fakeContext({}));

    expect(budget.used).toBe(100);
  });

  it("grants in the order of coming, also where a later one would fit earlier", async () => {
    const { ask, of, granted, budget } = setup();
    await ask("a", 60);
    const waiting = [ask("b", 80), ask("c", 10), ask("d", 30)];
    await settled();
    expect(granted).toEqual(["a"]);

    of("a").release();
    await settled();
    expect(granted).toEqual(["a", "b", "c"]);
    of("b").release();
    await Promise.all(waiting);

    expect(granted).toEqual(["a", "b", "c", "d"]);
    expect(budget.used).toBe(40);
    expect(budget.waiting).toBe(0);
  });

  it("gives bytes back once, however often they are released", async () => {
    const { ask, of, budget, metrics } = setup();
    await ask("a", 60);
    await ask("b", 30);

    of("a").release();
    of("a").release();
    of("a").resize(50);

    expect(budget.used).toBe(30);
    expect(metrics.bytes).toBe(30);
  });

  it("lets the next one go on when an answer turns out smaller", async () => {
    const { ask, of, granted, budget } = setup();
    await ask("a", 100);
    const waiting = ask("b", 90);

    of("a").resize(10);
    await waiting;

    expect(granted).toEqual(["a", "b"]);
    expect(budget.used).toBe(100);
  });

  it("counts an answer that turned out larger, and lets others wait for it", async () => {
    const { ask, of, granted, budget } = setup();
    await ask("a", 10);
    of("a").resize(150);
    const waiting = ask("b", 1);
    await settled();
    expect(budget.used).toBe(150);
    expect(granted).toEqual(["a"]);

    of("a").release();
    await waiting;

    expect(budget.used).toBe(1);
  });

  it("lets one that is larger than the whole budget have it alone", async () => {
    const { ask, of, granted, budget } = setup();
    await ask("a", 1);
    const waiting = [ask("huge", 5000), ask("c", 1)];
    await settled();
    expect(granted).toEqual(["a"]);

    of("a").release();
    await settled();
    expect(granted).toEqual(["a", "huge"]);
    expect(budget.used).toBe(100);
    of("huge").release();
    await Promise.all(waiting);

    expect(granted).toEqual(["a", "huge", "c"]);
  });

  it("refuses at its deadline what still waits, and lets those behind it go on", async () => {
    const { ask, clock, granted, metrics, budget } = setup();
    await ask("a", 60);
    const late = expect(ask("b", 80, { deadlineMs: 200 })).rejects.toMatchObject({
      name: "BudgetError",
      code: "expired",
    });
    const behind = ask("c", 40, { deadlineMs: 1000 });
    await settled();

    clock.advance(220);
    await Promise.all([late, behind]);
    clock.advance(1000);

    expect(granted).toEqual(["a", "c"]);
    expect(metrics.refusals).toEqual(["expired a connection"]);
    expect(budget.used).toBe(100);
  });

  it("forgets one whose call is cancelled while it waits, and lets those behind it go on", async () => {
    const { ask, granted, budget, metrics } = setup();
    const abort = new AbortController();
    await ask("a", 60);
    const gone = expect(ask("b", 80, { signal: abort.signal })).rejects.toThrow("gone");
    const behind = ask("c", 40);

    abort.abort(new Error("gone"));
    await Promise.all([gone, behind]);

    expect(granted).toEqual(["a", "c"]);
    expect(budget.waiting).toBe(0);
    expect(metrics.refusals).toEqual([]);
  });

  it("refuses at the deadline even where the call's own end at its deadline comes first", async () => {
    const { ask, clock } = setup();
    const abort = new AbortController();
    clock.after(200, () => abort.abort(new Error("deadline")));
    await ask("a", 100);
    const late = expect(
      ask("b", 1, { signal: abort.signal, deadlineMs: 200 }),
    ).rejects.toMatchObject({ code: "expired" });

    clock.advance(200);

    await late;
  });

  it("does not let a call wait that is over already", async () => {
    const { ask, budget } = setup();
    await ask("a", 100);

    await expect(ask("b", 1, { signal: AbortSignal.abort(new Error("gone")) })).rejects.toThrow(
      "gone",
    );
    expect(budget.waiting).toBe(0);
  });

  it("refuses at once when too many wait", async () => {
    const { ask, of, granted, metrics } = setup({ waitersMax: 1 });
    await ask("a", 100);
    const waiting = ask("b", 1);

    await expect(ask("c", 1)).rejects.toMatchObject({ code: "queueFull" });
    of("a").release();
    await waiting;

    expect(granted).toEqual(["a", "b"]);
    expect(metrics.refusals).toEqual(["queueFull a connection"]);
  });
});

describe("a fair budget with several parties", () => {
  it("serves parties round-robin, however many calls one of them has queued", async () => {
    const { ask, of, granted } = setup();
    await ask("first", 100);
    const other = createParty("connection", "another connection");
    const waiting = [
      ask("a1", 100),
      ask("a2", 100),
      ask("a3", 100),
      ask("b", 100, { party: other }),
    ];

    for (let round = 0; round < 4; round += 1) {
      of(granted[round]!).release();
      await settled();
    }

    await Promise.all(waiting);
    expect(granted).toEqual(["first", "a1", "b", "a2", "a3"]);
  });

  it("gives a lone user four fifths, and lets another pass the calls that it has queued", async () => {
    const { ask, granted, budget } = setup();
    for (let call = 0; call < 20; call += 1) {
      void ask("ann", 10, { party: ANN });
    }

    await ask("bob", 10, { party: BOB });

    expect(budget.heldBy(ANN)).toBe(80);
    expect(granted.at(-1)).toBe("bob");
    expect(budget.waiting).toBe(12);
  });

  it("limits neither a connection nor the cluster to a share, and evicts neither", () => {
    for (const party of [CONNECTION, CLUSTER_PARTY]) {
      const { seizeAll, evicted } = setup();

      expect([seizeAll(party), seizeAll(ANN)]).toEqual([100, 0]);
      expect(evicted).toEqual([]);
    }
  });

  it("gives all guests together a sixteenth", () => {
    expect(setup().seizeAll(GUESTS)).toBe(6);
  });

  it("takes from the largest holder until the holders are about equal, and says why", () => {
    const { seizeAll, budget, evicted } = setup();

    for (const party of [ANN, BOB, EVE]) {
      seizeAll(party);
    }

    const held = [ANN, BOB, EVE].map((party) => budget.heldBy(party));
    expect(Math.max(...held) - Math.min(...held)).toBeLessThanOrEqual(6);
    expect(budget.used).toBeLessThan(100);
    expect(evicted[0]).toBe(
      "ann held the largest part of this member's memory (80 of 100 bytes), and another client needed some of it",
    );
  });

  it("evicts only as much as a stuck party needs, and only after its patience", async () => {
    const { ask, budget, clock, seizeAll, evicted, granted } = setup();
    seizeAll(ANN);
    const waiting = ask("bob", 30, { party: BOB });

    clock.advance(PATIENCE_MS - 1);
    expect(evicted).toEqual([]);
    clock.advance(1);
    await waiting;

    expect(granted).toEqual(["bob"]);
    expect(budget.heldBy(ANN)).toBe(70);
  });

  it("does not evict a reservation that is no longer evictable", () => {
    const { ask, budget, clock, metrics } = setup();
    const reservation = budget.reserve(ANN, 80);
    reservation.setEvictable(() => undefined);
    reservation.setEvictable(null);
    void ask("bob", 30, { party: BOB });

    clock.advance(PATIENCE_MS);

    expect([budget.heldBy(ANN), budget.waiting, metrics.refusals]).toEqual([80, 1, []]);
  });

  it("refuses a call of the party with the longest line when the queue is full", async () => {
    const { ask, budget } = setup({ waitersMax: 3 });
    budget.reserve(CONNECTION, 100);
    const [, , newest] = [1, 2, 3].map(() => ask("ann", 1, { party: ANN }));

    void ask("bob", 1, { party: BOB });

    await expect(newest).rejects.toMatchObject({ code: "queueFull", budget: "memory" });
    await expect(ask("ann", 1, { party: ANN })).rejects.toMatchObject({ code: "queueFull" });
    expect(budget.waiting).toBe(3);
  });

  it("serves a party below the floor even when the budget is used up", async () => {
    const { ask, of, budget, granted } = setup({ floor: 2 });
    budget.reserve(CONNECTION, 100);
    void ask("blocked", 50);
    await ask("a", 1, { party: ANN });
    await ask("b", 1, { party: ANN });
    const waiting = ask("c", 1, { party: ANN });
    await settled();
    expect(granted).toEqual(["a", "b"]);

    of("a").release();
    await waiting;

    expect(granted).toEqual(["a", "b", "c"]);
  });
});
