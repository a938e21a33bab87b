import { describe, expect, it, onTestFinished } from "vitest";
import { LeaseTimes } from "../../../../src/api/lease/lease-times.ts";
import type { LeaseQuestion, LeaseTime } from "../../../../src/api/lease/lessor.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";
import { settled } from "./lease-cluster.ts";

const SELF = FAKE_STATUS.nodeId;
const LATER = { deadlineMs: 10_000 };

interface Asked {
  readonly of: number;
  readonly ids: readonly unknown[];
  readonly patienceMs: number;
  answer(...times: readonly LeaseTime[]): Promise<void>;
  fail(): Promise<void>;
}

/** Three members, whose answers the test gives. */
function setup() {
  const clock = new ManualClock();
  const asked: Asked[] = [];
  const state = { leader: SELF as number | null };
  const source = (of: number) => ({
    answer: async (
      questions: readonly LeaseQuestion[],
      { deadlineMs }: { readonly deadlineMs: number },
    ) =>
      await new Promise<readonly LeaseTime[]>((resolve, reject) => {
        asked.push({
          of,
          ids: questions.map(({ id }) => id),
          patienceMs: deadlineMs - clock.now(),
          answer: async (...times) => {
            resolve(times);
            await settled();
          },
          fail: async () => {
            reject(new Error("not the leader"));
            await settled();
          },
        });
      }),
  });
  const times = new LeaseTimes(
    { electionTimeoutMs: 1000 },
    {
      clock,
      lessor: source(SELF),
      member: source,
      node: { leadership: () => ({ ...FAKE_STATUS, leader: state.leader }) },
    },
  );
  return { clock, asked, state, times };
}

describe("questions about the times of leases", () => {
  it("go to the leader, those that come meanwhile together", async () => {
    const { asked, state, times } = setup();
    const first = times.renew(1, LATER);
    const others = [times.renew(2, LATER), times.left(3, LATER), times.renew(2n ** 60n, LATER)];
    expect(asked).toMatchObject([{ of: SELF, ids: [1] }]);
    state.leader = 2;
    await asked[0]?.answer(5000);

    expect(await first).toBe(5000);
    expect(asked[1]).toMatchObject({ of: 2, ids: [2, 3, 2n ** 60n] });
    await asked[1]?.answer(1, "unknown", 3);
    expect(await Promise.all(others)).toEqual([1, null, 3]);
    expect(asked).toHaveLength(2);
  });

  it("wait a little for each other while many clients ask", async () => {
    const { clock, asked, times } = setup();
    const renew = (...ids: readonly number[]): void => {
      for (const id of ids) {
        void times.renew(id, LATER);
      }
    };
    renew(1, 2, 3, 4, 5);
    await asked[0]?.answer(5000);
    await asked[1]?.answer(5000, 5000, 5000, 5000);
    renew(6);
    expect(asked).toHaveLength(2);
    renew(7);
    await settled();
    expect(asked[2]).toMatchObject({ ids: [6, 7] });
    renew(8, 9, 10, 11, 12, 13);
    await asked[2]?.answer(5000, 5000);
    await asked[3]?.answer(...Array.from({ length: 6 }, () => 5000));
    renew(14);
    await settled();
    expect(asked).toHaveLength(4);

    clock.advance(5);
    await settled();

    expect(asked[4]).toMatchObject({ ids: [14] });
  });

  it("do not wait if one client asks after another", async () => {
    const { asked, times } = setup();
    for (const id of [1, 2, 3]) {
      void times.renew(id, LATER);
      await asked.at(-1)?.answer(5000);
    }

    expect(asked.map(({ ids }) => ids)).toEqual([[1], [2], [3]]);
  });

  it("outlive a change of leader", async () => {
    const { clock, asked, state, times } = setup();
    const answer = times.renew(1, LATER);
    state.leader = null;
    await asked[0]?.fail();
    clock.advance(50);
    await settled();
    state.leader = 3;
    clock.advance(50);
    await settled();

    expect(asked[1]).toMatchObject({ of: 3, ids: [1] });
    await asked[1]?.answer(7000);
    expect(await answer).toBe(7000);
  });

  it("wait longer and longer for a leader that is slow, and not for the next one", async () => {
    const { clock, asked, state, times } = setup();
    const answer = times.renew(1, LATER);
    for (let attempt = 0; attempt < 5; attempt += 1) {
      await asked[attempt]?.fail();
      clock.advance(50);
      await settled();
    }
    state.leader = 3;
    await asked[5]?.fail();
    clock.advance(50);
    await settled();
    await asked[6]?.answer(7000);
    await answer;
    void times.renew(2, LATER);

    const patience = asked.map(({ patienceMs }) => patienceMs);
    expect(patience).toEqual([1000, 2000, 4000, 8000, 8000, 8000, 1000, 1000]);
  });

  it("wait no longer for a leader once there is another one", async () => {
    const { clock, asked, state, times } = setup();
    const answer = times.renew(1, LATER);
    state.leader = 3;
    clock.advance(200);
    await settled();
    clock.advance(50);
    await settled();
    expect(asked[1]).toMatchObject({ of: 3, ids: [1] });
    await asked[1]?.answer(7000);
    await asked[0]?.fail();

    expect(await answer).toBe(7000);
  });

  it("are answered without the time that a late answer took, which clients would add", async () => {
    const { clock, asked, times } = setup();
    const first = times.renew(1, LATER);
    const others = [times.renew(2, LATER), times.renew(3, LATER), times.left(4, LATER)];
    clock.advance(1000);
    await asked[0]?.answer(5000);
    clock.advance(1001);
    await asked[1]?.answer(10_000, 2000, "unknown");
    clock.advance(50);
    await settled();
    await asked[2]?.answer(2000);

    expect(await first).toBe(5000);
    expect(await Promise.all(others)).toEqual([8999, 2000, null]);
    expect(asked[2]?.ids).toEqual([3]);
  });

  it("are asked again while the lease is ending", async () => {
    const { clock, asked, times } = setup();
    const answer = times.renew(1, LATER);
    await asked[0]?.answer("ending");
    clock.advance(50);
    await settled();
    await asked[1]?.answer("unknown");

    expect(await answer).toBeNull();
  });

  it("fail at their own deadline while the lease is still ending", async () => {
    const { clock, asked, times } = setup();
    const answer = times.renew(1, { deadlineMs: 40 });
    const refused = expect(answer).rejects.toMatchObject({
      code: "NOT_LEADER",
      message: expect.stringContaining("the lease has run out"),
    });
    clock.advance(40);
    await asked[0]?.answer("ending");

    await refused;
  });

  it("fail at their own deadline where no leader answers", async () => {
    const { clock, asked, times } = setup();
    const answer = times.renew(1, { deadlineMs: 100 });
    const refused = expect(answer).rejects.toMatchObject({ code: "NOT_LEADER" });
    const later = times.renew(2, LATER);
    clock.advance(100);
    await asked[0]?.fail();
    await refused;
    clock.advance(50);
    await settled();
    await asked.at(-1)?.answer(1);

    expect(await later).toBe(1);
  });

  it("fail when the node stops, those that wait and those that were sent", async () => {
    const { asked, times } = setup();
    const sent = expect(times.renew(1, LATER)).rejects.toMatchObject({ code: "STOPPED" });
    const waiting = expect(times.renew(2, LATER)).rejects.toMatchObject({ code: "STOPPED" });
    times[Symbol.dispose]();
    await asked[0]?.fail();

    await sent;
    await waiting;
    await expect(times.renew(3, LATER)).rejects.toMatchObject({ code: "STOPPED" });
  });
});

it("builds no error for a batch that the leader has answered", async () => {
  const { asked, times } = setup();
  let errors = 0;
  // The constructor of a RaftError calls its prototype, which is Error.
  class CountedError extends Error {
    constructor(...parts: ConstructorParameters<typeof Error>) {
      super(...parts);
      errors += 1;
    }
  }
  Object.setPrototypeOf(RaftError, CountedError);
  onTestFinished(() => void Object.setPrototypeOf(RaftError, Error));
  const renewed = times.renew(1, LATER);
  await asked[0]?.answer(5000);

  expect([await renewed, errors]).toEqual([5000, 0]);

  const late = times.renew(1, { deadlineMs: 0 }).catch((error: unknown) => error);
  await asked[1]?.answer("ending");

  expect([await late, errors]).toMatchObject([{ code: "NOT_LEADER" }, 1]);
});
