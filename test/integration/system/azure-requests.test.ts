import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { joinPieces, keysIn } from "../../../src/backup/backup-destination.ts";
import { PART_BYTES } from "../../../src/backup/buckets/part-size.ts";
import { ACCOUNT_KEY, failureOf, openAzure, piecesOf } from "../../support/azure-destination.ts";
import {
  blobError,
  blobPage,
  blobReply,
  type Reply,
  startScripted,
} from "../../support/azure-servers.ts";
import { HttpProxy } from "../../support/http-proxy.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";
import { objectsIn } from "../../support/listed-objects.ts";

const SAS = { AZURE_STORAGE_SAS_TOKEN: "sv=2025-01-05&sp=rwdl&sig=c2VjcmV0%2Bc2ln%3D" };

describeInPrivateSystem("requests to Azure Blob Storage", import.meta.url, () => {
  describe("listings", describeListings);
  describe("transfers", describeTransfers);
  describe("errors", describeErrors);
  describe("routes", describeRoutes);
});

function describeListings(): void {
  it("follows the markers through an empty page", async () => {
    const pages: Readonly<Record<string, Reply>> = {
      first: blobPage([{ name: "f/a" }], "2!a+b="),
      "2!a+b=": blobPage([], "3"),
      3: blobPage([{ name: "f/b" }]),
    };
    const server = await startScripted(
      "http",
      ({ url }) => pages[url.searchParams.get("marker") ?? "first"] ?? blobReply(400),
    );

    expect(await keysIn(await openAzure(server.url), "f/")).toEqual(["f/a", "f/b"]);
  });

  it("reads escaped and encoded names, beside metadata that looks like a blob", async () => {
    const page = blobPage([
      { name: "a&amp;lt;&#228;&#xE4;&apos;", metadata: "<Blob>x</Blob><Name>y</Name>" },
      { name: "b%EF%BF%BF" },
    ]);
    const body = String(page.body).replace("<Name>b", '<Name Encoded="true">b');
    const server = await startScripted("http", () => blobReply(200, body));

    expect(await objectsIn(await openAzure(server.url), "")).toMatchObject([
      { key: "a&lt;ää'", storedMs: Date.parse("2027-01-01T00:00:00Z") },
      { key: "b\uFFFF" },
    ]);
  });

  it("skips directories, and takes only archived blobs for cold", async () => {
    const pending = "<ArchiveStatus>rehydrate-pending-to-hot</ArchiveStatus>";
    const server = await startScripted("http", () =>
      blobPage([
        { name: "by-metadata", metadata: "<hdi_isfolder>true</hdi_isfolder>" },
        { name: "by-type", properties: "<ResourceType>directory</ResourceType>" },
        { name: "cold-tier", properties: "<AccessTier>Cold</AccessTier>" },
        { name: "pending", properties: `<AccessTier>Archive</AccessTier>${pending}` },
      ]),
    );

    expect(await objectsIn(await openAzure(server.url), "")).toMatchObject([
      { key: "cold-tier", isCold: false },
      { key: "pending", isCold: true },
    ]);
    expect(server.requests[0]?.url.searchParams.get("include")).toBe("metadata");
  });

  it.each<[string, (whole: string) => Reply]>([
    ["is cut off", (whole) => blobReply(200, whole.split("<Blob><Name>b")[0])],
    ["ends after its blobs", (whole) => blobReply(200, whole.split("<NextMarker>")[0])],
    ["is empty", () => blobReply(200)],
    ["is other XML", () => blobReply(200, "<html></html>", { "content-type": "application/xml" })],
    ["is a gateway's 404", () => ({ status: 404, headers: {}, body: "404 page not found" })],
  ])("repeats a page that %s", async (_what, spoil) => {
    const page = blobPage([{ name: "a" }, { name: "b" }]);
    const replies = [spoil(String(page.body))];
    const server = await startScripted("http", () => replies.shift() ?? page);

    expect(await keysIn(await openAzure(server.url), "")).toEqual(["a", "b"]);
  });
}

function describeTransfers(): void {
  it.each([
    [1, [null]],
    [PART_BYTES + 1, ["block", "block", "blocklist"]],
  ])("sends %i bytes with checksums, a condition and a write id", async (bytes, kinds) => {
    const { url, requests } = await startScripted("http", () => blobReply(201));

    await (await openAzure(url)).write("a", piecesOf(Buffer.alloc(bytes, 7)));

    expect(requests.map((one) => one.url.searchParams.get("comp"))).toEqual(kinds);
    for (const { headers, body } of requests.slice(0, 2)) {
      expect(headers["content-md5"]).toBe(createHash("md5").update(body).digest("base64"));
    }
    expect(requests.at(-1)?.headers).toMatchObject({
      "if-none-match": "*",
      "x-ms-meta-raft_write_id": expect.stringMatching(/^[\w-]{36}$/) as string,
    });
  });

  it("reports blocks that Azure no longer has", async () => {
    const server = await startScripted("http", ({ method, url }) => {
      if (method === "HEAD") {
        return blobError(404, "BlobNotFound");
      }
      const isCommit = url.searchParams.get("comp") === "blocklist";
      return isCommit ? blobError(400, "InvalidBlockList") : blobReply(201);
    });
    const writing = (await openAzure(server.url)).write(
      "a",
      piecesOf(Buffer.alloc(PART_BYTES + 1)),
    );

    await expect(writing).rejects.toThrow("was ended by somebody else");
  });

  it("returns the stored bytes of a blob with a Content-Encoding", async () => {
    const stored = gzipSync("content");
    const headers = { "content-encoding": "gzip", "content-length": String(stored.length) };
    const server = await startScripted("http", () => blobReply(200, stored, headers));

    expect(stored.equals(await joinPieces((await openAzure(server.url)).read("a")))).toBe(true);
  });

  it.each([
    "../other/a",
    "a/./b",
    "a\\b",
    "a.",
    "a./b",
    "a//b",
    "a/",
    "",
    "a\nb",
    "a".repeat(1025),
  ])("sends no request for a key that could be altered (%#)", async (key) => {
    const server = await startScripted("http", () => blobReply(201));
    const destination = await openAzure(server.url);
    const refusal = "cannot be the name of a blob";

    await expect(destination.write(key, piecesOf("a"))).rejects.toThrow(refusal);
    await expect(joinPieces(destination.read(key))).rejects.toThrow(refusal);
    await expect(destination.delete(key)).rejects.toThrow(refusal);
    expect(server.requests).toEqual([]);
  });
}

function describeErrors(): void {
  it.each([
    [409, "BlobImmutableDueToPolicy", "", "protected by an immutability policy"],
    [409, "BlobImmutableDueToLegalHold", "", "protected by a legal hold"],
    [409, "BlobBeingRehydrated", "", "still being rehydrated"],
    [409, "InvalidBlobType", "", "refuses the request for az://tester/backups/a: InvalidBlobType"],
    [412, "LeaseIdMissing", "", "holds a lease"],
    [404, "ResourceNotFound", "", "check the endpoint"],
    [403, "AuthorizationFailure", "", "firewall"],
    [403, "AuthorizationPermissionMismatch", "", "Storage Blob Data Contributor"],
    [403, "KeyBasedAuthenticationNotPermitted", "", "does not allow its keys"],
    [403, "AuthenticationFailed", "Request date header too old: 'Fri'", "the clock of this"],
    [403, "AuthenticationFailed", "Signature not valid in the specified time frame", "a new SAS"],
    [403, "AuthenticationFailed", "Signature did not match.", "key or the SAS is wrong"],
  ])("explains %i %s %s, and does not retry", async (status, code, detail, advice) => {
    const server = await startScripted("http", () => blobError(status, code, { detail }));

    const failure = await failureOf((await openAzure(server.url)).delete("a"));

    expect(failure.message).toContain(advice);
    expect(failure.code).toBe(/^Blob|^Lease|Permission/.test(code) ? "DENIED" : "REFUSED");
    expect(server.requests).toHaveLength(1);
  });

  it("leaves the retries of a busy server to the destination", async () => {
    const server = await startScripted("http", () => blobError(503, "ServerBusy"));

    await expect(keysIn(await openAzure(server.url), "")).rejects.toThrow("too many requests");
    expect(server.requests).toHaveLength(3);
  });

  it.each([
    [409, "BlobAlreadyExists"],
    [412, "ConditionNotMet"],
  ])("repeats an upload after %i %s if the blob does not exist", async (status, code) => {
    const replies = [blobError(status, code), blobError(404, "BlobNotFound")];
    const server = await startScripted("http", () => replies.shift() ?? blobReply(201));

    await (await openAzure(server.url)).write("a", piecesOf("a"));

    expect(server.requests.map(({ method }) => method)).toEqual(["PUT", "HEAD", "PUT"]);
  });

  it("finds a missing container in the response to a lookup", async () => {
    const server = await startScripted("http", ({ method }) =>
      method === "HEAD" ? blobError(404, "ContainerNotFound") : blobError(409, "BlobAlreadyExists"),
    );
    const writing = (await openAzure(server.url)).write("a", piecesOf("a"));

    await expect(writing).rejects.toThrow("container backups does not exist");
  });

  it("does not take the success of another server for Azure's", async () => {
    const page = { status: 200, headers: { "content-type": "text/html" }, body: "<p>Log in</p>" };
    const destination = await openAzure((await startScripted("http", () => page)).url);
    const refusal = "does not come from Azure Blob Storage";

    await expect(destination.write("a", piecesOf("a"))).rejects.toThrow(refusal);
    await expect(joinPieces(destination.read("a"))).rejects.toThrow(refusal);
    await expect(keysIn(destination, "")).rejects.toThrow(refusal);
  });

  it.each([
    ["a key", { AZURE_STORAGE_KEY: ACCOUNT_KEY }],
    ["a SAS", SAS],
  ])("keeps the signature of %s out of errors", async (_kind, environment) => {
    const echoes = [
      (text: string) => blobError(403, "AuthenticationFailed", { message: text, detail: text }),
      (text: string) => blobReply(400, `<Error><Message>${text}`),
      (text: string) => blobReply(400, text, { "content-type": "text/plain" }),
    ];
    for (const echo of echoes) {
      const secrets = [ACCOUNT_KEY];
      const server = await startScripted("http", ({ url, headers }) => {
        const signature = url.searchParams.get("sig") ?? headers.authorization?.split(":")[1] ?? "";
        secrets.push(signature, encodeURIComponent(signature));
        return echo(`Got ${secrets.slice(1).join(" and ")}`);
      });
      const destination = await openAzure(server.url, { environment, tokenHosts: ["127.0.0.1"] });

      const { dump } = await failureOf(keysIn(destination, ""));

      expect(secrets.length).toBeGreaterThanOrEqual(3);
      expect(secrets.filter((secret) => dump.includes(secret))).toEqual([]);
    }
  });
}

function describeRoutes(): void {
  it("follows no redirect", async () => {
    const server = await startScripted("http", () => blobReply(307, "", { location: "/moved" }));
    const options = { environment: SAS, tokenHosts: ["127.0.0.1"] };

    await expect(keysIn(await openAzure(server.url, options), "")).rejects.toThrow("status 307");
    expect(server.requests.map(({ url }) => url.pathname)).not.toContain("/moved");
  });

  it("sends a SAS only to an allowed host", async () => {
    const server = await startScripted("http", () => blobPage());
    const destination = await openAzure(server.url, { environment: SAS });

    await expect(keysIn(destination, "")).rejects.toThrow(`no token is sent to ${server.url}`);
    expect(server.requests).toEqual([]);
  });

  it("ignores the library's own reading of the proxy variables", async () => {
    vi.stubEnv("HTTPS_PROXY", "127.0.0.1:1");
    onTestFinished(() => void vi.unstubAllEnvs());
    const server = await startScripted("http", () => blobPage([{ name: "a" }]));

    expect(await keysIn(await openAzure(server.url), "")).toEqual(["a"]);
  });

  it("reports the refusal of a proxy at once", async () => {
    await using proxy = await HttpProxy.start();
    proxy.refuses = () => 407;
    const environment = { ...proxy.environment, AZURE_STORAGE_KEY: ACCOUNT_KEY };
    const destination = await openAzure("https://bucket.test", { environment });

    await expect(keysIn(destination, "")).rejects.toThrow(/status 407.*NO_PROXY/);
    expect(proxy.requests).toHaveLength(1);
  });
}
