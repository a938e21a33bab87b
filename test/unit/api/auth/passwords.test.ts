import { beforeEach, expect, it } from "vitest";
import { Passwords } from "../../../../src/api/auth/passwords.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { fakeFairness } from "../../../support/service-fakes.ts";

let compared: string[];
let passwords: Passwords;

beforeEach(() => {
  compared = [];
  passwords = new Passwords(fakeFairness(new SystemClock()), () =>
    Promise.resolve({
      hash: (password) => Promise.resolve(password),
      compare: (password, hash) => {
        compared.push(password);
        return Promise.resolve(password === hash);
      },
    }),
  );
});

async function logIn(name: string, password: string, port = 1): Promise<boolean> {
  return await passwords.isRight(
    { name, password, hash: name.startsWith("unknown") ? null : `of ${name}` },
    { signal: new AbortController().signal, deadlineMs: Infinity, peer: `127.0.0.1:${port}` },
  );
}

it("checks a neighbour's password before the many that another user has queued", async () => {
  const flood = Array.from({ length: 200 }, (_, at) => logIn("ann", `wrong ${at}`, at));

  expect(await logIn("bob", "of bob")).toBe(true);

  await Promise.all(flood);
  expect(compared.indexOf("of bob")).toBeLessThanOrEqual(2);
});

it("checks an outdated password once, however many clients retry it", async () => {
  const results = await Promise.all(Array.from({ length: 200 }, () => logIn("ann", "old")));

  expect([...results, await logIn("ann", "old")]).not.toContain(true);
  expect(await logIn("ann", "of ann")).toBe(true);
  expect(compared).toEqual(["old", "of ann"]);
});

it("does not reveal that a name is unknown by remembering another unknown one", async () => {
  await logIn("unknown 1", "guess");
  await logIn("unknown 2", "guess");

  expect(compared).toHaveLength(2);
});
