import { readFileSync } from "node:fs";
import { Agent, type ClientRequest, type RequestOptions } from "node:http";
import { Agent as SecureAgent } from "node:https";
import type { Socket } from "node:net";
import type { SecureContext } from "node:tls";
import {
  certificatesIn,
  defaultClientContext,
  keepClientContext,
} from "../../tls/client-context.ts";
import { extraAuthorities } from "../../tls/machine-authorities.ts";
import { CertificateError, writeCertificates } from "../../tls/pem.ts";
import { isLinkLocal, proxyFromEnvironment } from "../../utils/environment-proxy.ts";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { NOT_CONNECTED } from "./bucket-failure.ts";
import { ProblemError, refused } from "./bucket-problems.ts";
import type { BucketAgents, Environment } from "./bucket-store.ts";
import { HttpProxyAgent, HttpsProxyAgent } from "./proxy-client.ts";

export interface NetworkLimits {
  readonly connectMaxMs: number;
  /** A request fails if no byte is sent or received for this long. */
  readonly silenceMaxMs: number;
}

const LIMITS: NetworkLimits = { connectMaxMs: 10_000, silenceMaxMs: 60_000 };

type Protocol = "http:" | "https:";

declare module "node:http" {
  interface Agent {
    /** A request calls this method of its agent to get a connection. */
    addRequest(request: ClientRequest, options: RequestOptions): void;
  }
}

/**
 * The connections to a bucket and to the sources of its credentials. Each request goes directly or
 * through a proxy, as HTTPS_PROXY, HTTP_PROXY and NO_PROXY say for its host, and has timeouts.
 */
export class BucketNetwork implements BucketAgents, Disposable {
  readonly http: Agent = this.#routing("http:");
  readonly https: Agent = this.#routing("https:");
  /** Tells the user through which proxy the latest request went. Null if it went directly. */
  lastProxy: string | null = null;
  /** How many requests have been sent. */
  requests = 0;
  readonly #environment: Environment;
  readonly #limits: NetworkLimits;
  readonly #agents = new Map<string, Agent>();
  #context: () => SecureContext = defaultClientContext;

  constructor(environment: Environment, limits: NetworkLimits = LIMITS) {
    this.#environment = environment;
    this.#limits = limits;
  }

  /**
   * Trusts the CAs in a file instead of those of Node.js and of the system. NODE_EXTRA_CA_CERTS
   * still counts. Call this before the first request, because open connections are used again.
   *
   * @throws BackupError REFUSED, which names the `setting`, if the file cannot be used.
   */
  trustOnly({ path, setting }: { readonly path: string; readonly setting: string }): void {
    const name = `the file ${path} of ${setting}`;
    let trusted: string;
    try {
      const given = certificatesIn({ name, bytes: readFileSync(path) });
      trusted = writeCertificates([...given, ...extraAuthorities()]);
    } catch (error) {
      const message =
        error instanceof CertificateError
          ? error.message
          : `${name} cannot be read: ${errorText(error)}`;
      throw new BackupError("REFUSED", message, { cause: error });
    }
    const files = { ca: { name, bytes: Buffer.from(trusted) } };
    const kept = keepClientContext();
    this.#context = () => kept(files);
  }

  [Symbol.dispose](): void {
    this.#agents.forEach((agent) => agent.destroy());
  }

  /** Returns an agent that has no connections of its own, but passes each request to another. */
  #routing(protocol: Protocol): Agent {
    const agent = new (protocol === "https:" ? SecureAgent : Agent)({ keepAlive: true });
    agent.addRequest = (request, options) => {
      this.requests += 1;
      const proxy = this.#proxyFor(protocol, options);
      const name = `${protocol} ${proxy?.href ?? ""}`;
      const chosen = this.#agents.get(name) ?? agentFor(protocol, proxy, this.#limits);
      this.#agents.set(name, chosen);
      limitWaits(request, this.#limits);
      const explicit = {
        ...options,
        // The libraries would otherwise guess the protocol from the call stack.
        secureEndpoint: protocol === "https:",
        ...(protocol === "https:" && { secureContext: this.#context() }),
      };
      chosen.addRequest(request, explicit);
    };
    return agent;
  }

  /** @throws BackupError REFUSED if the variable does not name an HTTP proxy. */
  #proxyFor(protocol: Protocol, options: RequestOptions): URL | null {
    const host = (options.host ?? "localhost").replaceAll(/^\[|\]$/g, "");
    const server = `${protocol}//${host.includes(":") ? `[${host}]` : host}:${options.port}`;
    const variable = protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
    this.lastProxy = null;
    let found: string | null;
    try {
      // A link-local address is a service of this machine, which hands out its credentials.
      found = isLinkLocal(host) ? null : proxyFromEnvironment(server, this.#environment);
    } catch (error) {
      throw new BackupError("REFUSED", errorText(error));
    }
    if (found === null) {
      return null;
    }
    const proxy = new URL(found);
    // The URL may hold a password, so only its other parts are shown.
    const shown = `${proxy.protocol}//${proxy.host}`;
    const exception = `add ${host} to NO_PROXY`;
    if (!["http:", "https:"].includes(proxy.protocol)) {
      const message = `${variable} must begin with http:// or https://, found ${shown}: correct it, or ${exception}`;
      throw new BackupError("REFUSED", message);
    }
    this.lastProxy = `the request went through the proxy ${shown} of ${variable}, so check the proxy, or ${exception}`;
    return proxy;
  }
}

function agentFor(protocol: Protocol, proxy: URL | null, limits: NetworkLimits): Agent {
  if (proxy === null) {
    return new (protocol === "https:" ? SecureAgent : Agent)({ keepAlive: true });
  }
  // The plain agent rewrites a request only when it opens a connection, so it must not reuse one.
  return protocol === "https:"
    ? new TunnelAgent(proxy, limits)
    : new HttpProxyAgent(proxy, proxySecurity(proxy));
}

/** A CA that was given for the bucket's server does not apply to the proxy's own certificate. */
function proxySecurity({ protocol }: URL): { readonly secureContext?: SecureContext } {
  return protocol === "https:" ? { secureContext: defaultClientContext() } : {};
}

function limitWaits(request: ClientRequest, { connectMaxMs, silenceMaxMs }: NetworkLimits): void {
  request.once("socket", (socket) => {
    if (socket.connecting) {
      const timer = setTimeout(() => request.destroy(tooLate(connectMaxMs)), connectMaxMs);
      socket.once("connect", () => clearTimeout(timer)).once("close", () => clearTimeout(timer));
    }
  });
  request.setTimeout(silenceMaxMs, () => {
    const message = `the connection was silent for ${silenceMaxMs / 1000} seconds`;
    request.destroy(Object.assign(new Error(message), { code: "ETIMEDOUT" }));
  });
}

function tooLate(maxMs: number): Error {
  return notConnected(`no connection was opened within ${maxMs / 1000} seconds`);
}

function notConnected(message: string): Error {
  return Object.assign(new Error(message), { code: NOT_CONNECTED });
}

/**
 * Opens tunnels through a proxy. The library alone would wait for the proxy without a limit, and
 * would pass the proxy's refusal on as if the bucket's server had sent it.
 */
class TunnelAgent extends HttpsProxyAgent<string> {
  readonly #maxMs: number;

  constructor(proxy: URL, { connectMaxMs }: NetworkLimits) {
    super(proxy, { keepAlive: true });
    this.#maxMs = connectMaxMs;
  }

  override async connect(
    ...[request, options]: Parameters<HttpsProxyAgent<string>["connect"]>
  ): Promise<Socket> {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), this.#maxMs);
    const single = new HttpsProxyAgent(this.proxy, {
      signal: late.signal,
      ...proxySecurity(this.proxy),
    });
    const response = { status: 0 };
    single.once("proxyConnect", ({ statusCode }: { readonly statusCode: number }) => {
      response.status = statusCode;
    });
    let socket: Socket;
    try {
      socket = await single.connect(request, options);
    } catch (error) {
      throw late.signal.aborted ? tooLate(this.#maxMs) : notConnected(errorText(error));
    } finally {
      clearTimeout(timer);
    }
    if (response.status === 200) {
      return socket;
    }
    socket.destroy();
    throw proxyRefusal(response.status, String(options.host));
  }
}

function proxyRefusal(status: number, host: string): Error {
  const answer = `the proxy answers the request for a connection to ${host} with status ${status}`;
  if (status >= 500 || status === 429) {
    return notConnected(answer);
  }
  const advice = status === 407 ? ": put its user and password into its URL" : "";
  return new ProblemError(refused(() => `${answer}${advice}`));
}
