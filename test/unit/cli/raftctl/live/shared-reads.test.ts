import { expect, it } from "vitest";
import { SharedReads } from "../../../../../src/cli/raftctl/live/shared-reads.ts";
import { CliError } from "../../../../../src/cli/raftctl/shell/cli-error.ts";
import { createDeferred } from "../../../../../src/utils/deferred.ts";

function start(): { reads: SharedReads<number>; time: { ms: number }; bugs: unknown[] } {
  const time = { ms: 50_000 };
  const bugs: unknown[] = [];
  const { signal } = new AbortController();
  const failed = (error: unknown): void => void bugs.push(error);
  return { reads: new SharedReads({ unixMs: () => time.ms, signal, failed }), time, bugs };
}

const COUNTING = { everyMs: 1000, read: async (previous: number | null) => (previous ?? 0) + 1 };
const HANGING = { everyMs: 1000, read: () => createDeferred<number>().promise };

it("reads once for all who ask within the interval", async () => {
  const { reads, time } = start();

  const replies = await Promise.all([reads.ask("a", COUNTING), reads.ask("a", COUNTING)]);
  time.ms += 999;
  replies.push(await reads.ask("a", COUNTING));
  time.ms += 1;
  replies.push(await reads.ask("a", COUNTING));

  expect(replies).toMatchObject([{ value: 1 }, { value: 1 }, { value: 1 }, { value: 2 }]);
});

it("replies while a read hangs, and says when the last result is outdated", async () => {
  const { reads, time } = start();
  await reads.ask("a", COUNTING);
  time.ms += 8000;

  const old = { kind: "answer", value: 1, unixMs: 50_000, currentForMs: -1000 };
  expect(await reads.ask("a", HANGING)).toEqual(old);
});

it("gives a new view no earlier result", async () => {
  const { reads } = start();
  await reads.ask("a", COUNTING);

  expect(await reads.ask("a", { ...HANGING, isFirst: true })).toEqual({ kind: "waiting" });
});

it("passes on why a read has failed, goes on, and reports bugs", async () => {
  const { reads, time, bugs } = start();
  const failing = (error: Error) => ({ everyMs: 1000, read: () => Promise.reject(error) });

  const away = await reads.ask("a", failing(new CliError("the API server is away", 69)));
  time.ms += 1000;

  expect(away).toEqual({ kind: "problem", sentence: "the API server is away" });
  expect(await reads.ask("a", COUNTING)).toMatchObject({ value: 1 });
  await reads.ask("b", failing(new TypeError("a bug")));
  expect(bugs).toEqual([new TypeError("a bug")]);
});

it("forgets old results, but refuses a question while too many reads hang", async () => {
  const { reads } = start();
  const askMany = (question: typeof COUNTING) =>
    Promise.all(
      Array.from({ length: 128 }, (_, at) => reads.ask(`${at}`, { ...question, isFirst: true })),
    );

  await askMany(COUNTING);
  expect(await reads.ask("more", COUNTING)).toMatchObject({ kind: "answer" });
  await askMany(HANGING);
  expect(await reads.ask("more", COUNTING)).toMatchObject({ kind: "problem" });
});
