import { beforeEach, expect, it } from "vitest";
import { UsedTokens } from "../../../../src/api/auth/used-tokens.ts";

let used: UsedTokens;

beforeEach(() => {
  // This is room for ten of the tokens below.
  used = new UsedTokens(5000);
});

function use(name: string, count: number, { now = 0, first = 0 } = {}): readonly string[] {
  const texts = Array.from({ length: count }, (_, at) => `${name}-${first + at}`);
  for (const text of texts) {
    used.keep({ text, name, revision: 1, passwordId: null }, now, now + 100);
  }
  return texts;
}

function kept(texts: readonly string[], now = 0): readonly string[] {
  return texts.filter((text) => used.find(text, now) !== null);
}

it("keeps the tokens of earlier and later users while one user has too many", () => {
  const earlier = use("ann", 3);
  const flood = use("eve", 100);
  const later = use("bob", 3);

  expect(kept([...earlier, ...later])).toHaveLength(6);
  expect(kept(flood)).toEqual(flood.slice(-4));
});

it("forgets the least recently used token of a user", () => {
  use("ann", 10);
  use("ann", 1, { now: 1 });
  use("ann", 1, { now: 2, first: 10 });

  expect(kept(["ann-0", "ann-1", "ann-10"])).toEqual(["ann-0", "ann-10"]);
});

it("stays within its limit however many users there are", () => {
  expect(kept(Array.from({ length: 50 }, (_, at) => use(`u${at}`, 1)).flat())).toHaveLength(10);
});

it("gives the room of expired tokens to other users", () => {
  use("ann", 5);

  expect(kept(use("bob", 10, { now: 100 }), 100)).toHaveLength(10);
});
