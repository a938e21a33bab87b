import { Registry } from "prom-client";
import { FINALIZER, type RaftCluster } from "../../../operator/crd/api-types.ts";
import { type ClusterKey, podOrdinal, selectorText } from "../../../operator/crd/names.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { ClusterConfigError } from "../../../operator/kube-runtime/cluster-config.ts";
import { toRaftCluster } from "../../../operator/kubernetes-host/raft-cluster.ts";
import { KUBE_CLIENT_DEFAULTS, KubeClient } from "../../../operator/kube-runtime/kube-client.ts";
import type { KubeConfig } from "../../../operator/kube-runtime/client-node.ts";
import {
  EVENTS,
  PODS,
  RAFT_BACKUPS,
  RAFT_CLUSTERS,
  RAFT_MIRRORS,
  RAFT_USERS,
  SECRETS,
} from "../../../operator/kube-runtime/kube-kinds.ts";
import type { KubeObject, ResourceKind } from "../../../operator/kube-runtime/kube-object.ts";
import { ClientNodeTransport } from "../../../operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../../operator/kube-runtime/runtime-metrics.ts";
import type { Clock } from "../../../utils/clock.ts";
import { decodeText } from "../../../utils/decode-text.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, usage } from "../shell/command-line.ts";
import type { ChooseRequest } from "./cluster-handle.ts";
import { kubernetesAccess } from "./kubernetes-access.ts";
import { loginHint } from "../shell/in-kubernetes.ts";
import type { KubeEvent } from "../../../operator/kube-runtime/kube-types.ts";
import { podProblem } from "../../../operator/kubernetes-host/pod-problem.ts";

/**
 * The most attempts to update a Kubernetes resource. An update fails with a conflict, and is
 * retried, if another program writes the resource at the same time.
 */
const WRITE_ATTEMPTS_MAX = 10;

/** The RaftClusters of one namespace of the Kubernetes cluster that kubectl uses. */
export class KubernetesClusters {
  readonly #client: KubeClient;
  readonly #namespace: string;
  /** The kubeconfig, for connections that bypass this class, such as port-forwards. */
  readonly config: KubeConfig;

  /** @throws CliError if the command and the kubeconfig name no Kubernetes cluster. */
  constructor(command: Command, dependencies: { readonly clock: Clock }) {
    try {
      const { config, namespace } = kubernetesAccess(command);
      this.#namespace = namespace;
      this.config = config;
      this.#client = new KubeClient(KUBE_CLIENT_DEFAULTS, {
        transport: new ClientNodeTransport({ config, clock: dependencies.clock }),
        clock: dependencies.clock,
        metrics: new RuntimeMetrics({ registry: new Registry() }),
      });
    } catch (error) {
      if (error instanceof ClusterConfigError) {
        throw new CliError(`${error.message}${loginHint(command)}`, EXIT_CODE.configuration, {
          cause: error,
        });
      }
      throw error;
    }
  }

  get namespace(): string {
    return this.#namespace;
  }

  /**
   * Returns the RaftCluster with this name, or all RaftClusters of the namespace if `name` is null.
   * They are returned as stored, without validation against the current CRD.
   *
   * @throws CliError if there is no such cluster; HostError if the API server cannot return it.
   */
  async find(name: string | null, signal: AbortSignal): Promise<readonly KubeObject[]> {
    const namespace = this.#namespace;
    if (name === null) {
      return (await this.#client.list(RAFT_CLUSTERS, { namespace }, signal)).items;
    }
    return [await this.#read(RAFT_CLUSTERS, name, signal)];
  }

  /** @throws CliError if there is no such RaftMirror. */
  async readMirror(name: string, signal: AbortSignal): Promise<KubeObject> {
    return await this.#read(RAFT_MIRRORS, name, signal);
  }

  async #read(kind: ResourceKind, name: string, signal: AbortSignal): Promise<KubeObject> {
    const namespace = this.#namespace;
    const found = await this.#client.get({ kind, namespace, name }, signal);
    if (found === null) {
      throw new CliError(
        `no ${kind.kind} ${name} in namespace ${namespace}; use -n for another namespace`,
        EXIT_CODE.failure,
      );
    }
    return found;
  }

  /**
   * Removes the operator's finalizer, so that the resource can be deleted without an operator.
   * Returns the finalizers of other programs, which still block the deletion.
   *
   * @throws HostError if the API server refuses the change.
   */
  async removeFinalizer(
    { metadata }: KubeObject,
    signal: AbortSignal,
    kind: ResourceKind = RAFT_CLUSTERS,
  ): Promise<readonly string[]> {
    const { name, uid } = metadata;
    const ref = { kind, namespace: this.#namespace, name };
    return await repeatOnConflict(async () => {
      const found = await this.#client.get(ref, signal);
      if (found?.metadata.uid !== uid) {
        return [];
      }
      const { finalizers = [] } = found.metadata;
      const others = finalizers.filter((finalizer) => finalizer !== FINALIZER);
      if (others.length < finalizers.length) {
        const { resourceVersion } = found.metadata;
        const patch = { metadata: { resourceVersion, uid, finalizers: others } };
        await this.#client.mergePatch(ref, patch, signal);
      }
      return others;
    });
  }

  /** Returns null if there is no such RaftUser. @throws HostError if it may not be read. */
  async findUser(key: ClusterKey, signal: AbortSignal): Promise<KubeObject | null> {
    return await this.#client.get({ kind: RAFT_USERS, ...key }, signal);
  }

  /**
   * Returns the decoded data of a Secret. @throws CliError if the Secret does not exist, or if the
   * user may not read it.
   */
  async readSecret(
    name: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string | undefined>>> {
    const namespace = this.#namespace;
    try {
      const found = await this.#client.get({ kind: SECRETS, namespace, name }, signal);
      if (found === null) {
        throw new CliError(`no Secret ${name} in namespace ${namespace}`, EXIT_CODE.unavailable);
      }
      return Object.fromEntries(
        Object.entries(found.data ?? {}).map(([key, value]) => [
          key,
          decodeText(Buffer.from(value, "base64")),
        ]),
      );
    } catch (error) {
      throw error instanceof HostError && error.code === "FORBIDDEN"
        ? new CliError(
            `you may not read the Secret ${name}: ask for the right to get it in namespace ${namespace}`,
            EXIT_CODE.configuration,
            { cause: error },
          )
        : error;
    }
  }

  /**
   * Removes the operator's finalizer from the namespace's resources of one kind that are being
   * deleted, and returns their names. The list is empty if the CRD is not installed, or if the user
   * may not list that kind.
   *
   * @throws HostError
   */
  async releaseDeleted(kind: ResourceKind, signal: AbortSignal): Promise<readonly string[]> {
    let found: readonly KubeObject[];
    try {
      found = (await this.#client.list(kind, { namespace: this.#namespace }, signal)).items;
    } catch (error) {
      if (error instanceof HostError && ["NOT_FOUND", "FORBIDDEN"].includes(error.code)) {
        return [];
      }
      throw error;
    }
    const held = found.filter(
      ({ metadata }) =>
        metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(FINALIZER),
    );
    for (const resource of held) {
      await this.removeFinalizer(resource, signal, kind);
    }
    return held.map(({ metadata }) => metadata.name);
  }

  /** All RaftBackups of the namespace. @throws HostError */
  async backups(signal: AbortSignal): Promise<readonly KubeObject[]> {
    return (await this.#client.list(RAFT_BACKUPS, { namespace: this.#namespace }, signal)).items;
  }

  /**
   * Returns the Kubernetes events about an object, or an empty list if the user may not read
   * events.
   */
  async events(uid: string, signal: AbortSignal): Promise<readonly KubeEvent[]> {
    const scope = { namespace: this.#namespace, fieldSelector: `regarding.uid=${uid}` };
    try {
      return (await this.#client.list(EVENTS, scope, signal)).items;
    } catch (error) {
      if (error instanceof HostError && error.code === "FORBIDDEN") {
        return [];
      }
      throw error;
    }
  }

  /**
   * Sets an annotation to what `choose` returns for the current resource, or removes it for null.
   * Nothing is written if `choose` throws, or returns the present value.
   */
  async changeAnnotation(
    { cluster, key }: { readonly cluster: string; readonly key: string },
    choose: ChooseRequest,
    signal: AbortSignal,
  ): Promise<void> {
    await repeatOnConflict(async () => {
      const seen = await this.read(cluster, signal);
      const { name, uid, resourceVersion, annotations } = seen.metadata;
      const text = choose(seen);
      if (text !== (annotations?.[key] ?? null)) {
        await this.annotate({ name, uid, resourceVersion }, { [key]: text }, signal);
      }
    });
  }

  /** Starts or stops the pods of the abandoned volumes. */
  async runAbandonedMembers(
    { metadata: { name, uid } }: RaftCluster,
    runAbandonedMembers: boolean | null,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = { kind: RAFT_CLUSTERS, namespace: this.#namespace, name };
    const patch = { metadata: { uid }, spec: { membership: { runAbandonedMembers } } };
    await this.#client.mergePatch(ref, patch, signal);
  }

  /** Returns the ordinals of a cluster's pods. @throws HostError */
  async podOrdinals(cluster: string, signal: AbortSignal): Promise<readonly number[]> {
    const scope = { namespace: this.#namespace, labelSelector: selectorText(cluster) };
    const { items } = await this.#client.list(PODS, scope, signal);
    return items.flatMap(({ metadata }) => podOrdinal(cluster, metadata.name) ?? []);
  }

  /**
   * Returns why each Pending pod of a cluster has not started, by the pod's name. The result is
   * empty for a user who may not list pods. @throws HostError
   */
  async pendingPods(cluster: string, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const scope = { namespace: this.#namespace, labelSelector: selectorText(cluster) };
    try {
      const { items } = await this.#client.list(PODS, scope, signal);
      const pending = items.filter(({ status }) => status?.phase === "Pending");
      return new Map(pending.map((pod) => [pod.metadata.name, podProblem(pod) ?? "Pending"]));
    } catch (error) {
      if (error instanceof HostError && error.code === "FORBIDDEN") {
        return new Map();
      }
      throw error;
    }
  }

  /**
   * Sets annotations, or removes them for null. With a `resourceVersion`, this fails if the
   * resource has changed since then.
   */
  async annotate(
    { name, ...preconditions }: { name: string; uid: string; resourceVersion?: string },
    annotations: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = { kind: RAFT_CLUSTERS, namespace: this.#namespace, name };
    await this.#client.mergePatch(ref, { metadata: { ...preconditions, annotations } }, signal);
  }

  /**
   * Returns the RaftCluster with this name, or the only one in the namespace if `name` is null.
   *
   * @throws CliError if there is no such cluster; HostError if the API server cannot return it.
   */
  async read(name: string | null, signal: AbortSignal): Promise<RaftCluster> {
    const namespace = this.#namespace;
    const items = await this.find(name, signal);
    const [only, another] = items;
    if (only === undefined) {
      throw new CliError(`no RaftCluster in namespace ${namespace}`, EXIT_CODE.failure);
    }
    if (another !== undefined) {
      const names = items.map(({ metadata }) => metadata.name).join(", ");
      throw usage(`namespace ${namespace} has several RaftClusters (${names}): name one`);
    }
    return toRaftCluster(only);
  }
}

async function repeatOnConflict<Result>(update: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await update();
    } catch (error) {
      const isOld = error instanceof HostError && error.code === "CONFLICT";
      if (!isOld || attempt >= WRITE_ATTEMPTS_MAX) {
        throw error;
      }
    }
  }
}
