import type { RaftCluster, RestoreStatus } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { claimName, RESTORED_FOR_ANNOTATION } from "../crd/names.ts";
import { parseRestoreReport } from "../crd/restore.ts";
import { plainTime } from "../crd/rfc3339.ts";
import { hashOf } from "../crd/template-hash.ts";
import type {
  DeclaredUser,
  Filling,
  FillOrder,
  PresentAccess,
  RestoreHost,
  RestoreObservation,
} from "../facts/restore-host.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, PODS, VOLUME_CLAIMS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { dataClaim } from "../kubernetes-host/manifests/stateful-set.ts";
import { OwnedObjects } from "../kubernetes-host/owned-objects.ts";
import { nodeContainer } from "../kubernetes-host/pod-problem.ts";
import type { TokenHosts } from "./destination-pod.ts";
import { whyNotUsableSecrets } from "./pod-secrets.ts";
import { followJob } from "./follow-job.ts";
import { podsOf } from "./job-outcome.ts";
import { buildRestoreJob } from "./restore-job.ts";
import type { Job } from "../kube-runtime/kube-types.ts";

/** Linux refuses to start a program with an argument of 128 KiB or more. */
const ARGUMENT_BYTES_MAX = 120_000;

export interface KubernetesRestoresDependencies {
  readonly client: KubeClient;
  readonly users: (cluster: RaftCluster) => readonly DeclaredUser[] | null;
  readonly tokenHosts?: TokenHosts;
}

/** Fills the new volume claim of a restore in place with a Job. */
export class KubernetesRestores implements RestoreHost {
  readonly #client: KubeClient;
  readonly #users: KubernetesRestoresDependencies["users"];
  readonly #tokenHosts: TokenHosts;
  readonly #objects: OwnedObjects;

  constructor({ client, users, tokenHosts }: KubernetesRestoresDependencies) {
    this.#client = client;
    this.#users = users;
    this.#tokenHosts = tokenHosts;
    this.#objects = new OwnedObjects({ client });
  }

  async observe(
    cluster: RaftCluster,
    restore: RestoreStatus,
    signal: AbortSignal,
  ): Promise<RestoreObservation> {
    const job = await this.#client.get(jobOf(cluster, restore), signal);
    const claim = await this.#claimOf(cluster, restore, signal);
    const isUsable = claim !== null && claim.metadata.deletionTimestamp === undefined;
    return {
      filling: job === null ? { kind: "absent" } : await this.#follow(job, signal),
      volumeUid: isUsable && isMadeFor(claim, restore) ? claim.metadata.uid : null,
      users: this.#users(cluster),
    };
  }

  async fill(cluster: RaftCluster, order: FillOrder, signal: AbortSignal): Promise<void> {
    const { restore, request, image, access, above } = order;
    const { source: destination, path, toTime, ...wanted } = request.from ?? {};
    if (destination === undefined || path === undefined) {
      throw invalid("the request must name a backup with from.source and from.path");
    }
    const { toRevision, timeline, encryption, skipHashCheck } = wanted;
    const keys = { ...cluster.metadata, destination, encryption, use: "read" } as const;
    const problem = await whyNotUsableSecrets(this.#client, keys, signal);
    if (problem !== null) {
      throw invalid(problem);
    }
    await this.#createClaim(cluster, restore, signal);
    const manifest = buildRestoreJob(cluster, {
      image,
      tokenHosts: this.#tokenHosts,
      source: {
        destination,
        path,
        toRevision,
        encryption,
        ...(toTime === undefined ? {} : { toTime: plainTime(toTime) }),
        ...(timeline === undefined ? {} : { timeline }),
        ...(skipHashCheck === true ? { skipHashCheck } : {}),
        ...(request.keepRevision === true ? { keepRevision: true } : { raiseRevisionAbove: above }),
      },
      inPlace: {
        name: jobOf(cluster, restore).name,
        ordinal: restore.ordinal,
        args: [`--in-place=${argumentOf(access)}`],
      },
    });
    await this.#objects.create(cluster, { kind: JOBS, manifest }, signal);
  }

  async clear(cluster: RaftCluster, restore: RestoreStatus, signal: AbortSignal): Promise<void> {
    const ref = jobOf(cluster, restore);
    const uid = (await this.#client.get(ref, signal))?.metadata.uid;
    if (uid !== undefined) {
      await this.#client.delete(ref, { uid, propagation: "Background" }, signal);
    }
  }

  /** Always rejects, and the operator never calls it. */
  moveToFront(): Promise<void> {
    return Promise.reject(invalid("Kubernetes cannot rename a volume claim"));
  }

  async #follow(job: Job, signal: AbortSignal): Promise<Filling> {
    const { namespace = "default", name } = job.metadata;
    const labelSelector = `batch.kubernetes.io/job-name=${name}`;
    const outcome = await followJob(this.#client, { job, labelSelector }, signal);
    if (outcome.kind === "failed") {
      return { kind: "failed", message: outcome.message };
    }
    const { items } = await this.#client.list(PODS, { namespace, labelSelector }, signal);
    const states = podsOf(job, items).map((pod) => nodeContainer(pod)?.state);
    if (outcome.kind === "running") {
      const [newest] = states;
      const hasStarted = (newest?.running ?? newest?.terminated) !== undefined;
      return { kind: "running", hasStarted, problem: outcome.problem };
    }
    const success = states.find((state) => state?.terminated?.exitCode === 0);
    const message = success?.terminated?.message ?? null;
    if (message === null) {
      return { kind: "complete", report: null };
    }
    const report = parseRestoreReport(message);
    return report === null
      ? { kind: "failed", message: `the Job has left no valid report: ${message.slice(0, 200)}` }
      : { kind: "complete", report };
  }

  async #createClaim(
    cluster: RaftCluster,
    restore: RestoreStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace } = cluster.metadata;
    const name = claimName(cluster.metadata.name, restore.ordinal);
    const found = await this.#claimOf(cluster, restore, signal);
    if (found === null) {
      const claim = dataClaim(cluster);
      const annotations = { [RESTORED_FOR_ANNOTATION]: restore.clusterID };
      const metadata = { ...claim.metadata, name, namespace, annotations };
      await this.#client.create(VOLUME_CLAIMS, { ...claim, metadata }, signal);
    } else if (!isMadeFor(found, restore)) {
      throw invalid(`the volume claim ${name} exists already, and a restore never overwrites one`);
    }
  }

  /** The operator's role allows no `get` on claims, so the claim is listed by its name. */
  async #claimOf(
    { metadata: { namespace, name } }: RaftCluster,
    { ordinal }: RestoreStatus,
    signal: AbortSignal,
  ): Promise<KubeObject | null> {
    const scope = { namespace, fieldSelector: `metadata.name=${claimName(name, ordinal)}` };
    return (await this.#client.list(VOLUME_CLAIMS, scope, signal)).items[0] ?? null;
  }
}

function jobOf(
  { metadata: { namespace, name } }: RaftCluster,
  { clusterID }: RestoreStatus,
): { readonly kind: typeof JOBS; readonly namespace: string; readonly name: string } {
  return { kind: JOBS, namespace, name: `${name}-restore-${hashOf(clusterID).slice(0, 8)}` };
}

function isMadeFor({ metadata }: KubeObject, { clusterID }: RestoreStatus): boolean {
  return metadata.annotations?.[RESTORED_FOR_ANNOTATION] === clusterID;
}

/** The lists only serve the report, which then says that the users were not compared. */
function argumentOf(access: PresentAccess): string {
  const text = JSON.stringify(access);
  const { mode, tenants = [] } = access;
  return text.length <= ARGUMENT_BYTES_MAX
    ? text
    : JSON.stringify({ mode, hasTenants: tenants.length > 0 });
}

function invalid(message: string): HostError {
  return new HostError(message, { code: "INVALID", what: "the restore" });
}
