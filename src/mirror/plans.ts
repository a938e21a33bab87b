/**
 * A mirror keeps all its state in its target's log: the plan in the entries that close and open the
 * keyspace, and the note in each copy entry. Both are JSON, and later releases must read them.
 */
import { closureOf, type FenceRecord } from "../model/closure.ts";
import type { ClientAccess, Gate, KeyspaceFacts } from "../model/keyspaces.ts";
import type { LastComplete } from "../model/last-complete-copy.ts";
import { parseJson, textAt } from "../utils/json.ts";
import type { SourceControl, SourceId } from "./ports.ts";

export const PHASES = [
  "Pending",
  "Copying",
  "Following",
  "Verifying",
  "Fencing",
  "Promoted",
] as const;

export type Phase = (typeof PHASES)[number];

export interface PromotionRequest {
  readonly id: string;
  readonly mode: "planned" | "clientsStopped";
  readonly isDryRun: boolean;
  readonly atMs: number;
  /** Plans that earlier releases have stored lack this field. */
  readonly needsConfirmation?: true;
}

/** How a request ended that did not open the target. Only a dry run can be a success. */
export interface Outcome {
  readonly requestId: string;
  readonly isSuccess: boolean;
  readonly message: string;
}

export interface Promoted {
  readonly kind: "promoted";
  readonly mode: PromotionRequest["mode"] | "sourceIsGone";
  /** The number of the fence that must stay in place. */
  readonly fence: number;
  /** The last revision of the source that the target has. */
  readonly position: number;
  readonly caughtUpAtMs: number;
  readonly hidesHistory: boolean;
  /** The time from raising the fence until the target was asked to open. */
  readonly fencedMs: number;
  /** The time of a failover by the clock of `promote`. Plans stored before 0.7.0 lack it. */
  readonly failedOverAtMs?: number;
  /** The revision to which a failover has raised the target. Plans of 0.7.0 lack it. */
  readonly openedAt?: number;
  /** True if the source had been set back before a failover. */
  readonly isForked?: boolean;
  /** After a failover, this tells whether a source that returns has been set back meanwhile. */
  readonly landmark?: NonNullable<MirrorNote["landmark"]>;
  /** The revision of the export from which the fenced etcd had itself been restored. */
  readonly earlierExport?: number | null;
}

export type Stage =
  /** A paused mirror writes nothing for some seconds, so that a failover can open the target. */
  | { readonly kind: "mirroring"; readonly outcome: Outcome | null; readonly isPaused?: true }
  /** A confirmation holds only for the run that has asked for it. */
  | {
      readonly kind: "requested";
      readonly request: PromotionRequest;
      readonly confirmedRun?: string;
    }
  /** Only the run that is named here may open the target in this attempt. */
  | { readonly kind: "fencing"; readonly request: PromotionRequest; readonly run: string }
  | Promoted;

/** The plan of a mirror's target. */
export interface MirrorPlan {
  readonly kind: "mirror";
  readonly name: string;
  /** A random number that marks this mirror's fences. */
  readonly mark: number;
  /** The uid of the RaftMirror whose pods keep the fence in place after the promotion. */
  readonly guardId: string | null;
  readonly source: SourceId;
  /** The identity of the source's tenant. Plans stored before 0.7.0 lack it. */
  readonly sourceIdentity?: string | undefined;
  /** The ids of the clusters from which the source had been restored or recovered, if any. */
  readonly sourceAncestors?: readonly number[];
  readonly sourceText: string;
  readonly target?: FenceRecord["target"];
  readonly control: SourceControl["kind"];
  readonly whyNotFence: string | null;
  /** The attempt of the source's gate when the mirror began, or when it fenced the source. */
  readonly sourceAttempt: number;
  /** True if clients could write to the target until the mirror closed it. */
  readonly wasOpen: boolean;
  /** True once the mirror may have raised a fence. */
  readonly hasFenced: boolean;
  readonly stage: Stage;
}

export interface MirrorNote {
  readonly kind: "note";
  /** The mark of the plan to which the position belongs. */
  readonly mark: number;
  readonly process: string;
  /** Identifies one connection of the process to the source and the target. */
  readonly run: string;
  /** The attempt in which the run began. The run has lifted all fences of earlier attempts. */
  readonly attempt: number;
  readonly phase: Phase;
  /** Says how far the phase has come, for people. */
  readonly detail: string;
  /** The last source revision that was copied in full, or null if all keys must be compared. */
  readonly position: number | null;
  /** The position that the copy had before the present comparison began to change it. */
  readonly formerPosition?: number;
  /** False while the target has a state that the source never had. */
  readonly isComplete: boolean;
  /** While the copy is incomplete, this is the state to which a failover goes back. */
  readonly lastComplete?: LastComplete | undefined;
  /** Identifies the attempt of a failover that has written to the target since the mirror did. */
  readonly failover?: string | undefined;
  /** The target has every write that the source acknowledged before this time. */
  readonly caughtUpAtMs: number | null;
  /** Identifies the last put that was copied. The key is in base64. */
  readonly landmark?: { readonly key: string; readonly revision: number; readonly digest: string };
  /** Says how the mirror has noticed that its source was set back to older data. */
  readonly fork?: string;
  /** The source's revision when the mirror last read it, which shows that the source responds. */
  readonly lastRead?: { readonly atMs: number; readonly revision: number };
  /** The highest revision of a source that was set back or restored, if `lastRead` is lower. */
  readonly highestRead?: number;
  /** Asks the command that has sent this request to confirm it for this run. */
  readonly question?: { readonly requestId: string; readonly run: string };
  /** True if the source is known to refuse anonymous clients. */
  readonly requiresLogin?: boolean;
  /** What the source last required of its clients. Notes of 0.7.0 lack this field. */
  readonly sourceAccess?: ClientAccess;
}

type Written = MirrorPlan | MirrorNote;

/** Returns the plan of the mirror into a keyspace, unless a fence or a restore has followed it. */
export function mirrorPlanOf(gate: Gate): MirrorPlan | null {
  const { reasons, plan } = closureOf(gate);
  return reasons.includes("fenced") || reasons.includes("incomplete")
    ? null
    : parse(plan, "mirror");
}

export function fencePlanOf(gate: Gate): FenceRecord | null {
  return closureOf(gate).fence;
}

/** Returns the plan of the last mirror into a keyspace, whatever has closed the keyspace since. */
export function lastMirrorPlanOf(gate: Gate): MirrorPlan | null {
  return parse(closureOf(gate).plan, "mirror");
}

/** Compares the tenant that the mirror has copied with the one that has its name now. */
export function compareIdentity(
  { sourceIdentity }: MirrorPlan,
  { identity }: KeyspaceFacts,
): "same" | "other" | "unknown" {
  if (sourceIdentity === undefined || identity === undefined) {
    return "unknown";
  }
  return sourceIdentity === identity ? "same" : "other";
}

export function noteOf({ progress }: KeyspaceFacts): MirrorNote | null {
  return parse(progress.note, "note");
}

/** Returns the highest revision that the mirror has seen at its source. */
export function highestSeen({ position, lastRead, highestRead }: MirrorNote): number {
  return Math.max(position ?? 0, lastRead?.revision ?? 0, highestRead ?? 0);
}

export function textOf(written: Written): string {
  return JSON.stringify(written);
}

/** Returns true if the mirror copies all keys of the described keyspace. */
export function hasSource({ source }: MirrorPlan, { clusterId, space }: KeyspaceFacts): boolean {
  return source.clusterId === clusterId && source.space === space && source.prefix === "";
}

/** Returns the plan after a request has ended without opening the target. */
export function withOutcome(plan: MirrorPlan, outcome: Outcome): MirrorPlan {
  return { ...plan, stage: { kind: "mirroring", outcome } };
}

/** Returns null for a text that another program, such as a restore, has written. */
function parse<Kind extends Written["kind"]>(
  text: string,
  kind: Kind,
): Extract<Written, { kind: Kind }> | null {
  const isWanted = (value: unknown): value is Extract<Written, { kind: Kind }> =>
    textAt(value, "kind") === kind;
  const value = parseJson(text);
  return isWanted(value) ? value : null;
}
