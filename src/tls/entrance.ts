import { constants } from "node:crypto";
import type { Socket } from "node:net";
import type { Server, TLSSocket } from "node:tls";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import { errorCode } from "../utils/thrown.ts";
import { type Credentials, UNKNOWN_AUTHORITIES } from "./certificate-folder.ts";
import type { ExpiringClients, ShownCertificate } from "./expiring-clients.ts";
import { type Authorities, identify, invalid } from "./identity.ts";
import { opensslReason } from "./openssl-reason.ts";
import { readCertificates } from "./pem.ts";
import { PlaintextLog } from "./plaintext-log.ts";
import {
  type GuardedPort,
  type Identity,
  type Security,
  type TlsPolicy,
  whyRefused,
} from "./policy.ts";
import { RefusalLog } from "./refusal-log.ts";
import { isRevoked, isUsersCa, type RevokedName } from "./revoked-names.ts";
import { SignedConnections } from "./signed-connections.ts";
import { createTrustingServer } from "./trusting-context.ts";

/**
 * The most TLS handshakes that begin in one event loop iteration. Each takes more than a
 * millisecond of CPU, so without a limit, a thousand reconnecting clients would delay heartbeats
 * until an election begins.
 */
const HANDSHAKES_PER_ITERATION = 4;
const HANDSHAKE_TIMEOUT_MS = 10_000;
/**
 * The allowed curves. P-521 and the like are left out, because their handshakes cost several times
 * as much on Node.js 20.
 */
const CURVES = "X25519:P-256:P-384";
const PROTOCOLS = ["h2", "http/1.1"];
const REVOKED = "the certificate has been revoked";

export interface EntranceOptions {
  readonly port: GuardedPort;
  /**
   * The most TLS connections, which take ten times the memory of plaintext ones. By default only
   * the port's own connection limit applies.
   */
  readonly connectionsMax?: number;
}

export interface EntranceDependencies {
  /**
   * Returns the node's certificate and key, or null if it has none. It returns the same object
   * until the certificate files on disk change.
   */
  readonly credentials: () => Credentials | null;
  readonly policy: () => TlsPolicy;
  readonly revokedNames: () => readonly RevokedName[];
  /** The names and IP addresses of this cluster's members. */
  readonly memberHosts: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Watches the certificates of the port's connections. Only the client port has it. */
  readonly expiringClients: Pick<
    ExpiringClients,
    "add" | "remove" | "takeDue" | "takeExpired"
  > | null;
  /** Called for each refused connection. */
  readonly onRefused: () => void;
}

interface Handshake {
  readonly socket: Socket;
  readonly peer: string;
  readonly admitted: (socket: TLSSocket, identity: Identity) => void;
}

interface SecureServer {
  readonly server: Server;
  readonly credentials: Credentials;
  readonly asksForCertificate: boolean;
  readonly untilMs: number;
}

/**
 * Decides which connections a port accepts, and decrypts those that use TLS. A refused connection
 * is closed, and the reason is logged.
 */
export class Entrance {
  readonly #port: GuardedPort;
  readonly connectionsMax: number;
  readonly #dependencies: EntranceDependencies;
  readonly #refusals: RefusalLog;
  readonly #plaintext: PlaintextLog;
  readonly #open = new Map<Socket, Security>();
  /** The certificates of the open connections that a users' CA has signed. */
  readonly #revocable = new Map<Socket, ShownCertificate>();
  readonly #signed = new SignedConnections();
  /** The credentials with whose CAs all open connections have been compared. */
  #compared: Credentials | null = null;
  readonly #waiting: Handshake[] = [];
  readonly #shaking = new Map<string, Handshake>();
  /** The number of open connections whose TLS handshake has begun or finished. */
  #tlsCount = 0;
  #secure: SecureServer | null = null;
  #isScheduled = false;

  constructor(options: EntranceOptions, dependencies: EntranceDependencies) {
    this.#port = options.port;
    this.connectionsMax = options.connectionsMax ?? Number.POSITIVE_INFINITY;
    this.#dependencies = dependencies;
    this.#refusals = new RefusalLog(options, dependencies);
    this.#plaintext = new PlaintextLog(dependencies);
  }

  /**
   * Checks whether the port's TLS settings allow this plaintext connection. Returns false if it was
   * refused and closed.
   */
  admitPlaintext(socket: Socket): boolean {
    return this.#judge(socket, { kind: "plaintext" });
  }

  /**
   * Performs the TLS handshake, and passes the decrypted connection to `admitted` or closes it.
   * `socket` must be paused, with its first bytes still unread.
   */
  admitTls(socket: Socket, admitted: Handshake["admitted"]): void {
    this.#waiting.push({ socket, peer: nameOf(socket), admitted });
    this.#schedule();
  }

  /** Counts the open connections of one kind, plaintext or TLS. */
  countOf(kind: Security["kind"]): number {
    return [...this.#open.values()].filter((security) => security.kind === kind).length;
  }

  /** Closes the open connections that the node's current TLS settings no longer allow. */
  reconsider(): void {
    for (const [socket, security] of this.#open) {
      this.#judge(socket, security);
    }
  }

  /**
   * Closes the open connections whose certificate has been revoked. Their calls get no time to
   * finish, because nothing else checks them again.
   */
  closeRevoked(): void {
    for (const [socket, shown] of this.#revocable) {
      if (isRevoked(shown, this.#dependencies.revokedNames())) {
        this.#refuse(socket, REVOKED);
      }
    }
  }

  /**
   * Returns open connections whose certificate is from a CA that is no longer trusted. The caller
   * must close them, because each is returned only once.
   */
  takeDistrusted(countMax: number): readonly Socket[] {
    this.#compareSigners();
    return this.#signed.takeDistrusted(countMax);
  }

  /**
   * Returns open connections whose certificate has come close to its expiry since they began. The
   * caller must close them, because each is returned only once.
   */
  takeExpiring(countMax: number): readonly Socket[] {
    return this.#dependencies.expiringClients?.takeDue(countMax) ?? [];
  }

  /** Like `takeExpiring`, for the connections whose certificate has expired. */
  takeExpired(countMax: number): readonly Socket[] {
    return this.#dependencies.expiringClients?.takeExpired(countMax) ?? [];
  }

  countDistrusted(): number {
    this.#compareSigners();
    return this.#signed.distrustedCount;
  }

  #compareSigners(): void {
    const credentials = this.#dependencies.credentials();
    if (credentials !== null && credentials !== this.#compared) {
      this.#compared = credentials;
      const { trusted, clientAuthorities } = credentials;
      this.#signed.trustOnly(readCertificates(`${clientAuthorities ?? ""}\n${trusted}`));
    }
  }

  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setImmediate(() => {
        this.#isScheduled = false;
        for (const handshake of this.#waiting.splice(0, HANDSHAKES_PER_ITERATION)) {
          this.#begin(handshake);
        }
        if (this.#waiting.length > 0) {
          this.#schedule();
        }
      });
    }
  }

  #begin(handshake: Handshake): void {
    const { socket, peer } = handshake;
    const credentials = this.#dependencies.credentials();
    if (socket.destroyed) {
      return;
    }
    if (credentials === null) {
      this.#refuse(socket, "this node has no certificate, and the connection uses TLS");
      return;
    }
    if (this.#tlsCount >= this.connectionsMax) {
      this.#refuse(
        socket,
        `${this.connectionsMax} connections with TLS are open, which is all that this node has memory for: raise its memory limit`,
      );
      return;
    }
    this.#tlsCount += 1;
    this.#shaking.set(peer, handshake);
    socket.once("close", () => {
      this.#tlsCount -= 1;
      this.#shaking.delete(peer);
    });
    this.#serverFor(credentials).emit("connection", socket);
  }

  /**
   * Returns a TLS server for these credentials, and replaces it when they change. Open connections
   * keep the certificate that they began with.
   */
  #serverFor(credentials: Credentials): Server {
    const asksForCertificate =
      this.#port !== "client" ||
      credentials.clientAuthorities !== null ||
      this.#dependencies.policy().clientCertificates !== "None";
    if (
      this.#secure?.credentials === credentials &&
      this.#secure.asksForCertificate === asksForCertificate &&
      Date.now() < this.#secure.untilMs
    ) {
      return this.#secure.server;
    }
    const { certificate, key, trusted, clientAuthorities } = credentials;
    const forClients = this.#port === "client" ? (clientAuthorities ?? "") : "";
    const { server, untilMs } = createTrustingServer(`${forClients}\n${trusted}`, {
      context: {
        cert: certificate,
        key,
        minVersion: "TLSv1.2",
        ecdhCurve: CURVES,
        honorCipherOrder: true,
        sessionIdContext: "raft",
        // Turns TLS session tickets off, because a client that resumes a session shows no
        // certificate and would keep its identity after its certificate has expired.
        secureOptions: constants.SSL_OP_NO_TICKET,
      },
      // The server must negotiate the protocol with ALPN, because grpc-go refuses servers that do
      // not. We use a callback instead of the option `ALPNProtocols`, with which each socket would
      // keep its own copy of the list, and that copy would pin 64 KiB of Node.js's Buffer pool.
      ALPNCallback: ({ protocols }) => PROTOCOLS.find((protocol) => protocols.includes(protocol)),
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      requestCert: asksForCertificate,
      // Bad certificates are rejected by this class after the handshake, and not by Node.js, so
      // that the log can say why.
      rejectUnauthorized: false,
    });
    const authorities = {
      clientAuthorities: readCertificates(forClients),
      memberAuthorities: readCertificates(trusted),
      ...(this.#port === "client" && clientAuthorities === UNKNOWN_AUTHORITIES
        ? { ownChain: readCertificates(certificate) }
        : {}),
    };
    server.on("secureConnection", (socket) => {
      // A slow handshake may end after its CA was dropped.
      if (credentials !== this.#compared) {
        this.#compared = null;
      }
      this.#secured(socket, authorities);
    });
    server.on("tlsClientError", (error, socket) => this.#failed(error, socket));
    this.#secure = { server, credentials, asksForCertificate, untilMs };
    return server;
  }

  #secured(socket: TLSSocket, authorities: Authorities): void {
    const peer = nameOf(socket);
    const handshake = this.#shaking.get(peer);
    this.#shaking.delete(peer);
    socket.on("error", () => socket.destroy());
    const found = identify(socket, {
      memberHosts: this.#dependencies.memberHosts(),
      ...authorities,
    });
    // The members' certificate, and one from the owner's CA, may have a revoked name too.
    const issued = found.signers.some(isUsersCa) ? found.shown : null;
    const { identity, signers, shown } =
      issued !== null && isRevoked(issued, this.#dependencies.revokedNames())
        ? invalid(REVOKED)
        : found;
    if (handshake === undefined) {
      socket.destroy();
    } else if (this.#judge(socket, { kind: "tls", identity })) {
      if (shown !== null) {
        this.#signed.add(socket, signers);
        if (issued !== null) {
          this.#revocable.set(socket, issued);
        }
        this.#dependencies.expiringClients?.add(socket, shown);
      }
      handshake.admitted(socket, identity);
    }
  }

  #failed(error: Error, socket: TLSSocket): void {
    // The other side has closed the connection during the TLS handshake. Port scans and health
    // checks do that, so it is not worth logging.
    if (errorCode(error) === "ECONNRESET") {
      socket.destroy();
      return;
    }
    this.#refuse(socket, `the TLS handshake failed: ${opensslReason(error)}`);
  }

  #judge(socket: Socket, security: Security): boolean {
    const reason = whyRefused(this.#port, this.#dependencies.policy(), security);
    if (reason !== null) {
      this.#refuse(socket, reason);
      return false;
    }
    if (!this.#open.has(socket)) {
      this.#open.set(socket, security);
      socket.once("close", () => {
        this.#open.delete(socket);
        this.#revocable.delete(socket);
        this.#dependencies.expiringClients?.remove(socket);
      });
      if (security.kind === "plaintext" && this.#isMoving()) {
        this.#plaintext.note(socket.remoteAddress ?? "unknown");
      }
    }
    return true;
  }

  /** True during a migration to TLS, when clients may use both TLS and plaintext. */
  #isMoving(): boolean {
    const { credentials, policy } = this.#dependencies;
    return this.#port === "client" && policy().client === "Allow" && credentials() !== null;
  }

  #refuse(socket: Socket, reason: string): void {
    this.#refusals.note(reason, nameOf(socket));
    this.#dependencies.onRefused();
    socket.destroy();
  }
}

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
