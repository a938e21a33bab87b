import { createHash } from "node:crypto";
import type { ServerResponse } from "node:http";
import { describe, expect, it } from "vitest";
import { joinPieces, keysIn } from "../../../../src/backup/backup-destination.ts";
import { withoutSecrets } from "../../../../src/backup/buckets/without-secrets.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { FakeS3 } from "../../../support/fake-s3.ts";
import { eventually } from "../../../support/eventually.ts";
import { freePort } from "../../../support/free-port.ts";
import { pieces, start, useTestCredentials } from "../s3/fake-bucket.ts";

useTestCredentials();

const ETAG = `"${createHash("md5").update("content").digest("hex")}"`;
const SLOW_DOWN = { status: 503, code: "SlowDown" };
/** No test waits this long, so only its own events end the retries. */
const PATIENT = { patienceMs: 3_600_000 };

describe("a download that breaks off", () => {
  async function startWithObject(): Promise<Awaited<ReturnType<typeof start>> & { body: Buffer }> {
    const started = await start();
    const body = await joinPieces(pieces(6));
    started.server.objects.set("/b/a", { body, metadata: {} });
    return { ...started, body };
  }

  it("continues at the same byte, as long as it makes progress", async () => {
    const { server, destination, body } = await startWithObject();
    server.breaksAfter = () => (server.calls.length < 6 ? MIB : null);

    const content = await joinPieces(destination.read("a"));

    expect(content.equals(body)).toBe(true);
    expect(server.calls).toHaveLength(6);
    expect(server.calls.at(-1)?.headers.range).toMatch(/^bytes=[1-9]\d+-$/);
  });

  it("skips what it has already if the server ignores the range", async () => {
    const { server, destination, body } = await startWithObject();
    server.ignored.add("range");
    server.breaksAfter = () => (server.calls.length === 1 ? 2 * MIB + 7 : null);

    expect((await joinPieces(destination.read("a"))).equals(body)).toBe(true);
  });

  it("never continues with another object of the same key and size", async () => {
    const { server, destination, body } = await startWithObject();
    server.breaksAfter = () => {
      server.objects.set("/b/a", { body: Buffer.alloc(body.length, 99), metadata: {} });
      return server.calls.length === 1 ? MIB : null;
    };
    const received: Uint8Array[] = [];

    await expect(async () => {
      for await (const piece of destination.read("a")) {
        received.push(piece);
      }
    }).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: "s3://b/a was replaced while it was read: try again",
    });
    expect(Buffer.concat(received).includes(99)).toBe(false);
  });

  it("fails as unavailable, and not as damaged, if it makes no progress", async () => {
    const { server, destination } = await startWithObject();
    server.ignored.add("range");
    server.breaksAfter = () => 100;

    await expect(joinPieces(destination.read("a"))).rejects.toMatchObject({ code: "UNAVAILABLE" });
  });
});

describe("a download that a proxy ends early as if it were complete", () => {
  it.each<[string, (response: ServerResponse) => void]>([
    ["without a body", (response) => response.writeHead(200, { "content-length": 0 }).end()],
    ["without a length", (response) => response.writeHead(200, { etag: ETAG }).end("con")],
    [
      "with a page",
      (response) => response.writeHead(200, { "content-type": "text/html" }).end("Log in!"),
    ],
    ["with status 404", (response) => response.writeHead(404).end("404 page not found")],
  ])("%s is not taken for a damaged or missing object", async (_how, answer) => {
    const { server, destination } = await start();
    server.objects.set("/b/a", { body: Buffer.from("content"), metadata: {} });
    server.intercept = () => (server.calls.length === 1 ? answer : null);

    expect((await joinPieces(destination.read("a"))).toString()).toBe("content");
  });

  it("is not believed if the lookup of its size is spoiled too", async () => {
    const { server, destination } = await start();
    server.intercept = () => (response) => response.writeHead(200, { etag: ETAG }).end("con");

    await expect(joinPieces(destination.read("a"))).rejects.toMatchObject({ code: "UNAVAILABLE" });
  });
});

describe("a temporary error", () => {
  it("is retried while the patience lasts, and the user is told once", async () => {
    const notes: string[] = [];
    const { server, destination } = await start({ ...PATIENT, note: (text) => notes.push(text) });
    server.refuse = () => (server.calls.length <= 4 ? SLOW_DOWN : null);

    await destination.delete("a");

    expect(server.calls).toHaveLength(5);
    expect(notes).toEqual([
      expect.stringMatching(/^retrying for up to 3600 seconds, because .* too many requests/),
    ]);
  });

  it("is not retried after the signal", async () => {
    const stop = new AbortController();
    const { server, destination } = await start({ ...PATIENT, signal: stop.signal });
    server.refuse = () => {
      stop.abort();
      return SLOW_DOWN;
    };

    await expect(destination.delete("a")).rejects.toMatchObject({ code: "UNAVAILABLE" });
    expect(server.calls).toHaveLength(1);
  });

  it("is left to a caller that retries, unless an upload of several parts has begun", async () => {
    const { server, destination } = await start({ ...PATIENT, isRetriedByCaller: true });
    server.refuse = ({ operation }) =>
      ["DeleteObject", "UploadPart"].includes(operation) && server.count(operation) <= 4
        ? SLOW_DOWN
        : null;

    await expect(destination.delete("a")).rejects.toMatchObject({ code: "UNAVAILABLE" });
    await destination.write("a", pieces(17));

    expect(server.objects.get("/b/a")?.body.length).toBe(17 * MIB);
  });

  it("is retried even if the server has never been reached, since it may be starting", async () => {
    const port = await freePort();
    const notes: string[] = [];
    const endpoint = `http://127.0.0.1:${port}`;
    const { destination } = await start({ ...PATIENT, endpoint, note: (one) => notes.push(one) });
    const listing = keysIn(destination, "");
    await eventually(() => expect(notes).toEqual([expect.stringContaining("ECONNREFUSED")]));

    await using server = await FakeS3.start(port);
    server.objects.set("/b/a", { body: Buffer.of(1), metadata: {} });

    expect(await listing).toEqual(["a"]);
  });
});

it.each([
  ["GET https://user:word@host/a?sv=1&sig=abc failed", "GET https://host/a failed"],
  ["the query sp=r&sig=abc%2B&se=1 is wrong", "the query sp=r&sig=...&se=1 is wrong"],
  ["token eyJhbGci.eyJzdWIi.c2ln has\nexpired", "token ... has expired"],
  ["ya29.a0Af_b-c is unknown", "... is unknown"],
])("leaves secrets out of the message %j", (text, expected) => {
  expect(withoutSecrets(text)).toBe(expected);
});

it("a closed destination sends no more requests, which would keep the process alive", async () => {
  const { server, destination } = await start();

  destination[Symbol.dispose]();

  await expect(destination.write("a", pieces(1))).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(server.calls).toEqual([]);
});
