import { type ClusterEvent, FINALIZER } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import {
  CLIENT_PORT,
  clientServiceName,
  type ClusterKey,
  CREDENTIALS_ANNOTATION,
  keyText,
} from "../crd/names.ts";
import type { Host } from "../facts/host.ts";
import { look } from "../facts/look.ts";
import type { EventRecorder } from "../kube-runtime/event-recorder.ts";
import { setFinalizer } from "../kube-runtime/finalizer.ts";
import { keepRecord } from "../kube-runtime/keep-record.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { NAMESPACES, RAFT_CLUSTERS, RAFT_USERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { exactTextIn } from "../kube-runtime/secret-text.ts";
import { editCommand } from "../users/managed-user.ts";
import {
  clusterKeyOf,
  isGuest,
  type RaftUser,
  type RaftUserStatus,
  secretNameOf,
  toRaftUser,
} from "../users/raft-user.ts";
import type {
  ClusterForUsers,
  FoundSecret,
  UserHost,
  UserObservation,
  UserSecret,
} from "../users/user-host.ts";
import { normalEvent } from "../users/user-status.ts";
import { hasController, isWritten, ownerOf, secretManifest } from "./user-secrets.ts";
import type { Secret } from "../kube-runtime/kube-types.ts";

export interface KubernetesUsersDependencies {
  readonly client: KubeClient;
  readonly host: Host;
  readonly events: Pick<EventRecorder, "record">;
}

/** Keeps RaftUsers and their Secrets in the API server. */
export class KubernetesUsers implements UserHost {
  readonly #dependencies: KubernetesUsersDependencies;
  readonly #client: KubeClient;
  /**
   * For each RaftUser, the uid of its Secret if the API server has forbidden restoring that
   * Secret's owner reference.
   */
  readonly #refusedOwners = new Map<string, string>();

  constructor(dependencies: KubernetesUsersDependencies) {
    this.#dependencies = dependencies;
    this.#client = dependencies.client;
  }

  async clusterVersion(key: ClusterKey, signal: AbortSignal): Promise<string | null> {
    const live = await this.#client.get({ kind: RAFT_CLUSTERS, ...key }, signal);
    return live === null || live.metadata.deletionTimestamp !== undefined
      ? null
      : live.metadata.resourceVersion;
  }

  async lookAtCluster(key: ClusterKey, signal: AbortSignal): Promise<ClusterForUsers | null> {
    const seen = await look(this.#dependencies.host, key, signal);
    // A Secret lists only the client Service and not each member, because etcd's client connects to
    // every endpoint that it gets.
    const clientAddress = `${clientServiceName(key.name)}.${key.namespace}.svc:${CLIENT_PORT}`;
    return seen && { seen, clientAddress };
  }

  /** Returns the RaftUsers of a namespace that have the operator's finalizer. */
  async heldUsers(namespace: string, signal: AbortSignal): Promise<readonly ClusterKey[]> {
    const { items } = await this.#client.list(RAFT_USERS, { namespace }, signal);
    return items
      .filter(({ metadata }) => metadata.finalizers?.includes(FINALIZER))
      .map(({ metadata: { name } }) => ({ namespace, name }));
  }

  async readUser(key: ClusterKey, signal: AbortSignal): Promise<RaftUser | null> {
    const found = await this.#client.get({ kind: RAFT_USERS, ...key }, signal);
    if (found === null) {
      this.#refusedOwners.delete(keyText(key));
    }
    return found && toRaftUser(found);
  }

  async observe(user: RaftUser, signal: AbortSignal): Promise<UserObservation> {
    const { namespace } = user.metadata;
    const read = async (name: string | undefined): Promise<KubeObject | null> =>
      name === undefined
        ? null
        : await this.#client.get({ kind: SECRETS, namespace, name }, signal);
    const [secret, passwordSecret, namespaces] = await Promise.all([
      read(secretNameOf(user)),
      read(user.spec.authentication.passwordSecretName),
      readNamespaces(this.#client, user, signal),
    ]);
    return {
      user,
      secret: secret && this.#describe(user, secret),
      chosenPassword: passwordSecret && exactTextIn(passwordSecret, "password"),
      ...namespaces,
      secretPlace: `the Secret ${secretNameOf(user)}`,
      changeCommand: editCommand(user.metadata),
      invocation: "kubectl raft",
    };
  }

  async writeSecret(
    { user, secret }: UserObservation,
    wanted: UserSecret,
    signal: AbortSignal,
  ): Promise<void> {
    const before = secret?.object;
    const isOwnerRefused = before !== undefined && this.#isOwnerRefused(user, before);
    const manifest = secretManifest(user, wanted, { isOwnerRefused });
    const version = before && { resourceVersion: before.metadata.resourceVersion };
    const metadata = { ...manifest.metadata, ...version };
    try {
      await this.#client.apply(SECRETS, { ...manifest, metadata }, signal);
    } catch (error) {
      const isForbidden = error instanceof HostError && error.code === "FORBIDDEN";
      if (!isForbidden || isOwnerRefused || before === undefined || hasController(before)) {
        throw error;
      }
      // The API server has forbidden adding an owner reference to the user's existing Secret. With
      // the admission plugin OwnerReferencesPermissionEnforcement, as on OpenShift, only those who
      // may delete a Secret may change its owners. Remember the refusal, so that the next step
      // writes the Secret without an owner.
      this.#refusedOwners.set(keyText(user.metadata), before.metadata.uid);
      return;
    }
    const name = secretNameOf(user);
    if (secret === null && user.status?.secretName === name) {
      const { type, passwordSecretName } = user.spec.authentication;
      // Only a standby gets here with a generated password, which was never in force there.
      const earlier =
        type === "Password" && passwordSecretName === undefined
          ? "it has a new password, and the earlier one will not work after the promotion"
          : "its earlier credentials stay valid until spec.authentication.generation changes or they expire";
      const message = `the Secret ${name} was deleted, and is written again; ${earlier}`;
      this.recordEvent(user, normalEvent("SecretRestored", message));
    } else {
      const message = `wrote the credentials to the Secret ${name}`;
      this.recordEvent(user, normalEvent("SecretWritten", message));
    }
  }

  async writeStatus(
    { metadata }: RaftUser,
    status: RaftUserStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = { kind: RAFT_USERS, namespace: metadata.namespace, name: metadata.name };
    await this.#client.replaceStatus(ref, { metadata, status }, signal);
  }

  async keepRecord(object: RaftUser, signal: AbortSignal): Promise<void> {
    await keepRecord(
      this.#client,
      { kind: RAFT_USERS, object, fields: {}, isUnconditional: true },
      signal,
    );
  }

  async setFinalizer(object: RaftUser, isHeld: boolean, signal: AbortSignal): Promise<void> {
    await setFinalizer(this.#client, { kind: RAFT_USERS, object, isHeld }, signal);
  }

  recordEvent(user: RaftUser, event: ClusterEvent): void {
    this.#dependencies.events.record(user, event);
  }

  #describe(user: RaftUser, object: Secret): FoundSecret {
    const isOwnerRefused = this.#isOwnerRefused(user, object);
    const keys = Object.keys(object.data ?? {});
    return {
      recordText: object.metadata.annotations?.[CREDENTIALS_ANNOTATION] ?? "",
      texts: Object.fromEntries(keys.map((key) => [key, exactTextIn(object, key)])),
      owner: ownerOf(user, object),
      holds: (wanted) => isWritten(secretManifest(user, wanted, { isOwnerRefused }), object),
      object,
    };
  }

  #isOwnerRefused(user: RaftUser, secret: Secret): boolean {
    const refused = this.#refusedOwners.get(keyText(user.metadata));
    return !hasController(secret) && secret.metadata.uid === refused;
  }
}

/**
 * Reads the labels that admit a user from another namespace, and the uids that identify a tenant.
 * A user from another namespace is not admitted unless both can be read.
 */
async function readNamespaces(
  client: KubeClient,
  user: RaftUser,
  signal: AbortSignal,
): Promise<Pick<UserObservation, "namespaceLabels" | "owner">> {
  const isTenant = user.spec.access === "Tenant";
  if (!isTenant && !isGuest(user)) {
    return { namespaceLabels: null };
  }
  try {
    const names = new Set([user.metadata.namespace, clusterKeyOf(user).namespace]);
    const [own, ofCluster = own] = await Promise.all(
      [...names].map((name) => client.get({ kind: NAMESPACES, namespace: null, name }, signal)),
    );
    const namespaceLabels = isGuest(user) ? (own?.metadata.labels ?? {}) : null;
    if (!isTenant || !own || !ofCluster) {
      return { namespaceLabels };
    }
    const owner = { namespaceUid: own.metadata.uid, clusterNamespaceUid: ofCluster.metadata.uid };
    return { namespaceLabels, owner };
  } catch (error) {
    if (error instanceof HostError && error.code === "FORBIDDEN") {
      return { namespaceLabels: isGuest(user) ? error.message : null };
    }
    throw error;
  }
}
