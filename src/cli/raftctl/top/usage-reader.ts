import { USAGE } from "../../../gen/methods.ts";
import type { raft } from "../../../gen/proto.js";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { isCallError } from "../../../grpc/unary-client.ts";
import { AdminError, call } from "../../../operator/admin/admin-client.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { pause } from "../../../utils/pause.ts";
import { type Asked, askedOf, explainFailure, requirePods } from "../status/node-answers.ts";
import { mergePrefixes, mergeUsers, type SortField, sortUsage } from "./merge-usage.ts";
import type { UsageView } from "./usage-view.ts";

const POLL_MS = 200;
/** A live view waits only this long for a member that hangs, so that it keeps being updated. */
const LIVE_TIMEOUT_SECONDS = 3;
/** Port-forwards stay open until the program ends, so new ones are opened at most this often. */
const FORWARDS_KEPT_MS = 60_000;

export interface UsageRequest {
  readonly seconds: number;
  /** The name or key prefix of the only tenant to show, or "" for everybody. */
  readonly tenant: string;
  readonly sort: SortField | null;
  /**
   * If this is given, the reader waits until the stored data has been counted, and reports the rows
   * that were read so far. Otherwise it takes the previous count.
   */
  readonly onCounting?: (rows: number) => void;
  readonly signal: AbortSignal;
}

/** Asks all members of the command's cluster who uses them. */
export class UsageReader {
  #context: CommandContext;
  #found: { readonly asked: Asked; readonly atMs: number } | null = null;
  /** The size of the cluster as its members have last reported it. */
  #members: number | null = null;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /** @throws CliError if no member gives its figures; HostError; the signal's abort reason. */
  async read(request: UsageRequest): Promise<UsageView> {
    const { seconds, tenant, sort, signal } = request;
    const { endpoints, advice } = await this.#find();
    const { command } = this.#context;
    const isLive = request.onCounting === undefined && !command.values.has("timeout");
    const deadlineMs = (seconds + (isLive ? LIVE_TIMEOUT_SECONDS : timeoutSeconds(command))) * 1000;
    const problems: string[] = [];
    const ask = async <Answer>(
      endpoint: AdminEndpoint,
      answer: Promise<Answer>,
    ): Promise<Answer | null> => {
      try {
        return await answer;
      } catch (error) {
        signal.throwIfAborted();
        problems.push(`${endpoint.name}: ${await problemOf(error, endpoint)}`);
        return null;
      }
    };
    const answers = await Promise.all(
      endpoints.map((one) =>
        ask(one, call(one, USAGE.MeasureActivity, { seconds, tenant }, { deadlineMs, signal })),
      ),
    );
    const activities = answers.filter((answer) => answer !== null);
    const counter = endpoints.find((_, at) => answers[at] !== null);
    if (counter === undefined) {
      const why = [...problems.toSorted(), advice].filter((sentence) => sentence !== "").join("; ");
      throw new CliError(`no member reports its usage: ${why}`, EXIT_CODE.unavailable);
    }
    this.#members = activities[0]?.members ?? null;
    const census = await ask(counter, countPrefixes(counter, request, deadlineMs));
    const users = sortUsage(mergeUsers(activities), sort);
    if (users.some(({ kind, storedBytes }) => kind === "tenant" && storedBytes === null)) {
      problems.push("the members are still counting what some tenants store");
    }
    return {
      users,
      countedSecondsAgo: census?.isCounted === true ? census.ageSeconds : null,
      prefixes: sortUsage(mergePrefixes(activities, census), sort),
      problems: problems.toSorted(),
    };
  }

  async #find(): Promise<Asked> {
    const context = this.#context;
    const atMs = context.clock.now();
    const found = this.#found;
    if (found !== null && isInKubernetes(context)) {
      const isSameSize =
        (this.#members ?? found.asked.endpoints.length) === found.asked.endpoints.length;
      if (isSameSize || atMs - found.atMs < FORWARDS_KEPT_MS) {
        return found.asked;
      }
    }
    const asked = requirePods(await askedOf(context));
    if (asked.resource !== null) {
      this.#context = { ...context, command: withValue(context.command, "cluster", asked.name) };
    }
    this.#found = { asked, atMs };
    return asked;
  }
}

async function countPrefixes(
  endpoint: AdminEndpoint,
  { tenant, onCounting, signal }: UsageRequest,
  deadlineMs: number,
): Promise<raft.v1.CountPrefixesResponse> {
  const count = (): Promise<raft.v1.CountPrefixesResponse> =>
    call(endpoint, USAGE.CountPrefixes, { tenant }, { deadlineMs, signal });
  let census = await count();
  // Even a reader that does not wait asks a second time, which is enough for a small store.
  for (let waits = census.isCounting; waits;) {
    const { rowsRead } = census;
    await pause(POLL_MS, signal);
    census = await count();
    // Without progress, the awaited count has ended, and this request has begun the next one.
    const hasEnded = !census.isCounting || (census.isCounted && census.rowsRead <= rowsRead);
    waits = !hasEnded && onCounting !== undefined;
    if (waits) {
      onCounting?.(census.rowsRead);
    }
  }
  return census;
}

/** @throws CliError if the tenant is unknown; any error that is not that of an admin call. */
async function problemOf(error: unknown, endpoint: AdminEndpoint): Promise<string> {
  if (!(error instanceof AdminError)) {
    throw error;
  }
  const { cause } = error;
  if (isCallError(cause) && cause.code === RPC_CODE.NOT_FOUND) {
    throw new CliError(`--tenant: ${cause.details}`, EXIT_CODE.failure, { cause: error });
  }
  return isCallError(cause) && cause.code === RPC_CODE.UNIMPLEMENTED
    ? "usage is reported only for the key-value store, and the members must run release 0.7.0 or later"
    : await explainFailure(error, endpoint);
}
