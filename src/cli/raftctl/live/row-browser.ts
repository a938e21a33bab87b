import { ROWS } from "../../../gen/methods.ts";
import { AdminError, call } from "../../../operator/admin/admin-client.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { withValue } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { askedOf, explainFailure, requirePods } from "../status/node-answers.ts";
import type { RowList } from "./key-views.ts";
import type { ChosenMember } from "./member-choice.ts";

const READ_MAX_MS = 5000;
/** Port-forwards stay open until the program ends, so new ones are opened at most this often. */
const FORWARDS_KEPT_MS = 60_000;

/** Reads the rows of a custom state machine from the members' admin ports. */
export class RowBrowser {
  #context: CommandContext;
  #known: { readonly endpoints: readonly AdminEndpoint[]; readonly atMs: number } | null = null;
  #hasFailed = false;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /** @throws CliError or HostError if the rows cannot be read. */
  async read(
    request: { readonly prefix: string; readonly start: string; readonly limit: number },
    { pod, signal }: ChosenMember,
  ): Promise<Omit<RowList, "isOutdated">> {
    const endpoint = (await this.#endpoints()).find(({ name }) => name === pod);
    if (endpoint === undefined) {
      this.#hasFailed = true;
      throw new CliError(`${pod} cannot be reached yet`, EXIT_CODE.unavailable);
    }
    try {
      const page = await call(endpoint, ROWS.Browse, request, { deadlineMs: READ_MAX_MS, signal });
      return {
        member: pod,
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
      this.#hasFailed = true;
      const why = await explainFailure(error, endpoint);
      throw new CliError(`${pod}: ${why}`, EXIT_CODE.unavailable, { cause: error });
    }
  }

  /** After a failure, the members are looked up again, because they or the token may be new. */
  async #endpoints(): Promise<readonly AdminEndpoint[]> {
    const context = this.#context;
    const atMs = context.clock.now();
    const known = isInKubernetes(context) ? this.#known : null;
    if (known !== null && (!this.#hasFailed || atMs - known.atMs < FORWARDS_KEPT_MS)) {
      return known.endpoints;
    }
    const { name, endpoints } = requirePods(await askedOf(context));
    this.#context = { ...context, command: withValue(context.command, "cluster", name) };
    this.#known = { endpoints, atMs };
    this.#hasFailed = false;
    return endpoints;
  }
}
