import { assertNever } from "../utils/assert.ts";

/** Whether the client port accepts TLS, plaintext, or both. */
export type ClientMode = "Off" | "Allow" | "Require";
/** Whether clients that use TLS must show a certificate. */
export type ClientCertificates = "None" | "Optional" | "Require";
/**
 * How members and the operator talk to each other. "Off": members connect in plaintext. "Prefer":
 * they connect by TLS. Both accept either, so a running cluster can change from one to the other.
 * "Require": plaintext, and TLS without a member's certificate, are refused.
 */
export type PeerMode = "Off" | "Prefer" | "Require";

/** Says which of a node's connections must use TLS, and which must show a certificate. */
export interface TlsPolicy {
  readonly client: ClientMode;
  readonly clientCertificates: ClientCertificates;
  readonly peers: PeerMode;
}

export const CLIENT_MODES: readonly [ClientMode, ...ClientMode[]] = ["Off", "Allow", "Require"];
export const CLIENT_CERTIFICATES: readonly ClientCertificates[] = ["None", "Optional", "Require"];
export const PEER_MODES: readonly [PeerMode, ...PeerMode[]] = ["Off", "Prefer", "Require"];

/**
 * The gRPC trailer in which the peer port names its `PeerMode` when it refuses a call without the
 * admin token. A new member learns from it whether the token must be encrypted.
 */
export const PEER_MODE_TRAILER = "raft-peer-tls";

/**
 * The TLS settings of a node until the operator sets others. They refuse nothing that worked
 * without TLS.
 */
export const INITIAL_POLICY: TlsPolicy = {
  client: "Allow",
  clientCertificates: "None",
  peers: "Off",
};

export const PLAINTEXT_WARNING =
  "this member has a tls-dir, but sends the admin token and all data to the other members in plaintext: restart the members one at a time with the option peer-tls=Prefer and then rotate the admin token, or set peer-tls=Off to keep plaintext";

/** Whose certificate a connection has shown. */
export type Identity =
  | { readonly kind: "none" }
  /** A member of this cluster, or its operator, which uses the same certificate. */
  | { readonly kind: "member" }
  | {
      readonly kind: "client";
      /** The certificate's common name; null if it has none. */
      readonly name: string | null;
      /** When the client's certificate became valid, in seconds since 1970. */
      readonly notBeforeSeconds: number;
    }
  /** The certificate is invalid. `problem` is a clause such as "the certificate has expired". */
  | { readonly kind: "invalid"; readonly problem: string };

/** Whether a connection uses TLS and, if so, whose certificate it has shown. */
export type Security =
  { readonly kind: "plaintext" } | { readonly kind: "tls"; readonly identity: Identity };

export type GuardedPort = "client" | "peer" | "admin";

/**
 * Returns why the node's TLS policy refuses this connection on this port, or null if it is
 * accepted.
 */
export function whyRefused(
  port: GuardedPort,
  policy: TlsPolicy,
  connection: Security,
): string | null {
  return port === "client"
    ? whyClientRefused(policy, connection)
    : whyPeerRefused(policy, connection);
}

function whyPeerRefused({ peers }: TlsPolicy, connection: Security): string | null {
  if (peers !== "Require") {
    return null;
  }
  if (connection.kind === "plaintext") {
    return "this port requires TLS, and the connection is plaintext";
  }
  const { identity } = connection;
  switch (identity.kind) {
    case "member":
      return null;
    case "none":
      return "this port requires a member's certificate, and the connection has none";
    case "client":
      return "the certificate belongs to no member of this cluster";
    case "invalid":
      return identity.problem;
    default:
      return assertNever(identity);
  }
}

function whyClientRefused(
  { client, clientCertificates }: TlsPolicy,
  connection: Security,
): string | null {
  if (connection.kind === "plaintext") {
    return client === "Require" ? "this port requires TLS, and the connection is plaintext" : null;
  }
  if (client === "Off") {
    return "TLS is switched off for clients";
  }
  const { identity } = connection;
  if (clientCertificates === "None") {
    return null;
  }
  if (identity.kind === "invalid") {
    return identity.problem;
  }
  return identity.kind === "none" && clientCertificates === "Require"
    ? "this port requires a client certificate, and the connection has none"
    : null;
}
