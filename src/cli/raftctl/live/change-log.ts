import { isHealthy } from "../status/cluster-view.ts";
import type { ClusterView } from "../status/cluster-view.ts";
import { MemberChanges } from "../status/member-changes.ts";
import type { Change } from "./live-state.ts";

const CHANGES_MAX = 100;

/** The newest changes: those seen between two readings, and those that the operator reported. */
export class ChangeLog {
  readonly #members = new MemberChanges();
  #changes: readonly Change[] = [];
  #count = 0;
  /** By pod, for members that are not ready. Null: since before the first look. */
  #awaySince: ReadonlyMap<string, number | null> | null = null;

  /** Newest first. */
  get newest(): readonly Change[] {
    return this.#changes;
  }

  /** Null if the member is ready, or has been away for longer than this log exists. */
  awaySince(pod: string): number | null {
    return this.#awaySince?.get(pod) ?? null;
  }

  /** Returns the view with what was last known of members that do not answer. */
  add(
    seen: ClusterView,
    { reports, unixMs }: { readonly reports: readonly Change[]; readonly unixMs: number },
  ): ClusterView {
    const { view, changes } = this.#members.observe(seen, unixMs);
    const before = this.#awaySince;
    const sinceOf = (pod: string): number | null =>
      before?.has(pod) === false ? unixMs : (before?.get(pod) ?? null);
    const away = view.members.filter(({ ready }) => !ready);
    this.#awaySince = new Map(away.map(({ pod }) => [pod, sinceOf(pod)]));
    const observed = changes.map(({ pod, kind, text }): Change => {
      this.#count += 1;
      const member = view.members.find((one) => one.pod === pod);
      const isWarning =
        (kind === "contact" || kind === "readiness") && member !== undefined && !isHealthy(member);
      return { id: `seen ${this.#count}`, unixMs, subject: pod, text, isWarning };
    });
    const byId = new Map(
      [...this.#changes, ...reports, ...observed].map((change) => [change.id, change]),
    );
    this.#changes = [...byId.values()]
      .sort((left, right) => right.unixMs - left.unixMs)
      .slice(0, CHANGES_MAX);
    return view;
  }
}
