import { existsSync } from "node:fs";
import { chmod, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { keysIn } from "../../../src/backup/backup-destination.ts";
import type {
  BucketDestination,
  BucketOptions,
} from "../../../src/backup/buckets/bucket-destination.ts";
import type { Environment } from "../../../src/backup/buckets/bucket-store.ts";
import { ACCOUNT_KEY, failureOf, folderWith, openAzure } from "../../support/azure-destination.ts";
import {
  blobError,
  blobPage,
  jsonReply,
  type ScriptedServer,
  startScripted,
  startTokenServer,
  type TokenServer,
  trustScriptedServers,
} from "../../support/azure-servers.ts";
import { HttpProxy } from "../../support/http-proxy.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";

const APPLICATION = { AZURE_TENANT_ID: "tenant-1", AZURE_CLIENT_ID: "client-1" };
const CLIENT_SECRET = { ...APPLICATION, AZURE_CLIENT_SECRET: "very~secret+1" };

interface Scene {
  readonly blobs: ScriptedServer;
  readonly tokens: TokenServer;
  readonly tokenFile: string;
  /** The variables of a pod with workload identity. */
  readonly pod: Environment;
  readonly open: (options?: Partial<BucketOptions>) => Promise<BucketDestination>;
  /** The Authorization headers that the Blob service has received. */
  readonly seen: () => readonly (string | undefined)[];
}

async function startScene(): Promise<Scene> {
  const blobs = await startScripted("https", () => blobPage());
  const tokens = await startTokenServer();
  const tokenFile = join(await folderWith({ token: "assertion-1\n" }), "token");
  const pod = {
    ...APPLICATION,
    AZURE_FEDERATED_TOKEN_FILE: tokenFile,
    AZURE_AUTHORITY_HOST: `${tokens.server.url}/`,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
  };
  return {
    blobs,
    tokens,
    tokenFile,
    pod,
    open: (options) =>
      openAzure(blobs.url, { environment: pod, tokenHosts: ["127.0.0.1"], ...options }),
    seen: () => blobs.requests.map(({ headers }) => headers.authorization),
  };
}

trustScriptedServers();

describeInPrivateSystem("credentials for Azure", import.meta.url, () => {
  afterEach(() => {
    vi.useRealTimers();
    vi.unstubAllEnvs();
  });
  describe("a Secret", describeSecret);
  describe("workload identity", describeWorkloadIdentity);
  describe("the hosts that get tokens", describeTokenHosts);
  describe("the login of az", describeCli);
});

function describeSecret(): void {
  it("is read again for every request", async () => {
    const { open, seen, blobs, tokens } = await startScene();
    const folder = await folderWith({ AZURE_STORAGE_KEY: `\uFEFF${ACCOUNT_KEY}\r\n` });
    const destination = await open({ credentialsFolder: folder });
    await keysIn(destination, "");

    await rm(join(folder, "AZURE_STORAGE_KEY"));
    await writeFile(join(folder, "AZURE_STORAGE_SAS_TOKEN"), "?sp=rl&sig=a+b%3D\n");
    await keysIn(destination, "");

    await rm(join(folder, "AZURE_STORAGE_SAS_TOKEN"));
    for (const [name, value] of Object.entries(CLIENT_SECRET)) {
      await writeFile(join(folder, name), value);
    }
    await keysIn(destination, "");
    await keysIn(destination, "");

    await writeFile(join(folder, "AZURE_CLIENT_SECRET"), "rotated");
    await keysIn(destination, "");

    expect(seen()).toEqual([
      expect.stringMatching(/^SharedKey tester:/),
      undefined,
      "Bearer bearer-1",
      "Bearer bearer-1",
      "Bearer bearer-2",
    ]);
    expect(blobs.requests[1]?.url.searchParams.get("sig")).toBe("a+b=");
    const secrets = tokens.forms.map((form) => form.get("client_secret"));
    expect(secrets).toEqual([CLIENT_SECRET.AZURE_CLIENT_SECRET, "rotated"]);
  });

  it.each([
    [{}, "must have the file AZURE_STORAGE_KEY, or"],
    [{ ...APPLICATION, AZURE_FEDERATED_TOKEN_FILE: "hidden" }, "must have the file"],
    [{ AZURE_CLIENT_SECRET: "hidden" }, "AZURE_TENANT_ID is missing or empty"],
    [{ ...CLIENT_SECRET, AZURE_STORAGE_KEY: "hidden00" }, "ambiguous: keep only one of"],
    [{ ...CLIENT_SECRET, AZURE_TENANT_ID: "../hidden" }, "AZURE_TENANT_ID must be an id"],
    [{ AZURE_STORAGE_KEY: "AccountName=a;AccountKey=hidden" }, "not a connection string"],
    [{ AZURE_STORAGE_SAS_TOKEN: "https://bucket.test/?sp=r&sig=hidden" }, "not a whole URL"],
  ])("is refused with %j, and nothing else is tried", async (files, advice) => {
    const { open, seen, tokens } = await startScene();
    const destination = await open({ credentialsFolder: await folderWith(files) });

    const { code, message, dump } = await failureOf(keysIn(destination, ""));

    expect([code, message]).toEqual(["REFUSED", expect.stringContaining(advice)]);
    expect(dump).not.toContain("hidden");
    expect([...seen(), ...tokens.server.requests]).toEqual([]);
  });

  it("cannot choose the authority", async () => {
    const { open, seen } = await startScene();
    const other = await startTokenServer();
    const files = { ...CLIENT_SECRET, AZURE_AUTHORITY_HOST: other.server.url };

    await keysIn(await open({ credentialsFolder: await folderWith(files) }), "");

    expect(seen()).toEqual(["Bearer bearer-1"]);
    expect(other.server.requests).toEqual([]);
  });

  it("is not retried or quoted if its client secret is refused", async () => {
    const { open, tokens } = await startScene();
    tokens.grant = (form) =>
      jsonReply(401, {
        error: "invalid_client",
        error_description: `AADSTS7000215: ${form.get("client_secret")} is invalid`,
      });
    const destination = await open({ credentialsFolder: await folderWith(CLIENT_SECRET) });

    const { message, dump } = await failureOf(keysIn(destination, ""));

    expect(message).toMatch(/does not accept the credentials.*AADSTS7000215/);
    expect(dump).not.toContain(CLIENT_SECRET.AZURE_CLIENT_SECRET);
    expect(tokens.forms).toHaveLength(1);
  });
}

function describeWorkloadIdentity(): void {
  it("keeps a token until it nears its expiry, and then reads the rotated file", async () => {
    const { open, seen, tokens, tokenFile } = await startScene();
    const destination = await open();
    await Promise.all([keysIn(destination, ""), keysIn(destination, "")]);
    await writeFile(tokenFile, "assertion-2");

    const startMs = Date.now();
    for (const minutes of [30, 59]) {
      vi.setSystemTime(startMs + minutes * 60_000);
      await keysIn(destination, "");
    }

    expect(seen()).toEqual([1, 1, 1, 2].map((number) => `Bearer bearer-${number}`));
    expect(tokens.forms.map((form) => Object.fromEntries(form))).toMatchObject([
      { client_id: "client-1", client_assertion: "assertion-1" },
      { scope: "https://storage.azure.com/.default", client_assertion: "assertion-2" },
    ]);
  });

  it("replaces a token after a 401, but gives up if the new one is refused too", async () => {
    const { open, seen, blobs } = await startScene();
    const destination = await open();
    await keysIn(destination, "");
    blobs.reply = ({ headers }) =>
      blobError(401, "InvalidAuthenticationInfo", { message: `Got ${headers.authorization}` });

    const { message, dump } = await failureOf(keysIn(destination, ""));

    expect(message).toContain("the token is not valid there");
    expect(dump).not.toContain("bearer-");
    expect(seen()).toEqual([1, 1, 2].map((number) => `Bearer bearer-${number}`));
  });

  it.each([400, 503])("leaves the retries after status %i to the destination", async (status) => {
    const { open, tokens } = await startScene();
    tokens.grant = (form) =>
      jsonReply(status, {
        error: "invalid_request",
        error_description: `AADSTS70021: ${form.get("client_assertion")}`,
      });

    const { message, dump } = await failureOf(keysIn(await open(), ""));

    expect(message).toMatch(/there are no credentials .* at https:.*AADSTS70021/);
    expect(dump).not.toContain("assertion-1");
    expect(tokens.forms).toHaveLength(3);
  });

  it("names a token file that is missing", async () => {
    const { open, tokenFile } = await startScene();
    await rm(tokenFile);

    await expect(keysIn(await open(), "")).rejects.toThrow(tokenFile);
  });

  it("goes through the proxy, and contacts only the authority and the account", async () => {
    const { pod, blobs, tokens, seen } = await startScene();
    await using proxy = await HttpProxy.start();
    const authority = new URL(tokens.server.url.replace("127.0.0.1", "login.test"));
    const endpoint = new URL(blobs.url.replace("127.0.0.1", "bucket.test"));
    const destination = await openAzure(endpoint.href, {
      environment: { ...pod, ...proxy.environment, AZURE_AUTHORITY_HOST: authority.href },
      tokenHosts: ["login.test", "bucket.test"],
    });

    await keysIn(destination, "");

    expect(seen()).toEqual(["Bearer bearer-1"]);
    const targets = new Set(proxy.requests.map(({ target }) => target));
    expect([...targets]).toEqual([authority.host, endpoint.host]);
  });
}

function describeTokenHosts(): void {
  it.each(["the account", "the authority"])("sends nothing if only %s is allowed", async (one) => {
    const { open, seen, blobs, tokens } = await startScene();
    const urls = [blobs.url, tokens.server.url];
    const [allowed = "", other] = one === "the account" ? urls : urls.toReversed();
    const destination = await open({ tokenHosts: [new URL(allowed).host] });

    await expect(keysIn(destination, "")).rejects.toThrow(`no token is sent to ${other},`);
    expect([...seen(), ...tokens.server.requests]).toEqual([]);
  });

  it("does not let the authority pass the workload's token on to another host", async () => {
    const { open, blobs, tokens } = await startScene();
    const other = await startTokenServer();
    const tokenHosts = [blobs.url, tokens.server.url].map((url) => new URL(url).host);
    const destination = await open({ tokenHosts });

    tokens.grant = () => ({ status: 307, headers: { location: other.server.url } });
    await expect(keysIn(destination, "")).rejects.toThrow("status 307");
    tokens.tokenOrigin = other.server.url;
    await expect(keysIn(destination, "")).rejects.toThrow(
      `no token is sent to ${other.server.url},`,
    );

    expect(other.server.requests).toEqual([]);
  });
}

/** Makes a script the only `az` on the PATH, and returns the file that records its arguments. */
async function installAz(script: string): Promise<string> {
  const folder = await folderWith({ az: `#!/bin/sh\necho "$@" >> "$0.calls"\n${script}\n` });
  await chmod(join(folder, "az"), 0o755);
  vi.stubEnv("PATH", folder);
  return join(folder, "az.calls");
}

function describeCli(): void {
  const LOGGED_IN = `echo '{"accessToken": "from-az", "expires_on": 99999999999}'`;

  it("is used outside Kubernetes, with one call for several requests", async () => {
    const { open, seen } = await startScene();
    const calls = await installAz(LOGGED_IN);
    const destination = await open({ environment: {} });

    await keysIn(destination, "");
    await keysIn(destination, "");

    expect(seen()).toEqual(["Bearer from-az", "Bearer from-az"]);
    expect(await readFile(calls, "utf8")).toMatch(/^account get-access-token .*storage.*\n$/);
  });

  it("is not run in a pod, or for a host that may not get a token", async () => {
    const { open } = await startScene();
    const calls = await installAz(LOGGED_IN);
    const inPod = await open({ environment: { KUBERNETES_SERVICE_HOST: "127.0.0.1" } });
    const elsewhere = await open({ environment: {}, tokenHosts: [] });

    await expect(keysIn(inPod, "")).rejects.toThrow(/no credentials.*credentialsSecretName/);
    await expect(keysIn(elsewhere, "")).rejects.toThrow(/no token is sent.*AZURE_STORAGE_KEY/);
    expect(existsSync(calls)).toBe(false);
  });

  it("says what to do if az is logged out or not installed", async () => {
    const { open } = await startScene();
    const calls = await installAz(`echo "ERROR: Please run 'az login'" >&2; exit 1`);
    const destination = await open({ environment: {} });
    const advice = "log in with `az login`, or set AZURE_STORAGE_KEY";

    await expect(keysIn(destination, "")).rejects.toThrow(advice);
    await rm(calls.replace(/\.calls$/, ""));
    await expect(keysIn(destination, "")).rejects.toThrow(advice);
  });
}
