import { randomUUID } from "node:crypto";
import { fencePlanOf, mirrorPlanOf, noteOf } from "../../../mirror/plans.ts";
import { discardKeys, endReason } from "../../../mirror/reopening.ts";
import { HEARTBEAT_MS } from "../../../mirror/target-log.ts";
import { type ClosedReason, closureOf, isOwnersReason } from "../../../model/closure.ts";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { closureText } from "../connect/closure-text.ts";
import { CliError } from "../shell/cli-error.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { Refusal } from "../shell/refusal.ts";
import { pause } from "../../../utils/pause.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import type { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { WALL_CLOCK, withKeyspace } from "./target-side.ts";
import { undoCommand } from "./promotion-texts.ts";

const UNFINISHED = {
  incomplete:
    "an interrupted restore has left a mix of old and restored keys. Repeat it, or undo it with tenant restore --cancel",
  copying:
    "this copy may be incomplete or outdated, and its source may still accept writes. Open it with promote, or give it up with --discard",
} as const;
const AFTER_LOSS =
  "The revision is raised and all leases end, so that clients read everything again. If no client has used another copy, you can avoid that with --keep-revision.";

/** Runs `raftctl reopen`, which opens a closed cluster or tenant without a promotion. */
export async function reopen(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  return await withKeyspace(context, async (keyspace) => {
    const facts = await keyspace.describe();
    const name = facts.space === WHOLE_KEYSPACE ? "the cluster" : keyspace.link.side.tenant;
    const discards = command.flags.has("discard");
    const keepsRevision = command.flags.has("keep-revision");
    const [reason, ...others] = closureOf(facts.gate).reasons;
    if (reason === undefined) {
      throw new CliError(`${name} is not closed, so nothing was changed`, EXIT_CODE.failure);
    }
    if (reason === "suspended" && (discards || !command.flags.has("yes"))) {
      const advice = `remove suspend from its entry in spec.auth.tenants${discards ? " first" : ", or add --yes if no operator runs"}`;
      throw new CliError(`${name} is suspended: ${advice}`, EXIT_CODE.failure);
    }
    await checkAbandoned(context, keyspace, facts);
    const isCopy = reason === "copying" || reason === "incomplete";
    if (isCopy && !discards && !command.flags.has("accept-data-loss")) {
      throw new Refusal(context, UNFINISHED[reason], { options: { "accept-data-loss": true } });
    }
    const keys = await keyspace.count(0);
    terminal.note(
      discards ? `WARNING: All ${keys} keys of ${name} will be deleted.` : warningOf(reason, facts),
    );
    if (discards && fencePlanOf(facts.gate) !== null) {
      terminal.note(warningOf("fenced", facts));
    }
    const plan = mirrorPlanOf(facts.gate);
    if (plan?.hasFenced === true && (noteOf(facts)?.attempt ?? 0) < facts.gate.attempt) {
      terminal.note(
        `WARNING: An interrupted promotion may have left ${plan.sourceText} fenced, and no later mirror will lift that fence. Run "${undoCommand(plan, context.invocation)}" for the source.`,
      );
    }
    if (!discards && !keepsRevision && !isOwnersReason(reason)) {
      terminal.note(AFTER_LOSS);
    }
    const question =
      discards || others.length === 0 ? `Open ${name}?` : `End the reason "${reason}" for ${name}?`;
    if (!(await confirm(context, question))) {
      terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
    const writing = { port: keyspace, clock: WALL_CLOCK, signal };
    const progress = progressNotes(context);
    const deleted = (count: number): void => progress(`deleted ${count} keys`);
    const { revision, reasons } = await (discards
      ? discardKeys(facts, { id: randomUUID(), deleted }, writing)
      : endReason(facts, { reason, keepsRevision }, writing));
    const left = discards ? 0 : keys;
    const isOpen = reasons.length === 0;
    const sentence = isOpen
      ? `${name} is open, and has ${left} keys`
      : `${discards ? "the keys are deleted" : `the reason "${reason}" has ended`}, but ${closureText(reasons, name, context.invocation)}`;
    const result = { keys: left, revision, ...(isOpen ? {} : { closedReasons: reasons }) };
    terminal.out(command.flags.has("json") ? JSON.stringify(result) : sentence);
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

function warningOf(reason: ClosedReason, { gate }: KeyspaceFacts): string {
  if (reason === "foreign") {
    return "WARNING: The keys may be those of another tenant with this name, from a former namespace or a restore, and the present tenant will be able to read them. If they are another team's, and you have not replaced them since, delete them with --discard, and review this name's entry in spec.auth.tenants.";
  }
  if (reason === "incomplete" || reason === "copying") {
    return "WARNING: The clients may get keys that never existed together.";
  }
  if (reason === "suspended") {
    return "WARNING: The operator suspends this tenant again if spec.auth.tenants says so.";
  }
  const fence = fencePlanOf(gate);
  return fence === null
    ? "WARNING: If the clients have moved to another copy, this one lacks what they have written there."
    : `WARNING: If the mirror ${fence.name} was promoted, both copies will accept writes, and this one lacks what was written to the other. Stop that mirror first, or it will raise the fence again.`;
}
