import { isIP } from "node:net";
import type { SecureContext } from "node:tls";
import {
  type ChannelCredentials,
  Client,
  Metadata,
  type ServiceError,
  credentials,
} from "@grpc/grpc-js";
import { expectOneOf } from "../tls/certificate-hosts.ts";
import { MIB } from "../utils/byte-units.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { onAbort } from "../utils/on-abort.ts";
import type { ConnectionTraffic } from "./connection-traffic.ts";
import { RenewingCredentials } from "./renewing-credentials.ts";
import type { RpcShape } from "./rpc.ts";

/**
 * The HTTP/2 window of a stream and of a connection for bulk data. It is reopened by halves, so a
 * round trip of 200 ms still allows 10 MB/s. The default of 64 KiB would allow 0.3 MB/s.
 */
const BULK_WINDOW_BYTES = 4 * MIB;
/** The longest that a response or the reply to a ping may be delayed by a busy connection. */
export const BULK_DELAY_MAX_MS = 3_600_000;

/** The error of a failed client call. It has the shape of grpc-js's ServiceError. */
export interface CallError extends Error {
  /** The gRPC status code, which is one of RPC_CODE. */
  readonly code: number;
  readonly details: string;
  readonly metadata: Metadata;
}

/** What a client needs of a method in `gen/methods.ts`. By default the method must be unary. */
export interface ClientMethod<Request, Response, Shape extends RpcShape = "unary"> {
  readonly name: string;
  /** The method's path, as `/package.Service/Method`. */
  readonly path: string;
  readonly shape: Shape;
  readonly request: { readonly encode: (message: Request) => { finish(): Uint8Array } };
  readonly response: { readonly decode: (bytes: Uint8Array) => Response };
}

/**
 * How a gRPC channel uses TLS. Channels share a connection only if they were given the same
 * ChannelSecurity object.
 */
export interface ChannelSecurity {
  readonly secureContext: SecureContext;
  /**
   * The server's certificate must be for one of these names or IP addresses. Default: the host of
   * the channel's address.
   */
  readonly hosts?: readonly string[];
  /** If false, the server's certificate is not verified. The default is true. */
  readonly isVerified?: boolean;
  /** Returns the settings for a channel that reconnects. By default it keeps these. */
  readonly renew?: () => Promise<ChannelSecurity>;
  /** If true, these settings may be outdated, so a channel's first connection uses `renew` too. */
  readonly mayBeOutdated?: boolean;
}

/** Caches channel credentials for each TLS setting and host, so that connections can be shared. */
const credentialsBySecurity = new WeakMap<ChannelSecurity, Map<string, ChannelCredentials>>();

function credentialsOf(security: ChannelSecurity | null, host: string): ChannelCredentials {
  if (security === null) {
    return credentials.createInsecure();
  }
  const known = credentialsBySecurity.get(security) ?? new Map<string, ChannelCredentials>();
  credentialsBySecurity.set(security, known);
  const { secureContext, hosts = [host], isVerified = true } = security;
  const found =
    known.get(host) ??
    credentials.createFromSecureContext(secureContext, {
      checkServerIdentity: expectOneOf(hosts),
      rejectUnauthorized: isVerified,
    });
  known.set(host, found);
  return found;
}

/** Opens a gRPC channel to `host:port`. The caller must close it. */
export function openChannel(
  address: string,
  options: {
    /**
     * If true, gRPC channels to the same address may share a connection, and a new channel may
     * reuse the connection of an earlier one. Use false for a pod that may be replaced, because it
     * then has a new IP address under the same name.
     */
    readonly isShared: boolean;
    /** Selects a resolver that was registered with grpc-js, in place of its own. */
    readonly scheme?: string;
    readonly answerBytesMax?: number;
    /**
     * Makes this a channel for bulk data, whose silence `traffic` judges. Each of its streams that
     * is not read can hold BULK_WINDOW_BYTES of this process's memory.
     */
    readonly traffic?: ConnectionTraffic | undefined;
    /**
     * Calls fail once the server has been silent for this long. Calls without a deadline need this,
     * because a machine that has died does not close its connections.
     */
    readonly silenceMaxMs?: number;
    /** The channel's TLS settings. By default it uses plaintext. */
    readonly security?: ChannelSecurity | null;
  },
): Client {
  const { isShared, answerBytesMax, traffic, silenceMaxMs, security = null } = options;
  const host = parseHostPort(address)?.host ?? address;
  // Choose the server name for the TLS handshake (SNI). It must be a host name, because SNI does
  // not allow IP addresses.
  const serverName = [host, ...(security?.hosts ?? [])].find((one) => isIP(one) === 0);
  const first = credentialsOf(security, host);
  const renew = security?.renew;
  const own =
    renew === undefined
      ? first
      : new RenewingCredentials(
          first,
          async () => credentialsOf(await renew(), host),
          security?.mayBeOutdated,
        );
  const target = options.scheme === undefined ? address : `${options.scheme}:${address}`;
  return new Client(target, traffic?.observe(own) ?? own, {
    ...(security === null ? {} : { "grpc.ssl_target_name_override": serverName ?? "localhost" }),
    "grpc.use_local_subchannel_pool": isShared ? 0 : 1,
    "grpc.enable_http_proxy": 0,
    // Without this option, grpc-js also looks up a DNS TXT record with a service config for each
    // host name. A DNS server that is slow to say that there is none would keep a finished program
    // alive for seconds.
    "grpc.service_config_disable_resolution": 1,
    ...(answerBytesMax === undefined ? {} : { "grpc.max_receive_message_length": answerBytesMax }),
    ...(silenceMaxMs === undefined
      ? {}
      : {
          "grpc.keepalive_time_ms": silenceMaxMs / 2,
          "grpc.keepalive_timeout_ms": silenceMaxMs / 2,
        }),
    ...(traffic === undefined
      ? {}
      : {
          "grpc-node.flow_control_window": BULK_WINDOW_BYTES,
          "grpc.keepalive_timeout_ms": BULK_DELAY_MAX_MS,
          interceptors: [traffic.interceptor],
        }),
  });
}

/**
 * Returns call metadata that carries the cluster's shared authentication token, if there is one.
 */
export function tokenMetadata(token: string | undefined): Metadata {
  const metadata = new Metadata();
  if (token !== undefined) {
    metadata.set("authorization", `Bearer ${token}`);
  }
  return metadata;
}

/**
 * Calls a unary method. It rejects with a CallError if the call fails, and with the signal's reason
 * if the signal was already aborted.
 */
export function callUnary<Request, Response>(
  channel: Client,
  call: {
    readonly method: ClientMethod<Request, Response>;
    readonly request: Request;
    /** The call's deadline, as Unix time in milliseconds. */
    readonly deadline: number;
    readonly signal: AbortSignal;
    readonly metadata?: Metadata;
  },
): Promise<Response> {
  const { method, request, deadline, signal, metadata = new Metadata() } = call;
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
      return;
    }
    const running = channel.makeUnaryRequest(
      method.path,
      (value: Request) => Buffer.from(method.request.encode(value).finish()),
      (bytes: Buffer) => method.response.decode(bytes),
      request,
      metadata,
      { deadline },
      (error: ServiceError | null, response?: Response) => {
        listening[Symbol.dispose]();
        if (response === undefined) {
          reject(error ?? new Error(`${method.path} was answered without a message`));
        } else {
          resolve(response);
        }
      },
    );
    const listening = onAbort(signal, () => running.cancel());
  });
}

/**
 * Calls a method with a stream of responses, and passes each to `onResponse` as it arrives. It
 * resolves when the server ends the stream, and rejects like `callUnary`.
 */
export function callListening<Request, Response>(
  channel: Client,
  call: {
    readonly method: ClientMethod<Request, Response, "server_stream">;
    readonly request: Request;
    readonly signal: AbortSignal;
    readonly metadata: Metadata;
    readonly onResponse: (response: Response) => void;
  },
): Promise<void> {
  const { method, request, signal, metadata, onResponse } = call;
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
      return;
    }
    const stream = channel.makeServerStreamRequest(
      method.path,
      (value: Request) => Buffer.from(method.request.encode(value).finish()),
      (bytes: Buffer) => method.response.decode(bytes),
      request,
      metadata,
    );
    const listening = onAbort(signal, () => stream.cancel());
    stream.on("data", onResponse);
    stream.on("error", reject);
    stream.on("end", resolve);
    stream.on("status", () => listening[Symbol.dispose]());
  });
}

export function isCallError(error: unknown): error is CallError {
  return error instanceof Error && "code" in error && "details" in error && "metadata" in error;
}
