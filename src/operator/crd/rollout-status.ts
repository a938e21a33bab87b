/** The types of `status.rollout`. */

export interface ProvenTemplate {
  readonly templateHash: string;
  readonly image: string;
  readonly hasCertificates: boolean;
  /** The spec's fields that make up the template, as JSON. */
  readonly fields: string;
}

export interface CanaryStatus {
  readonly podName: string;
  readonly podUID: string;
  /** How often the operator has asked the leader to hand over to this member. */
  readonly transfers: number;
  readonly leads: boolean;
  /** When the member was first seen to lead. Until then, it is the time of the last request. */
  readonly since: string;
}

export type RolloutPhase =
  "Queued" | "Canary" | "Rolling" | "Repairing" | "Immediate" | "TakenBack" | "Held" | "Complete";

export interface Rollout {
  readonly phase: RolloutPhase;
  readonly templateHash: string;
  readonly image: string;
  readonly since: string;
  readonly message: string;
  /** The hash of the TLS policy that was in force when the rollout began. */
  readonly tlsHash?: string;
  /** Until when the rollout counts as one of the fleet's running upgrades. */
  readonly admittedUntil?: string;
  /** True if a failure of this rollout can only be blamed on its image. */
  readonly testsImage?: boolean;
  readonly canary?: CanaryStatus;
}

/** The CRD fills in an empty record, so a status has none only if the CRD could not store it. */
export type RolloutStatus = { readonly proven?: ProvenTemplate } & (
  | Rollout
  | { readonly phase?: undefined }
);
