import type { RaftCluster, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { REPLACE_MEMBER } from "../../../../src/operator/crd/replace-request.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import type {
  Host,
  HostObservation,
  PodObservation,
  WorkloadRequest,
} from "../../../../src/operator/facts/host.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import { settle } from "./scaling-world.ts";

interface Claim {
  readonly storageClassName: string | null;
  readonly bytes: number | null;
  readonly isFromTemplate?: boolean;
}

/** No volume of this StorageClass is ever provisioned. */
export const MISSING_CLASS = "missing";

/** A FakeWorld whose claims have a StorageClass, and whose disks can fail. */
export class ReplacementWorld extends FakeWorld {
  /** While this is true, new claims count as created by the present StatefulSet. */
  areClaimsFromTemplate = false;
  /** By uid of the volume. */
  readonly claims: Map<string, Claim> = new Map();
  /** By uid of the volume, how the process on it keeps exiting. */
  readonly exits: Map<string, NonNullable<PodObservation["lastExit"]>> = new Map();
  /** For each volume that was deleted, the number of voters at that moment. */
  readonly votersAtDeletions: number[] = [];
  readonly forcedPods: number[] = [];
  template: Claim = { storageClassName: null, bytes: null };
  /** Changes the claims that are created, as an admission webhook may. */
  admit: (claim: Claim) => Claim = (claim) => claim;
  /** Called when a volume is created. */
  created: (ordinal: number) => void = () => undefined;

  static async start(spec: Partial<RaftClusterSpec>): Promise<ReplacementWorld> {
    const world = new ReplacementWorld(makeSpec({ replicas: 3, ...spec }));
    await settle(world);
    return world;
  }

  get voterIds(): readonly number[] {
    return this.theRaft().voters.map(({ nodeId }) => nodeId);
  }

  get classes(): readonly (string | null | undefined)[] {
    return [...this.volumes.values()].map(({ uid }) => this.claims.get(uid)?.storageClassName);
  }

  annotate(text: string): void {
    const cluster = this.current();
    const metadata = { ...cluster.metadata, annotations: { [REPLACE_MEMBER]: text } };
    this.cluster = { ...cluster, metadata };
  }

  request(node: number | string): void {
    this.annotate(`${this.current().status?.clusterID}/${node}`);
  }

  changeStorage(change: Partial<RaftClusterSpec["storage"]>): void {
    this.setStorage({ ...this.current().spec.storage, ...change });
  }

  /** The process at this ordinal exits again and again, for as long as it has this volume. */
  crashLoop(ordinal: number, reason: string, code = 74): void {
    this.exits.set(this.volumes.get(ordinal)?.uid ?? "", { code, reason });
    this.starting.add(ordinal);
  }

  override addVolume(
    ...request: Parameters<FakeWorld["addVolume"]>
  ): ReturnType<FakeWorld["addVolume"]> {
    const [ordinal] = request;
    const volume = super.addVolume(...request);
    const claim = this.admit(this.template);
    this.claims.set(volume.uid, { ...claim, isFromTemplate: this.areClaimsFromTemplate });
    this.cutOff.delete(ordinal);
    this.starting.delete(ordinal);
    if (claim.storageClassName === MISSING_CLASS) {
      this.starting.add(ordinal);
      this.problems.set(ordinal, "Unschedulable: unbound claim");
    }
    this.created(ordinal);
    return volume;
  }

  override ensure(cluster: RaftCluster, workload: WorkloadRequest): Promise<void> {
    const { storageClassName = null, size } = cluster.spec.storage;
    this.template = { storageClassName, bytes: quantityValue(size) };
    return super.ensure(cluster, workload);
  }

  override deleteVolume(...request: Parameters<FakeWorld["deleteVolume"]>): Promise<void> {
    this.votersAtDeletions.push(this.voterIds.length);
    return super.deleteVolume(...request);
  }

  override discardVolume(
    cluster: RaftCluster,
    volume: Parameters<Host["discardVolume"]>[1],
  ): Promise<void> {
    if (volume.force === true) {
      this.forcedPods.push(volume.ordinal);
    }
    return super.discardVolume(cluster, volume);
  }

  /** A pod on a machine that is cut off never ends by itself. */
  override finishTermination(): void {
    const stuck = [...this.pods].filter(([at, pod]) => pod.terminating && this.cutOff.has(at));
    for (const [, pod] of stuck) {
      pod.terminating = false;
    }
    super.finishTermination();
    for (const [, pod] of stuck) {
      pod.terminating = true;
    }
  }

  override async observe(): Promise<HostObservation | null> {
    const seen = await super.observe();
    return (
      seen && {
        ...seen,
        workload: seen.workload && { ...seen.workload, claimTemplate: this.template },
        pods: seen.pods.map((pod) => {
          const lastExit = this.exits.get(this.volumes.get(pod.ordinal)?.uid ?? "");
          return lastExit === undefined ? pod : { ...pod, lastExit, restarts: pod.restarts || 3 };
        }),
        volumes: seen.volumes.map((volume) => {
          const { storageClassName, bytes, isFromTemplate } =
            this.claims.get(volume.uid) ?? this.template;
          const isUnused = storageClassName === MISSING_CLASS;
          const sizes = { requestedBytes: bytes, bytes: isUnused ? null : bytes };
          const origin = isFromTemplate === true ? { isFromTemplate } : {};
          return { ...volume, ...sizes, claim: { storageClassName, isUnused, ...origin } };
        }),
      }
    );
  }
}
