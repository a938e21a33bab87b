import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "../utils/durable-file.ts";
import { errorCode } from "../utils/thrown.ts";
import {
  CLIENT_CERTIFICATES,
  CLIENT_MODES,
  INITIAL_POLICY,
  PEER_MODES,
  type TlsPolicy,
} from "./policy.ts";

/**
 * The file in a node's data folder that holds its TLS settings. RocksDB and all our releases ignore
 * unknown files there.
 */
const FILE_NAME = "tls-policy.json";

/** Thrown if the file with a node's TLS settings is damaged. */
export class StoredPolicyError extends Error {
  override readonly name = "StoredPolicyError";
}

/**
 * Reads the TLS settings that were last set for this node. The node applies them from its
 * start, before the operator can reach it.
 *
 * @throws StoredPolicyError if the file is damaged.
 */
export function readStoredPolicy(dataDir: string): TlsPolicy {
  const path = join(dataDir, FILE_NAME);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return INITIAL_POLICY;
    }
    throw error;
  }
  const policy = parsePolicy(text);
  if (policy === null) {
    throw new StoredPolicyError(
      `${path} is damaged: write ${JSON.stringify({ ...INITIAL_POLICY, peers: "Require" })} into it, with the modes of the other members`,
    );
  }
  return policy;
}

/** Writes a node's TLS settings to its data folder. Once this resolves, they survive a crash. */
export async function storePolicy(dataDir: string, policy: TlsPolicy): Promise<void> {
  await writeDurably(join(dataDir, FILE_NAME), `${JSON.stringify(policy)}\n`);
}

function parsePolicy(text: string): TlsPolicy | null {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    return null;
  }
  const field = <T extends string>(name: string, allowed: readonly T[]): T | undefined => {
    const value = typeof found === "object" && found !== null ? Reflect.get(found, name) : null;
    return allowed.find((one) => one === value);
  };
  const client = field("client", CLIENT_MODES);
  const clientCertificates = field("clientCertificates", CLIENT_CERTIFICATES);
  const peers = field("peers", PEER_MODES);
  return client === undefined || clientCertificates === undefined || peers === undefined
    ? null
    : { client, clientCertificates, peers };
}
