import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import { unless } from "../../../etcd-client/call-failure.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { closureOf } from "../../../model/closure.ts";
import {
  mirrorPlanOf,
  noteOf,
  type Outcome,
  type PromotionRequest,
} from "../../../mirror/plans.ts";
import {
  type Failover,
  failOver,
  failoverOf,
  tenantsWithOlderKeys,
} from "../../../mirror/failover.ts";
import { FileSpool } from "../../../mirror/file-spool.ts";
import { BEHIND_PROXY } from "../../../mirror/fences.ts";
import { hasReason, Overtaken } from "../../../mirror/problems.ts";
import {
  cancelPromotion,
  confirmIfAsked,
  type FoundMirror,
  isPaused,
  pauseMirror,
  requestPromotion,
} from "../../../mirror/requests.ts";
import type { KeyspaceWriterDependencies } from "../../../mirror/keyspace-writer.ts";
import { forked } from "../../../mirror/forks.ts";
import { isWeakerTarget, stricterSettings } from "../../../mirror/stricter-target.ts";
import { tenantGatesIn } from "../../../mirror/tenant-gates.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import type { CommandContext } from "../shell/context.ts";
import { pause } from "../../../utils/pause.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import type { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { onAbort } from "../../../utils/on-abort.ts";
import { hasReadSource, MIRROR_ALIVE_MS, observeMirror } from "./failover.ts";
import { withNamedTarget } from "./named-mirror.ts";
import {
  type Caller,
  closedTenantLines,
  foreignTenantLines,
  incompleteCopy,
  lossOf,
  nextStepOf,
  previewOf,
  promotedBefore,
  sourceIsThere,
  targetIsStricter,
  targetIsWeaker,
  undoCommand,
  suspendedTenantLines,
  warningsOf,
} from "./promotion-texts.ts";
import { closureText } from "../connect/closure-text.ts";
import { WALL_CLOCK, withKeyspace } from "./target-side.ts";

/** Writes are paused until the user switches the clients, so the outcome is polled often. */
const POLL_MS = 25;
/** A failover gives up after this many attempts that the mirror's entries have overtaken. */
const OPEN_TRIES_MAX = 60;

const EXCLUSIVE = [
  ["clients-stopped", "source-is-gone"],
  ["cancel", "clients-stopped"],
  ["cancel", "source-is-gone"],
  ["cancel", "dry-run"],
  ["cancel", "accept-stricter-target"],
  ["cancel", "accept-weaker-target"],
] as const;

/** Runs `raftctl promote`, which makes a mirror's target the copy that serves the clients. */
export async function promote(given: CommandContext): Promise<ExitCode> {
  for (const [one, other] of EXCLUSIVE) {
    if (given.command.flags.has(one) && given.command.flags.has(other)) {
      throw usage(`--${one} and --${other} cannot be used together`);
    }
  }
  if (given.command.flags.has("accept-data-loss") && !given.command.flags.has("source-is-gone")) {
    throw usage("--accept-data-loss can only be used with --source-is-gone");
  }
  const context = await withNamedTarget(given);
  return await withKeyspace(context, (keyspace) =>
    new PromoteCommand(context, keyspace, given).run(),
  );
}

class PromoteCommand {
  readonly #context: CommandContext;
  readonly #caller: Caller;
  readonly #writing: KeyspaceWriterDependencies;
  readonly #keyspace: GrpcStore;
  readonly #warnings: string[] = [];

  constructor(context: CommandContext, keyspace: GrpcStore, caller: Caller) {
    this.#context = context;
    this.#caller = caller;
    this.#keyspace = keyspace;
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
    return await (flags.has("source-is-gone") ? this.#withoutSource() : this.#planned(found));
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
    const { command, invocation, signal, terminal } = this.#context;
    const isFenced = !command.flags.has("clients-stopped");
    const isDryRun = command.flags.has("dry-run");
    const reason =
      whyNotRequest(found, isFenced) ?? this.#whyOtherAccess(found, { isFinal: false });
    if (reason !== null) {
      return this.#report(found, "refused", reason);
    }
    this.#warn(found);
    const suspended = suspendedTenantLines(await this.#tenantGates(found));
    if (!(await this.#agrees([...previewOf(found, { isFenced, invocation }), ...suspended]))) {
      return this.#report(found, "refused", "nothing was changed");
    }
    signal.throwIfAborted();
    const id = randomUUID();
    const mode = isFenced ? "planned" : "clientsStopped";
    const request = { id, mode, isDryRun, atMs: Date.now(), needsConfirmation: true } as const;
    using _cancelling = onAbort(signal, () =>
      terminal.note(
        "cancelling. If you interrupt again, run this command with --cancel to make sure that the promotion does not go ahead",
      ),
    );
    try {
      return await this.#follow(found, request);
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
    // The mirror learns only during the request whether an etcd logs clients in by certificates.
    const refusalAfterComparison = (now: FoundMirror): string | null =>
      hasCompared(now, request) ? this.#whyOtherAccess(now, { isFinal: true }) : null;
    try {
      await requestPromotion(found, request, this.#writing);
    } catch (error) {
      // If the response was lost, the mirror may have taken up the request before it was repeated.
      const now = error instanceof Overtaken ? await this.#find() : null;
      if (now === null || !(isPending(now) || now.plan.stage.kind === "promoted")) {
        throw error;
      }
    }
    const ended = await this.#await(async (now) => {
      this.#warn(now);
      if (refusalAfterComparison(now) !== null) {
        return true;
      }
      await this.#confirmIfAsked(now, request);
      return !isPending(now);
    }, signal);
    const last = ended === null || isPending(ended) ? await this.#takeBack() : ended;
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
    const refusal = ended === null ? null : refusalAfterComparison(ended);
    if (refusal !== null) {
      return this.#report(last, "refused", refusal);
    }
    const outcome: Outcome | null =
      stage.kind === "mirroring" && stage.outcome?.requestId === request.id ? stage.outcome : null;
    const message = outcome?.message ?? "another request has replaced this one";
    const code = this.#report(last, outcome?.isSuccess === true ? "checked" : "refused", message);
    return signal.aborted ? EXIT_CODE.interrupted : code;
  }

  async #confirmIfAsked(found: FoundMirror, { id }: PromotionRequest): Promise<void> {
    const { signal } = this.#context;
    try {
      // After Ctrl-C, a confirmation is neither sent nor repeated.
      await unlessOvertaken(confirmIfAsked(found, id, { ...this.#writing, signal }));
    } catch (error) {
      if (!signal.aborted || error !== signal.reason) {
        throw error;
      }
    }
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
    isReached: (found: FoundMirror) => boolean | Promise<boolean>,
    stop: AbortSignal,
  ): Promise<FoundMirror | null> {
    const { clock, command } = this.#context;
    const progress = progressNotes(this.#context);
    let [step, movedMs] = [-1, clock.now()];
    while (!stop.aborted && clock.now() - movedMs < timeoutSeconds(command) * 1000) {
      const found = await this.#find();
      if (await isReached(found)) {
        return found;
      }
      if (found.facts.progress.step !== step) {
        [step, movedMs] = [found.facts.progress.step, clock.now()];
      }
      const note = noteOf(found.facts);
      const isSilent = note === null || clock.now() - movedMs > MIRROR_ALIVE_MS;
      progress(isSilent ? "waiting for the mirror" : `${note.phase}: ${note.detail}`);
      await pause(POLL_MS, stop);
    }
    return null;
  }

  async #withoutSource(): Promise<ExitCode> {
    const { command, signal, invocation } = this.#context;
    const acceptsLoss = command.flags.has("accept-data-loss");
    const { found, readsSource } = await observeMirror({ find: () => this.#find(), signal });
    if (found.plan.stage.kind === "promoted") {
      return this.#report(found, "promoted", promotedBefore(found.plan.stage));
    }
    const shown = await this.#failoverOf(found);
    if (readsSource && !acceptsLoss) {
      return this.#report(found, "refused", sourceIsThere(found, this.#caller));
    }
    if (shown === null) {
      return this.#report(found, "refused", incompleteCopy(found, invocation));
    }
    const refusal = this.#whyOtherAccess(found, { isFinal: true });
    if (refusal !== null) {
      return this.#report(found, "refused", refusal);
    }
    this.#warn(found);
    const gates = await this.#tenantGates(found);
    const { back } = shown;
    const foreign =
      back === null ? [] : await tenantsWithOlderKeys(this.#keyspace, found.facts, back);
    const tenants = [
      ...closedTenantLines(gates, invocation),
      ...foreignTenantLines(foreign, invocation),
      ...suspendedTenantLines(gates),
    ];
    const loss = lossOf(found, shown, { nowMs: Date.now(), readsSource });
    if (!(await this.#agrees([...loss, ...tenants]))) {
      return this.#report(found, "refused", "nothing was changed");
    }
    if (command.flags.has("dry-run")) {
      const copy = back === null ? "the copy is complete, and" : "the last complete copy";
      return this.#report(found, "checked", `${copy} can be promoted`);
    }
    return await this.#failOver(found);
  }

  /** Returns null if the target has no complete copy, not even in its history. */
  async #failoverOf(found: FoundMirror): Promise<Failover | null> {
    const failover = failoverOf(found);
    const revision = failover?.back?.revision;
    if (revision === undefined) {
      return failover;
    }
    const keys = await unless([RPC_CODE.OUT_OF_RANGE], this.#keyspace.count(revision));
    return keys === null ? null : failover;
  }

  async #failOver(found: FoundMirror): Promise<ExitCode> {
    const { command, signal, invocation } = this.#context;
    const acceptsLoss = command.flags.has("accept-data-loss");
    const dependencies = {
      port: this.#keyspace,
      clock: WALL_CLOCK,
      newSpool: () => new FileSpool({ parent: tmpdir(), signal }),
      progress: progressNotes(this.#context),
    };
    // Each further entry of the mirror outdates the attempt to open, but not the answer.
    for (let tries = 0; ; tries += 1) {
      const latest = await this.#find();
      const isOver = latest.plan.stage.kind === "promoted" || latest.plan.mark !== found.plan.mark;
      if (isOver || tries === OPEN_TRIES_MAX) {
        return this.#promoted(latest);
      }
      if (!acceptsLoss && hasReadSource(found, latest)) {
        return this.#report(latest, "refused", sourceIsThere(latest, this.#caller));
      }
      const failover = await this.#failoverOf(latest);
      if (failover === null) {
        return this.#report(latest, "refused", incompleteCopy(latest, invocation));
      }
      signal.throwIfAborted();
      const goesBack = failover.back !== null;
      // Going back takes many entries, and may take so long that Ctrl-C must be able to stop it.
      const writing = { id: randomUUID(), signal: goesBack ? signal : this.#writing.signal };
      await unlessOvertaken(
        (goesBack ? !isPaused(latest.plan) : tries % 3 === 1)
          ? pauseMirror(latest, this.#writing)
          : failOver(latest, failover, { ...dependencies, ...writing }),
      );
    }
  }

  #whyOtherAccess(found: FoundMirror, stage: { readonly isFinal: boolean }): string | null {
    const { flags } = this.#context.command;
    if (isWeakerTarget(found) && !flags.has("accept-weaker-target")) {
      return targetIsWeaker(found, this.#caller);
    }
    const settings = stricterSettings(found, stage);
    return settings.length === 0 || flags.has("accept-stricter-target")
      ? null
      : targetIsStricter(settings, this.#caller);
  }

  async #tenantGates({ facts }: FoundMirror): Promise<ReturnType<typeof tenantGatesIn>> {
    return tenantGatesIn(facts.gate.copiesUsers ? await this.#keyspace.users() : []);
  }

  /** Prints each warning once, as soon as the mirror has found its reason. */
  #warn(found: FoundMirror): void {
    for (const warning of warningsOf(found).filter((one) => !this.#warnings.includes(one))) {
      this.#warnings.push(warning);
      this.#context.terminal.note(`WARNING: ${warning}`);
    }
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
    const { reasons } = closureOf(found.facts.gate);
    const message =
      reasons.length === 0
        ? nextStepOf(plan, plan.stage)
        : `the mirror is promoted, but ${closureText(reasons, found.facts.space, this.#context.invocation)}`;
    return this.#report(found, "promoted", message);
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
      warnings: this.#warnings,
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

/** Returns true if the mirror waits for the request's confirmation, or its dry run has passed. */
function hasCompared({ plan: { stage }, facts }: FoundMirror, { id }: PromotionRequest): boolean {
  return stage.kind === "mirroring"
    ? stage.outcome?.requestId === id && stage.outcome.isSuccess
    : stage.kind === "requested" && noteOf(facts)?.question?.requestId === id;
}

function whyNotRequest({ plan, facts }: FoundMirror, isFenced: boolean): string | null {
  const note = noteOf(facts);
  if ("request" in plan.stage) {
    return "another promotion or dry run is in progress. Wait for it, or end it with --cancel";
  }
  if (plan.whyNotFence === BEHIND_PROXY) {
    return BEHIND_PROXY;
  }
  if (note?.fork !== undefined) {
    return forked(note.fork).message;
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
