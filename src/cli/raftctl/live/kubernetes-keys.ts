import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { CLIENT_PORT } from "../../../operator/crd/names.ts";
import { USER_EMPTY } from "../../../state-machine/kv/auth/auth-texts.ts";
import { integerAt, listAt, textAt, valueAt } from "../../../utils/json.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { KubernetesNodes } from "../clusters/kubernetes-nodes.ts";
import { KvClient, type KvClientOptions } from "../../../etcd-client/kv-client.ts";
import {
  isCompacted,
  type KeyRange,
  type KeyRow,
  type KeyRows,
  type KeyStore,
  rangeOf,
} from "./key-store.ts";
import type { PodProxy } from "../clusters/pod-proxy.ts";
import { withValue } from "../shell/command-line.ts";

const READ_MAX_MS = 10_000;

type Clients = Pick<KvClientOptions, "endpoints" | "security" | "token">;

/**
 * Reads keys from the members' JSON API, through the pod proxy of the Kubernetes API server. It
 * uses port-forwards instead in the cases where the proxy cannot work:
 * - Members require a client certificate or check users. The cluster's Secrets have the certificate
 *   and the token for that.
 * - A network policy lists the allowed clients, which do not include the API server.
 */
export class KubernetesKeys implements KeyStore {
  readonly #context: CommandContext;
  readonly #proxy: PodProxy;
  readonly #find: (signal: AbortSignal) => Promise<RaftCluster>;
  #clients: Promise<Clients> | null = null;
  #needsUser = false;

  constructor(
    context: CommandContext,
    dependencies: {
      readonly proxy: PodProxy;
      readonly find: (signal: AbortSignal) => Promise<RaftCluster>;
    },
  ) {
    this.#context = context;
    this.#proxy = dependencies.proxy;
    this.#find = dependencies.find;
  }

  async range(request: KeyRange, signal: AbortSignal): Promise<KeyRows> {
    const { metadata, spec, status } = await this.#find(signal);
    const policy = status?.tls?.policy;
    const isSecure = policy?.client === "Require";
    const needsCertificate = isSecure && policy.clientCertificates === "Require";
    // Decide whether `raftctl ui` reads keys with the admin token. It does so whenever
    // authentication is not Off, even in the mode Allow, which still accepts anonymous clients.
    // Administrators use that mode to find the clients that do not log in yet, and `raftctl ui`
    // must not show up among them.
    const hasUsers = this.#needsUser || (status?.auth?.mode ?? "Off") !== "Off";
    if (needsCertificate || hasUsers || spec.networkPolicy?.clients !== undefined) {
      return await this.#readForwarded(metadata.name, request, signal);
    }
    const members = (status?.members ?? []).toSorted(
      (left, right) => Number(right.ready) - Number(left.ready),
    );
    let failure: unknown = new CliError(
      `RaftCluster ${metadata.name} has no members yet`,
      EXIT_CODE.unavailable,
    );
    for (const { podName } of members) {
      try {
        const rows = await this.#ask({ podName, isSecure }, request, signal);
        if (rows === null) {
          this.#needsUser = true;
          return await this.#readForwarded(metadata.name, request, signal);
        }
        return rows;
      } catch (error) {
        if (!(error instanceof HostError && error.code === "UNAVAILABLE")) {
          throw error;
        }
        failure = error;
      }
    }
    throw failure;
  }

  async #readForwarded(name: string, request: KeyRange, signal: AbortSignal): Promise<KeyRows> {
    const clients = await this.#forwards(name);
    return await rangeOf(new KvClient({ ...clients, timeoutMs: READ_MAX_MS, signal }), request);
  }

  /**
   * Returns the endpoints and credentials for reading from the members through port-forwards. The
   * port-forwards are opened once and reused, because each one occupies a port of this machine.
   */
  async #forwards(name: string): Promise<Clients> {
    const command = withValue(this.#context.command, "cluster", name);
    this.#clients ??= KubernetesNodes.find({ ...this.#context, command }).then(async (nodes) => ({
      ...(await nodes.clients()),
      token: (await nodes.token()) ?? undefined,
    }));
    try {
      return await this.#clients;
    } catch (error) {
      this.#clients = null;
      throw error;
    }
  }

  /**
   * Reads keys from one pod through the API server's proxy. Returns null if the cluster requires
   * authentication.
   */
  async #ask(
    pod: { readonly podName: string; readonly isSecure: boolean },
    request: KeyRange,
    signal: AbortSignal,
  ): Promise<KeyRows | null> {
    const { podName } = pod;
    const { status, text } = await this.#proxy.send(
      { ...pod, port: CLIENT_PORT },
      { path: "/v3/kv/range", body: JSON.stringify(toJson(request)), timeoutMs: READ_MAX_MS },
      signal,
    );
    const body = parsed(text);
    if (status === 200) {
      return {
        kind: "rows",
        revision: Number(textAt(body, "header", "revision") ?? 0),
        rows: listAt(body, "kvs").map(rowOf),
        more: valueAt(body, "more") === true,
      };
    }
    const message = textAt(body, "message") ?? text;
    if (isCompacted(integerAt(body, "code") ?? 0, message)) {
      return { kind: "compacted" };
    }
    if (message === USER_EMPTY.message) {
      return null;
    }
    if (status === 503 || status === 504) {
      const detail = { code: "UNAVAILABLE", retryAfterMs: null } as const;
      throw new HostError(`${podName}: ${message}`, detail);
    }
    throw new CliError(`${podName}: ${message}`, EXIT_CODE.failure);
  }
}

function toJson({ key, rangeEnd, revision, limit, keysOnly, serializable }: KeyRange): object {
  return {
    key: base64(key),
    ...(rangeEnd === undefined ? {} : { range_end: base64(rangeEnd) }),
    revision: String(revision),
    limit: String(limit),
    keys_only: keysOnly,
    serializable,
  };
}

function rowOf(row: unknown): KeyRow {
  const numberAt = (name: string): number => Number(textAt(row, name) ?? 0);
  return {
    key: Buffer.from(textAt(row, "key") ?? "", "base64"),
    value: Buffer.from(textAt(row, "value") ?? "", "base64"),
    createRevision: numberAt("create_revision"),
    modRevision: numberAt("mod_revision"),
    version: numberAt("version"),
    lease: textAt(row, "lease") ?? "0",
  };
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("base64");
}

/** Parses a response body. Returns null if it is not JSON, such as the error page of a proxy. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
