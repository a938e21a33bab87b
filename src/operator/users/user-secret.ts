import { createPrivateKey } from "node:crypto";
import { trustedAtBothSites } from "../../tls/certificate-folder.ts";
import type { KeyPair } from "../cluster-certificates/issue.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type CredentialsRecord, type RaftUser, userNameOf } from "./raft-user.ts";
import type { FoundCluster } from "./user-facts.ts";
import type { UserSecret } from "./user-host.ts";
import { refusesClientTls } from "../crd/access.ts";

export type Login = KeyPair | { readonly password: string };

/** Everything that a user's Secret is built from, except for the password or certificate. */
export interface SecretSource {
  readonly user: RaftUser;
  readonly record: CredentialsRecord;
  readonly cluster: FoundCluster;
}

/** Returns the CAs with which clients verify the members, or null if clients cannot use TLS. */
export function trustedByClients({ cluster, certificates }: ClusterObservation): string | null {
  return refusesClientTls(cluster) || !certificates ? null : trustedAtBothSites(certificates);
}

export function buildUserSecret(source: SecretSource, login: Login): UserSecret {
  const { user, record } = source;
  const own = textsOf(source, login);
  const copies = Object.entries(user.spec.secret?.copies ?? {}).flatMap(([name, original]) => {
    const text = own[original];
    return text === undefined ? [] : [[name, text] as const];
  });
  return {
    recordText: `${record.generation} ${record.validFrom}`,
    texts: { ...Object.fromEntries(copies), ...own },
  };
}

function textsOf(
  { user, cluster: { observation, clientAddress, usersCa } }: SecretSource,
  login: Login,
): Readonly<Record<string, string>> {
  const trusted = trustedByClients(observation);
  const signer = user.spec.secret?.authorityKey === true ? usersCa : null;
  return {
    endpoint: `${trusted === null ? "http" : "https"}://${clientAddress}`,
    // The CA that signs users' certificates comes first, because Kamaji (which hosts Kubernetes
    // control planes) signs with the first certificate in `ca.crt` and trusts all of them.
    ...(trusted === null ? {} : { "ca.crt": `${signer?.certificate ?? ""}${trusted}` }),
    ...(signer === null ? {} : { "ca.key": toSec1(signer.key) }),
    ...("password" in login
      ? { username: userNameOf(user), password: login.password }
      : { "tls.crt": login.certificate, "tls.key": login.key }),
  };
}

/**
 * Converts an elliptic-curve key to SEC1 (`EC PRIVATE KEY`), because Kamaji before 26.7.5-edge
 * cannot parse PKCS#8. Other kinds of keys have no such form, and stay as they are.
 */
function toSec1(pem: string): string {
  const key = createPrivateKey(pem);
  return key.asymmetricKeyType === "ec"
    ? key.export({ type: "sec1", format: "pem" }).toString()
    : pem;
}

/** Returns the record of a Secret's credentials, or null if it is missing or invalid. */
export function recordIn({ recordText }: UserSecret): CredentialsRecord | null {
  const [, generation, validFrom = ""] =
    /^(\d{1,10}) ([-\d]{10}T[:\d]{8}Z)$/.exec(recordText) ?? [];
  return Number.isNaN(Date.parse(validFrom)) ? null : { generation: Number(generation), validFrom };
}
