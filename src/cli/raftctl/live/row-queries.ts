import { ROWS } from "../../../gen/methods.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { AdminError, call } from "../../../operator/admin/admin-client.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { askedOf, explainFailure, requirePods } from "../status/node-answers.ts";
import type { RowList } from "./key-views.ts";
import type { KeyQueries } from "./live-server.ts";

const PAGE_ROWS = 100;
const READ_MAX_MS = 5000;

/**
 * Returns the handler with which the dashboard reads the rows of a custom state machine from an
 * admin port. `pods` returns the members in the order in which they should be tried.
 */
export function rowQueries(given: CommandContext, pods: () => readonly string[]): KeyQueries {
  let context = given;
  let known: readonly AdminEndpoint[] = [];
  const find = async (): Promise<readonly AdminEndpoint[]> => {
    const order = pods();
    // Port-forwards stay open until the program ends, so they are opened only for new members.
    const isKnown =
      known.length > 0 && order.every((pod) => known.some(({ name }) => name === pod));
    if (!isKnown || !isInKubernetes(context)) {
      const asked = requirePods(await askedOf(context));
      context = { ...context, command: withValue(context.command, "cluster", asked.name) };
      known = asked.endpoints;
    }
    const rank = ({ name }: AdminEndpoint): number =>
      order.includes(name) ? order.indexOf(name) : order.length;
    return known.toSorted((left, right) => rank(left) - rank(right));
  };
  return async (_path, query, signal) => {
    const range = { prefix: query.get("prefix") ?? "", start: query.get("start") ?? "" };
    try {
      return { status: 200, body: await readRows(await find(), range, signal) };
    } catch (error) {
      if (error instanceof CliError || error instanceof HostError || signal.aborted) {
        // The admin token may have been rotated, so the next request reads it again.
        known = signal.aborted ? known : [];
        return {
          status: 502,
          body: { problem: error instanceof Error ? error.message : "stopped" },
        };
      }
      throw error;
    }
  };
}

/** @throws CliError if no member returns the rows. */
async function readRows(
  endpoints: readonly AdminEndpoint[],
  range: { readonly prefix: string; readonly start: string },
  signal: AbortSignal,
): Promise<RowList> {
  const problems: string[] = [];
  for (const endpoint of endpoints) {
    try {
      const request = { ...range, limit: PAGE_ROWS };
      const page = await call(endpoint, ROWS.Browse, request, { deadlineMs: READ_MAX_MS, signal });
      return {
        member: endpoint.name,
        rows: page.rows.map(({ key, value, isCut }) => ({
          key: key ?? "",
          value: value ?? "",
          isCut: isCut ?? false,
        })),
        next: page.next === "" ? null : page.next,
      };
    } catch (error) {
      if (!(error instanceof AdminError) || signal.aborted) {
        throw error;
      }
      problems.push(`${endpoint.name}: ${await explainFailure(error, endpoint)}`);
    }
  }
  throw new CliError(`no member returns the rows: ${problems.join("; ")}`, EXIT_CODE.unavailable);
}
