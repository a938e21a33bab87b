/** A bucket of each provider with its token server, both behind gateways that fail at random. */
import { join } from "node:path";
import { ContainerSASPermissions } from "@azure/storage-blob";
import { onTestFinished, vi } from "vitest";
import type { ProviderName } from "../../src/backup/bucket-providers.ts";
import { folderWith } from "./azure-destination.ts";
import { jsonReply, scriptedTls, startScripted, startTokenServer } from "./azure-servers.ts";
import { Azurite } from "./azurite.ts";
import { FakeS3 } from "./fake-s3.ts";
import { GcsServer } from "./gcs-server.ts";
import { GcsTokenServer } from "./gcs-token-server.ts";
import { UnreliableGateway, type Weather } from "./unreliable-gateway.ts";

/** Pages are short, so that every listing has several of them. */
const PAGE_OBJECTS = 4;

export interface UnreliableBucket {
  readonly bucket: string;
  readonly endpoint: string;
  readonly environment: Readonly<Record<string, string>>;
}

async function gateway(...options: Parameters<typeof UnreliableGateway.start>): Promise<string> {
  const started = await UnreliableGateway.start(...options);
  onTestFinished(() => started[Symbol.asyncDispose]());
  return started.url;
}

/** Uses EKS Pod Identity. The AWS client reads its settings from the process's own environment. */
async function s3(weather: Weather): Promise<UnreliableBucket> {
  const server = await FakeS3.start();
  onTestFinished(() => server[Symbol.asyncDispose]());
  server.pageSize = PAGE_OBJECTS;
  const Expiration = new Date(Date.now() + 24 * 3_600_000).toISOString();
  const role = { AccessKeyId: "role", SecretAccessKey: "secret", Token: "token", Expiration };
  const tokens = await startScripted("http", () => jsonReply(200, role));
  for (const name of Object.keys(process.env).filter((one) => one.startsWith("AWS_"))) {
    vi.stubEnv(name, undefined);
  }
  vi.stubEnv("AWS_CONFIG_FILE", "/dev/null");
  vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
  vi.stubEnv(
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    await gateway({ upstream: tokens.url, weather }),
  );
  const endpoint = await gateway({ upstream: server.endpoint, weather });
  return { bucket: "backups", endpoint, environment: {} };
}

/** Uses workload identity. Azurite accepts no made-up token, so the gateway swaps it for a SAS. */
async function azure(weather: Weather): Promise<UnreliableBucket> {
  const server = await Azurite.start();
  onTestFinished(() => server.close());
  const { searchParams: sas } = new URL(
    await server.client.generateSasUrl({
      permissions: ContainerSASPermissions.parse("rwdl"),
      expiresOn: new Date(Date.now() + 24 * 3_600_000),
    }),
  );
  const front = await gateway({
    upstream: server.endpoint,
    weather,
    adapt({ searchParams: query }, headers) {
      if (headers.authorization?.startsWith("Bearer bearer-") === true) {
        delete headers.authorization;
        sas.forEach((value, name) => query.set(name, value));
      }
      if (query.get("comp") === "list") {
        query.set("maxresults", String(PAGE_OBJECTS));
      }
    },
  });
  const tokens = await startTokenServer();
  const environment = {
    AZURE_TENANT_ID: "tenant",
    AZURE_CLIENT_ID: "client",
    AZURE_FEDERATED_TOKEN_FILE: join(await folderWith({ token: "assertion" }), "token"),
    AZURE_AUTHORITY_HOST: await gateway({
      upstream: tokens.server.url,
      weather,
      tls: scriptedTls(),
    }),
  };
  const { account } = server;
  return { bucket: `${account}/backups`, endpoint: `${front}/${account}`, environment };
}

/** Uses workload identity, whose tokens come from the metadata server. */
async function gcs(weather: Weather): Promise<UnreliableBucket> {
  const [server, tokens] = await Promise.all([GcsServer.start(), GcsTokenServer.start()]);
  onTestFinished(() => server.close());
  onTestFinished(() => tokens.close());
  server.accepts = (token) => tokens.issued.includes(token);
  const endpoint = await gateway({
    upstream: server.endpoint,
    weather,
    adapt({ searchParams: query }) {
      if (query.has("maxResults")) {
        query.set("maxResults", String(PAGE_OBJECTS));
      }
    },
  });
  const metadata = await gateway({ upstream: `http://${tokens.metadataHost}`, weather });
  return {
    bucket: "backups",
    endpoint,
    environment: { GCE_METADATA_HOST: new URL(metadata).host },
  };
}

/** Starts the servers for one test. Azure's need `trustScriptedServers`. */
export function startUnreliableBucket(
  provider: ProviderName,
  weather: Weather,
): Promise<UnreliableBucket> {
  return { s3, azure, gcs }[provider](weather);
}
