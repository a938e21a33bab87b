import { raft } from "../gen/proto.js";
import type { ClientCertificates, ClientMode, PeerMode, TlsPolicy } from "./policy.ts";

const { TlsPolicy: Message } = raft.v1;

const CLIENT_MODES = {
  Off: Message.ClientMode.CLIENT_OFF,
  Allow: Message.ClientMode.CLIENT_ALLOW,
  Require: Message.ClientMode.CLIENT_REQUIRE,
} as const satisfies Readonly<Record<ClientMode, number>>;
const CLIENT_CERTIFICATES = {
  None: Message.ClientCertificates.CERTIFICATES_NONE,
  Optional: Message.ClientCertificates.CERTIFICATES_OPTIONAL,
  Require: Message.ClientCertificates.CERTIFICATES_REQUIRE,
} as const satisfies Readonly<Record<ClientCertificates, number>>;
const PEER_MODES = {
  Off: Message.PeerMode.PEERS_OFF,
  Prefer: Message.PeerMode.PEERS_PREFER,
  Require: Message.PeerMode.PEERS_REQUIRE,
} as const satisfies Readonly<Record<PeerMode, number>>;

/** A TlsPolicy message has a value in one of its fields that this release does not know. */
export class UnknownPolicyError extends Error {
  override readonly name = "UnknownPolicyError";
}

export function encodePolicy(policy: TlsPolicy): raft.v1.TlsPolicy.$Shape {
  return {
    client: CLIENT_MODES[policy.client],
    clientCertificates: CLIENT_CERTIFICATES[policy.clientCertificates],
    peers: PEER_MODES[policy.peers],
  };
}

/**
 * Converts a TlsPolicy from its protobuf message.
 *
 * @throws UnknownPolicyError if a field has a value that this release does not know.
 */
export function decodePolicy(message: raft.v1.TlsPolicy.$Properties): TlsPolicy {
  const { client, clientCertificates, peers } = message;
  return {
    client: nameOf("client", CLIENT_MODES, client),
    clientCertificates: nameOf("client_certificates", CLIENT_CERTIFICATES, clientCertificates),
    peers: nameOf("peers", PEER_MODES, peers),
  };
}

function nameOf<Name extends string>(
  field: string,
  numbers: Readonly<Record<Name, number>>,
  value: number | null | undefined,
): Name {
  for (const name in numbers) {
    if (numbers[name] === value) {
      return name;
    }
  }
  throw new UnknownPolicyError(
    `tls_policy.${field} must be one of ${Object.values(numbers).join(", ")}, found ${value ?? 0}`,
  );
}
