import { randomUUID } from "node:crypto";
import { entriesOf, groupsOf } from "../../../mirror/entries.ts";
import { fencePlanOf, mirrorPlanOf, noteOf } from "../../../mirror/plans.ts";
import { revisionAfterLoss } from "../../../mirror/requests.ts";
import { KeyspaceWriter } from "../../../mirror/keyspace-writer.ts";
import { HEARTBEAT_MS } from "../../../mirror/target-log.ts";
import { isSuspension, type KeyspaceFacts, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import type { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { WALL_CLOCK, withKeyspace } from "./target-side.ts";
import { isBeingRestored } from "../../../model/restore-gate.ts";
import { undoCommand } from "./promotion-texts.ts";

/** Runs `raftctl reopen`, which opens a closed cluster or tenant without a promotion. */
export async function reopen(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  return await withKeyspace(context, async (keyspace) => {
    const facts = await keyspace.describe();
    const name = facts.space === WHOLE_KEYSPACE ? "the cluster" : keyspace.link.side.tenant;
    const discards = command.flags.has("discard");
    if (facts.gate.state === "open") {
      throw new CliError(`${name} is not closed, so nothing was changed`, EXIT_CODE.failure);
    }
    if (isSuspension(facts.gate) && (discards || !command.flags.has("yes"))) {
      const advice =
        "remove suspend from its entry in spec.auth.tenants, or add --yes if no operator runs";
      throw new CliError(`${name} is suspended: ${advice}`, EXIT_CODE.failure);
    }
    await checkAbandoned(context, keyspace, facts);
    const keys = await keyspace.count(0);
    terminal.note(
      discards ? `WARNING: All ${keys} keys of ${name} will be deleted.` : warningOf(facts),
    );
    const plan = mirrorPlanOf(facts.gate);
    if (plan?.hasFenced === true && (noteOf(facts)?.attempt ?? 0) < facts.gate.attempt) {
      terminal.note(
        `WARNING: An interrupted promotion may have left ${plan.sourceText} fenced, and no later mirror will lift that fence. Run "${undoCommand(plan, context.invocation)}" for the source.`,
      );
    }
    if (!(await confirm(context, `Open ${name}?`))) {
      terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
    const writer = new KeyspaceWriter(facts, { port: keyspace, clock: WALL_CLOCK, signal });
    if (discards) {
      await deleteAll(context, { keyspace, facts, writer });
    }
    const isCopy = facts.gate.state === "target" && !discards;
    const revision = await writer.open({
      revision: isCopy ? revisionAfterLoss(noteOf(facts)?.position ?? facts.revision) : 0,
      // A cluster that was never written keeps its revision, so that a later copy can be exact.
      hidesHistory: isCopy || (discards && facts.revision > 1),
      plan: "",
    });
    const left = discards ? 0 : keys;
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({ keys: left, revision })
        : `${name} is open, and has ${left} keys`,
    );
    return EXIT_CODE.ok;
  });
}

async function checkAbandoned(
  { signal }: CommandContext,
  keyspace: GrpcStore,
  { gate, progress }: KeyspaceFacts,
): Promise<void> {
  if (gate.state !== "target") {
    return;
  }
  if (mirrorPlanOf(gate)?.stage.kind === "fencing") {
    throw new CliError(
      "a promotion may have fenced the source: end it with promote --cancel first",
      EXIT_CODE.failure,
    );
  }
  await pause(3 * HEARTBEAT_MS, signal);
  signal.throwIfAborted();
  if ((await keyspace.describe()).progress.step !== progress.step) {
    throw new CliError("a mirror or a restore is still at work: stop it first", EXIT_CODE.failure);
  }
}

function warningOf({ gate }: KeyspaceFacts): string {
  if (isBeingRestored(gate)) {
    return "WARNING: An interrupted restore has left a mix of old and restored keys. Repeat it, or undo it with tenant restore --cancel, unless neither is possible.";
  }
  if (isSuspension(gate)) {
    return "WARNING: The operator suspends this tenant again if spec.auth.tenants says so.";
  }
  const fence = fencePlanOf(gate);
  return fence === null
    ? "WARNING: This copy may be incomplete or outdated, and its source still accepts writes. To give the copy up, use --discard."
    : `WARNING: If the mirror ${fence.name} was promoted, both copies will accept writes, and this one lacks what was written to the other. Stop that mirror first, or it will raise the fence again.`;
}

async function deleteAll(
  context: CommandContext,
  {
    keyspace,
    facts,
    writer,
  }: { keyspace: GrpcStore; facts: KeyspaceFacts; writer: KeyspaceWriter },
): Promise<void> {
  const progress = progressNotes(context);
  const note = `discard ${randomUUID()}`;
  await writer.close({ state: "target", copiesUsers: false, plan: note });
  let deleted = 0;
  for await (const page of keyspace.pages(0)) {
    const deletions = page.map(({ key }) => ({ revision: 0, key, record: null }));
    for (const { changes, part } of entriesOf(deletions, facts.requestBytesMax)) {
      await writer.copy({ changes, part }, note);
    }
    deleted += page.length;
    progress(`deleted ${deleted} keys`);
  }
  const ended = (await keyspace.leaseIds()).map((id) => ({ id, ttl: 0, owner: 0 }));
  for (const leases of groupsOf(ended, { ...facts, sizeOf: () => 0 })) {
    await writer.copy({ leases }, note);
  }
}
