import type { MirrorNote, Phase, Promoted } from "./plans.ts";
import { MIRROR_PROBLEMS, MirrorProblem, type ProblemReason } from "./problems.ts";

/** The document that a mirror serves at `/status`. */
export interface MirrorStatus {
  readonly phase: Phase;
  readonly isHealthy: boolean;
  readonly reason: Phase | ProblemReason;
  readonly message: string;
  readonly position: number | null;
  readonly sourceRevision: number | null;
  readonly caughtUpAt: string | null;
  readonly lagSeconds: number | null;
  readonly isSourceWritten: boolean;
}

/**
 * Returns a status for a page that needs no login, where the message must name no tenant. The
 * mirror's log keeps the names. `tenants` are the source's and the target's, as they were given.
 */
export function withoutTenantNames(status: MirrorStatus, tenants: readonly string[]): MirrorStatus {
  const known = tenants.filter((name) => name !== "");
  const message = status.message
    .replaceAll(/\b(the tenant )\S+(?= of )/g, "$1TENANT")
    .replaceAll(/[\w./-]*[\w/]/g, (word) =>
      known.includes(word) || /^tenants\/./.test(word) ? "TENANT" : word,
    );
  return { ...status, message };
}

/** Collects what a mirror has last seen. */
export class StatusBoard {
  problem: MirrorProblem | null = null;
  sourceRevision: number | null = null;
  isSourceWritten = false;
  #note: Pick<MirrorNote, "phase" | "detail" | "position" | "caughtUpAtMs"> = {
    phase: "Pending",
    detail: "connecting",
    position: null,
    caughtUpAtMs: null,
  };

  noted(note: MirrorNote): void {
    this.#note = note;
    this.isSourceWritten = false;
  }

  /** Without `detail`, the last finding about the source stays. */
  promoted({ position, caughtUpAtMs }: Promoted, detail?: string): void {
    const last = this.#note.phase === "Promoted" ? this.#note.detail : "the target is open";
    this.#note = { phase: "Promoted", detail: detail ?? last, position, caughtUpAtMs };
  }

  status(nowMs: number): MirrorStatus {
    const { phase, detail, position, caughtUpAtMs } = this.#note;
    const { sourceRevision, isSourceWritten } = this;
    const problem = isSourceWritten
      ? new MirrorProblem(
          "SourceWritten",
          `the source differs from its copy of revision ${position}`,
        )
      : this.problem;
    const hasLag = caughtUpAtMs !== null && phase !== "Promoted";
    return {
      phase,
      isHealthy: problem === null,
      reason: problem?.reason ?? phase,
      message:
        problem === null ? detail : `${MIRROR_PROBLEMS[problem.reason]} Cause: ${problem.message}`,
      position,
      sourceRevision,
      caughtUpAt: caughtUpAtMs === null ? null : new Date(caughtUpAtMs).toISOString(),
      lagSeconds: hasLag ? Math.max(0, Math.round(nowMs - caughtUpAtMs) / 1000) : null,
      isSourceWritten,
    };
  }
}
