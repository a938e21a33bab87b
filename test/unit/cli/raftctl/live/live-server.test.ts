import { expect, it, onTestFinished } from "vitest";
import { LiveServer, type Questions } from "../../../../../src/cli/raftctl/live/live-server.ts";
import { REFUSALS, send } from "../../../../suites/page/refusals.ts";

async function start(reply: Questions = () => Promise.resolve(null)): Promise<{
  readonly address: string;
  readonly readings: () => number;
  readonly bugs: readonly unknown[];
}> {
  let readings = 0;
  const questions: Questions = (...question) => {
    readings += 1;
    return reply(...question);
  };
  const bugs: unknown[] = [];
  const page = { contentType: "text/html; charset=utf-8", body: Buffer.from("<p>page</p>") };
  const server = new LiveServer(
    { port: 0, token: "secret" },
    { files: new Map([["", page]]), questions, failed: (error) => bugs.push(error) },
  );
  onTestFinished(() => server.close());
  return { address: await server.start(), readings: () => readings, bugs };
}

it("serves its page to those who have the token", async () => {
  const { address } = await start();

  const { status, headers, body } = await send(address, {});

  expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/secret\/$/);
  expect({ status, body }).toEqual({ status: 200, body: "<p>page</p>" });
  expect(headers).toMatchObject({
    "content-type": "text/html; charset=utf-8",
    "x-content-type-options": "nosniff",
    "cache-control": "no-store",
    "referrer-policy": "no-referrer",
  });
  expect(headers["content-security-policy"]).toContain("default-src 'none'; script-src 'self'");
});

it.each(REFUSALS)("answers a request $name with nothing", async (refusal) => {
  const { address, readings } = await start();

  const { status, headers, body } = await send(address, refusal);

  expect({ status, body }).toEqual({ status: refusal.status, body: "" });
  expect(headers["access-control-allow-origin"]).toBeUndefined();
  expect(readings()).toBe(0);
});

it.each([
  ["at the end of an SSH tunnel", { host: "localhost:8080", origin: "http://localhost:8080" }],
  ["by IPv6", { host: "[::1]:8080" }],
  [
    "of a link in a terminal of the web",
    { "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate", "sec-fetch-dest": "document" },
  ],
])("accepts the request %s", async (_name, headers) => {
  const { address } = await start();

  expect((await send(address, { headers })).status).toBe(200);
});

it("serves the page's own files without the token, but not behind a wrong one", async () => {
  const { address } = await start();

  expect((await send(address, { path: "/" })).body).toBe("<p>page</p>");
  expect((await send(address, { path: "/other/" })).status).toBe(404);
});

it("answers questions with JSON, and reports a bug in them", async () => {
  const { address, bugs } = await start((path, query) =>
    path === "keys"
      ? Promise.resolve({ kind: "problem", sentence: query.get("prefix") ?? "" })
      : Promise.reject(new TypeError("a bug")),
  );

  const { headers, body } = await send(`${address}keys?prefix=%3Cb%3E`, {});
  await expect(send(`${address}value`, {})).rejects.toThrow();

  expect(headers["content-type"]).toBe("application/json; charset=utf-8");
  expect(JSON.parse(body)).toEqual({ kind: "problem", sentence: "<b>" });
  expect(bugs).toEqual([new TypeError("a bug")]);
});
