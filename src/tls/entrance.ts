import { constants } from "node:crypto";
import type { Socket } from "node:net";
import type { Server, TLSSocket } from "node:tls";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import { errorCode } from "../utils/thrown.ts";
import type { Credentials } from "./certificate-folder.ts";
import { type Authorities, identify } from "./identity.ts";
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
import { createTrustingServer } from "./trusting-context.ts";

/**
 * A handshake takes more than a millisecond of CPU. If all that wait began in one turn of the event
 * loop, a thousand clients that reconnect would hold up heartbeats until an election begins.
 */
const HANDSHAKES_A_TURN = 4;
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Without P-521 and the like, which cost Node.js 20 several times as much for each handshake. */
const CURVES = "X25519:P-256:P-384";
const PROTOCOLS = ["h2", "http/1.1"];

export interface EntranceOptions {
  readonly port: GuardedPort;
  /** Of those that use TLS, which take ten times the memory. Default: as many as the port has. */
  readonly connectionsMax?: number;
}

export interface EntranceDependencies {
  /** Null if this node has no certificate. Each change of the files gives another object. */
  readonly credentials: () => Credentials | null;
  readonly policy: () => TlsPolicy;
  /** The names and IP addresses of this cluster's members. */
  readonly memberHosts: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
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
 * Decides which connections a port accepts, and decrypts those that use TLS. Whoever is refused is
 * disconnected, with the reason in the log.
 */
export class Entrance {
  readonly #port: GuardedPort;
  readonly #connectionsMax: number;
  readonly #dependencies: EntranceDependencies;
  readonly #refusals: RefusalLog;
  readonly #plaintext: PlaintextLog;
  readonly #open = new Map<Socket, Security>();
  readonly #waiting: Handshake[] = [];
  readonly #shaking = new Map<string, Handshake>();
  /** Connections whose handshake has begun. */
  #tlsCount = 0;
  #secure: SecureServer | null = null;
  #isScheduled = false;

  constructor(options: EntranceOptions, dependencies: EntranceDependencies) {
    this.#port = options.port;
    this.#connectionsMax = options.connectionsMax ?? Number.POSITIVE_INFINITY;
    this.#dependencies = dependencies;
    this.#refusals = new RefusalLog(options, dependencies);
    this.#plaintext = new PlaintextLog(dependencies);
  }

  /** False if the connection was refused, and closed. */
  admitPlaintext(socket: Socket): boolean {
    return this.#judge(socket, { kind: "plaintext" });
  }

  /**
   * Hands over the decrypted connection, or closes it. `socket` must be paused, with the first
   * bytes still to be read.
   */
  admitTls(socket: Socket, admitted: Handshake["admitted"]): void {
    this.#waiting.push({ socket, peer: nameOf(socket), admitted });
    this.#schedule();
  }

  /** The open connections that use plaintext, or TLS. */
  countOf(kind: Security["kind"]): number {
    return [...this.#open.values()].filter((security) => security.kind === kind).length;
  }

  /** Closes the connections that the policy of now refuses. */
  reconsider(): void {
    for (const [socket, security] of this.#open) {
      this.#judge(socket, security);
    }
  }

  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setImmediate(() => {
        this.#isScheduled = false;
        for (const handshake of this.#waiting.splice(0, HANDSHAKES_A_TURN)) {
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
    if (this.#tlsCount >= this.#connectionsMax) {
      this.#refuse(
        socket,
        `${this.#connectionsMax} connections with TLS are open, which is all that this node has memory for: raise its memory limit, or set --connections-max (connectionsMax in the spec of a RaftCluster)`,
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

  /** Connections that are open keep the certificate that they began with. */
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
        // A resumed session would keep a client's identity beyond the end of its certificate.
        secureOptions: constants.SSL_OP_NO_TICKET,
      },
      // grpc-go refuses servers without ALPN. Of a list, each socket would keep a copy, and with it
      // 64 KiB of Buffer's pool.
      ALPNCallback: ({ protocols }) => PROTOCOLS.find((protocol) => protocols.includes(protocol)),
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      requestCert: asksForCertificate,
      // `#judge` decides, so that the log can say why.
      rejectUnauthorized: false,
    });
    const authorities = {
      clientAuthorities: readCertificates(forClients),
      memberAuthorities: readCertificates(trusted),
    };
    server.on("secureConnection", (socket) => this.#secured(socket, authorities));
    server.on("tlsClientError", (error, socket) => this.#failed(error, socket));
    this.#secure = { server, credentials, asksForCertificate, untilMs };
    return server;
  }

  #secured(socket: TLSSocket, authorities: Authorities): void {
    const peer = nameOf(socket);
    const handshake = this.#shaking.get(peer);
    this.#shaking.delete(peer);
    socket.on("error", () => socket.destroy());
    const identity = identify(socket, {
      memberHosts: this.#dependencies.memberHosts(),
      ...authorities,
    });
    if (handshake === undefined) {
      socket.destroy();
    } else if (this.#judge(socket, { kind: "tls", identity })) {
      handshake.admitted(socket, identity);
    }
  }

  #failed(error: Error, socket: TLSSocket): void {
    // The client is gone, as port scans and health checks are.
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
      socket.once("close", () => this.#open.delete(socket));
      if (security.kind === "plaintext" && this.#isMoving()) {
        this.#plaintext.note(socket.remoteAddress ?? "unknown");
      }
    }
    return true;
  }

  /** Whether clients may use TLS already, and plaintext still. */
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
