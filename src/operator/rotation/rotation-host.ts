import type { Credential, RaftCluster } from "../crd/api-types.ts";

/** The admin tokens that the members of a cluster are given. */
export interface StoredTokens {
  readonly current: string;
  /** All tokens that members accept during a rotation. The list is empty at other times. */
  readonly accepted: readonly string[];
}

/** A RaftUser that has a Secret. */
export interface UserProgress {
  /** The RaftUser as `namespace/name`. */
  readonly name: string;
  /** The reason of its `Ready` condition. */
  readonly reason: string | null;
  /** The id of the latest rotation whose credentials are in its Secret. */
  readonly rotationId: string | null;
  readonly hasDerivedPassword?: boolean;
}

/** What a rotation needs from Kubernetes or from the local machine. Methods throw HostError. */
export interface RotationHost {
  /** How long a changed Secret may take to reach the files in a client's pod. */
  readonly mountDelayMs: number;
  /** Returns the text that `writePending` has stored, or an empty text. */
  readPending(cluster: RaftCluster, signal: AbortSignal): Promise<string>;
  /** Stores the new credentials where no member can read them. */
  writePending(cluster: RaftCluster, text: string, signal: AbortSignal): Promise<void>;
  /** Changes the admin tokens. It writes nothing if `change` returns equal tokens. */
  changeTokens(
    cluster: RaftCluster,
    change: (tokens: StoredTokens) => StoredTokens,
    signal: AbortSignal,
  ): Promise<void>;
  /** Writes the admin token's Secret anew, on a host where that can be missing. */
  replaceToken?(cluster: RaftCluster, token: string, signal: AbortSignal): Promise<void>;
  /** Returns the credentials that were missing, and have come back as too old a copy. */
  outdatedCopies?(cluster: RaftCluster, signal: AbortSignal): Promise<readonly Credential[]>;
  /** Hurries changed Secrets to the cluster's pods, once for each `version`. */
  refreshMounts?(cluster: RaftCluster, version: string, signal: AbortSignal): Promise<void>;
  /** Removes the request from exactly this version of the resource, and returns the result. */
  forgetRequest(cluster: RaftCluster, signal: AbortSignal): Promise<RaftCluster>;
  /** Returns null if the cluster's RaftUsers are not known at the moment. */
  users(cluster: RaftCluster): Promise<readonly UserProgress[] | null>;
}
