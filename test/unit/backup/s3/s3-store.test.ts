import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { asBucketFailure } from "../../../../src/backup/buckets/bucket-failure.ts";
import { explainS3Error } from "../../../../src/backup/s3/s3-errors.ts";
import type { S3Refusal } from "../../../support/fake-s3.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { createTestFolder } from "../../../support/test-folder.ts";
import { sized } from "../../../support/test-size.ts";
import { failedLookup } from "../../../support/system-errors.ts";
import { pieces, start, useTestCredentials } from "./fake-bucket.ts";

/** An upload is cut into parts of 16 MiB. */
const PARTS = sized({ short: 2, full: 3 });
const LARGE = 16 * (PARTS - 1) + 1;

useTestCredentials();

describe.each([
  ["an object of one part", 1, "PutObject"],
  ["an object of more parts", LARGE, "CompleteMultipartUpload"],
] as const)("%s", (_size, mebibytes, last) => {
  it.each(["MD5", "SHA256"] as const)(
    "has a %s for each part, as Object Lock needs",
    async (checksum) => {
      const { server, destination } = await start({ s3: { checksum } });

      await destination.write("a", pieces(mebibytes));

      const header = checksum === "MD5" ? "content-md5" : "x-amz-checksum-sha256";
      const parts = server.calls.filter(({ operation }) =>
        ["PutObject", "UploadPart"].includes(operation),
      );
      expect(parts).toHaveLength(mebibytes === LARGE ? PARTS : 1);
      expect(parts.every(({ headers }) => headers[header] !== undefined)).toBe(true);
      expect(server.objects.get("/b/a")?.body.length).toBe(mebibytes * MIB);
    },
  );

  it("is written if only the answer was lost", async () => {
    const { server, destination } = await start();
    server.loses = ({ operation }) => operation === last && server.count(last) === 1;

    await destination.write("a", pieces(mebibytes));

    expect(server.count(last)).toBe(1);
    expect(server.objects.get("/b/a")?.body.length).toBe(mebibytes * MIB);
  });

  it("is written if all answers were lost", async () => {
    const { server, destination } = await start();
    server.loses = ({ operation }) => operation === last;

    await destination.write("a", pieces(mebibytes));

    expect(server.objects.size).toBe(1);
  });

  it("does not replace one that appears at the last moment, also after a lost answer", async () => {
    const { server, destination } = await start();
    const before = { body: Buffer.from("of another writer"), metadata: {} };
    server.refuse = ({ operation }) => {
      if (operation === last) {
        server.objects.set("/b/a", before);
      }
      return null;
    };
    server.loses = ({ operation }) => operation === last;

    await expect(destination.write("a", pieces(mebibytes))).rejects.toMatchObject({
      code: "EXISTS",
    });

    expect(server.objects.get("/b/a")).toBe(before);
    expect(server.uploads.size).toBe(0);
  });

  describe.each([
    { status: 409, code: "ConditionalRequestConflict" },
    { status: 409, code: "OperationAborted" },
    { status: 412, code: "PreconditionFailed" },
  ])("that is refused with $status $code although its key is free", (answer) => {
    it("is sent again", async () => {
      const { server, destination } = await start();
      server.refuse = ({ operation }) =>
        operation === last && server.count(last) === 1 ? answer : null;

      await destination.write("a", pieces(mebibytes));

      expect(server.objects.get("/b/a")?.body.length).toBe(mebibytes * MIB);
    });

    it.each([
      [404, "UNAVAILABLE"],
      [403, "DENIED"],
      [500, "UNAVAILABLE"],
    ])("does not count as existing if HEAD gets %i", async (status, code) => {
      const { server, destination } = await start();
      const answers: Record<string, S3Refusal> = {
        [last]: answer,
        HeadObject: { status, code: "" },
        GetObject: { status, code: "AccessDenied" },
      };
      server.refuse = ({ operation }) => answers[operation] ?? null;

      await expect(destination.write("a", pieces(mebibytes))).rejects.toMatchObject({ code });

      expect([server.objects.size, server.uploads.size]).toEqual([0, 0]);
    });
  });

  it("is deleted if the server has kept only a part of it", async () => {
    const { server, destination } = await start();
    server.loses = ({ operation }) => {
      const stored = server.objects.get("/b/a");
      if (stored !== undefined) {
        server.objects.set("/b/a", { ...stored, body: stored.body.subarray(0, 10) });
      }
      return operation === last;
    };

    await expect(destination.write("a", pieces(mebibytes))).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("was cut off after 10 of") as string,
    });

    expect(server.objects.size).toBe(0);
  });

  it("asks for SSE-KMS in the request that creates it, and in no other", async () => {
    const encryption = { kind: "aws:kms", kmsKeyId: "alias/backups" } as const;
    const { server, destination } = await start({ s3: { encryption } });

    await destination.write("a", pieces(mebibytes));

    const writes = server.calls.filter(({ operation }) => operation !== "HeadObject");
    const asked = writes.map(({ headers }) => [
      headers["x-amz-server-side-encryption"],
      headers["x-amz-server-side-encryption-aws-kms-key-id"],
    ]);
    expect(asked[0]).toEqual(["aws:kms", "alias/backups"]);
    expect(asked.slice(1).flat().filter(Boolean)).toEqual([]);
  });

  it.each([
    ["refuses If-None-Match with status 501", 501],
    ["refuses If-None-Match with status 400", 400],
    ["ignores If-None-Match", null],
  ])("is written to a server that %s, and not replaced there", async (_how, status) => {
    const { server, destination } = await start();
    server.ignored.add("if-none-match");
    server.refuse = ({ headers }) =>
      headers["if-none-match"] === undefined || status === null
        ? null
        : { status, code: "NotImplemented", message: "a header is not implemented" };

    await destination.write("a", pieces(mebibytes));
    const before = server.objects.get("/b/a");
    expect(before?.body.length).toBe(mebibytes * MIB);

    await expect(destination.write("a", pieces(mebibytes))).rejects.toMatchObject({
      code: "EXISTS",
    });
    expect(server.objects.get("/b/a")).toBe(before);
    expect(server.uploads.size).toBe(0);
  });

  it("is written by an account that may not read", async () => {
    const { server, destination } = await start();
    server.refuse = ({ operation }) =>
      ["HeadObject", "GetObject"].includes(operation)
        ? { status: 403, code: "AccessDenied" }
        : null;

    await destination.write("a", pieces(mebibytes));

    expect(server.objects.get("/b/a")?.body.length).toBe(mebibytes * MIB);
  });
});

it("deletes a missing object on a server that answers that with 404", async () => {
  const { server, destination } = await start();
  server.refuse = () => ({ status: 404, code: "NoSuchKey" });

  await expect(destination.delete("a")).resolves.toBeUndefined();
});

it("signs with the server's time if this machine's clock is wrong", async () => {
  const { server, destination } = await start();
  const serverTime = new Date("2040-01-01T00:00:00Z");
  server.refuse = ({ headers }) =>
    /^20(?:39|40)/.test(String(headers["x-amz-date"]))
      ? null
      : { status: 403, code: "RequestTimeTooSkewed", headers: { date: serverTime.toUTCString() } };

  await destination.write("a", pieces(1));

  expect(server.objects.size).toBe(1);
});

describe("a refused request", () => {
  const cases: readonly (readonly [S3Refusal, string, string])[] = [
    [{ status: 403, code: "SignatureDoesNotMatch" }, "REFUSED", "AWS_SECRET_ACCESS_KEY does not"],
    [{ status: 403, code: "InvalidAccessKeyId" }, "REFUSED", "AWS_ACCESS_KEY_ID is unknown"],
    [{ status: 400, code: "ExpiredToken" }, "REFUSED", "AWS_SESSION_TOKEN has expired"],
    [{ status: 403, code: "RequestTimeTooSkewed" }, "REFUSED", "the clock of this machine"],
    [{ status: 403, code: "AccessDenied" }, "DENIED", "access to s3://b/a is denied"],
    [{ status: 404, code: "NoSuchBucket" }, "REFUSED", "bucket b does not exist"],
    [
      { status: 301, code: "PermanentRedirect", headers: { "x-amz-bucket-region": "eu-north-1" } },
      "REFUSED",
      "bucket b is in region eu-north-1: set AWS_REGION to that",
    ],
    [{ status: 403, code: "QuotaExceeded" }, "FULL", "bucket b is full"],
    [{ status: 413, code: "" }, "REFUSED", "allow request bodies of 17 MiB"],
    [{ status: 404, code: "" }, "UNAVAILABLE", "failed with status 404"],
    [{ status: 507, code: "Unknown" }, "FULL", "bucket b is full"],
    [{ status: 501, code: "NotImplemented" }, "REFUSED", "lacks a function that is needed"],
    [{ status: 503, code: "SlowDown" }, "UNAVAILABLE", "has too many requests"],
    [{ status: 502, code: "BadGateway" }, "UNAVAILABLE", "failed with BadGateway (502)"],
  ];
  it.each(cases)("with %o is %s: %s", async (answer, code, sentence) => {
    const { server, destination } = await start();
    server.refuse = ({ operation }) => (operation === "HeadObject" ? null : answer);

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({
      code,
      message: expect.stringContaining(sentence) as string,
    });
  });

  it.each([
    [403, "AccessDenied", "User: u is not authorized to perform: kms:Decrypt", "the KMS key for"],
    [400, "KMS.DisabledException", "arn:aws:kms:key/1 is disabled.", "the KMS key for"],
    [403, "InvalidObjectState", "not valid for the storage class", "such as Glacier"],
    [403, "AccessDenied", "an explicit deny in a resource-based policy", "is denied"],
  ])("with %i %s quotes the server's reason: %s", async (status, code, message, advice) => {
    const { server, destination } = await start();
    server.refuse = () => ({ status, code, message });

    const reading = destination.read("a").next();

    await expect(reading).rejects.toThrow(advice);
    await expect(reading).rejects.toThrow(`the server says ${code}: "${message}"`);
  });

  it("does not quote the client's XML parser for a gateway's page", async () => {
    const { server, destination } = await start();
    const page = "<html><body><h1>413 Request Entity Too Large</h1><hr></body></html>";
    server.intercept = ({ operation }) =>
      operation === "PutObject" ? (response) => response.writeHead(413).end(page) : null;

    await expect(destination.write("a", pieces(1))).rejects.toThrow(/17 MiB.*ingress-nginx$/);
    expect(server.count("PutObject")).toBe(1);
  });

  it("is not taken for an upload because a proxy answers it with 200", async () => {
    const { server, destination } = await start();
    server.refuse = ({ operation }) =>
      operation === "PutObject" ? { status: 200, code: "PleaseLogIn" } : null;

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({ code: "UNAVAILABLE" });
  });

  it("says that an object is kept by the bucket's Object Lock", async () => {
    const { server, destination } = await start();
    const message = "Access Denied because object protected by object lock.";
    server.refuse = () => ({ status: 403, code: "AccessDenied", message });

    await expect(destination.delete("a")).rejects.toMatchObject({
      message: expect.stringContaining(
        "s3://b/a is protected by the bucket's Object Lock",
      ) as string,
    });
  });
});

describe("a server that cannot be asked", () => {
  it("has a certificate of an unknown authority", async () => {
    const authority = await TestCa.create("private");
    const { key, certificate } = await authority.issue();
    const server = createSecureServer({ key, cert: certificate });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    onTestFinished(() => {
      server.close();
    });
    const { port } = server.address() as AddressInfo;
    const { destination } = await start({ endpoint: `https://127.0.0.1:${port}` });

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({
      code: "REFUSED",
      message: expect.stringMatching(/is not trusted: .*NODE_EXTRA_CA_CERTS/) as string,
    });
  });

  it("speaks no TLS", async () => {
    const { server } = await start();
    const { destination } = await start({ endpoint: server.endpoint.replace("http", "https") });

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("check http or https") as string,
    });
  });

  it("has a name that DNS does not know", () => {
    const [error] = failedLookup("ENOTFOUND", "b.s3");
    const request = { name: "bucket b", server: "the S3 server http://s3", location: "s3://b/a" };

    expect(
      asBucketFailure(error, {
        ...request,
        explain: explainS3Error,
        proxy: null,
        isConditional: true,
      }),
    ).toMatchObject({
      code: "UNAVAILABLE",
      message: "the S3 server http://s3 is not found: DNS has no address for b.s3",
    });
  });
});

describe("credentials", () => {
  it("may have line ends around them", async () => {
    vi.stubEnv("AWS_ACCESS_KEY_ID", "tester\n");
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", " secret\r\n");
    const { server, destination } = await start();

    await destination.write("a", pieces(1));

    expect(server.calls[0]?.headers.authorization).toContain("Credential=tester/");
  });

  it("are refused with a line end in them, by the name of the setting", async () => {
    vi.stubEnv("AWS_ACCESS_KEY_ID", "one\ntwo");

    await expect(start()).rejects.toMatchObject({
      code: "REFUSED",
      message: 'AWS_ACCESS_KEY_ID must be one line of text, but has the character "\\n" in it',
    });
  });

  it("fail at once where nothing can provide them, so that another pod is tried", async () => {
    vi.stubEnv("AWS_ACCESS_KEY_ID", "");
    const { destination } = await start();

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("set AWS_ACCESS_KEY_ID") as string,
    });
  });

  async function startWithFolder() {
    const folder = await createTestFolder("credentials-");
    const put = (name: string, text: string) => writeFile(join(folder, `AWS_${name}`), text);
    return { ...(await start({ credentialsFolder: folder })), put };
  }

  it("are read from their folder again for every request", async () => {
    vi.stubEnv("AWS_SESSION_TOKEN", "from-the-start");
    const { server, destination, put } = await startWithFolder();

    await destination.write("a", pieces(1));
    await put("ACCESS_KEY_ID", "rotated\n");
    await put("SECRET_ACCESS_KEY", "secret");
    await destination.write("b", pieces(1));
    await put("SESSION_TOKEN", "renewed");
    await destination.write("c", pieces(1));

    expect(
      server.calls
        .filter(({ operation }) => operation === "PutObject")
        .map(({ headers }) => [
          /Credential=(\w+)/.exec(headers.authorization ?? "")?.[1],
          headers["x-amz-security-token"],
        ]),
    ).toEqual([
      ["tester", "from-the-start"],
      ["rotated", undefined],
      ["rotated", "renewed"],
    ]);
  });

  it("name the file that their folder lacks", async () => {
    const { destination, put } = await startWithFolder();
    await put("ACCESS_KEY_ID", "rotated");

    await expect(destination.write("a", pieces(1))).rejects.toThrow(
      "/AWS_SECRET_ACCESS_KEY is missing or empty",
    );
  });

  /** What gives pods their credentials, on loopback; `null` while it has none. */
  async function startProvider(answer: (count: number) => object | null): Promise<void> {
    let count = 0;
    const server = createServer((_request, response) => {
      count += 1;
      const found = answer(count);
      response.writeHead(found === null ? 404 : 200, { "content-type": "application/json" });
      response.end(JSON.stringify(found ?? {}));
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    onTestFinished(() => {
      server.closeAllConnections();
      server.close();
    });
    vi.stubEnv("AWS_ACCESS_KEY_ID", undefined);
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", undefined);
    const { port } = server.address() as AddressInfo;
    vi.stubEnv("AWS_CONTAINER_CREDENTIALS_FULL_URI", `http://127.0.0.1:${port}/credentials`);
  }

  it("are waited for where a pod gets its own", async () => {
    const Expiration = new Date(Date.now() + 3_600_000).toISOString();
    const found = { AccessKeyId: "pods", SecretAccessKey: "s", Token: "t", Expiration };
    await startProvider((count) => (count > 1 ? found : null));
    const { server, destination } = await start();

    await destination.write("a", pieces(1));

    expect(server.calls[0]?.headers.authorization).toContain("Credential=pods/");
  });

  it("that never come are reported with their source", async () => {
    await startProvider(() => null);
    const { server, destination } = await start();

    await expect(destination.write("a", pieces(1))).rejects.toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("AWS_CONTAINER_CREDENTIALS_FULL_URI") as string,
    });
    expect(server.calls).toEqual([]);
  });
});
