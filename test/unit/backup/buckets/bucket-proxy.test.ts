import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import {
  type ClientRequest,
  createServer,
  get,
  type IncomingMessage,
  type Server,
} from "node:http";
import { createServer as createSecureServer, get as getSecurely } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { keysIn } from "../../../../src/backup/backup-destination.ts";
import {
  BucketNetwork,
  type NetworkLimits,
} from "../../../../src/backup/buckets/bucket-network.ts";
import { isLinkLocal } from "../../../../src/utils/environment-proxy.ts";
import { HttpProxy } from "../../../support/http-proxy.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { createTestFolder } from "../../../support/test-folder.ts";
import { pieces, start, useTestCredentials } from "../s3/fake-bucket.ts";

useTestCredentials();

async function startProxy(): Promise<HttpProxy> {
  const proxy = await HttpProxy.start();
  onTestFinished(() => proxy[Symbol.asyncDispose]());
  return proxy;
}

async function listen(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

async function bodyOf(request: ClientRequest): Promise<string> {
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return await text(response);
}

function networkWith(proxy: HttpProxy, limits?: NetworkLimits): BucketNetwork {
  const network = new BucketNetwork(proxy.environment, limits);
  onTestFinished(() => network[Symbol.dispose]());
  return network;
}

describe("a bucket behind a proxy", () => {
  it("is reached with the user and password of the proxy's URL", async () => {
    const proxy = await startProxy();
    const environment = { http_proxy: proxy.url.replace("//", "//me:p%40ss@") };
    const { server, destination } = await start({ host: "bucket.test", environment });

    await destination.write("a", pieces(3));

    expect(server.objects.size).toBe(1);
    expect(new Set(proxy.requests.map((one) => one.authorization))).toEqual(
      new Set([`Basic ${btoa("me:p@ss")}`]),
    );
  });

  it.each(["127.0.0.1", "localhost"])("is reached directly at %s", async (host) => {
    const proxy = await startProxy();
    const { server, destination } = await start({ host, environment: proxy.environment });

    await destination.write("a", pieces(1));

    expect([server.objects.size, proxy.requests.length]).toEqual([1, 0]);
  });

  it("gets the credentials of a role through the proxy too", async () => {
    const proxy = await startProxy();
    const port = await listen(
      createServer((request, response) => {
        request.resume();
        response.end(
          "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>",
        );
      }),
    );
    const token = join(await createTestFolder("identity-"), "token");
    await writeFile(token, "of the pod");
    vi.stubEnv("AWS_ACCESS_KEY_ID", undefined);
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", undefined);
    vi.stubEnv("AWS_WEB_IDENTITY_TOKEN_FILE", token);
    vi.stubEnv("AWS_ROLE_ARN", "arn:aws:iam::111122223333:role/backups");
    vi.stubEnv("AWS_ENDPOINT_URL_STS", `http://sts.test:${port}`);
    const { server, destination } = await start({ environment: proxy.environment });

    await destination.write("a", pieces(1));

    expect(proxy.requests.map(({ target }) => target)).toEqual([`http://sts.test:${port}/`]);
    expect(server.calls[0]?.headers.authorization).toContain("Credential=role/");
  });

  it.each([
    ["http", 403, "REFUSED", "is denied"],
    ["http", 502, "UNAVAILABLE", "failed with status 502"],
    ["https", 403, "REFUSED", "a connection to bucket.test with status 403"],
    ["https", 407, "REFUSED", "put its user and password into its URL"],
    ["https", 503, "UNAVAILABLE", "a connection to bucket.test with status 503"],
  ])("over %s names the proxy that answers %i", async (scheme, status, code, why) => {
    const proxy = await startProxy();
    proxy.refuses = () => status;
    const variable = `${scheme.toUpperCase()}_PROXY`;
    const { destination } = await start({
      endpoint: `${scheme}://bucket.test:9`,
      environment: { [variable]: proxy.url.replace("//", "//me:hidden@") },
    });

    const listing = keysIn(destination, "");

    await expect(listing).rejects.toMatchObject({ code });
    await expect(listing).rejects.toThrow(why);
    await expect(listing).rejects.toThrow(
      `through the proxy ${proxy.url} of ${variable}, so check the proxy, or add bucket.test to NO_PROXY`,
    );
    await expect(listing).rejects.not.toThrow("hidden");
  });

  it.each([
    ["socks5://me:hidden@proxy.test:1080", "must begin with http:// or https://, found socks5:"],
    ["http://me:hidden@:port", "must be an address such as http://proxy:3128"],
  ])("refuses the proxy %s without showing its password", async (HTTP_PROXY, why) => {
    const { destination } = await start({ host: "bucket.test", environment: { HTTP_PROXY } });

    const listing = keysIn(destination, "");

    await expect(listing).rejects.toThrow(`HTTP_PROXY ${why}`);
    await expect(listing).rejects.not.toThrow("hidden");
  });
});

describe("the connections to a bucket", () => {
  it("check the server's certificate inside a tunnel, and use the tunnel again", async () => {
    const authority = await TestCa.create("private");
    const { key, certificate: cert } = await authority.issue({ dns: ["bucket.test"] });
    const port = await listen(
      createSecureServer({ key, cert }, (_, response) => response.end("hi")),
    );
    const proxy = await startProxy();
    const path = join(await createTestFolder("bundle-"), "ca.crt");
    await writeFile(path, authority.certificate);
    const network = networkWith(proxy);
    network.trustOnly({ path, setting: "AWS_CA_BUNDLE" });
    const options = { agent: network.https };

    for (const _ of [1, 2]) {
      expect(await bodyOf(getSecurely(`https://bucket.test:${port}/`, options))).toBe("hi");
    }
    await expect(bodyOf(getSecurely(`https://other.test:${port}/`, options))).rejects.toMatchObject(
      {
        code: "ERR_TLS_CERT_ALTNAME_INVALID",
      },
    );

    expect(proxy.requests.map(({ target }) => target)).toEqual([
      `bucket.test:${port}`,
      `other.test:${port}`,
    ]);
  });

  it("give up on a proxy that never opens the tunnel", async () => {
    const proxy = await startProxy();
    proxy.refuses = () => "silent";
    const { https: agent } = networkWith(proxy, { connectMaxMs: 200, silenceMaxMs: 3_600_000 });

    await expect(bodyOf(getSecurely("https://bucket.test:9/", { agent }))).rejects.toThrow(
      "no connection was opened within 0.2 seconds",
    );
  });

  it.each(["127.0.0.1", "bucket.test"])("give up on a silent server at %s", async (host) => {
    const port = await listen(createServer(() => {}));
    const proxy = await startProxy();
    const { http: agent } = networkWith(proxy, { connectMaxMs: 3_600_000, silenceMaxMs: 200 });

    await expect(bodyOf(get(`http://${host}:${port}/`, { agent }))).rejects.toMatchObject({
      code: "ETIMEDOUT",
    });
  });
});

it("knows the addresses of a machine's own services, which no proxy can reach", () => {
  const hosts = ["169.254.170.23", "fe80::1", "fd00:ec2::23", "169.255.0.1", "169.254.example.com"];

  expect(hosts.map(isLinkLocal)).toEqual([true, true, true, false, false]);
});
