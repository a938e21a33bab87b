import { toKeyspaceFacts } from "../../../api/keyspaces/keyspace-messages.ts";
import { failedCall } from "../../../etcd-client/call-failure.ts";
import type { KvClient } from "../../../etcd-client/kv-client.ts";
import { KV, SPACES } from "../../../gen/methods.ts";
import { CLOSED_KEYSPACE_HEADER, isCompleteCopy } from "../../../model/keyspaces.ts";
import { lastCompleteOf } from "../../../model/last-complete-copy.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { kvClient } from "./kv.ts";

/** Frees the disk space of old versions; revisions below the given one can no longer be read. */
export async function kvCompact(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [text] = command.arguments;
  if (text !== undefined && !/^[1-9]\d{0,14}$/.test(text)) {
    throw usage(`REVISION must be a whole number from 1, found ${JSON.stringify(text)}`);
  }
  const given = text === undefined ? null : Number(text);
  const client = await kvClient(context);
  let revision: number;
  try {
    revision = given ?? (await client.revision());
    await client.compact(revision);
  } catch (error) {
    const problem = failedCall(error)?.problem;
    if (problem?.kind !== "closed" || problem.state !== "target") {
      throw error;
    }
    revision = await compactStandby(client, given, error);
  }
  terminal.out(command.flags.has("json") ? JSON.stringify({ revision }) : String(revision));
  return EXIT_CODE.ok;
}

/**
 * Compacts a cluster that is the target of a mirror, but never a revision that may still grow, and
 * never the last complete copy, which a failover needs.
 */
async function compactStandby(
  client: KvClient,
  given: number | null,
  refusal: unknown,
): Promise<number> {
  using connection = await client.open();
  const member = connection.with(CLOSED_KEYSPACE_HEADER, "target");
  const facts = await member.call(SPACES.Describe, {}).then(toKeyspaceFacts, (error: unknown) => {
    // Only root may describe a keyspace, so a tenant is told that its own is closed.
    throw failedCall(error)?.outcome === "refused" ? refusal : error;
  });
  const complete = isCompleteCopy(facts.progress)
    ? facts.revision
    : (lastCompleteOf(facts.progress)?.revision ?? facts.revision - 1);
  if (given !== null && given > complete) {
    const message = `REVISION must be at most ${complete}, the last one that the mirror has copied in full, found ${given}`;
    throw new CliError(message, EXIT_CODE.failure);
  }
  const revision = given ?? complete;
  await member.call(KV.Compact, { revision });
  return revision;
}
