import { expect, it } from "vitest";
import { keysIn } from "../../../../src/backup/backup-destination.ts";
import { start, useTestCredentials } from "./fake-bucket.ts";

useTestCredentials();

const KEYS = ["f/1-monday", "f/2-tuesday", "f/5-friday"];
const TOKEN = /<NextContinuationToken>.*<\/NextContinuationToken>/;

/** The newest backup is on the second page. */
async function startWithPages(): ReturnType<typeof start> {
  const started = await start();
  started.server.pageSize = 2;
  KEYS.forEach((key) =>
    started.server.objects.set(`/b/${key}`, { body: Buffer.of(), metadata: {} }),
  );
  return started;
}

it.each([
  ["gives no token for a truncated page", TOKEN],
  ["leaves out IsTruncated", /<IsTruncated>\w+<\/IsTruncated>/],
])("lists everything if the server %s", async (_how, omitted) => {
  const { server, destination } = await startWithPages();
  server.rewrite = (body) => body.replace(omitted, "");

  expect(await keysIn(destination, "f/")).toEqual(KEYS);
  expect(server.calls).toHaveLength(2);
});

it.each<[string, (body: string) => string]>([
  ["is empty", () => ""],
  ["ends inside an element", (body) => body.slice(0, -30)],
  ["ends between two elements", (body) => body.replace(/<Contents>.*/, "")],
  ["is a web page", () => "<html><body>Log in</body></html>"],
  ["lists buckets", () => "<ListAllMyBucketsResult></ListAllMyBucketsResult>"],
  [
    "is truncated, without a key or a token",
    () => "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
  ],
])("repeats a page that %s", async (_how, spoil) => {
  const { server, destination } = await startWithPages();
  server.rewrite = (body) => (server.calls.length === 2 ? spoil(body) : body);

  expect(await keysIn(destination, "f/")).toEqual(KEYS);
});

it("fails as unavailable if no page is ever complete", async () => {
  const { server, destination } = await startWithPages();
  server.rewrite = () => "";

  await expect(keysIn(destination, "f/")).rejects.toMatchObject({ code: "UNAVAILABLE" });
});

it("fails if a server without tokens always sends its first page", async () => {
  const { server, destination } = await startWithPages();
  let first: string | undefined;
  server.rewrite = (body) => (first ??= body.replace(TOKEN, ""));

  await expect(keysIn(destination, "f/")).rejects.toThrow("repeats a page");
});

it("requests only the pages that are read, from the given key on", async () => {
  const { server, destination } = await startWithPages();
  server.pageSize = 1;

  const first = await destination.listing("f/", { after: "f/1-monday" }).next();

  expect(first.value).toMatchObject({ key: "f/2-tuesday" });
  expect(server.calls).toHaveLength(1);
});
