import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import {
  mirrorPlanOf,
  noteOf,
  type Outcome,
  type Promoted,
  type PromotionRequest,
} from "../../../mirror/plans.ts";
import { hasReason, Overtaken } from "../../../mirror/problems.ts";
import {
  cancelPromotion,
  type FoundMirror,
  promoteWithoutSource,
  requestPromotion,
  stateWithoutSource,
} from "../../../mirror/requests.ts";
import type { KeyspaceWriterDependencies } from "../../../mirror/keyspace-writer.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import type { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { withNamedTarget } from "./named-mirror.ts";
import { lossOf, nextStepOf, previewOf, promotedBefore, undoCommand } from "./promotion-texts.ts";
import { WALL_CLOCK, withKeyspace } from "./target-side.ts";

/** Writes are paused until the user switches the clients, so the outcome is polled often. */
const POLL_MS = 25;
/** A mirror that reaches its source catches up and says so several times within this time. */
const SOURCE_ALIVE_MS = 3000;

const EXCLUSIVE = [
  ["clients-stopped", "source-is-gone"],
  ["cancel", "clients-stopped"],
  ["cancel", "source-is-gone"],
  ["cancel", "dry-run"],
] as const;

/** Runs `raftctl promote`, which makes a mirror's target the copy that serves the clients. */
export async function promote(given: CommandContext): Promise<ExitCode> {
  for (const [one, other] of EXCLUSIVE) {
    if (given.command.flags.has(one) && given.command.flags.has(other)) {
      throw usage(`--${one} and --${other} cannot be used together`);
    }
  }
  const context = await withNamedTarget(given);
  return await withKeyspace(context, (keyspace) => new PromoteCommand(context, keyspace).run());
}

class PromoteCommand {
  readonly #context: CommandContext;
  readonly #writing: KeyspaceWriterDependencies;

  constructor(context: CommandContext, keyspace: GrpcStore) {
    this.#context = context;
    this.#writing = { port: keyspace, clock: WALL_CLOCK, signal: keyspace.link.signal };
  }

  async run(): Promise<ExitCode> {
    const { flags } = this.#context.command;
    const found = await this.#find();
    if (flags.has("cancel")) {
      return await this.#cancel();
    }
    if (found.plan.stage.kind === "promoted") {
      return this.#report(found, "promoted", promotedBefore(found.plan.stage));
    }
    return await (flags.has("source-is-gone") ? this.#withoutSource(found) : this.#planned(found));
  }

  async #find(): Promise<FoundMirror> {
    const [name] = this.#context.command.arguments;
    const facts = await this.#writing.port.describe();
    const plan = mirrorPlanOf(facts.gate);
    if (plan === null) {
      const keyspace = facts.space === "" ? "this cluster as a whole" : "this tenant";
      throw new CliError(
        `no mirror is copying to ${keyspace}: check the target, and the mirror's status`,
        EXIT_CODE.unavailable,
      );
    }
    if (name !== undefined && name !== plan.name) {
      throw new CliError(
        `the target belongs to the mirror ${plan.name}, not to ${name}`,
        EXIT_CODE.failure,
      );
    }
    const id = this.#context.command.values.get("id");
    if (plan.stage.kind === "promoted" && id !== undefined && id !== plan.guardId) {
      throw new CliError(
        "the target has the data of an earlier mirror with this name, which may be outdated: check the status of this RaftMirror",
        EXIT_CODE.failure,
      );
    }
    return { facts, plan };
  }

  async #planned(found: FoundMirror): Promise<ExitCode> {
    const { command, invocation, signal } = this.#context;
    const isFenced = !command.flags.has("clients-stopped");
    const isDryRun = command.flags.has("dry-run");
    const reason = whyNotRequest(found, isFenced);
    if (reason !== null) {
      return this.#report(found, "refused", reason);
    }
    if (!(await this.#agrees(previewOf(found, { isFenced, invocation })))) {
      return this.#report(found, "refused", "nothing was changed");
    }
    signal.throwIfAborted();
    const id = randomUUID();
    const mode = isFenced ? "planned" : "clientsStopped";
    try {
      return await this.#follow(found, { id, mode, isDryRun, atMs: Date.now() });
    } catch (error) {
      throw hasReason(error, "TargetUnreachable")
        ? new CliError(
            `${error.message}\nthe promotion may still go ahead. Once the target responds, run this command again to see the outcome, or with --cancel`,
            EXIT_CODE.temporary,
          )
        : error;
    }
  }

  /** Sends the request and waits for its outcome. It is taken back if nobody waits any longer. */
  async #follow(found: FoundMirror, request: PromotionRequest): Promise<ExitCode> {
    const { signal, command } = this.#context;
    const isPending = ({ plan }: FoundMirror): boolean =>
      "request" in plan.stage && plan.stage.request.id === request.id;
    try {
      await requestPromotion(found, request, this.#writing);
    } catch (error) {
      // If the response was lost, the mirror may have taken up the request before it was repeated.
      const now = error instanceof Overtaken ? await this.#find() : null;
      if (now === null || !(isPending(now) || now.plan.stage.kind === "promoted")) {
        throw error;
      }
    }
    const ended = await this.#await((now) => !isPending(now), signal);
    const last = ended ?? (await this.#takeBack());
    const { stage } = last.plan;
    if (stage.kind === "promoted") {
      return this.#promoted(last);
    }
    if (ended === null && !signal.aborted) {
      throw new CliError(
        `the mirror has done nothing for ${timeoutSeconds(command)} seconds, so the request was taken back: check the mirror's status${this.#fenceCaution(last)}`,
        EXIT_CODE.unavailable,
      );
    }
    await this.#awaitLift(last);
    const outcome: Outcome | null =
      stage.kind === "mirroring" && stage.outcome?.requestId === request.id ? stage.outcome : null;
    const message = outcome?.message ?? "another request has replaced this one";
    const code = this.#report(last, outcome?.isSuccess === true ? "checked" : "refused", message);
    return signal.aborted ? EXIT_CODE.interrupted : code;
  }

  async #cancel(): Promise<ExitCode> {
    const last = await this.#takeBack();
    if (last.plan.stage.kind === "promoted") {
      throw new CliError(
        "it is too late to cancel, because the target is open and may have been written",
        EXIT_CODE.failure,
      );
    }
    await this.#awaitLift(last);
    const message = "no promotion is in progress, and this mirror does not fence the source";
    return this.#report(last, "cancelled", message);
  }

  /** Returns the mirror once it has no request, because that was cancelled or has ended. */
  async #takeBack(): Promise<FoundMirror> {
    for (;;) {
      const found = await this.#find();
      if (!("request" in found.plan.stage)) {
        return found;
      }
      await unlessOvertaken(cancelPromotion(found, this.#writing));
    }
  }

  async #awaitLift(last: FoundMirror): Promise<void> {
    const isLifted = ({ facts }: FoundMirror): boolean =>
      (noteOf(facts)?.attempt ?? 0) >= last.facts.gate.attempt;
    if (last.plan.hasFenced && (await this.#await(isLifted, this.#writing.signal)) === null) {
      throw new CliError(
        `the promotion is cancelled, and the target stays closed${this.#fenceCaution(last)}`,
        EXIT_CODE.unavailable,
      );
    }
  }

  #fenceCaution({ plan }: FoundMirror): string {
    const undo = undoCommand(plan, this.#context.invocation);
    return plan.hasFenced
      ? `\nthe source may still be fenced. The mirror lifts the fence when it works again, or you can run "${undo}" for the source`
      : "";
  }

  /** Waits as long as the mirror is at work. Returns null once it is not, or `stop` is aborted. */
  async #await(
    isReached: (found: FoundMirror) => boolean,
    stop: AbortSignal,
  ): Promise<FoundMirror | null> {
    const { clock, command } = this.#context;
    const progress = progressNotes(this.#context);
    let [step, movedMs] = [-1, clock.now()];
    while (!stop.aborted && clock.now() - movedMs < timeoutSeconds(command) * 1000) {
      const found = await this.#find();
      if (isReached(found)) {
        return found;
      }
      if (found.facts.progress.step !== step) {
        [step, movedMs] = [found.facts.progress.step, clock.now()];
      }
      const note = noteOf(found.facts);
      const isSilent = note === null || clock.now() - movedMs > SOURCE_ALIVE_MS;
      progress(isSilent ? "waiting for the mirror" : `${note.phase}: ${note.detail}`);
      await pause(POLL_MS, stop);
    }
    return null;
  }

  async #withoutSource(first: FoundMirror): Promise<ExitCode> {
    const { command, signal, invocation } = this.#context;
    await pause(SOURCE_ALIVE_MS, signal);
    signal.throwIfAborted();
    const found = await this.#find();
    const stage = stateWithoutSource(found);
    if (stage === null) {
      const message = `the copy is incomplete, so the source never had this state. Restore a backup instead, or open the copy as it is with "${invocation} reopen"`;
      return this.#report(found, "refused", message);
    }
    // The mirror may store its last success a moment after the source has disappeared.
    if (stage.caughtUpAtMs !== noteOf(first.facts)?.caughtUpAtMs && (await this.#isAlive(stage))) {
      const message = "the mirror still reaches the source, so promote it without --source-is-gone";
      return this.#report(found, "refused", message);
    }
    if (noteOf(found.facts)?.run !== noteOf(first.facts)?.run) {
      this.#context.terminal.note(
        "WARNING: The mirror has just connected to the source, so the source is not gone. Read the mirror's status to see why it does not catch up.",
      );
    }
    if (!(await this.#agrees(lossOf(found.plan, stage, Date.now())))) {
      return this.#report(found, "refused", "nothing was changed");
    }
    if (command.flags.has("dry-run")) {
      return this.#report(found, "checked", "the copy is complete, and can be promoted");
    }
    // The mirror may go on writing its note, which outdates the entry but not the user's answer.
    for (;;) {
      const latest = await this.#find();
      if (!isDeepStrictEqual(stateWithoutSource(latest), stage)) {
        return this.#promoted(latest);
      }
      await unlessOvertaken(promoteWithoutSource(latest, stage, this.#writing));
    }
  }

  async #isAlive({ caughtUpAtMs }: Promoted): Promise<boolean> {
    const { signal } = this.#context;
    await pause(SOURCE_ALIVE_MS, signal);
    signal.throwIfAborted();
    return noteOf((await this.#find()).facts)?.caughtUpAtMs !== caughtUpAtMs;
  }

  async #agrees(lines: readonly string[]): Promise<boolean> {
    const { terminal, command } = this.#context;
    for (const line of lines) {
      terminal.note(line);
    }
    return command.flags.has("dry-run") || (await confirm(this.#context, "Promote the mirror?"));
  }

  #promoted(found: FoundMirror): ExitCode {
    const { plan } = found;
    if (plan.stage.kind !== "promoted") {
      throw new Overtaken();
    }
    return this.#report(found, "promoted", nextStepOf(plan, plan.stage));
  }

  #report(
    { plan, facts }: FoundMirror,
    outcome: "promoted" | "checked" | "cancelled" | "refused",
    message: string,
  ): ExitCode {
    const { terminal, command } = this.#context;
    const promoted = plan.stage.kind === "promoted" ? plan.stage : null;
    const { position = null, caughtUpAtMs = null } = promoted ?? noteOf(facts) ?? {};
    const result = {
      outcome,
      message,
      position,
      revision: facts.revision,
      fencedMs: promoted?.fencedMs ?? null,
      caughtUpAt: caughtUpAtMs === null ? null : new Date(caughtUpAtMs).toISOString(),
    };
    const sentence = outcome === "refused" ? `not promoted: ${message}` : message;
    terminal.out(command.flags.has("json") ? JSON.stringify(result) : sentence);
    return outcome === "refused" ? EXIT_CODE.failure : EXIT_CODE.ok;
  }
}

function whyNotRequest({ plan, facts }: FoundMirror, isFenced: boolean): string | null {
  const note = noteOf(facts);
  if ("request" in plan.stage) {
    return "another promotion or dry run is in progress. Wait for it, or end it with --cancel";
  }
  if (note === null || note.position === null || note.phase === "Copying") {
    return "the mirror has not finished copying. Wait for the phase Following";
  }
  return isFenced && plan.whyNotFence !== null
    ? `the source cannot be fenced, because ${plan.whyNotFence}. Stop its clients, and use --clients-stopped`
    : null;
}

/** Waits for a write after which the caller reads the mirror again, whether or not it applied. */
async function unlessOvertaken(writing: Promise<void>): Promise<void> {
  try {
    await writing;
  } catch (error) {
    if (!(error instanceof Overtaken)) {
      throw error;
    }
  }
}
