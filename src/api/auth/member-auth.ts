/**
 * Authentication for a custom state machine. It has no users and roles: the member only finds out
 * the caller's name, and the application decides what that name may do.
 */
import { CLIENT } from "../../gen/methods.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { ANONYMOUS, type Caller, CLUSTER, UNPROVEN } from "../../model/caller.ts";
import { ROOT } from "../../state-machine/kv/auth/auth-state.ts";
import type { AuthMode } from "../../state-machine/kv/commands/auth-change.ts";
import type { AdminToken } from "../admin-token.ts";
import type { AnonymousCall } from "./auth-status.ts";
import { ruleOf } from "./method-rules.ts";

/** The most hosts with anonymous callers that a member remembers, and for how long. */
const HOSTS_MAX = 16;
const HOST_KEPT_MS = 3_600_000;

/** The authentication mode of one member, which is not replicated. */
export interface ModeSetting {
  /** It is null if nobody has set a mode, in which case the member serves everybody. */
  readonly mode: AuthMode | null;
  /** Resolves once the mode is in force and survives a restart. */
  set(mode: AuthMode | null): Promise<void>;
}

/**
 * Who may make a call. `named` calls need credentials only in the mode Require. `root` calls need
 * those of root in the mode Allow too, because a snapshot would bypass the application's checks.
 * `metrics` need root, but only in the mode Require, so that Allow locks out no scraper.
 */
export type Need = "named" | "metrics" | "root";

export function needOf(service: string, method: string): Need {
  return service === CLIENT.name || ruleOf(service, method) === "user" ? "named" : "root";
}

export interface MemberAuthStatus {
  readonly mode: AuthMode | null;
  readonly lastAnonymousCall: AnonymousCall | null;
  /** The IP addresses that have recently called without valid credentials. */
  readonly anonymousHosts: readonly string[];
}

interface Dependencies {
  readonly setting: ModeSetting;
  readonly adminToken: Pick<AdminToken, "accepts">;
  readonly wallMs: () => number;
}

type Call = Pick<RpcContext, "header" | "identity" | "peer">;

/** The decision about a call. `caller` is null while authentication is off. */
export interface Admission {
  readonly caller: Caller | null;
  readonly refusal: RpcError | null;
}

const UNCHECKED: Admission = { caller: null, refusal: null };

/** Decides who may use the client port of a member that runs a custom state machine. */
export class MemberAuth {
  readonly setting: ModeSetting;
  readonly #dependencies: Dependencies;
  #last: AnonymousCall | null = null;
  /** When each host last called anonymously. The host that called longest ago comes first. */
  readonly #hosts = new Map<string, number>();

  constructor(dependencies: Dependencies) {
    this.setting = dependencies.setting;
    this.#dependencies = dependencies;
  }

  status(): MemberAuthStatus {
    const sinceMs = this.#dependencies.wallMs() - HOST_KEPT_MS;
    const anonymousHosts = [...this.#hosts].flatMap(([host, atMs]) => (atMs > sinceMs ? host : []));
    return { mode: this.setting.mode, lastAnonymousCall: this.#last, anonymousHosts };
  }

  admit(call: Call, method: string, need: Need): Admission {
    const { mode } = this.setting;
    if (mode === "Off") {
      return UNCHECKED;
    }
    const caller = this.#identify(call);
    const isNamed = caller.kind === "cluster" || caller.kind === "user";
    if (!isNamed) {
      this.#note(method, call.peer);
    }
    // Without a mode, callers are only noted, so that the owner sees whom Require would refuse.
    if (mode === null) {
      return UNCHECKED;
    }
    if (mode === "Allow" && need !== "root") {
      return { caller: isNamed ? caller : ANONYMOUS, refusal: null };
    }
    if (!isNamed) {
      return { caller, refusal: new RpcError(RPC_CODE.UNAUTHENTICATED, whyUnnamed(call)) };
    }
    if (need === "named" || caller.kind === "cluster" || caller.name === ROOT) {
      return { caller, refusal: null };
    }
    const message = `${method} needs the admin token or a certificate for ${ROOT}, found one for ${JSON.stringify(caller.name)}`;
    return { caller, refusal: new RpcError(RPC_CODE.PERMISSION_DENIED, message) };
  }

  /** As with the key-value store, a token takes precedence over a certificate. */
  #identify(call: Call): Caller {
    const token = call.header("authorization");
    if (token !== null) {
      return this.#dependencies.adminToken.accepts(token) ? CLUSTER : UNPROVEN;
    }
    const { identity } = call;
    if (identity?.kind === "member") {
      return CLUSTER;
    }
    return identity?.kind === "client" && identity.name !== null && identity.name !== ""
      ? { kind: "user", name: identity.name, revision: 0 }
      : ANONYMOUS;
  }

  #note(method: string, address: string): void {
    const atMs = this.#dependencies.wallMs();
    const last = this.#last;
    if (last?.address === address && last.method === method && atMs - last.atMs < 1000) {
      return;
    }
    this.#last = { atMs, method, address };
    const host = address.replace(/:\d+$/, "");
    this.#hosts.delete(host);
    this.#hosts.set(host, atMs);
    const [oldest] = this.#hosts.keys();
    if (this.#hosts.size > HOSTS_MAX && oldest !== undefined) {
      this.#hosts.delete(oldest);
    }
  }
}

function whyUnnamed(call: Call): string {
  if (call.header("authorization") !== null) {
    return 'the token is not this cluster\'s admin token, which is sent as "authorization: Bearer <token>"';
  }
  const { identity } = call;
  const found =
    identity?.kind === "invalid"
      ? identity.problem
      : identity?.kind === "client"
        ? "the certificate has no common name"
        : "the client has sent neither";
  return `this call needs a client certificate that the cluster trusts, or the admin token: ${found}`;
}
