import { isDeepStrictEqual } from "node:util";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import { instanceSelectorText, PENDING_KEY, rotationSecretName } from "../crd/names.ts";
import { ROTATE } from "../crd/rotation.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { PODS, RAFT_CLUSTERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import { textIn } from "../kube-runtime/secret-text.ts";
import type { RotationHost } from "../rotation/rotation-host.ts";
import { secretMeta } from "./manifests/manifest.ts";
import { checkUsable, OwnedObjects } from "./owned-objects.ts";
import { toRaftCluster } from "./raft-cluster.ts";
import { SharedSecret } from "./shared-secret.ts";
import { buildTokenSecret } from "./manifests/token-secret.ts";
import { reportedMissing, secretOf } from "../crd/credential-secrets.ts";
import { isFromBefore } from "./secret-record.ts";

const REFRESHED_ANNOTATION = "raft.crabmq.io/secrets-version";

/** Keeps the credentials of a rotation in Secrets. */
export class KubernetesRotation implements RotationHost {
  /** By default, a kubelet refreshes the mounts of each pod every 60 to 90 seconds. */
  readonly mountDelayMs = 120_000;
  readonly users: RotationHost["users"];
  readonly #client: KubeClient;
  readonly #objects: OwnedObjects;
  readonly #sharedSecret: SharedSecret;

  constructor(dependencies: {
    readonly client: KubeClient;
    readonly users: RotationHost["users"];
  }) {
    this.users = dependencies.users;
    this.#client = dependencies.client;
    this.#objects = new OwnedObjects(dependencies);
    this.#sharedSecret = new SharedSecret(dependencies);
  }

  async readPending(cluster: RaftCluster, signal: AbortSignal): Promise<string> {
    const { namespace, name } = cluster.metadata;
    const ref = { kind: SECRETS, namespace, name: rotationSecretName(name) };
    const found = await this.#client.get(ref, signal);
    if (found === null) {
      return "";
    }
    checkUsable(cluster, ref, found);
    return textIn(found, PENDING_KEY);
  }

  async writePending(cluster: RaftCluster, text: string, signal: AbortSignal): Promise<void> {
    const manifest = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: secretMeta(cluster, rotationSecretName(cluster.metadata.name)),
      type: "Opaque",
      data: { [PENDING_KEY]: Buffer.from(text).toString("base64") },
    };
    await this.#objects.apply(cluster, { kind: SECRETS, manifest, keepsOwners: true }, signal);
  }

  changeTokens(...request: Parameters<RotationHost["changeTokens"]>): Promise<void> {
    return this.#sharedSecret.changeTokens(...request);
  }

  async replaceToken(cluster: RaftCluster, token: string, signal: AbortSignal): Promise<void> {
    const manifest = buildTokenSecret(cluster, token);
    await this.#objects.apply(cluster, { kind: SECRETS, manifest, keepsOwners: true }, signal);
  }

  async outdatedCopies(cluster: RaftCluster, signal: AbortSignal): Promise<readonly Credential[]> {
    const { metadata, status } = cluster;
    const outdated: Credential[] = [];
    for (const credential of status?.rotation === undefined ? [] : reportedMissing(cluster)) {
      const name = secretOf(cluster, credential);
      const ref = { kind: SECRETS, namespace: metadata.namespace, name };
      const found = await this.#client.get(ref, signal);
      if (found !== null && isFromBefore(found, status?.rotation)) {
        outdated.push(credential);
      }
    }
    return outdated;
  }

  /**
   * Any change of a pod makes its kubelet refresh its mounts at once. The pods of backups and
   * mirrors are included, because they mount the same Secrets as the members.
   */
  async refreshMounts(
    { metadata }: RaftCluster,
    version: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace } = metadata;
    const scope = { namespace, labelSelector: instanceSelectorText(metadata.name) };
    const patch = { metadata: { annotations: { [REFRESHED_ANNOTATION]: version } } };
    for (const pod of (await this.#client.list(PODS, scope, signal)).items) {
      const { name, annotations } = pod.metadata;
      if (pod.status?.phase === "Running" && annotations?.[REFRESHED_ANNOTATION] !== version) {
        // A policy that is newer than the pods may rewrite their images with any change, which
        // would restart all members at once. Such pods wait for the kubelet's regular refresh.
        const ref = { kind: PODS, namespace, name };
        const admitted = await this.#client.mergePatch(ref, patch, signal, { isDryRun: true });
        if (isDeepStrictEqual(admitted.spec, pod.spec)) {
          await this.#client.mergePatch(ref, patch, signal);
        }
      }
    }
  }

  async forgetRequest({ metadata }: RaftCluster, signal: AbortSignal): Promise<RaftCluster> {
    const { namespace, name, resourceVersion, uid } = metadata;
    const patch = { metadata: { resourceVersion, uid, annotations: { [ROTATE]: null } } };
    return toRaftCluster(
      await this.#client.mergePatch({ kind: RAFT_CLUSTERS, namespace, name }, patch, signal),
    );
  }
}
