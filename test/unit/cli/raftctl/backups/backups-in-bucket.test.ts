import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { runRaftctl } from "../in-fake-kubernetes.ts";

beforeEach(() => {
  // Credentials must come from nowhere but the test.
  for (const name of Object.keys(process.env).filter((one) => one.startsWith("AWS_"))) {
    vi.stubEnv(name, undefined);
  }
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  vi.stubEnv("AWS_CONFIG_FILE", "/dev/null");
  vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
  vi.stubEnv("AWS_ACCESS_KEY_ID", "tester");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  vi.stubEnv("AWS_MAX_ATTEMPTS", "1");
  return () => void vi.unstubAllEnvs();
});

/** Starts a server with these responses, and returns the option that names it. */
async function serve(
  respond: (request: IncomingMessage) => readonly [status: number, body: string],
): Promise<string> {
  const server = createServer((request, response) => {
    const [status, body] = respond(request);
    const headers = { "content-type": "application/xml", "content-length": body.length, etag: "1" };
    response.writeHead(status, headers).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `--s3-endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Lists one snapshot for each entry, from revision 1 on. The entry is the XML after its key. */
function listing(entries: readonly string[]): string {
  const contents = entries.map(
    (more, at) =>
      `<Contents><Key>f/20260310T0${at + 1}0000Z-${at + 1}.snapshot</Key>${more}</Contents>`,
  );
  return `<ListBucketResult>${contents.join("")}</ListBucketResult>`;
}

const inClass = (name: string): string => `<StorageClass>${name}</StorageClass>`;

it("does not list backups in Glacier as restorable, unless S3 has restored them", async () => {
  const endpoint = await serve(({ headers }) => {
    const restoring = (isInProgress: boolean): string =>
      headers["x-amz-optional-object-attributes"] === "RestoreStatus"
        ? `<RestoreStatus><IsRestoreInProgress>${isInProgress}</IsRestoreInProgress></RestoreStatus>`
        : "";
    const classes = [
      inClass("DEEP_ARCHIVE"),
      inClass("GLACIER") + restoring(false),
      inClass("GLACIER") + restoring(true),
      inClass("GLACIER_IR"),
      inClass("STANDARD"),
    ];
    return [200, listing(classes)];
  });

  const [code, text] = await runRaftctl("backups", "s3://b/f/", endpoint, "--json");

  expect(code, text).toBe(0);
  const [note, json = ""] = text.split("\n");
  expect(note).toMatch(/^2 files from .* such as Glacier, .*: restore them in the bucket first$/);
  expect(JSON.parse(json)).toMatchObject({
    periods: [2, 4, 5].map((fromRevision) => ({ fromRevision })),
    unreadable: [
      {
        reason: "storageClass",
        count: 2,
        from: "2026-03-10T01:00:00Z",
        until: "2026-03-10T03:00:00Z",
      },
    ],
  });
});

it("fails if every backup is in Glacier", async () => {
  const endpoint = await serve(() => [200, listing([inClass("GLACIER")])]);

  expect(await runRaftctl("backups", "s3://b/f/", endpoint)).toEqual([
    1,
    expect.stringMatching(/^the file of \S+ is in an archive storage class [^\n]*$/),
  ]);
});

it.each([
  [503, "ServiceUnavailable"],
  [403, "InvalidAccessKeyId"],
])(
  "stops an archiver without a key in an encrypted folder after a first %i",
  async (status, code) => {
    const methods: unknown[] = [];
    const endpoint = await serve(({ method, url }) => {
      if (methods.push(method) === 1) {
        return [status, `<Error><Code>${code}</Code></Error>`];
      }
      const encrypted = `age-encryption.org/v1\n${"-".repeat(100)}`;
      return [200, url?.includes("list-type") === true ? listing([""]) : encrypted];
    });
    // The cluster is never asked, so the test's own server can stand in for it.
    const cluster = endpoint.replace("s3-endpoint=http://", "endpoint=");

    expect(await runRaftctl("archive", "s3://b/f/", endpoint, cluster, "--keep-days=1")).toEqual([
      78,
      expect.stringContaining("is encrypted, so no plaintext is added"),
    ]);
    expect(new Set(methods)).toEqual(new Set(["GET"]));
  },
);
