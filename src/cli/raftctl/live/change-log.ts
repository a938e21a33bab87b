import { isHealthy } from "../status/cluster-view.ts";
import type { ClusterView } from "../status/cluster-view.ts";
import { MemberChanges } from "../status/member-changes.ts";
import type { Change } from "./live-state.ts";

const CHANGES_MAX = 100;

/**
 * The recent changes that the web page of `raftctl ui` lists: differences between two polls of the
 * cluster, and events that the operator reported.
 */
export class ChangeLog {
  readonly #members = new MemberChanges();
  #changes: readonly Change[] = [];
  #count = 0;
  /**
   * Maps each pod whose member is not ready to the time when it stopped being ready. The time is
   * null if the member was already not ready at the first poll.
   */
  #awaySince: ReadonlyMap<string, number | null> | null = null;

  /** The recorded changes, newest first. */
  get newest(): readonly Change[] {
    return this.#changes;
  }

  /**
   * Returns since when a member has not been ready. Returns null if it is ready, or was already not
   * ready when this log began.
   */
  awaySince(pod: string): number | null {
    return this.#awaySince?.get(pod) ?? null;
  }

  /**
   * Records how the cluster has changed since the previous poll. Returns `seen`, completed with the
   * last known state of members that do not respond.
   */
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
