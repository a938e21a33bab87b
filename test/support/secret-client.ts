import { createSecureContext } from "node:tls";
import { type Client, Metadata } from "@grpc/grpc-js";
import { AUTH, KV } from "../../src/gen/methods.ts";
import {
  callUnary,
  type ClientMethod,
  isCallError,
  openChannel,
} from "../../src/grpc/unary-client.ts";
import { WAIT_MAX_MS } from "./patience.ts";

/** The decoded data of a RaftUser's Secret. */
export type SecretTexts = Readonly<Record<string, string>>;

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

export function decodeSecret(secret: object | null): SecretTexts {
  const data = secret !== null && "data" in secret ? (secret.data as SecretTexts) : {};
  return Object.fromEntries(
    Object.entries(data).map(([key, text]) => [key, Buffer.from(text, "base64").toString()]),
  );
}

/** A client of the etcd API that knows nothing but the Secret of its user. */
export class SecretClient implements Disposable {
  readonly #channel: Client;
  readonly #secret: SecretTexts;
  readonly #callMs: number;
  #token: string | null = null;

  /** With `serverName`, the certificate must have that name instead of the address's host. */
  constructor(
    address: string,
    secret: SecretTexts,
    { callMs = WAIT_MAX_MS, serverName }: { callMs?: number; serverName?: string } = {},
  ) {
    const { "ca.crt": ca, "tls.crt": cert, "tls.key": key } = secret;
    const names = serverName === undefined ? {} : { hosts: [serverName] };
    const security =
      ca === undefined ? null : { secureContext: createSecureContext({ ca, cert, key }), ...names };
    this.#channel = openChannel(address, { isShared: false, security });
    this.#secret = secret;
    this.#callMs = callMs;
  }

  [Symbol.dispose](): void {
    this.#channel.close();
  }

  /** Returns "OK", or the error's text. */
  async put(key: string, value = "1"): Promise<string> {
    try {
      await this.call(KV.Put, { key: Buffer.from(key), value: Buffer.from(value) });
      return "OK";
    } catch (error) {
      if (!isCallError(error)) {
        throw error;
      }
      return error.details;
    }
  }

  /** All that it sees. */
  async keys(): Promise<readonly string[]> {
    const { kvs } = await this.call(KV.Range, { ...ALL, keysOnly: true });
    return kvs.map(({ key }) => Buffer.from(key ?? []).toString());
  }

  async deleteAll(): Promise<void> {
    await this.call(KV.DeleteRange, ALL);
  }

  /** Makes the next call log in again. */
  logOut(): void {
    this.#token = null;
  }

  /** The headers of its calls. With a password, it logs in once. */
  async headers(): Promise<Readonly<Record<string, string>>> {
    const { username: name, password, token } = this.#secret;
    if (token !== undefined) {
      return { authorization: `Bearer ${token}` };
    }
    if (name === undefined || password === undefined) {
      return {};
    }
    this.#token ??= (await this.#send(AUTH.Authenticate, { name, password }, {})).token;
    return { token: this.#token };
  }

  async call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return await this.#send(method, request, await this.headers());
  }

  #send<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    headers: Readonly<Record<string, string>>,
  ): Promise<Response> {
    return callUnary(this.#channel, {
      method,
      request,
      deadline: Date.now() + this.#callMs,
      signal: new AbortController().signal,
      metadata: Metadata.fromHttp2Headers(headers),
    });
  }
}
