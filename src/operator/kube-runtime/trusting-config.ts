import type { AgentOptions } from "node:https";
import type { SecureContext } from "node:tls";
import {
  defaultClientContext,
  type GivenPem,
  keepClientContext,
} from "../../tls/client-context.ts";
import { type k8s, KubeConfig, ProxyAgent, type RequestContext } from "./client-node.ts";

export type RequestOptions = Parameters<KubeConfig["applyToHTTPSOptions"]>[0];
type DispatcherOptions = ReturnType<KubeConfig["createDispatcherOptions"]>;

/**
 * Gives the connections to the API server this project's TLS context, so that they trust the same
 * servers as kubectl. The library alone would refuse an intermediate CA without its root, and would
 * ignore the system's CAs.
 */
export class TrustingConfig extends KubeConfig {
  readonly #keptContext = keepClientContext();
  /** The settings of the latest request that went through a proxy. */
  #proxied: ProxyAgent.Options | null = null;

  /** The library calls this for each HTTP request. */
  override createDispatcherOptions(
    cluster: k8s.Cluster | null,
    given: AgentOptions,
  ): DispatcherOptions {
    const { servername, rejectUnauthorized } = given;
    const tls = {
      ...this.#security(given),
      ...(servername !== undefined && { servername }),
      ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    };
    // Without any TLS option, the library would use the shared connections of the process.
    const options = super.createDispatcherOptions(cluster, { ca: [] });
    if (options.type === "proxy") {
      // The library has no option for the TLS connection to the proxy itself.
      this.#proxied = { uri: options.uri, requestTls: tls, proxyTls: this.#proxySecurity() };
      return { type: "none" };
    }
    return options.type === "agent"
      ? { ...options, connect: { ...options.connect, ...tls } }
      : { ...options, ...(options.type === "socks" && { requestTls: tls }) };
  }

  override async applySecurityAuthentication(context: RequestContext): Promise<void> {
    await super.applySecurityAuthentication(context);
    if (this.#proxied !== null) {
      context.setDispatcher(new ProxyAgent(this.#proxied));
    }
  }

  /** The library calls this for each WebSocket, such as that of a port-forward. */
  override async applyToHTTPSOptions(options: RequestOptions): Promise<void> {
    await super.applyToHTTPSOptions(options);
    Object.assign(options, this.#security(options));
    if (options.agent instanceof Object && "proxyRequestOptions" in options.agent) {
      options.agent.proxyRequestOptions = this.#proxySecurity();
    }
  }

  /** @throws CertificateError if a certificate or key cannot be used. */
  #security({ ca, cert, key }: Pick<AgentOptions, "ca" | "cert" | "key">): Security {
    if (!isSecure(this.getCurrentCluster()?.server)) {
      return {};
    }
    const own = cert && {
      cert: pemOf("the client certificate for the API server", cert),
      key: pemOf("the client key for the API server", key),
    };
    return {
      secureContext: this.#keptContext({
        ca: ca ? pemOf("the certificate authority of the API server", ca) : undefined,
        own: own || undefined,
      }),
    };
  }

  #proxySecurity(): Security {
    return isSecure(this.getCurrentCluster()?.proxyUrl)
      ? { secureContext: defaultClientContext() }
      : {};
  }
}

interface Security {
  readonly secureContext?: SecureContext;
}

function isSecure(url: string | undefined): boolean {
  return /^https:/i.test(url ?? "");
}

/** The library gives the content of a file as bytes, and that of a credential plugin as text. */
function pemOf(name: string, content: unknown): GivenPem {
  return {
    name,
    bytes:
      content instanceof Uint8Array
        ? content
        : Buffer.from(typeof content === "string" ? content : ""),
  };
}
