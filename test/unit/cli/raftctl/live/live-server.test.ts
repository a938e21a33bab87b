import { expect, it, onTestFinished } from "vitest";
import { CliError } from "../../../../../src/cli/raftctl/shell/cli-error.ts";
import { LiveFeed } from "../../../../../src/cli/raftctl/live/live-feed.ts";
import { LiveServer } from "../../../../../src/cli/raftctl/live/live-server.ts";
import type { KeyQueries } from "../../../../../src/cli/raftctl/live/live-server.ts";
import type { LiveMessage, LiveReading } from "../../../../../src/cli/raftctl/live/live-state.ts";
import { REFUSALS, send } from "../../../../suites/page/refusals.ts";
import { member, view } from "../member-views.ts";

const READING: LiveReading = {
  view: view(member({ role: "Leader" })),
  conditions: [],
  reports: [],
  notices: [],
};

interface Started {
  readonly address: string;
  readonly readings: () => number;
  readonly bugs: readonly unknown[];
}

function feedOf(read: () => LiveReading): {
  readonly feed: LiveFeed;
  readonly readings: () => number;
} {
  let readings = 0;
  const source = {
    place: "here",
    intervalMs: 1,
    keys: { range: () => Promise.reject(new Error("no keys")) },
    read: () => {
      readings += 1;
      return Promise.resolve().then(read);
    },
  };
  const feed = new LiveFeed(source, { source, unixMs: () => readings * 1000 });
  return { feed, readings: () => readings };
}

async function start(
  given: { readonly read?: () => LiveReading; readonly keys?: KeyQueries } = {},
): Promise<Started> {
  const { read = () => READING, keys = () => Promise.resolve(null) } = given;
  const { feed, readings } = feedOf(read);
  const bugs: unknown[] = [];
  const page = { contentType: "text/html; charset=utf-8", body: Buffer.from("<p>page</p>") };
  const server = new LiveServer(
    { port: 0, token: "secret" },
    { files: new Map([["", page]]), feed, keys, failed: (error) => bugs.push(error) },
  );
  const stop = new AbortController();
  const running = feed.run(stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await server.close();
    await running;
  });
  return { address: await server.start(), readings, bugs };
}

/** The first messages of the stream, which is closed after them. */
async function follow(address: string, count: number): Promise<readonly LiveMessage[]> {
  const response = await fetch(`${address}live`);
  const decoder = new TextDecoder();
  let text = "";
  for await (const chunk of response.body ?? []) {
    text += decoder.decode(chunk as Uint8Array, { stream: true });
    const lines = text.split("\n").slice(0, -1);
    if (lines.length >= count) {
      // Leaving the loop closes the stream.
      return lines.slice(0, count).map((line) => JSON.parse(line) as LiveMessage);
    }
  }
  throw new Error("the stream has ended");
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

it("reads the cluster once for all open pages, and not without one", async () => {
  const { feed, readings } = feedOf(() => READING);
  const stop = new AbortController();
  const running = feed.run(stop.signal);
  const received: LiveMessage[][] = [[], []];
  expect(readings()).toBe(0);

  await new Promise<void>((resolve) => {
    for (const messages of received) {
      feed.subscribe((message) => {
        messages.push(message);
        if (received.every(({ length }) => length === 2)) {
          stop.abort();
          resolve();
        }
      });
    }
  });
  await running;

  expect(received[0]).toEqual(received[1]);
  expect(received[0]).toMatchObject([
    { kind: "state", state: { cluster: "demo", writes: { kind: "working" } } },
    {},
  ]);
  expect(readings()).toBe(2);
});

it("passes on why the cluster cannot be read, and goes on", async () => {
  let isFirst = true;
  const { address } = await start({
    read: () => {
      if (isFirst) {
        isFirst = false;
        throw new CliError("the API server is away", 69);
      }
      return READING;
    },
  });

  expect(await follow(address, 2)).toMatchObject([
    { kind: "problem", sentence: "the API server is away" },
    { kind: "state" },
  ]);
});

it("answers questions about keys with JSON, and reports a bug in them", async () => {
  const keys: KeyQueries = (path, query) =>
    path === "keys"
      ? Promise.resolve({ status: 200, body: { prefix: query.get("prefix") } })
      : Promise.reject(new TypeError("a bug"));
  const { address, bugs } = await start({ keys });

  const { headers, body } = await send(`${address}keys?prefix=%3Cb%3E`, {});
  await expect(send(`${address}value`, {})).rejects.toThrow();

  expect(headers["content-type"]).toBe("application/json; charset=utf-8");
  expect(JSON.parse(body)).toEqual({ prefix: "<b>" });
  expect(bugs).toEqual([new TypeError("a bug")]);
});
