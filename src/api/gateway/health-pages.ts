import type { HttpHead } from "../../grpc/http/http-exchange.ts";
import {
  type CheckName,
  type Checks,
  type HealthAccess,
  PAGE_CHECKS,
  runChecks,
  whyUnhealthy,
} from "./health.ts";

export const TEXT_FIELDS = {
  "content-type": "text/plain; charset=utf-8",
  "x-content-type-options": "nosniff",
};

export interface Page {
  readonly head: HttpHead;
  readonly body: string;
}

export interface HealthPagesDependencies {
  readonly health: HealthAccess;
  readonly checks: Checks;
}

/** Parses an HTTP request target. An invalid target becomes `/`, which is a missing page. */
export function urlOf(target: string): URL {
  const base = "http://node";
  return new URL(URL.canParse(target, base) ? target : "/", base);
}

/**
 * Returns a function that renders the health page at this URL, or null for any other path. The
 * pages are etcd's `/health`, `/livez` and `/readyz`, which etcd serves on its client port and its
 * metrics port.
 */
export function findHealthPage(
  { pathname, searchParams }: URL,
  { health, checks }: HealthPagesDependencies,
): (() => Promise<Page>) | null {
  if (pathname === "/health") {
    return async () => await healthPage(searchParams, health);
  }
  const names = checksOf(pathname);
  return names === null ? null : async () => await checksPage(searchParams, { names, checks });
}

async function healthPage(query: URLSearchParams, health: HealthAccess): Promise<Page> {
  const excludedAlarms = query.getAll("exclude");
  const isSerializable = query.get("serializable") === "true";
  const reason = await whyUnhealthy({ excludedAlarms, isSerializable }, health);
  const body = JSON.stringify({ health: String(reason === null), reason: reason ?? "" });
  return {
    head: { status: reason === null ? 200 : 503, fields: TEXT_FIELDS },
    body: reason === null ? body : `${body}\n`,
  };
}

async function checksPage(
  query: URLSearchParams,
  { names, checks }: { readonly names: readonly CheckName[]; readonly checks: Checks },
): Promise<Page> {
  const excluded = query.getAll("exclude");
  const wanted = names.filter((name) => !excluded.includes(name));
  const { isHealthy, text } = await runChecks(wanted, checks);
  return {
    head: { status: isHealthy ? 200 : 503, fields: TEXT_FIELDS },
    body: isHealthy ? `${query.has("verbose") ? text : ""}ok\n` : `${text}\n`,
  };
}

/**
 * Returns the health checks that a path runs, or null for an unknown path. For example, `/readyz`
 * runs all readiness checks, and `/readyz/linearizable_read` runs only that check.
 */
function checksOf(pathname: string): readonly CheckName[] | null {
  for (const [page, names] of Object.entries(PAGE_CHECKS)) {
    if (pathname === page) {
      return names;
    }
    const found = names.find((name) => pathname === `${page}/${name}`);
    if (found !== undefined) {
      return [found];
    }
  }
  return null;
}
