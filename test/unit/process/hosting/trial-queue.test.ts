import { describe, expect, it, vi } from "vitest";
import { toRaftStatus } from "../../../../src/api/status.ts";
import { createParty } from "../../../../src/fairness/party.ts";
import { TrialQueue } from "../../../../src/process/hosting/trial-queue.ts";
import type { QueryLimits, TrialVerdict } from "../../../../src/state-machine/row-inspection.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { settle } from "../../../support/node-harness.ts";

const REFUSED = {
  kind: "refused",
  resource: "time",
  call: "command",
  name: "bad",
  message: "it is late",
} as const;
const [ANN, BOB] = [createParty("user", "ann"), createParty("user", "bob")];

/** Each round tries one command, whose text chooses its verdict. */
function queueWith({ timeoutMs = null }: { readonly timeoutMs?: number | null } = {}) {
  const tried: string[] = [];
  const limits = new Set<number>();
  const refused = vi.fn();
  const runSome = (
    [first]: readonly { data: Uint8Array }[],
    given: QueryLimits,
  ): TrialVerdict[] => {
    const text = String(first?.data);
    tried.push(text);
    limits.add(given.timeoutMs);
    return [text.startsWith("bad") ? REFUSED : { kind: text === "starved" ? "starved" : "passed" }];
  };
  const queue = new TrialQueue(
    { electionTimeoutMs: 1000, commandTimeoutSeconds: 10 },
    {
      trials: { timeoutMs, runSome },
      newCommandIn: (data) => (String(data) === "retry" ? null : { data, stamp: undefined }),
      refused,
      watch: undefined,
      clock: new SystemClock(),
      logger: SILENT_LOGGER,
    },
  );
  const send = (text: string, { party = ANN, deadlineMs = Infinity } = {}) =>
    queue.whyNotPropose(Buffer.from(text), { party, deadlineMs });
  return { queue, send, tried, limits, refused };
}

describe("the queue of trial runs", () => {
  it("keeps each party's order, and lets another party pass a row of bad commands", async () => {
    const { send, tried, refused } = queueWith();

    const ofAnn = ["bad 1", "bad 2", "bad 3", "good"].map((text) => send(text));
    const answers = await Promise.all([...ofAnn, send("other", { party: BOB })]);

    expect(tried).toEqual(["bad 1", "other", "bad 2", "bad 3", "good"]);
    const refusal = { code: "RESOURCE_EXHAUSTED", message: "it is late" };
    expect(answers).toEqual([refusal, refusal, refusal, null, null]);
    expect(refused).toHaveBeenCalledTimes(3);
  });

  it.each([
    [null, 400],
    [2500, 2500],
    [30_000, 8000],
  ])(
    "with the option %s gives every command %d ms, also after a failure",
    async (timeoutMs, expected) => {
      const { send, limits } = queueWith({ timeoutMs });

      await Promise.all([send("bad"), send("bad"), send("good")]);

      expect([...limits]).toEqual([expected]);
    },
  );

  it("tries neither a known retry nor a command whose call has ended", async () => {
    const { queue, send, tried } = queueWith();

    expect(await send("retry")).toBeNull();
    await expect(send("good", { deadlineMs: 0 })).rejects.toThrow("was not proposed");
    const abandoned = { party: ANN, deadlineMs: Infinity, signal: AbortSignal.abort() };
    await expect(queue.whyNotPropose(Buffer.from("good"), abandoned)).rejects.toThrow("had ended");
    expect(tried).toEqual([]);
  });

  it("lets clients that take turns share their rounds, and rarely makes them wait", async () => {
    const clock = new ManualClock();
    const rounds: number[] = [];
    const queue = new TrialQueue(
      { electionTimeoutMs: 1000 },
      {
        trials: {
          timeoutMs: null,
          runSome: (commands) => {
            rounds.push(commands.length);
            return commands.map(() => ({ kind: "passed" }));
          },
        },
        newCommandIn: (data) => ({ data, stamp: undefined }),
        refused: () => undefined,
        watch: undefined,
        clock,
        logger: SILENT_LOGGER,
      },
    );
    // Two pairs of clients send in alternation, each as soon as its last commands have passed.
    const isWaiting = [false, false];
    const send = () => queue.whyNotPropose(Buffer.of(1), { party: ANN, deadlineMs: Infinity });
    for (let step = 0; step < 80; step += 1) {
      if (isWaiting[step % 2] === false) {
        isWaiting[step % 2] = true;
        void Promise.all([send(), send()]).then(() => (isWaiting[step % 2] = false));
      }
      await settle();
      clock.advance(1);
    }

    expect(rounds.slice(-10)).toEqual(Array.from({ length: 10 }, () => 4));
    expect(rounds.length).toBeGreaterThan(30);
  });

  it("tries nothing once its member has stopped", async () => {
    const { queue, send, tried } = queueWith();
    const waiting = send("good");

    queue[Symbol.dispose]();

    await expect(waiting).rejects.toMatchObject({ code: "STOPPED" });
    await expect(send("good")).rejects.toMatchObject({ code: "STOPPED" });
    expect(tried).toEqual([]);
  });

  it("sends the client to another member if this one is starved", async () => {
    const status = await queueWith().send("starved").catch(toRaftStatus);

    expect(status).toMatchObject({ code: 14, trailers: { "raft-not-done": "true" } });
  });
});
