import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { CLIENT_PORT } from "../../../operator/crd/names.ts";
import { USER_EMPTY } from "../../../state-machine/kv/auth/auth-texts.ts";
import { integerAt, listAt, textAt, valueAt } from "../../../utils/json.ts";
import { KubernetesNodes } from "../clusters/kubernetes-nodes.ts";
import type { PodProxy } from "../clusters/pod-proxy.ts";
import { forwardPort } from "../clusters/port-forward.ts";
import { withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { GrpcKeys, type MemberAccess, READ_MAX_MS } from "./grpc-keys.ts";
import {
  type DeletionSearch,
  isCompacted,
  type KeyRange,
  type KeyRow,
  type KeyRows,
  type KeyStore,
  refusalError,
} from "./key-store.ts";
import type { ChosenMember } from "./member-choice.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { closedAs } from "../../../operator/crd/closed-cluster.ts";

/**
 * Reads keys from the members' JSON API, through the pod proxy of the Kubernetes API server. It
 * uses port-forwards instead in the cases where the proxy cannot work:
 * - Members require a client certificate or check users. The cluster's Secrets have the certificate
 *   and the token for that.
 * - A network policy lists the allowed clients, which do not include the API server.
 * - Deletions are searched with a watch, which is a stream in both directions.
 */
export class KubernetesKeys implements KeyStore {
  readonly #context: CommandContext;
  readonly #proxy: PodProxy;
  readonly #resource: () => RaftCluster;
  readonly #forwarded = new GrpcKeys({ accessTo: (pod) => this.#accessTo(pod) });
  /** Each forward occupies a port of this machine, so there is only one for each pod. */
  readonly #forwards = new Map<string, Promise<string>>();
  readonly #failures = new Map<string, string>();
  #needsUser = false;

  constructor(
    context: CommandContext,
    dependencies: {
      readonly proxy: PodProxy;
      /** Returns the RaftCluster as it was last read. */
      readonly resource: () => RaftCluster;
    },
  ) {
    this.#context = context;
    this.#proxy = dependencies.proxy;
    this.#resource = dependencies.resource;
  }

  async range(request: KeyRange, member: ChosenMember): Promise<KeyRows> {
    const { spec, status } = this.#resource();
    const policy = status?.tls?.policy;
    const isSecure = policy?.client === "Require";
    const needsCertificate = isSecure && policy.clientCertificates === "Require";
    // Decide whether `raftctl ui` reads keys with the admin token. It does so whenever
    // authentication is not Off, even in the mode Allow, which still accepts anonymous clients.
    // Administrators use that mode to find the clients that do not log in yet, and `raftctl ui`
    // must not show up among them. A fenced cluster can be read only with the token.
    const needsToken =
      this.#needsUser ||
      (status?.auth?.mode ?? "Off") !== "Off" ||
      closedAs(this.#resource()) === "fenced";
    if (!needsCertificate && !needsToken && spec.networkPolicy?.clients === undefined) {
      const rows = await this.#ask(request, { ...member, isSecure });
      if (rows !== null) {
        return rows;
      }
      this.#needsUser = true;
    }
    return await this.#forwarded.range(request, member);
  }

  async findDeletions(search: DeletionSearch, member: ChosenMember): Promise<void> {
    await this.#forwarded.findDeletions(search, member);
  }

  /** The Secrets are read for each new connection, because they may have been rotated. */
  async #accessTo(podName: string): Promise<MemberAccess> {
    const command = withValue(this.#context.command, "cluster", this.#resource().metadata.name);
    const nodes = await KubernetesNodes.find({ ...this.#context, command });
    const { config, namespace } = nodes.clusters;
    const failed = (sentence: string): void => void this.#failures.set(podName, sentence);
    const forward =
      this.#forwards.get(podName) ??
      forwardPort({ namespace, podName, port: CLIENT_PORT }, { config, failed });
    this.#forwards.set(podName, forward);
    this.#failures.delete(podName);
    return {
      endpoint: await forward,
      security: await nodes.clientSecurity(),
      token: (await nodes.token()) ?? undefined,
      whyAway: () => this.#failures.get(podName) ?? null,
    };
  }

  /**
   * Reads keys from one pod through the API server's proxy. Returns null if the cluster requires
   * authentication.
   */
  async #ask(
    request: KeyRange,
    { pod, signal, isSecure }: ChosenMember & { readonly isSecure: boolean },
  ): Promise<KeyRows | null> {
    const { status, text } = await this.#proxy.send(
      { podName: pod, isSecure, port: CLIENT_PORT },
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
    const refusal = {
      code: integerAt(body, "code") ?? RPC_CODE.UNAVAILABLE,
      message: textAt(body, "message") ?? text,
    };
    if (isCompacted(refusal)) {
      return { kind: "compacted" };
    }
    if (refusal.message === USER_EMPTY.message) {
      return null;
    }
    throw refusalError(pod, refusal, request.revision);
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
