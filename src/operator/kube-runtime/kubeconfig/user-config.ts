import { readFileSync } from "node:fs";
import { KubeConfig } from "../client-node.ts";
import { isRecord, type JsonRecord } from "../../../utils/json.ts";

import { type ExecCredential, runCredentialPlugin } from "./exec-credential.ts";
import { textField } from "./merged-files.ts";

export interface UserConfigEntries {
  /** For messages, and the name of the context. */
  readonly context: string;
  readonly namespace: string | undefined;
  /** As in the kubeconfig, with absolute paths and a `server`. */
  readonly cluster: JsonRecord;
  readonly user: JsonRecord;
  /** From the environment, for a cluster without a proxy of its own. */
  readonly proxy: string | null;
}

type RequestOptions = Parameters<
  Parameters<KubeConfig["addAuthenticator"]>[0]["applyAuthentication"]
>[1];

/**
 * One cluster and user of a kubeconfig. client-node reads neither `tokenFile` nor the groups of an
 * impersonated user, and keeps a plugin's credential without an expiry for ever (2.0.1), so these
 * are added to each request here.
 */
export class UserConfig extends KubeConfig {
  readonly #cluster: JsonRecord;
  readonly #user: JsonRecord;
  readonly #impersonation: Readonly<Record<string, string>>;
  #credential: Promise<ExecCredential> | null = null;
  /** Used if the file cannot be read at the moment, because it is being replaced. */
  #token: string | undefined;

  /** @throws TypeError for a field of the wrong type. */
  constructor({ context, namespace, cluster, user: entry, proxy }: UserConfigEntries) {
    super();
    const server = textField(cluster, "server") ?? "";
    const isPlaintext = /^http:/i.test(server);
    // Like kubectl, which sends no credentials in plaintext. `kubectl proxy` has its own.
    const user = isPlaintext ? {} : entry;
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
          // Data goes before files; client-node does it the other way round.
          caData,
          caFile: caData === undefined ? textField(cluster, "certificate-authority") : undefined,
          tlsServerName: textField(cluster, "tls-server-name"),
          // client-node refuses plain HTTP without it.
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

  /** What the user's plugin has printed last; null without a plugin. */
  get credential(): object | null {
    return this.#credential;
  }

  /** The API server has refused this credential, so the next request gets another one. */
  renewCredential(refused: object): void {
    if (this.#credential === refused) {
      this.#credential = null;
    }
  }

  override async applySecurityAuthentication(
    context: Parameters<KubeConfig["applySecurityAuthentication"]>[0],
  ): Promise<void> {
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

  /** Runs the plugin once for all requests that wait. */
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
    // Another request may have replaced it meanwhile.
    if (this.#credential === kept) {
      const fresh = runCredentialPlugin(exec, this.#cluster);
      this.#credential = fresh;
      fresh.catch(() => {
        this.#credential = this.#credential === fresh ? null : this.#credential;
      });
    }
    return await this.#credential;
  }

  /** The file goes before the token. It is read each time, because it may be renewed. */
  #currentToken(): string | undefined {
    const file = textField(this.#user, "tokenFile");
    if (file !== undefined) {
      try {
        this.#token = readFileSync(file, "utf8").trim();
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

/** @throws TypeError for what cannot be sent. */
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
      // The HTTP client joins the values of a repeated header into one.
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
