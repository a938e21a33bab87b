import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inspect } from "node:util";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { joinPieces, keysIn } from "../../../src/backup/backup-destination.ts";
import type {
  BucketDestination,
  BucketOptions,
} from "../../../src/backup/buckets/bucket-destination.ts";
import { askMetadataServer } from "../../../src/backup/gcs/gcs-token-sources.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { failureOf, folderWith, openGcsBucket, piecesOf } from "../../support/gcs-bucket.ts";
import { GcsServer, hasGcsEmulator } from "../../support/gcs-server.ts";
import { GcsStub, googleError, type StubReply, type StubRequest } from "../../support/gcs-stub.ts";
import { GcsTokenServer } from "../../support/gcs-token-server.ts";
import { HttpProxy } from "../../support/http-proxy.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";
import { objectsIn } from "../../support/listed-objects.ts";

const LARGE = randomBytes(17 * MIB);
const NOT_FOUND = googleError(404, "notFound", "No such object: backups/a");

const FINE_GRAINED =
  "The type of authentication token used for this request requires that Uniform Bucket Level Access be enabled.";

let tokens: GcsTokenServer;
let stub: GcsStub;

function page(fields: object = {}): StubReply {
  return { status: 200, body: { kind: "storage#objects", ...fields } };
}

/** Opens the stub's bucket, with the token server as the metadata server. */
function open(options: Partial<BucketOptions> = {}): Promise<BucketDestination> {
  const environment = { GCE_METADATA_HOST: tokens.metadataHost, ...options.environment };
  return openGcsBucket({ ...options, endpoint: options.endpoint ?? stub.url, environment });
}

async function openWithKey(key = tokens.keyFile()): Promise<BucketDestination> {
  return await open({ credentialsFolder: await folderWith(key) });
}

function changedKey(fields: object): string {
  return JSON.stringify({ ...(JSON.parse(tokens.keyFile()) as object), ...fields });
}

function sentTokens(): readonly (string | undefined)[] {
  return stub.requests.map(({ headers }) => headers.authorization?.replace("Bearer ", ""));
}

describeInPrivateSystem("requests to Google Cloud Storage", import.meta.url, () => {
  beforeEach(async () => {
    [tokens, stub] = await Promise.all([GcsTokenServer.start(), GcsStub.start()]);
    stub.respond = () => page();
  });
  afterEach(async () => {
    await Promise.all([tokens.close(), stub[Symbol.asyncDispose]()]);
  });

  describe("credentials", describeCredentials);
  describe("tokens", describeTokens);
  describe("responses", describeResponses);
  describe.skipIf(!hasGcsEmulator())("transfers", describeTransfers);
});

function describeCredentials(): void {
  it("uses a rotated key without a restart, also with a BOM and CRLF", async () => {
    const credentialsFolder = await folderWith(tokens.keyFile());
    const bucket = await open({ credentialsFolder });
    await Promise.all([keysIn(bucket, "a/"), keysIn(bucket, "b/")]);
    await keysIn(bucket, "c/");

    tokens.rotate();
    const key = `\uFEFF${tokens.keyFile().replaceAll("\n", "\r\n")}`;
    await writeFile(join(credentialsFolder, "key.json"), key);
    await keysIn(bucket, "d/");

    expect(tokens.requests.map(({ target }) => target)).toEqual(["/token", "/token"]);
    expect(sentTokens()).toEqual([0, 0, 0, 1].map((at) => tokens.issued[at]));
  });

  it.each<[string, () => string]>([
    ["has the type external_account", () => changedKey({ type: "external_account" })],
    ["has the type authorized_user", () => tokens.userFile()],
    ["is not a JSON object", () => '{"private_key": hush}'],
    ["lacks the field client_email", () => changedKey({ client_email: 1 })],
    ["is not an RSA key", () => changedKey({ private_key: "hush" })],
    ["no token is sent to http://localhost", () => tokens.keyFile("localhost")],
  ])("refuses a Secret without sending anything: %s", async (words, key) => {
    const failure = await failureOf(keysIn(await openWithKey(key()), ""));

    expect(failure).toMatchObject({ code: "REFUSED", message: expect.stringContaining(words) });
    expect(inspect(failure)).not.toMatch(/hush|PRIVATE KEY/);
    expect([...tokens.requests, ...stub.requests]).toEqual([]);
  });

  it("uses no other credentials if the Secret has no key.json", async () => {
    const credentialsFolder = await folderWith(tokens.keyFile(), "other.json");
    const environment = { GOOGLE_APPLICATION_CREDENTIALS: join(credentialsFolder, "other.json") };
    const bucket = await open({ credentialsFolder, environment });

    await expect(keysIn(bucket, "")).rejects.toThrow("key.json does not exist");
    expect(tokens.requests).toEqual([]);
  });

  it("prefers the named file to gcloud's file, and that to the metadata server", async () => {
    const gcloud = await folderWith(tokens.userFile(), "application_default_credentials.json");
    const file = join(await folderWith(tokens.keyFile()), "key.json");

    for (const environment of [
      { CLOUDSDK_CONFIG: gcloud, GOOGLE_APPLICATION_CREDENTIALS: file },
      { CLOUDSDK_CONFIG: gcloud },
      { HOME: file },
    ]) {
      await keysIn(await open({ environment }), "");
    }

    const grants = tokens.requests.map(({ body }) => /assertion|refresh/.exec(String(body))?.[0]);
    expect(grants).toEqual(["assertion", "refresh", undefined]);
    expect(sentTokens()).toEqual(tokens.issued);
  });

  it("names the options if there are no credentials", async () => {
    const bucket = await openGcsBucket({ endpoint: stub.url });

    await expect(keysIn(bucket, "")).rejects.toThrow(
      /no credentials.*key\.json.*GOOGLE_APPLICATION_CREDENTIALS.*gcloud.*GCE_METADATA_HOST/,
    );
  });

  it("refuses an endpoint that may not get tokens", async () => {
    await expect(open({ tokenHosts: [] })).rejects.toThrow("no token is sent to http://127.0.0.1");
  });
}

function describeTokens(): void {
  it("replaces a token that is about to expire", async () => {
    tokens.lifetimeSeconds = 60;
    const bucket = await open();
    await keysIn(bucket, "");
    await keysIn(bucket, "");

    expect(new Set(sentTokens()).size).toBe(2);
  });

  it("replaces a token that was revoked, but gives up if a new one is refused", async () => {
    const bucket = await open();
    await keysIn(bucket, "");
    const refusal = ({ headers }: StubRequest): StubReply =>
      googleError(401, "authError", `Invalid: ${headers.authorization}`);
    stub.respond = (request) => (tokens.issued.length === 1 ? refusal(request) : page());
    await keysIn(bucket, "");
    stub.respond = refusal;

    const failure = await failureOf(keysIn(bucket, ""));

    expect(failure.message).toMatch(/does not accept the credentials.*Invalid: Bearer \.\.\./);
    expect(sentTokens()).toEqual([0, 0, 1, 1, 2].map((at) => tokens.issued[at]));
  });

  it("does not retry a revoked key", async () => {
    const bucket = await openWithKey();
    tokens.rotate();

    await expect(keysIn(bucket, "")).rejects.toThrow(
      /does not accept the credentials.*invalid_grant/,
    );
    expect(tokens.requests).toHaveLength(1);
  });

  it.each([
    ["key", () => tokens.keyFile()],
    ["refresh token", () => tokens.userFile()],
  ])("makes one request per attempt with a %s, and quotes no secret", async (_kind, content) => {
    const file = join(await folderWith(content()), "key.json");
    const bucket = await open({ environment: { GOOGLE_APPLICATION_CREDENTIALS: file } });
    tokens.intercept = ({ body }) => ({
      status: 503,
      body: { error: "busy", error_description: String(body) },
    });

    const failure = await failureOf(keysIn(bucket, ""));

    expect(failure.message).toMatch(/no credentials.*status 503.*(assertion|refresh_token)=\.\.\./);
    expect(inspect(failure)).not.toMatch(/eyJ|secret-of-gcloud|PRIVATE KEY/);
    expect(tokens.requests).toHaveLength(3);
  });

  it("follows no redirect of the token server", async () => {
    const redirect = { status: 307, headers: { location: stub.url } };
    tokens.intercept = () => (tokens.requests.length === 1 ? redirect : null);

    await keysIn(await openWithKey(), "");

    expect(stub.requests.map(({ method }) => method)).toEqual(["GET"]);
  });

  it("requests a key's token through the proxy", async () => {
    await using proxy = await HttpProxy.start();
    proxy.breaks = () => (proxy.requests.length === 1 ? "body" : null);
    const bucket = await open({
      credentialsFolder: await folderWith(tokens.keyFile("oauth.test")),
      tokenHosts: ["127.0.0.1", "oauth.test"],
      environment: proxy.environment,
    });

    await keysIn(bucket, "");

    const hosts = proxy.requests.map(({ target }) => new URL(target).hostname);
    expect(hosts).toEqual(["oauth.test", "oauth.test"]);
  });

  it("never asks the proxy for the metadata server, even if that has a name", async () => {
    await using proxy = await HttpProxy.start();
    // Only the proxy could reach the token server under this name.
    const GCE_METADATA_HOST = tokens.metadataHost.replace("127.0.0.1", "tokens.test");
    const bucket = await open({ environment: { ...proxy.environment, GCE_METADATA_HOST } });

    await expect(keysIn(bucket, "")).rejects.toThrow("at the metadata server tokens.test");
    expect(proxy.requests).toEqual([]);
  });

  it("waits for a metadata server that does not know the pod yet", async () => {
    tokens.intercept = () => (tokens.requests.length === 1 ? { status: 404 } : null);

    await keysIn(await open(), "");

    expect(tokens.requests).toHaveLength(2);
  });

  it("gives up on a metadata server that is silent or is not Google's", async () => {
    const { host } = new URL(stub.url);
    stub.respond = () => ({ status: 200, body: { access_token: "other" } });
    await expect(askMetadataServer(host)).rejects.toThrow("does not come from a metadata server");

    stub.respond = () => null;
    await expect(askMetadataServer(host, 50)).rejects.toThrow("no response within 0.05 seconds");
  });
}

function describeResponses(): void {
  it("lists all pages, even after an empty page", async () => {
    const timeCreated = "2026-01-02T03:04:05.678Z";
    const pages: Record<string, StubReply> = {
      "": page({ items: [{ name: "a +/1", timeCreated }], nextPageToken: "x+/=" }),
      "x+/=": page({ nextPageToken: "last" }),
      last: page({ items: [{ name: "a +/2", storageClass: "ARCHIVE" }] }),
    };
    stub.respond = ({ query }) => pages[query.get("pageToken") ?? ""] ?? { status: 400 };
    const bucket = await open();

    expect(await objectsIn(bucket, "a +/")).toEqual([
      { key: "a +/1", storedMs: Date.parse(timeCreated), isCold: false },
      { key: "a +/2", storedMs: null, isCold: false },
    ]);
    expect(stub.requests[0]?.target).toContain("prefix=a%20%2B%2F&");
  });

  it.each<[string, StubReply]>([
    ["is not a JSON object", { status: 200, body: "<html>Log in</html>" }],
    ["is not a listing", { status: 200, body: {} }],
    ["has more than 8 MiB", { status: 200, body: " ".repeat(9 * MIB) }],
    ["status 404", { status: 404, body: "404 page not found" }],
    ["status 302", { status: 302, headers: { location: "/other" } }],
  ])("does not take a wrong response for an empty listing: %s", async (words, reply) => {
    stub.respond = () => reply;

    const failure = await failureOf(keysIn(await open(), ""));

    expect(failure).toMatchObject({ code: "UNAVAILABLE", message: expect.stringContaining(words) });
    expect(stub.requests.map(({ target }) => target.startsWith("/storage/"))).toEqual([
      true,
      true,
      true,
    ]);
  });

  it.each([
    [404, "notFound", "Not Found", "bucket backups does not exist"],
    [412, "conditionNotMet", FINE_GRAINED, "enable uniform bucket-level access"],
    [412, "conditionNotMet", "No.", "refuses the request for gs://backups/: conditionNotMet"],
  ])("reports %i %s (%s) for a listing at once", async (status, reason, message, words) => {
    stub.respond = () => googleError(status, reason, message);

    const failure = await failureOf(keysIn(await open(), ""));

    expect(failure).toMatchObject({ code: "REFUSED", message: expect.stringContaining(words) });
    expect(stub.requests).toHaveLength(1);
  });

  it("does not take fine-grained access control for a taken key", async () => {
    stub.respond = () => googleError(412, "conditionNotMet", FINE_GRAINED);

    await expect((await open()).write("a", piecesOf("x"))).rejects.toThrow("enable uniform");
    expect(stub.requests.filter(({ method }) => method === "POST")).toHaveLength(1);
  });

  it("believes a download's bare 404 only if a lookup confirms it", async () => {
    const bucket = await open();
    const bare = { status: 404, body: "Not Found" };
    stub.respond = () => bare;
    await expect(joinPieces(bucket.read("a"))).rejects.toMatchObject({ code: "UNAVAILABLE" });

    stub.respond = ({ query }) => (query.has("fields") ? NOT_FOUND : bare);
    await expect(joinPieces(bucket.read("a"))).rejects.toMatchObject({ code: "MISSING" });
  });

  it.each([
    [404, "notFound", "The specified bucket does not exist.", "bucket backups does not exist"],
    [403, "forbidden", "It does not have storage.objects.delete access.", "is denied"],
    [403, "retentionPolicyNotMet", "No.", "protected by a retention policy"],
    [403, "objectUnderActiveHold", "No.", "protected by a hold"],
    [403, "forbidden", "Object 'a' is under active Temporary hold.", "protected by a hold"],
    [403, "accountDisabled", "No.", "billing account"],
    [400, "required", "Bucket is a requester pays bucket.", "has Requester Pays"],
    [403, "forbidden", "Provided scope(s) are not authorized", "for the node pool"],
    [400, "cloudKmsDisabledKey", "No.", "the KMS key for gs://backups/a"],
    [403, "vpcServiceControls", "No.", "service perimeter"],
    [412, "orgPolicyConstraintFailed", "No.", "an organization policy"],
  ])("explains %i %s (%s) without a retry", async (status, reason, message, words) => {
    stub.respond = () => googleError(status, reason, message);

    const failure = await failureOf((await open()).delete("a"));

    const code = /denied|protected|node pool|KMS/.test(words) ? "DENIED" : "REFUSED";
    expect(failure).toMatchObject({ code, message: expect.stringContaining(words) });
    expect(failure.message).toContain(message);
    expect(stub.requests).toHaveLength(1);
  });

  it.each([429, 403])("retries a rate limit with status %i", async (status) => {
    const limit = googleError(status, "rateLimitExceeded", "Slow down.");
    stub.respond = () => (stub.requests.length === 1 ? limit : page());

    expect(await keysIn(await open(), "")).toEqual([]);
  });

  it("tells a missing bucket from a missing object in a download's plain text", async () => {
    const bucket = await open();
    stub.respond = () => ({ status: 404, body: "The specified bucket does not exist." });
    await expect(joinPieces(bucket.read("a"))).rejects.toThrow("bucket backups does not exist");

    stub.respond = () => ({ status: 404, body: "No such object: backups/a" });
    await expect(joinPieces(bucket.read("a"))).rejects.toMatchObject({ code: "MISSING" });
  });

  it("refuses a download that a proxy has compressed", async () => {
    const headers = { "content-encoding": "gzip", "x-goog-stored-content-encoding": "identity" };
    stub.respond = () => ({ status: 200, headers, body: "other bytes" });

    await expect(joinPieces((await open()).read("a"))).rejects.toThrow("compressed");
  });

  it("does not trust a successful upload whose response lacks the object", async () => {
    stub.respond = ({ method }) => (method === "POST" ? { status: 200, body: {} } : NOT_FOUND);

    await expect((await open()).write("a", piecesOf("x"))).rejects.toThrow("does not have it");
  });

  it("reports a taken key if the server refuses to start the session", async () => {
    stub.respond = ({ method }) =>
      method === "POST"
        ? googleError(412, "conditionNotMet", "No.")
        : { status: 200, body: { generation: "1" } };

    const failure = await failureOf((await open()).write("a", piecesOf(LARGE)));

    expect(failure.code).toBe("EXISTS");
  });

  it("sends nothing to a session at another address", async () => {
    await using other = await GcsStub.start();
    stub.respond = () => ({ status: 200, headers: { location: `${other.url}/o?upload_id=hush` } });

    const failure = await failureOf((await open()).write("a", piecesOf(LARGE)));

    expect(failure.message).toContain("at another address");
    expect(inspect(failure)).not.toContain("hush");
    expect(other.requests).toEqual([]);
  });

  it.each<[string, StubReply]>([
    ["was ended by somebody else", googleError(404, "notFound", "No session hush.")],
    ["was ended by somebody else", { status: 410, body: "The session hush is gone." }],
    ["has stored nothing of a part", { status: 308 }],
  ])("reports a session that %s, without its id", async (words, reply) => {
    const started = { status: 200, headers: { location: `${stub.url}/o?upload_id=hush` } };
    stub.respond = ({ method }) => (method === "POST" ? started : reply);

    const failure = await failureOf((await open()).write("a", piecesOf(LARGE)));

    expect(failure.message).toContain(words);
    expect(inspect(failure)).not.toContain("hush");
  });
}

function describeTransfers(): void {
  let server: GcsServer;
  let ranges: string[];
  /** Is called for each request of a session, with the number of that request. */
  let onChunk: (request: StubRequest, count: number) => StubReply | null;

  beforeAll(async () => {
    server = await GcsServer.start();
  });
  afterAll(() => server.close());
  beforeEach(() => {
    ranges = [];
    onChunk = () => null;
    server.sessions.keptBytesMax = Number.POSITIVE_INFINITY;
    server.intercept = (request) => {
      const range = request.headers["content-range"];
      return range === undefined ? null : onChunk(request, ranges.push(range));
    };
  });

  async function expectRoundTrip(key: string, content: Buffer): Promise<void> {
    const bucket = await open({ endpoint: server.endpoint });
    await bucket.write(key, piecesOf(content));
    expect(content.equals(await joinPieces(bucket.read(key)))).toBe(true);
  }

  it("stores keys with special characters under their own names", async () => {
    const keys = ["odd/a b", "odd/a%20b", "odd/a+b", "odd/a?b#c&d=ü"];
    for (const key of keys) {
      await expectRoundTrip(key, Buffer.from(key));
    }

    expect(await keysIn(await open({ endpoint: server.endpoint }), "odd/a")).toEqual(keys);
  });

  it("continues where the server says, after a partial chunk and after a failure", async () => {
    server.sessions.keptBytesMax = 10 * MIB + 1;
    onChunk = (_request, count) => (count === 2 ? { status: 503 } : null);

    await expectRoundTrip("resumed", LARGE);

    expect(ranges).toEqual([
      `bytes 0-${16 * MIB - 1}/*`,
      `bytes ${10 * MIB}-${16 * MIB - 1}/*`,
      "bytes */*",
      `bytes ${10 * MIB}-${16 * MIB - 1}/*`,
      `bytes ${16 * MIB}-${17 * MIB - 1}/${17 * MIB}`,
    ]);
  });

  it("completes an upload whose bytes are all stored already", async () => {
    onChunk = (request, count) => {
      if (count === 2) {
        // The session keeps the last chunk, but does not learn that it is the last.
        request.headers["content-range"] = `bytes ${16 * MIB}-${17 * MIB - 1}/*`;
      }
      return null;
    };

    await expectRoundTrip("finalized", LARGE);

    expect(ranges.at(-1)).toBe(`bytes */${17 * MIB}`);
  });

  it("repeats a small upload that was damaged on its way", async () => {
    let posts = 0;
    server.intercept = ({ method, body }) => {
      posts += method === "POST" ? 1 : 0;
      if (method === "POST" && posts === 1) {
        body.write("X", body.indexOf("precious"));
      }
      return null;
    };

    await expectRoundTrip("repeated", Buffer.from("precious"));

    expect(posts).toBe(2);
  });

  it.each([
    ["verifies", "was damaged on its way"],
    ["ignores", "so it was deleted"],
  ])("leaves no damaged object on a server that %s the checksum", async (how, words) => {
    onChunk = ({ body, headers }) => {
      body.fill(0, 0, 100);
      if (how === "ignores") {
        delete headers["x-goog-hash"];
      }
      return null;
    };
    const bucket = await open({ endpoint: server.endpoint });

    await expect(bucket.write("damaged/a", piecesOf(LARGE))).rejects.toThrow(words);
    expect(await keysIn(bucket, "damaged/")).toEqual([]);
  });

  it("deletes the object that the emulator creates when it is asked for a status", async () => {
    await using proxy = await HttpProxy.start();
    proxy.breaks = () => (proxy.requests.length === 2 ? "response" : null);
    const bucket = await open({
      endpoint: server.emulatorEndpoint.replace("127.0.0.1", "bucket.test"),
      tokenHosts: ["bucket.test"],
      environment: proxy.environment,
    });

    await expect(bucket.write("early/a", piecesOf(LARGE))).rejects.toThrow("so it was deleted");
    expect(await keysIn(bucket, "early/")).toEqual([]);
  });

  it("returns the stored bytes of an object with Content-Encoding gzip", async () => {
    const body = gzipSync("compressed by another program");
    const query = "uploadType=media&name=zipped&contentEncoding=gzip";
    const url = `${server.emulatorEndpoint}/upload/storage/v1/b/backups/o?${query}`;
    await (await fetch(url, { method: "POST", body })).text();
    const bucket = await open({ endpoint: server.endpoint });

    expect(body.equals(await joinPieces(bucket.read("zipped")))).toBe(true);
  });
}
