import { Buffer } from "node:buffer";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { fromByteString, toByteString } from "../../state-machine/bytes.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { prefixOf } from "../../state-machine/kv/auth/managed-users.ts";
import { firstIndex } from "../../utils/first-index.ts";
import { addFigures, type Figures, noFigures } from "./figures.ts";

/** Only this many bytes at the start of a key are used to find its tenant and its prefix. */
export const KEY_START_BYTES = 512;
const PREFIX_BYTES_MAX = 128;
/** The most prefixes in one response. */
const LISTED_MAX = 1000;
/** The most first segments that get a sum of their own for the prefixes that are not listed. */
const RESTS_MAX = 500;
/**
 * Matches the first two segments of a key, which are the resource type for Kubernetes. The types of
 * an API group (which has a dot in its name) and the two types below `services` have a third one.
 */
const PREFIX = /^\/?(?:[^/]*\/(?:(?:services|[^/.]*\.[^/]*)\/[^/]*\/|[^/]*\/)?)?/;

/** Returns the prefix under which a key is counted. Both are as the key's tenant sees them. */
export function groupOf(key: string): string {
  return PREFIX.exec(key.slice(0, PREFIX_BYTES_MAX))?.[0] ?? "";
}

/** Maps each tenant's key prefix to its user's name, or to null if that user has been deleted. */
export function tenantUsers({ users, tenants }: AuthState): ReadonlyMap<string, string | null> {
  const names = new Map([...users].map(([name, user]) => [prefixOf(user), name]));
  return new Map([...tenants.keys()].map((prefix) => [prefix, names.get(prefix) ?? null]));
}

/**
 * Returns the key prefix of the tenant that a request names, or "" if it names none.
 *
 * @throws RpcError NOT_FOUND
 */
export function chosenPrefix(tenant: string, auth: AuthState): string {
  const prefix = tenant === "" ? "" : (auth.tenantOf(tenant) ?? auth.tenants.get(tenant))?.prefix;
  if (prefix === undefined) {
    const sentence = `no tenant has the name or key prefix ${JSON.stringify(tenant.slice(0, KEY_START_BYTES))}: "tenant list" shows them`;
    throw new RpcError(RPC_CODE.NOT_FOUND, sentence);
  }
  return prefix;
}

type Row = readonly [prefix: string, figures: Figures];

/** One row of a response. `usage.proto` describes its fields. */
export interface PrefixUsage {
  readonly tenant: string;
  readonly prefix: Uint8Array;
  readonly figures: Figures;
  readonly isRest: boolean;
}

export interface PrefixTableOptions {
  /** The table keeps at least this many prefixes, and at most twice as many. */
  readonly kept: number;
  /** Decides which prefixes are kept and listed. */
  readonly weightOf: (figures: Figures) => number;
}

/**
 * Adds up figures by key prefix in bounded memory. When the table is full, its lighter half is
 * merged into sums for shorter prefixes. Totals therefore stay exact, whatever the keys are.
 */
export class PrefixTable {
  readonly #options: PrefixTableOptions;
  readonly #users: ReadonlyMap<string, string | null>;
  readonly #tenants: readonly string[];
  /** The figures by stored prefix, which includes the tenant's own prefix. */
  #rows = new Map<string, Figures>();
  readonly #rests = new Map<string, Figures>();

  constructor(options: PrefixTableOptions, users: ReadonlyMap<string, string | null>) {
    this.#options = options;
    this.#users = users;
    this.#tenants = [...users.keys()].toSorted();
  }

  /** Returns the figures of a stored key's prefix. Add to them before calling this again. */
  of(key: Uint8Array | string): Figures {
    const start = typeof key === "string" ? key : toByteString(key.subarray(0, KEY_START_BYTES));
    const tenant = this.#tenantOf(start);
    const prefix = tenant + groupOf(start.slice(tenant.length));
    let figures = this.#rows.get(prefix);
    if (figures === undefined) {
      if (this.#rows.size >= 2 * this.#options.kept) {
        this.#shrink();
      }
      figures = noFigures();
      // The prefix is copied, because a slice of a string keeps the whole key in memory.
      this.#rows.set(Buffer.from(prefix, "latin1").toString("latin1"), figures);
    }
    return figures;
  }

  /** Lists the heaviest prefixes of one tenant, or of all keys for "", and sums of the rest. */
  list(tenantPrefix: string): PrefixUsage[] {
    const isChosen = ([prefix]: Row): boolean => prefix.startsWith(tenantPrefix);
    const rows = this.#sorted(this.#rows).filter(isChosen);
    const rests = new Map<string, Figures>();
    this.#merge([...this.#sorted(this.#rests).filter(isChosen), ...rows.splice(LISTED_MAX)], rests);
    const usageOf = ([stored, figures]: Row, isRest: boolean): PrefixUsage => {
      const own = this.#tenantOf(stored);
      const prefix = fromByteString(stored.slice(own.length));
      return { tenant: this.#users.get(own) ?? own, prefix, figures, isRest };
    };
    return [
      ...rows.map((row) => usageOf(row, false)),
      ...[...rests].map((row) => usageOf(row, true)),
    ];
  }

  #sorted(rows: Iterable<Row>): Row[] {
    const { weightOf } = this.#options;
    return [...rows].toSorted((one, other) => weightOf(other[1]) - weightOf(one[1]));
  }

  #shrink(): void {
    const rows = this.#sorted(this.#rows);
    this.#merge(rows.splice(this.#options.kept), this.#rests);
    this.#rows = new Map(rows);
  }

  /** Adds rows to the sum for their first segment, or for their tenant beyond `RESTS_MAX`. */
  #merge(rows: readonly Row[], rests: Map<string, Figures>): void {
    for (const [prefix, figures] of rows) {
      const tenant = this.#tenantOf(prefix);
      const parent = prefix.slice(
        0,
        Math.max(tenant.length, prefix.indexOf("/", tenant.length + 1) + 1),
      );
      const name = rests.size < RESTS_MAX || rests.has(parent) ? parent : tenant;
      const rest = rests.get(name) ?? noFigures();
      addFigures(rest, figures);
      rests.set(name, rest);
    }
  }

  #tenantOf(key: string): string {
    const before = this.#tenants[firstIndex(this.#tenants, (prefix) => prefix > key) - 1];
    return before !== undefined && key.startsWith(before) ? before : "";
  }
}
