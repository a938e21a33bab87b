import { connect, type Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";
import type { ChannelSecurity } from "../grpc/unary-client.ts";
import { expectOneOf } from "../tls/certificate-hosts.ts";
import { opensslReason } from "../tls/openssl-reason.ts";
import { errorCode } from "../utils/thrown.ts";

const TRY_MAX_MS = 1000;
/**
 * The HTTP/2 connection preface, with an empty SETTINGS frame. A server responds with its own
 * settings.
 */
const GREETING = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** Why a connection failed. Other credentials may cure every kind but "other". */
type Cause =
  | { readonly kind: "mayRequireTls" | "untrustedServer" }
  | { readonly kind: "mayRequireCertificate" | "requiresCertificate" | "refusesCertificate" }
  | { readonly kind: "other"; readonly reason: string };

/** `isReachable` is true if something listens at the address. */
export type ConnectionProblem = Cause & { readonly isReachable: boolean };

/**
 * Tries to connect to `host:port` and explains why it fails, because gRPC returns the same code for
 * every reason. Null if a server answers.
 */
export function connectionProblem(
  address: string,
  security: ChannelSecurity | null = null,
): Promise<ConnectionProblem | null> {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, "$1");
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(address.slice(colon + 1)) });
    let phase: Phase = "connecting";
    const end = (cause: Cause | null): void => {
      socket.destroy();
      resolve(cause === null ? null : { ...cause, isReachable: phase !== "connecting" });
    };
    socket.setTimeout(TRY_MAX_MS, () => end(other(`no answer within ${TRY_MAX_MS} ms`)));
    socket.once("error", (error) => end(whyNot(error, { host, phase })));
    socket.once("close", () => end(WHY_CLOSED[phase]));
    socket.once("connect", () => {
      if (security === null) {
        phase = "plaintext";
        greet(socket, end);
        return;
      }
      phase = "handshake";
      const secure = encrypt(socket, { host, security });
      secure.once("secureConnect", () => {
        phase = "encrypted";
      });
      secure.once("error", (error) => end(whyNot(error, { host, phase })));
      greet(secure, end);
    });
  });
}

type Phase = "connecting" | "plaintext" | "handshake" | "encrypted";

const other = (reason: string): Cause => ({ kind: "other", reason });

const WHY_CLOSED: Readonly<Record<Phase, Cause>> = {
  connecting: other("connection closed"),
  plaintext: { kind: "mayRequireTls" },
  handshake: other("it closes the connection, as if it did not use TLS"),
  // With TLS 1.3, the client finishes its handshake before the server verifies the client's
  // certificate, so a rejection looks like a closed connection.
  encrypted: { kind: "mayRequireCertificate" },
};

function encrypt(
  socket: Socket,
  { host, security }: { readonly host: string; readonly security: ChannelSecurity },
): TLSSocket {
  const { secureContext, hosts = [host], isVerified = true } = security;
  return connectTls({
    socket,
    secureContext,
    rejectUnauthorized: isVerified,
    checkServerIdentity: expectOneOf(hosts),
    ALPNProtocols: ["h2"],
  });
}

function greet(socket: Socket, end: (cause: null) => void): void {
  socket.once("data", () => end(null));
  socket.write(GREETING);
}

function whyNot(
  error: Error,
  { host, phase }: { readonly host: string; readonly phase: Phase },
): Cause {
  switch (errorCode(error)) {
    case "ECONNREFUSED":
      return other("connection refused");
    case "ENOTFOUND":
      return other(`unknown host ${host}`);
    case "EAI_AGAIN":
      return other(`unknown host ${host}, because DNS is unavailable`);
    case "ECONNRESET":
    case "EPIPE":
      return WHY_CLOSED[phase];
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
    case "UNABLE_TO_GET_ISSUER_CERT":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
    case "CERT_SIGNATURE_FAILURE":
      return { kind: "untrustedServer" };
    case "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED":
    case "ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE":
      return { kind: "requiresCertificate" };
    case "ERR_SSL_TLSV1_ALERT_UNKNOWN_CA":
    case "ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE":
      return { kind: "refusesCertificate" };
    case "CERT_HAS_EXPIRED":
      return other("its certificate has expired");
    case "ERR_SSL_WRONG_VERSION_NUMBER":
      return other("it does not use TLS");
    default:
      return other(opensslReason(error));
  }
}
