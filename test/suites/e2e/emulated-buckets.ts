import type { Destination } from "../../../src/operator/backup/raft-backup.ts";
import { Azurite, hasAzurite } from "../../support/azurite.ts";
import { GcsServer, hasGcsEmulator } from "../../support/gcs-server.ts";
import { GcsTokenServer } from "../../support/gcs-token-server.ts";
import { BUCKET } from "./backups.ts";
import type { ScenarioContext } from "./scenario.ts";
import { MACHINE_ADDRESS } from "./test-cluster.ts";

/** A name that no DNS server knows, so that pods reach it only through a proxy. */
export const PROXIED_HOST = "bucket.test";
const KEYS = "bucket-keys";

/** A bucket of Azure or Google on this machine, which the pods of the test cluster reach. */
export interface EmulatedBucket {
  readonly destination: (host: string) => Destination;
  /** The entries of the Secret with the credentials. */
  readonly secret: Readonly<Record<string, string>>;
  readonly close: () => Promise<void>;
}

export interface Emulator {
  readonly provider: string;
  readonly isInstalled: () => boolean;
  readonly start: () => Promise<EmulatedBucket>;
}

export const EMULATORS: readonly Emulator[] = [
  {
    provider: "Azure",
    isInstalled: hasAzurite,
    async start() {
      const server = await Azurite.start({ address: MACHINE_ADDRESS });
      return {
        destination: (host) => ({
          azure: { account: server.account, container: BUCKET, ...accessTo(server, host) },
        }),
        secret: server.environment,
        close: () => server.close(),
      };
    },
  },
  {
    provider: "Google",
    isInstalled: hasGcsEmulator,
    async start() {
      const server = await GcsServer.start({ address: MACHINE_ADDRESS });
      const tokens = await GcsTokenServer.start({ address: MACHINE_ADDRESS });
      server.accepts = (token) => tokens.issued.includes(token);
      return {
        destination: (host) => ({ gcs: { bucket: BUCKET, ...accessTo(server, host) } }),
        secret: { "key.json": tokens.keyFile() },
        close: async () => {
          await Promise.all([server.close(), tokens.close()]);
        },
      };
    },
  },
];

function accessTo(
  { endpoint }: { readonly endpoint: string },
  host: string,
): { readonly endpoint: string; readonly credentialsSecretName: string } {
  return { endpoint: endpoint.replace(MACHINE_ADDRESS, host), credentialsSecretName: KEYS };
}

/** Null if pods can use these emulators, else the reason why not. */
export function unableToReach(
  { testCluster }: ScenarioContext,
  emulators: readonly Emulator[],
): string | null {
  if (testCluster === null) {
    return "only pods of the test cluster reach an emulator on this machine";
  }
  return emulators.every((one) => one.isInstalled()) ? null : "an emulator is not installed";
}

/** Runs `use` with a new bucket, while the operator allows its hosts to get tokens. */
export async function withBucket(
  { operator }: ScenarioContext,
  emulator: Emulator,
  use: (bucket: EmulatedBucket) => Promise<void>,
): Promise<void> {
  await operator.helm({ tokenHosts: `{${PROXIED_HOST},${MACHINE_ADDRESS}}` });
  const bucket = await emulator.start();
  try {
    await use(bucket);
  } finally {
    await bucket.close();
    await operator.helm();
  }
}

export async function createBucketKeys(
  { kubernetes }: ScenarioContext,
  { secret: stringData }: EmulatedBucket,
  namespace: string,
): Promise<void> {
  const metadata = { namespace, name: KEYS };
  await kubernetes.apply({ apiVersion: "v1", kind: "Secret", metadata, stringData });
}
