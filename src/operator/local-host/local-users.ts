import { isDeepStrictEqual } from "node:util";
import { assert } from "../../utils/assert.ts";
import { API_GROUP, API_VERSION, type ClusterEvent, FINALIZER } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import type { RaftUser, RaftUserStatus } from "../users/raft-user.ts";
import type { ClusterForUsers, UserHost, UserObservation, UserSecret } from "../users/user-host.ts";
import type { LocalHost } from "./local-host.ts";
import { LocalStore, type LocalUser } from "./local-store.ts";
import { replaceFolder } from "./replace-folder.ts";
import {
  credentialsFolder,
  type Files,
  isFileError,
  readChosenPassword,
  readUserFiles,
  removeUserFiles,
} from "./user-files.ts";

/**
 * This file says which generation of credentials a user's folder holds, like the annotation of a
 * Secret. Without it, the user would get a new password.
 */
const RECORD_FILE = ".generation";

export interface LocalUsersDependencies {
  readonly folder: string;
  readonly host: Pick<LocalHost, "peek">;
  readonly event: (event: ClusterEvent) => void;
}

/**
 * Keeps the RaftUsers of a local cluster in its state file, and their credentials in folders.
 *
 * The users outlive a deleted cluster, as its volumes do. So this host never reports the cluster as
 * missing, which would release a user that still exists on those volumes.
 */
export class LocalUsers implements UserHost {
  readonly #dependencies: LocalUsersDependencies;
  readonly #folder: string;
  readonly #store: LocalStore;

  constructor(dependencies: LocalUsersDependencies) {
    this.#dependencies = dependencies;
    this.#folder = dependencies.folder;
    this.#store = new LocalStore(dependencies);
  }

  async clusterVersion(): Promise<string> {
    return (await this.#store.read()).resource?.metadata.resourceVersion ?? "";
  }

  async lookAtCluster(_key: ClusterKey, signal: AbortSignal): Promise<ClusterForUsers> {
    const seen = await this.#dependencies.host.peek(signal);
    if (seen === null || seen.cluster.metadata.deletionTimestamp !== undefined) {
      throw new HostError("the cluster is deleted", { code: "UNAVAILABLE", retryAfterMs: null });
    }
    // Clients get the address of the first member. If none was seen, there is no leader either, so
    // the address is not used.
    const { pods, ports } = await this.#store.read();
    const first = Math.min(...[...pods, ...seen.pods].map(({ ordinal }) => ordinal));
    return { seen, clientAddress: `127.0.0.1:${ports[first]?.client ?? 0}` };
  }

  async readUser(key: ClusterKey): Promise<RaftUser | null> {
    const { resource, users = [] } = await this.#store.read();
    const stored = users.find(({ metadata }) => keyText(metadata) === keyText(key));
    if (stored === undefined || resource === null || resource.metadata.deletionTimestamp) {
      return null;
    }
    const metadata = { ...stored.metadata, resourceVersion: "", finalizers: [FINALIZER] };
    return { ...stored, apiVersion: `${API_GROUP}/${API_VERSION}`, kind: "RaftUser", metadata };
  }

  async observe(user: RaftUser): Promise<UserObservation> {
    const [files, chosenPassword] = await Promise.all([
      readUserFiles(this.#folder, user),
      readChosenPassword(this.#folder, user.spec.authentication.passwordSecretName),
    ]).catch(throwAsRefusal);
    return {
      user,
      secret: files && {
        // A user that has no credentials in its status is new, and must not inherit any from files.
        recordText: user.status?.credentials === undefined ? "" : (files[RECORD_FILE] ?? ""),
        texts: files,
        owner: "own",
        holds: (wanted) => isDeepStrictEqual(filesOf(wanted), files),
      },
      chosenPassword,
      // The cluster's owner wrote the manifest, so users of every namespace count as admitted.
      namespaceLabels: null,
      secretPlace: credentialsFolder(this.#folder, user),
      changeCommand: "raftctl local up --detach -f FILE",
    };
  }

  writeSecret({ user }: UserObservation, wanted: UserSecret): Promise<void> {
    const path = credentialsFolder(this.#folder, user);
    return replaceFolder(path, filesOf(wanted)).catch(throwAsRefusal);
  }

  writeStatus(user: RaftUser, status: RaftUserStatus, signal: AbortSignal): Promise<void> {
    return this.#change(user, (stored) => ({ ...stored, status }), signal);
  }

  async setFinalizer(user: RaftUser, isHeld: boolean, signal: AbortSignal): Promise<void> {
    assert(!isHeld, "a local user always has the finalizer");
    await removeUserFiles(this.#folder, user).catch(throwAsRefusal);
    // If a manifest has added the user again meanwhile, it starts over with new credentials.
    await this.#change(
      user,
      ({ metadata, spec }) =>
        metadata.deletionTimestamp === undefined ? { metadata, spec } : null,
      signal,
    );
  }

  /** Passes on only warnings, because `local up` itself says which users are ready. */
  recordEvent({ metadata }: RaftUser, event: ClusterEvent): void {
    // `local up` has checked that the spec asks for TLS, so it is only missing while it is set up.
    if (event.type === "Warning" && event.reason !== "NoCertificates") {
      const message = `RaftUser ${keyText(metadata)}: ${event.message}`;
      this.#dependencies.event({ ...event, message });
    }
  }

  /** Changes one user in the state file, or removes it if `change` returns null. */
  async #change(
    { metadata }: RaftUser,
    change: (stored: LocalUser) => LocalUser | null,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#store.change((state) => {
      const users = (state.users ?? []).flatMap((stored) =>
        stored.metadata.uid === metadata.uid ? (change(stored) ?? []) : stored,
      );
      return { ...state, users };
    }, signal);
  }
}

function filesOf({ texts, recordText }: UserSecret): Files {
  return { ...texts, [RECORD_FILE]: recordText };
}

/** A failure of one user's files belongs in that user's status, and must not stop the others. */
function throwAsRefusal(error: unknown): never {
  throw isFileError(error)
    ? new HostError(error.message, { code: "FORBIDDEN", what: "files" }, { cause: error })
    : error;
}
