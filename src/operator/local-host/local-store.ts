import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { RaftUserSpec, RaftUserStatus } from "../../gen/raftuser.js";
import { API_GROUP, API_VERSION, KIND } from "../crd/api-types.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import type { RaftClusterManifest } from "../crd/spec.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { writingTo } from "./disk-space.ts";
import { FileLock } from "./file-lock.ts";
import type { PortSet } from "./ports.ts";
import type { ProcessIdentity } from "./process-identity.ts";
import { errorCode } from "../../utils/thrown.ts";

export const STATE_FILE = "state.json";

/** The part of a node's command line that does not depend on where its files are. */
export interface LocalTemplate {
  readonly args: readonly string[];
  /**
   * True if the node uses TLS certificates, so that their folder is passed to it with `--tls-dir`.
   * It is absent otherwise.
   */
  readonly hasCertificates?: boolean;
  /**
   * A hash of the RaftCluster's spec fields from which the node's command-line arguments are built.
   * It tells a change of the spec from a change of the operator's defaults.
   */
  readonly inputHash: string;
  readonly hash: string;
}

export interface PodRecord {
  readonly ordinal: number;
  readonly uid: string;
  readonly template: LocalTemplate;
  /** The uid of the volume that the pod's process uses. */
  readonly volumeUid: string;
  /** The pod's process. Null if none was started yet, or if the last one exited on its own. */
  readonly process: ProcessIdentity | null;
  readonly restarts: number;
  /**
   * The last failure of the pod's process, or null if it runs well. State files of earlier versions
   * lack this field.
   */
  readonly failure?: PodFailure | null;
  /**
   * The module with which the pod's process was last started. It is absent with the key-value
   * store, and in the state files of earlier versions.
   */
  readonly module?: StartedModule | undefined;
}

/** A module with the user's state machine code, as it was when a process started. */
export interface StartedModule {
  readonly path: string;
  /** The hash of its code, or null if it could not be read. */
  readonly hash: string | null;
  /** The number of the cluster's last rollout at that time, or 0 if it had none. */
  readonly rollout: number;
}

/** Describes the last time that a pod's process exited without being asked to. */
export interface PodFailure {
  /** What happened, worded to follow the pod's name, such as "exited with code 1". */
  readonly problem: string;
  /** Null if a signal killed the process, or if the process could not be started. */
  readonly exitCode: number | null;
  /**
   * How many times in a row the node process has failed. The count starts over once the process has
   * run for 10 seconds.
   */
  readonly times: number;
}

/** A RaftUser of a local cluster. Its credentials are in files of their own. */
export interface LocalUser {
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    /** Grows whenever the user has to be reconciled again, even if its spec is the same. */
    readonly generation: number;
    /** Is set once the user has left the manifest, until it is deleted from the cluster. */
    readonly deletionTimestamp?: string;
  };
  readonly spec: RaftUserSpec;
  readonly status?: RaftUserStatus;
}

/** All state that must survive a restart of the program, in one file. */
export interface LocalState {
  readonly formatVersion: 1;
  /**
   * The RaftCluster, or null once it is deleted. `ports` is kept even then, because members on
   * retained volumes know each other by these ports.
   */
  readonly resource: RaftCluster | null;
  readonly workload: {
    readonly size: number;
    readonly image: string;
    readonly template: LocalTemplate;
  } | null;
  /** The ports of each pod, keyed by its ordinal. */
  readonly ports: Readonly<Record<string, PortSet>>;
  readonly pods: readonly PodRecord[];
  /**
   * The absolute path of the JavaScript module with the user's state machine code, which the nodes
   * load. Absent if they run the built-in key-value store.
   */
  readonly stateMachine?: string;
  /** The last request of `local up` that all nodes run `stateMachine` with this hash. */
  readonly rollout?: { readonly number: number; readonly hash: string | null };
  /**
   * The last deleted resource, from which the cluster can be created again on its retained volumes.
   */
  readonly deleted?: RaftCluster;
  /** The RaftUsers of the last manifest. Like the volumes, they outlive a deleted RaftCluster. */
  readonly users?: readonly LocalUser[];
}

const EMPTY: LocalState = {
  formatVersion: 1,
  resource: null,
  workload: null,
  ports: {},
  pods: [],
};

/** How long to wait for the state file's lock. Its holder only reads and writes a few kilobytes. */
const LOCK_WAIT_MS = 5000;

/**
 * The state file of one local cluster. Each change reads the file, changes it and replaces it under
 * an exclusive lock, so that the programs that run and delete the cluster do not overwrite each
 * other's changes.
 */
export class LocalStore {
  readonly #folder: string;
  readonly #path: string;
  readonly #lock: FileLock;
  /**
   * The most recently queued change of the state file by this process. The next change waits for
   * it, so that the changes run one at a time.
   */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: { readonly folder: string }) {
    this.#folder = options.folder;
    this.#path = join(options.folder, STATE_FILE);
    this.#lock = new FileLock({
      folder: join(options.folder, "state.lock"),
      what: `changing ${this.#path}`,
    });
  }

  /**
   * Reads the state file, and returns an empty state if there is none.
   *
   * @throws HostError INVALID if the file is damaged or was written by a newer version.
   */
  async read(): Promise<LocalState> {
    try {
      return parseState(await readFile(this.#path, "utf8"), this.#path);
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return EMPTY;
      }
      throw error;
    }
  }

  /**
   * Changes the state file under its lock. The change is durable when this returns. If `change`
   * throws, nothing is written.
   *
   * @throws HostError UNAVAILABLE if the disk is full, or if other processes keep the lock too
   * long.
   */
  change(
    change: (state: LocalState) => LocalState | Promise<LocalState>,
    signal: AbortSignal,
  ): Promise<LocalState> {
    const run = async (): Promise<LocalState> => {
      await this.#lock.acquire({ waitMs: LOCK_WAIT_MS, signal });
      try {
        const before = await this.read();
        const after = rememberDeleted(before, await change(before));
        if (after !== before) {
          await writeDurably(this.#path, `${JSON.stringify(after, null, 2)}\n`, 0o600);
        }
        return after;
      } finally {
        await this.#lock.release();
      }
    };
    const runOrExplain = (): Promise<LocalState> => writingTo(this.#folder, run);
    const result = this.#last.then(runOrExplain, runOrExplain);
    this.#last = result.catch(() => undefined);
    return result;
  }

  /**
   * Creates the resource or updates its spec. A function can build the manifest from the current
   * resource.
   *
   * @throws HostError INVALID for a change that the CRD forbids, or while the resource is being
   * deleted.
   */
  async apply(
    manifest: RaftClusterManifest | ((before: RaftCluster | null) => RaftClusterManifest),
    nowMs: number,
    signal: AbortSignal,
  ): Promise<RaftCluster> {
    const { resource } = await this.change((state) => {
      const next = typeof manifest === "function" ? manifest(state.resource) : manifest;
      return { ...state, resource: applied(state.resource, next, nowMs) };
    }, signal);
    if (resource === null) {
      throw new HostError("the resource was not stored", { code: "NOT_FOUND", what: "resource" });
    }
    return resource;
  }

  /**
   * Marks the resource for deletion, which the program that runs the cluster carries out. Returns
   * false if there is no resource.
   */
  async requestDeletion(nowMs: number, signal: AbortSignal): Promise<boolean> {
    const { resource } = await this.change((state) => {
      const { resource: before } = state;
      if (before === null || before.metadata.deletionTimestamp !== undefined) {
        return state;
      }
      const deletionTimestamp = new Date(nowMs).toISOString();
      const isFree = (before.metadata.finalizers ?? []).length === 0;
      return {
        ...state,
        resource: isFree ? null : nextVersion(before, { deletionTimestamp }),
      };
    }, signal);
    return resource !== null;
  }
}

/** The resource with new metadata and the next resourceVersion. */
export function nextVersion(
  resource: RaftCluster,
  metadata: Partial<RaftCluster["metadata"]> = {},
): RaftCluster {
  const resourceVersion = String(Number(resource.metadata.resourceVersion) + 1);
  return { ...resource, metadata: { ...resource.metadata, ...metadata, resourceVersion } };
}

function rememberDeleted(before: LocalState, after: LocalState): LocalState {
  return before.resource !== null && after.resource === null
    ? { ...after, deleted: before.resource }
    : after;
}

/**
 * Applies the manifest to the resource.
 *
 * @throws HostError INVALID for a change that the CRD forbids, or while the resource is being
 * deleted.
 */
export function applied(
  before: RaftCluster | null,
  manifest: RaftClusterManifest,
  nowMs: number,
): RaftCluster {
  const { spec } = manifest;
  if (before === null) {
    return {
      apiVersion: `${API_GROUP}/${API_VERSION}`,
      kind: KIND,
      metadata: {
        ...manifest.metadata,
        uid: randomUUID(),
        resourceVersion: "1",
        generation: 1,
        creationTimestamp: new Date(nowMs).toISOString(),
      },
      spec,
    };
  }
  if (before.metadata.deletionTimestamp !== undefined) {
    throw new HostError(
      `${before.metadata.name} is being deleted: wait until it is gone, then create it again`,
      { code: "INVALID", what: "metadata.deletionTimestamp" },
    );
  }
  const { labels, annotations } = manifest.metadata;
  const isSame = isDeepStrictEqual(before.spec, spec);
  const generation = before.metadata.generation + (isSame ? 0 : 1);
  return { ...nextVersion(before, { labels, annotations, generation }), spec };
}

function parseState(text: string, path: string): LocalState {
  const damaged = (why: string, cause?: unknown): HostError =>
    new HostError(
      `${path} ${why}: put back a copy of it, or stop the members, move the file away and run raftctl local up, which adopts the volumes beside it`,
      { code: "INVALID", what: path },
      { cause },
    );
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw damaged("is not JSON", error);
  }
  if (typeof value !== "object" || value === null || !("formatVersion" in value)) {
    throw damaged("has no formatVersion");
  }
  if (value.formatVersion !== 1) {
    throw damaged(
      `has format version ${String(value.formatVersion)}, but this program only understands 1`,
    );
  }
  // The cast is safe, because only this class writes the file, and does so atomically.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return value as unknown as LocalState;
}
