/** Servers on loopback that answer like Azure, for the cases that Azurite cannot produce. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders, type RequestListener } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, onTestFinished, vi } from "vitest";
import { createTempFolder } from "./temp-folder.ts";
import { TestCa } from "./test-certificates.ts";

const TLS_FOLDER = "RAFT_TEST_AZURE_TLS";
/** The Blob service begins its XML with a byte order mark. */
const XML = '\uFEFF<?xml version="1.0" encoding="utf-8"?>';

export interface Received {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

export interface ScriptedServer {
  readonly url: string;
  readonly requests: Received[];
  reply: (request: Received) => Reply;
}

/**
 * Makes the tests in `describeInPrivateSystem` trust the secure servers of this module. Node.js
 * reads NODE_EXTRA_CA_CERTS only when it starts, so the outer Vitest sets it for the inner one.
 */
export function trustScriptedServers(): void {
  if (process.env[TLS_FOLDER] !== undefined) {
    return;
  }
  let folder = "";
  beforeAll(async () => {
    folder = await createTempFolder("azure-tls-");
    const ca = await TestCa.create("azure tests");
    const { certificate, key } = await ca.issue({ dns: ["login.test", "bucket.test"] });
    await writeFile(join(folder, "ca.crt"), ca.certificate);
    await writeFile(join(folder, "tls.crt"), certificate);
    await writeFile(join(folder, "tls.key"), key);
    vi.stubEnv(TLS_FOLDER, folder);
    vi.stubEnv("NODE_EXTRA_CA_CERTS", join(folder, "ca.crt"));
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
}

/** Returns a certificate for loopback that `trustScriptedServers` has made trusted. */
export function scriptedTls(): { readonly cert: Buffer; readonly key: Buffer } {
  const file = (name: string): Buffer => readFileSync(join(process.env[TLS_FOLDER] ?? "", name));
  return { cert: file("tls.crt"), key: file("tls.key") };
}

/** Starts a server that records its requests, and stops when the test has finished. */
export async function startScripted(
  protocol: "http" | "https",
  reply: ScriptedServer["reply"],
): Promise<ScriptedServer> {
  const listener: RequestListener = (incoming, response) => {
    const respond = (content: Buffer): void => {
      const { method = "", url = "", headers } = incoming;
      const target = new URL(`${protocol}://${headers.host}${url}`);
      const request = { method, url: target, headers, body: content };
      scripted.requests.push(request);
      const answer = scripted.reply(request);
      response.writeHead(answer.status, answer.headers).end(answer.body);
    };
    void buffer(incoming).then(respond, () => response.destroy());
  };
  const server =
    protocol === "http" ? createServer(listener) : createSecureServer(scriptedTls(), listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const url = `${protocol}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const scripted: ScriptedServer = { url, requests: [], reply };
  return scripted;
}

/** Returns a response with the headers that the Blob service always sends. */
export function blobReply(
  status: number,
  body: string | Buffer = "",
  headers: Reply["headers"] = {},
): Reply {
  const usual = { "x-ms-request-id": "1", "content-type": "application/xml" };
  return { status, headers: { ...usual, ...headers }, body };
}

export function blobError(
  status: number,
  code: string,
  { message = "It failed.", detail = "" } = {},
): Reply {
  const fields = `<Code>${code}</Code><Message>${message}</Message><AuthenticationErrorDetail>${detail}</AuthenticationErrorDetail>`;
  return blobReply(status, `${XML}<Error>${fields}</Error>`, { "x-ms-error-code": code });
}

/** Returns a page of a listing. The properties and the metadata of a blob are given as XML. */
export function blobPage(
  blobs: readonly { name: string; properties?: string; metadata?: string }[] = [],
  next = "",
): Reply {
  const items = blobs.map(
    ({ name, properties = "", metadata = "" }) =>
      `<Blob><Name>${name}</Name><Properties><Last-Modified>Fri, 01 Jan 2027 00:00:00 GMT</Last-Modified>${properties}</Properties><Metadata>${metadata}</Metadata></Blob>`,
  );
  const page = `<Blobs>${items.join("")}</Blobs><NextMarker>${next}</NextMarker>`;
  return blobReply(200, `${XML}<EnumerationResults>${page}</EnumerationResults>`);
}

export function jsonReply(status: number, body: object): Reply {
  return { status, headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
}

export interface TokenServer {
  readonly server: ScriptedServer;
  /** The forms of all requests for a token. */
  readonly forms: URLSearchParams[];
  /** By default, the tokens are `bearer-1`, `bearer-2` and so on, and last for an hour. */
  grant: (form: URLSearchParams) => Reply;
  /** The origin that the discovery document names for tokens, or null for the server's own. */
  tokenOrigin: string | null;
}

/** Starts a server that plays Microsoft Entra ID. It needs `trustScriptedServers`. */
export async function startTokenServer(): Promise<TokenServer> {
  const server = await startScripted("https", ({ method, url, body }) => {
    if (method === "POST") {
      const form = new URLSearchParams(body.toString());
      tokens.forms.push(form);
      return tokens.grant(form);
    }
    const tenant = url.pathname.split("/")[1];
    return jsonReply(200, {
      issuer: `${url.origin}/${tenant}/v2.0`,
      authorization_endpoint: `${url.origin}/${tenant}/oauth2/v2.0/authorize`,
      token_endpoint: `${tokens.tokenOrigin ?? url.origin}/${tenant}/oauth2/v2.0/token`,
      jwks_uri: `${url.origin}/${tenant}/discovery/v2.0/keys`,
    });
  });
  const tokens: TokenServer = {
    server,
    forms: [],
    grant: () =>
      jsonReply(200, {
        token_type: "Bearer",
        access_token: `bearer-${tokens.forms.length}`,
        expires_in: 3600,
      }),
    tokenOrigin: null,
  };
  return tokens;
}
