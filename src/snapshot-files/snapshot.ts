import type { SavedMachine } from "../model/saved-machine.ts";
import type { StateStage } from "../state-machine/types.ts";
import { isDiskFull } from "../utils/thrown.ts";
import type { CheckedBytes } from "./snapshot-check.ts";

/** What is known of a snapshot once its whole file is checked. */
export interface SnapshotFacts extends CheckedBytes {
  /** The revision of the key-value store, or the log index of a custom state machine. */
  readonly revision: number;
  /** It is absent for the key-value store. */
  readonly stateMachine?: SavedMachine;
  /**
   * The format version that a program must support to read the state (model/format-versions.ts).
   */
  readonly formatVersion: number;
  /** Describes for users where the state comes from, such as a cluster, a tenant or "an etcd". */
  readonly origin: string;
  /** The user name or prefix of a tenant that was saved or exported. Other files have none. */
  readonly tenant?: string;
  /** Tells that tenant from others with its name. Files of 0.7.0 and earlier lack it. */
  readonly tenantIdentity?: string | undefined;
  /** True if no digest was checked, so damage inside a value would go unnoticed. */
  readonly isUnchecked?: boolean;
}

/** The content of a custom state machine's snapshot. */
export interface CustomState {
  readonly machine: SavedMachine;
  /** Reads the file, and passes its chunks to `use`, which must read them to the end. */
  withChunks(use: (chunks: AsyncIterable<Uint8Array>) => Promise<void>): Promise<void>;
}

/** The state in a snapshot, without the facts that are known only once its file is verified. */
export interface SnapshotContent extends Omit<SnapshotFacts, keyof CheckedBytes> {
  /** True for the export of a cluster with tenants, whose keys all have their prefixes. */
  readonly hasTenants?: boolean;
  /** The id of the saved cluster. It is absent for a file of etcd, and empty for a tenant's. */
  readonly clusterId?: string;
  /** The clusters that the saved one had replaced, by their ids in etcd's headers. */
  readonly replacedClusterIds?: readonly number[] | undefined;
  /** When the cluster had this state, if the names in a backup folder tell that. */
  readonly savedAtMs?: number;
  /** When the file was last written, if `savedAtMs` is not known. */
  readonly fileTimeMs?: number;
  /** The revision of the file, if the state was rewound or replayed from there. */
  readonly fileRevision?: number;
  /** The saved revision, if `revision` was raised to a number that depends on the time. */
  readonly raisedFrom?: number;
  /** If this is set, `stageTo` throws, so that nothing mistakes the rows for keys and values. */
  readonly custom?: CustomState;
  /**
   * Writes the database rows of the snapshot's state to `stage`, which collects them, for example
   * on a new volume. It may be called again with another `stage`.
   *
   * @returns warnings about what a restored cluster will lack.
   * @throws ConfigurationError or StateMachineError if the file cannot be read.
   */
  stageTo(stage: StateStage): Promise<readonly string[]>;
}

/** A verified file from which a new cluster can be made. */
export interface Snapshot extends SnapshotContent, CheckedBytes {}

/**
 * A snapshot of which only the header has been read. Its facts and rows may be damaged, so nothing
 * that is made from them may last unless `verify` succeeds.
 */
export interface UnverifiedSnapshot extends SnapshotContent {
  /** Reads the whole file, unless `stageTo` or `withChunks` has already read it to its end. */
  readonly verify: () => Promise<CheckedBytes>;
}

export type OpenedSnapshot = Snapshot | UnverifiedSnapshot;

/** @throws ConfigurationError that says what is wrong with the file, or an error of its source. */
export async function verified(snapshot: OpenedSnapshot): Promise<Snapshot> {
  if (!("verify" in snapshot)) {
    return snapshot;
  }
  const { verify, ...content } = snapshot;
  return { ...content, ...(await verify()) };
}

/**
 * Runs work that depends on a snapshot which may be unverified. Damage can cause any error, such as
 * a parser's or a refusal because of the header. So if the work fails and the file is damaged, the
 * damage is reported instead.
 */
export async function reportingDamage<T>(
  snapshot: OpenedSnapshot,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    // A full disk is certain, and reading a large file again would only delay its report.
    if (!isDiskFull(error)) {
      await verified(snapshot);
    }
    throw error;
  }
}

/**
 * What is known about a snapshot that was just saved. The revision and format version are missing
 * for an etcd snapshot that was only verified as a stream.
 */
export type SavedFacts = Omit<SnapshotFacts, "revision" | "formatVersion"> & Partial<SnapshotFacts>;
