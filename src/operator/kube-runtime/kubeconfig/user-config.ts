import { readFileSync } from "node:fs";
import { decodeText } from "../../../utils/decode-text.ts";
import type { RequestContext } from "../client-node.ts";
import { type RequestOptions, TrustingConfig } from "../trusting-config.ts";
import { isRecord, type JsonRecord } from "../../../utils/json.ts";

import { type ExecCredential, runCredentialPlugin } from "./exec-credential.ts";
import { textField } from "./merged-files.ts";
import { type PluginPolicy, restrictUser } from "./plugin-policy.ts";

export interface UserConfigEntries {
  /** The name of the kubeconfig context, which also appears in messages. */
  readonly context: string;
  readonly namespace: string | undefined;
  /** The kubeconfig's cluster entry. Its paths are absolute, and it always has a `server`. */
  readonly cluster: JsonRecord;
  readonly user: JsonRecord;
  /**
   * The proxy from the environment variables, which is used if the cluster entry has no
   * `proxy-url`.
   */
  readonly proxy: string | null;
  /** The policy for credential plugins, or null if all of them are allowed. */
  readonly policy: PluginPolicy | null;
}

/**
 * One cluster and user of a kubeconfig. The library `@kubernetes/client-node` (2.0.1) reads neither
 * `tokenFile` nor the groups of an impersonated user, and never renews a plugin's credential that
 * has no expiry. So this class adds tokens, impersonation headers and plugin credentials to each
 * request itself.
 */
export class UserConfig extends TrustingConfig {
  readonly #cluster: JsonRecord;
  readonly #user: JsonRecord;
  readonly #impersonation: Readonly<Record<string, string>>;
  #credential: Promise<ExecCredential> | null = null;
  /**
   * The last known bearer token. It is used if `tokenFile` cannot be read for a moment because it
   * is being replaced.
   */
  #token: string | undefined;

  /**
   * @throws Error if a kubeconfig field has the wrong type, or if the policy forbids the plugin.
   */
  constructor({ context, namespace, cluster, user: entry, proxy, policy }: UserConfigEntries) {
    super();
    const server = textField(cluster, "server") ?? "";
    const isPlaintext = /^http:/i.test(server);
    // Like kubectl, send no credentials over plain HTTP. `kubectl proxy` adds its own.
    const sent = isPlaintext ? {} : entry;
    const user = policy === null ? sent : restrictUser(sent, policy);
    this.#cluster = cluster;
    this.#user = user;
    this.#token = textField(user, "token");
    const caData = textField(cluster, "certificate-authority-data");
    const certData = textField(user, "client-certificate-data");
    const keyData = textField(user, "client-key-data");
    this.loadFromOptions({
      clusters: [
        {
          name: "cluster",
          server,
          // If the kubeconfig gives the CA both as inline data and as a file, the inline data wins,
          // as in kubectl. The client-node library would prefer the file, so the file is then not
          // passed to it.
          caData,
          caFile: caData === undefined ? textField(cluster, "certificate-authority") : undefined,
          tlsServerName: textField(cluster, "tls-server-name"),
          // client-node refuses plain HTTP unless `skipTLSVerify` is set.
          skipTLSVerify: isPlaintext || cluster["insecure-skip-tls-verify"] === true,
          proxyUrl: textField(cluster, "proxy-url") ?? proxy ?? undefined,
        },
      ],
      users: [
        {
          name: "user",
          certData,
          certFile: certData === undefined ? textField(user, "client-certificate") : undefined,
          keyData,
          keyFile: keyData === undefined ? textField(user, "client-key") : undefined,
          username: textField(user, "username"),
          password: textField(user, "password"),
          authProvider: user["auth-provider"],
        },
      ],
      contexts: [{ name: context, cluster: "cluster", user: "user", namespace }],
      currentContext: context,
    });
    this.#impersonation = impersonationOf(entry);
    this.addAuthenticator({
      isAuthProvider: () => true,
      applyAuthentication: (_user, options) => this.#authenticate(options),
    });
  }

  /**
   * The credential that the kubeconfig's exec plugin returned last, or null if there is no plugin.
   * If the API server refuses it, pass it to `renewCredential`.
   */
  get credential(): object | null {
    return this.#credential;
  }

  /**
   * Discards a credential that the API server has refused, so that the next request runs the plugin
   * again.
   */
  renewCredential(refused: object): void {
    if (this.#credential === refused) {
      this.#credential = null;
    }
  }

  override async applySecurityAuthentication(context: RequestContext): Promise<void> {
    await super.applySecurityAuthentication(context);
    for (const [name, value] of Object.entries(this.#impersonation)) {
      context.setHeaderParam(name, value);
    }
  }

  override async applyToHTTPSOptions(options: RequestOptions): Promise<void> {
    await super.applyToHTTPSOptions(options);
    options.headers = { ...options.headers, ...this.#impersonation };
  }

  async #authenticate(options: RequestOptions): Promise<void> {
    const credential = await this.#currentCredential();
    const token = credential?.token ?? this.#currentToken();
    if (token !== undefined) {
      options.headers = { ...options.headers, Authorization: `Bearer ${token}` };
    }
    if (credential !== null && credential.certificate !== null) {
      options.cert = credential.certificate;
      options.key = credential.key ?? undefined;
    }
  }

  /**
   * Returns the plugin's credential, and runs the plugin if the credential is missing or expired.
   * Concurrent requests share one run.
   */
  async #currentCredential(): Promise<ExecCredential | null> {
    const { exec } = this.#user;
    if (!isRecord(exec)) {
      return null;
    }
    const kept = this.#credential;
    const credential = await kept;
    if (credential !== null && !hasExpired(credential)) {
      return credential;
    }
    // The credential is missing or has expired. Run the credential plugin, unless a concurrent
    // request has already started it while this one was waiting; then both share that result.
    if (this.#credential === kept) {
      const fresh = runCredentialPlugin(exec, this.#cluster);
      this.#credential = fresh;
      fresh.catch(() => {
        this.#credential = this.#credential === fresh ? null : this.#credential;
      });
    }
    return await this.#credential;
  }

  /**
   * Returns the bearer token. `tokenFile` takes precedence over `token`, and is read each time,
   * because it may be renewed.
   */
  #currentToken(): string | undefined {
    const file = textField(this.#user, "tokenFile");
    if (file !== undefined) {
      try {
        this.#token = decodeText(readFileSync(file)).trim();
      } catch (error) {
        if (this.#token === undefined) {
          throw error;
        }
      }
    }
    return this.#token;
  }
}

function hasExpired({ expiresMs }: ExecCredential): boolean {
  return expiresMs !== null && expiresMs <= Date.now();
}

/**
 * Returns the impersonation headers for a kubeconfig user.
 *
 * @throws TypeError if a header would need several values, which cannot be sent.
 */
function impersonationOf(user: JsonRecord): Readonly<Record<string, string>> {
  const extra = user["as-user-extra"] ?? {};
  const lists: readonly (readonly [string, unknown])[] = [
    ["Impersonate-Group", user["as-groups"] ?? []],
    ...Object.entries(isRecord(extra) ? extra : {}).map(
      ([name, values]) => [`Impersonate-Extra-${encodeURIComponent(name)}`, values] as const,
    ),
  ];
  const headers: Record<string, string> = {};
  for (const [header, field] of [
    ["Impersonate-User", "as"],
    ["Impersonate-Uid", "as-uid"],
  ] as const) {
    const value = textField(user, field);
    if (value !== undefined) {
      headers[header] = value;
    }
  }
  for (const [header, values] of lists) {
    if (!Array.isArray(values) || values.length > 1) {
      // Impersonating several groups, or several values of an extra field, needs a repeated header.
      // That is refused, because the HTTP client would join the values into one header.
      throw new TypeError(
        `${header === "Impersonate-Group" ? "as-groups" : "as-user-extra"} of a kubeconfig's user may have only one value, because this program cannot send several`,
      );
    }
    if (values.length === 1) {
      headers[header] = String(values[0]);
    }
  }
  return headers;
}
