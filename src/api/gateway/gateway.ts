import type { Registry } from "prom-client";
import { isLimited, type Party } from "../../fairness/party.ts";
import type { HttpExchange, HttpService } from "../../grpc/http/http-exchange.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Identity } from "../../tls/policy.ts";
import { whyNotCall, type TokenHolder } from "../auth/callers.ts";
import { ETCD_3_7 } from "../etcd-version.ts";
import type { ServiceEnvironment } from "../service-environment.ts";
import { isShared } from "../tenants/work-share.ts";
import { UNPROVEN } from "../../model/caller.ts";
import type { AuditLog } from "../tracing/audit-log.ts";
import { callerFields } from "../tracing/log-fields.ts";
import type * as DefinitionCalls from "./definition-calls.ts";
import { type HealthAccess, clientChecks } from "./health.ts";
import { TEXT_FIELDS, findHealthPage, urlOf } from "./health-pages.ts";
import { answerError } from "./json-errors.ts";
import type { JsonCalls } from "./json-calls.ts";
import { whyNotOwnPage } from "./page-guard.ts";
import { METHOD_PATHS } from "./routes.ts";

/** Matches the paths of the JSON API, which etcd serves under both `/v3/` and `/v3beta/`. */
const API_PATH = /^\/v3(?:beta)?\/(.*)$/;
/** Matches the paths at which a definition is called. */
const DEFINITION_PATH = /^\/(commands|queries|watch)\/(.*)$/;

export interface GatewayDependencies {
  readonly host: HealthAccess &
    TokenHolder &
    Pick<ServiceEnvironment, "fairness" | "meters" | "memberAuth" | "isKv">;
  readonly registry: Registry;
  readonly audit: Pick<AuditLog, "recordRepeatable">;
  /** Whether a host name is one of this cluster's. */
  readonly isOwnName: (name: string) => boolean;
}

/**
 * Creates the HTTP service of the client port. Like etcd's, it serves the API as JSON, the health
 * pages, the version and the metrics. It also serves the commands and queries of a definition.
 */
export function createGateway(dependencies: GatewayDependencies): HttpService {
  const { host, isOwnName } = dependencies;
  // The JSON conversion is loaded lazily, because it costs time and memory and few clients use it.
  let jsonCalls: Promise<JsonCalls> | null = null;
  let definitionCalls: Promise<typeof DefinitionCalls> | null = null;
  const loadJsonCalls = async (): Promise<JsonCalls> => {
    const module = await import("./json-calls.ts");
    return new module.JsonCalls({
      fairness: host.fairness,
      partyOf: (metadata, identity) => sharingParty(metadata, identity, host),
    });
  };
  return async (exchange, calls) => {
    const url = urlOf(exchange.target);
    const refusal = calls.refusal ?? whyNotOwnPage(exchange, isOwnName);
    const [, route, name = ""] = (host.isKv ? null : DEFINITION_PATH.exec(url.pathname)) ?? [];
    if (route === "commands" || route === "queries" || route === "watch") {
      definitionCalls ??= import("./definition-calls.ts");
      const { serveDefinition } = await definitionCalls;
      const { clock } = host.fairness;
      await serveDefinition({ exchange, calls, route, name, refusal }, { access: host, clock });
      return;
    }
    if (refusal !== null) {
      answerError(exchange, refusal);
      return;
    }
    if (exchange.method === "OPTIONS") {
      exchange.answer({ status: 200, fields: { allow: "GET, POST, OPTIONS" } }, "");
      return;
    }
    const [, api = null] = API_PATH.exec(url.pathname) ?? [];
    if (api === null) {
      await answerPage(exchange, { url, identity: calls.identity }, dependencies);
      return;
    }
    const path = METHOD_PATHS.get(api);
    if (path === undefined) {
      answerError(exchange, new RpcError(RPC_CODE.NOT_FOUND, "Not Found"));
    } else if (exchange.method === "POST") {
      jsonCalls ??= loadJsonCalls();
      await (await jsonCalls).serve(exchange, calls, path);
    } else {
      answerError(exchange, new RpcError(RPC_CODE.UNIMPLEMENTED, "Method Not Allowed"));
    }
  };
}

/** Returns the party with these credentials, or null if it need not leave time for others. */
function sharingParty(
  metadata: Readonly<Record<string, string>>,
  identity: Identity | null,
  host: GatewayDependencies["host"],
): Party | null {
  const auth = host.running().kv?.auth.state;
  if (auth === undefined || auth.mode === "Off" || !isShared(auth)) {
    return null;
  }
  const call = { header: (name: string) => metadata[name] ?? null, identity };
  const party = host.meters.partyOf(host.callers.identify(call, auth));
  return party !== null && isLimited(party) ? party : null;
}

async function answerPage(
  exchange: HttpExchange,
  { url, identity }: { readonly url: URL; readonly identity: Identity | null },
  { host, audit, registry }: Omit<GatewayDependencies, "isOwnName">,
): Promise<void> {
  const { pathname } = url;
  const healthPage = findHealthPage(url, { health: host, checks: clientChecks(host) });
  if (healthPage === null && !["/version", "/metrics"].includes(pathname)) {
    exchange.answer({ status: 404, fields: TEXT_FIELDS }, "404 page not found\n");
  } else if (exchange.method !== "GET") {
    const fields = { ...TEXT_FIELDS, allow: "GET" };
    exchange.answer({ status: 405, fields }, "Method Not Allowed\n");
  } else if (healthPage !== null) {
    const { head, body } = await healthPage();
    exchange.answer(head, body);
  } else if (pathname === "/version") {
    const { server, storage } = ETCD_3_7;
    exchange.answer(
      { status: 200, fields: { "content-type": "application/json" } },
      JSON.stringify({ etcdserver: server, etcdcluster: storage, storage }),
    );
  } else {
    const refusal = whyNotServeMetrics(exchange, identity, host);
    if (refusal?.code === RPC_CODE.UNAUTHENTICATED) {
      const who = callerFields({ caller: UNPROVEN, identity, peer: exchange.peerName });
      audit.recordRepeatable("loginFailed", {
        method: pathname,
        ...who,
        outcome: "UNAUTHENTICATED",
      });
    }
    if (refusal !== null) {
      answerError(exchange, refusal);
      return;
    }
    const fields = { "content-type": registry.contentType };
    exchange.answer({ status: 200, fields }, await registry.metrics());
  }
}

/**
 * Returns why a client may not read `/metrics`, or null if it may. Metrics reveal what other users
 * do, so they need root unless authentication is off.
 */
function whyNotServeMetrics(
  exchange: Pick<HttpExchange, "header" | "peerName">,
  identity: Identity | null,
  holder: GatewayDependencies["host"],
): RpcError | null {
  const call = {
    header: (name: string) => exchange.header(name),
    identity,
    peer: exchange.peerName,
  };
  if (holder.memberAuth !== undefined) {
    return holder.memberAuth.admit(call, "/metrics", "metrics").refusal;
  }
  const auth = holder.running().kv?.auth.state;
  if (auth === undefined || auth.mode === "Off") {
    return null;
  }
  const caller = holder.callers.identify(call, auth);
  if (caller.kind === "anonymous") {
    holder.anonymousCalls.note("/metrics", exchange.peerName);
  }
  const refusal = whyNotCall("root", caller, auth);
  // The mode Allow serves anonymous scrapers, so a certificate must not make a scraper worse off.
  return refusal !== null && identity !== null && auth.mode === "Allow"
    ? whyNotServeMetrics(exchange, null, holder)
    : refusal;
}
