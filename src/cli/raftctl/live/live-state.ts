import type { ClusterView, MemberView, VolumeUse } from "../status/cluster-view.ts";
import type { KeyStore } from "./key-store.ts";

export type { VolumeUse };

export interface LiveMember extends MemberView {
  /** Since when it has not been ready; null if it is, or if that is unknown. */
  readonly awaySinceMs: number | null;
}

/** What the live page shows. It is sent whole with each update, so that no update can be missed. */
export interface LiveState {
  readonly cluster: string;
  /** Where it runs, for people who have several. */
  readonly place: string;
  readonly writes: WriteState;
  readonly members: readonly LiveMember[];
  readonly operator: OperatorState;
  /** Problems that belong to no member; each a sentence. */
  readonly notices: readonly string[];
  /** Newest first. */
  readonly changes: readonly Change[];
  /** Entries committed per second, oldest first. Null: unknown. */
  readonly rates: readonly (number | null)[];
  readonly rateEveryMs: number;
}

export type WriteState =
  | {
      readonly kind: "working";
      readonly leader: string;
      readonly reserve: string;
      /** True if a voter is missing. */
      readonly isReduced: boolean;
    }
  | { readonly kind: "failing"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string };

export interface OperatorState {
  /** What it waits for; empty if the cluster runs as specified. */
  readonly doing: string;
  readonly conditions: readonly LiveCondition[];
}

export interface LiveCondition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  /** RFC 3339. */
  readonly since: string;
  /** True if it keeps the cluster from running as specified. */
  readonly isConcern: boolean;
}

export interface Change {
  /** Of the same change in a later reading. */
  readonly id: string;
  readonly unixMs: number;
  readonly subject: string;
  /** Continues a sentence after the subject. */
  readonly text: string;
  readonly isWarning: boolean;
}

/** One line of the stream. */
export type LiveMessage =
  | { readonly kind: "state"; readonly unixMs: number; readonly state: LiveState }
  /** The cluster could not be read this time; what was shown before is outdated. */
  | { readonly kind: "problem"; readonly unixMs: number; readonly sentence: string };

/** What a source knows about the cluster at one moment. */
export interface LiveReading {
  readonly view: ClusterView;
  readonly conditions: readonly LiveCondition[];
  /** What the operator has reported, as far back as it is known. */
  readonly reports: readonly Change[];
  readonly notices: readonly string[];
}

export interface LiveSource {
  readonly place: string;
  /** Between two readings. */
  readonly intervalMs: number;
  readonly keys: KeyStore;
  /** @throws CliError, HostError, or the signal's reason. */
  read(signal: AbortSignal): Promise<LiveReading>;
}
