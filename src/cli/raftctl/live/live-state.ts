import type { Assessment } from "../status/assessment.ts";
import type { ClusterView } from "../status/cluster-view.ts";
import type { MemberView, VolumeUse } from "../status/member-view.ts";
import type { WriteState } from "../status/write-state.ts";
import type { KeyStore } from "./key-store.ts";

export type { VolumeUse, WriteState };

export interface LiveMember extends MemberView {
  /**
   * The time since when the member has not been ready. Null if it is ready, or if the time is
   * unknown.
   */
  readonly awaySinceMs: number | null;
}

/**
 * The cluster state that the web page of `raftctl ui` shows. It is sent whole with each update, so
 * that no update can be missed.
 */
export interface LiveState {
  readonly cluster: string;
  /** The last id that the cluster was known to have. What was read under another one is void. */
  readonly clusterId: string | null;
  /**
   * A description of where the cluster runs, such as its Kubernetes namespace or its local folder,
   * so that users can tell several clusters apart.
   */
  readonly place: string;
  readonly writes: WriteState;
  readonly nextStep: Assessment["nextStep"];
  readonly members: readonly LiveMember[];
  /** Where to look for the reason why a member is away. It is empty if there is no such advice. */
  readonly awayAdvice: string;
  readonly operator: OperatorState;
  /** It is null unless the cluster is known to run a custom state machine. */
  readonly machine: LiveMachine | null;
  /** One sentence for each problem that does not belong to a single member. */
  readonly notices: readonly string[];
  /** The recent changes in the cluster, newest first. */
  readonly changes: readonly Change[];
  /** The entries committed per second at each poll, oldest first. An unknown rate is null. */
  readonly rates: readonly (number | null)[];
  readonly rateEveryMs: number;
}

export interface LiveMachine {
  /** It is null until a member has reported the kind of state machine. */
  readonly hasRows: boolean | null;
  readonly facts: readonly { readonly name: string; readonly text: string }[];
  /** The commands, queries and timers of a definition. */
  readonly calls: readonly LiveCall[];
}

/** The rates and the duration cover the last ten polls, and are null until there is a second. */
export interface LiveCall {
  readonly kind: string;
  readonly name: string;
  readonly perSecond: number | null;
  /** The calls a second that the application has refused, or whose input was invalid. */
  readonly refusedPerSecond: number | null;
  /** The calls a second that have met a bug, a limit or an index that is not ready. */
  readonly failedPerSecond: number | null;
  readonly meanMs: number | null;
}

export interface OperatorState {
  /** What the operator is waiting for. Empty if the cluster runs as specified. */
  readonly doing: string;
  readonly conditions: readonly LiveCondition[];
}

export interface LiveCondition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  /** The time of the status condition's last transition, in RFC 3339 format. */
  readonly since: string;
  /** A problem means that something is broken, and a notice that something needs attention. */
  readonly concern: "problem" | "notice" | null;
}

export interface Change {
  /**
   * Identifies a change in the cluster. It stays the same when a later poll reports the same
   * change, so that the change is listed only once.
   */
  readonly id: string;
  readonly unixMs: number;
  readonly subject: string;
  /**
   * The text of an entry in the list of recent cluster changes, such as "is back". It is displayed
   * after the entry's subject (a pod's name, or the operator), and the two form a sentence.
   */
  readonly text: string;
  readonly isWarning: boolean;
}

/** What `raftctl ui` replies to each question of the dashboard. */
export type Reply<T> =
  /** The first read has not ended yet. */
  | { readonly kind: "waiting" }
  /** The latest read has failed, so whatever was shown before is outdated. */
  | { readonly kind: "problem"; readonly sentence: string }
  | {
      readonly kind: "answer";
      readonly value: T;
      /** When the value was read. */
      readonly unixMs: number;
      /** For how much longer the value may be shown as current. It is negative if it may not. */
      readonly currentForMs: number;
    };

/** The result of polling the cluster once, for the web page of `raftctl ui`. */
export interface LiveReading {
  readonly view: ClusterView;
  readonly conditions: readonly LiveCondition[];
  /**
   * The events that the operator has reported about the cluster, such as its Kubernetes events. The
   * list goes back as far as events are still available.
   */
  readonly reports: readonly Change[];
  /** True if the cluster is known to run a custom state machine, even if no member answers. */
  readonly isCustom?: boolean;
  readonly awayAdvice?: string;
  readonly notices: readonly string[];
}

export interface LiveSource {
  readonly place: string;
  /** The interval at which the cluster is polled. */
  readonly intervalMs: number;
  readonly keys: KeyStore;
  /** @throws CliError, HostError, or the signal's reason. */
  read(signal: AbortSignal): Promise<LiveReading>;
}
