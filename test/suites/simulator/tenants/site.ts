import { raft } from "../../../../src/gen/proto.js";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { type NodeStatus, statusFrom } from "../../../../src/operator/admin/admin-client.ts";
import type { MemberSettings } from "../../../../src/operator/admin/member-settings.ts";
import { type Admission, formatAdmission } from "../../../../src/operator/crd/admission.ts";
import type {
  RaftCluster,
  RaftClusterSpec,
  RestoreStatus,
} from "../../../../src/operator/crd/api-types.ts";
import { rfc3339 } from "../../../../src/operator/crd/rfc3339.ts";
import type { Look } from "../../../../src/operator/facts/look.ts";
import { CLIENTS_BARRED } from "../../../../src/process/identity/client-bar.ts";
import { parseJson, textAt } from "../../../../src/utils/json.ts";
import { PLAIN_HOST, PLAIN_POD, PLAIN_VOLUME } from "../../../support/plain-observation.ts";
import { CLOSED_REASONS } from "../../../../src/operator/crd/closed-cluster.ts";
import { WHOLE_KEYSPACE } from "../../../../src/model/keyspaces.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";
import type { RaftUser } from "../../../../src/operator/users/raft-user.ts";
import type { UserSecret } from "../../../../src/operator/users/user-host.ts";
import { sampleCluster } from "../../../unit/operator/crd/sample-cluster.ts";
import { Member } from "./member.ts";
import { ASKED_WATCHES } from "./model.ts";
import type { TenantWorld } from "./world.ts";

/** A RaftUser with its two Secrets, either of which may be missing. */
export interface Resources {
  user: RaftUser;
  secret: UserSecret | null;
  chosenPassword: string | null;
  /** True if the chosen password is not the one that the primary had at the promotion. */
  isStale: boolean;
}

/** A RaftCluster that is created again passes through these stages in order. */
type Stage = "deleted" | "without pods" | "without status" | "running";

/** A RaftCluster, and what the API server stores for it. */
export class Site {
  readonly key: ClusterKey;
  /** The RaftUsers are stored by their names. */
  readonly resources: Map<string, Resources> = new Map();
  member: Member;
  wasStandby = false;
  /** The RaftUsers stay while the RaftCluster is deleted. */
  stage: Stage = "running";
  uid: string;
  /** The record beside the admin token, which can outlive the RaftCluster. */
  admission: Admission | undefined;
  restore: RestoreStatus | undefined;
  /** This is called when the member has opened its client port after a start from old data. */
  onAdmitted: () => void = () => undefined;
  #isFromBackup = false;
  /** The admission for which the member waits, and the last one that it has completed. */
  #awaited: string | null = null;
  #admitted: string | null = null;
  #isRestoredInPlace = false;
  rules: NonNullable<NonNullable<RaftClusterSpec["auth"]>["tenants"]> = [];
  readonly #world: TenantWorld;

  static async create(world: TenantWorld, name: string): Promise<Site> {
    const site = new Site(world, name);
    const change = { type: "setMode", mode: "Require", command: "kubectl patch" } as const;
    await site.member.cluster.write({ type: "auth", change });
    return site;
  }

  private constructor(world: TenantWorld, name: string) {
    this.#world = world;
    this.key = { namespace: "databases", name };
    this.uid = name;
    this.member = new Member(world);
  }

  /** True if clients, mirrors and commands can reach the cluster. */
  get servesClients(): boolean {
    return this.member.cluster.downUntilMs === 0 && !this.member.isBarred;
  }

  delete(): void {
    this.stage = "deleted";
    this.restore = undefined;
    this.member.cluster.downUntilMs = Number.POSITIVE_INFINITY;
  }

  /** Creates the resource again, with a restored member or on the volume of the present one. */
  createAgain(restored: Member | null): void {
    this.uid = this.#world.unique("uid");
    this.stage = "without pods";
    this.#isFromBackup = restored !== null;
    if (restored !== null) {
      restored.cluster.downUntilMs = Number.POSITIVE_INFINITY;
      [this.member, this.#admitted, this.#isRestoredInPlace] = [restored, null, false];
    }
  }

  /** Stands in for `ClientBar`, which reads the record from a file when the member starts. */
  startPod(): void {
    const awaited = textAt(
      parseJson(this.admission ? formatAdmission(this.admission) : ""),
      "awaited",
    );
    this.#awaited = awaited === this.#admitted ? null : awaited;
    this.stage = "without status";
    this.member.isBarred = true;
    if (!this.#isFromBackup) {
      this.member.cluster.downUntilMs = 0;
    }
    this.#followBar();
  }

  /** The operator has bootstrapped or adopted the cluster. */
  recordCluster(): void {
    this.stage = "running";
    this.member.cluster.downUntilMs = 0;
    this.#followBar();
  }

  /** Takes the member of a restore in place, which has reached the phase `Opening`. */
  switchTo(member: Member, { isCurrent }: { readonly isCurrent: boolean }): void {
    this.restore = {
      id: member.clusterId,
      phase: "Opening",
      since: rfc3339(this.#world.time.now()),
      message: "",
      clusterID: member.clusterId,
      replacedClusterID: this.member.clusterId,
      ordinal: 0,
      firstOrdinal: 0,
      size: 1,
      volumeUID: member.clusterId,
      storeID: member.clusterId,
      access: { state: "Carried", isCurrent },
    };
    member.isBarred = true;
    [this.member, this.#admitted, this.#isRestoredInPlace] = [member, null, true];
  }

  /** The member receives these settings with the operator's call for its status. */
  tell({
    admission,
    admittedClusterId,
  }: Pick<MemberSettings, "admission" | "admittedClusterId">): void {
    this.#isRestoredInPlace &&= admittedClusterId !== this.member.clusterId;
    if (admission?.isComplete === true) {
      [this.#awaited, this.#admitted] = [null, admission.id ?? null];
    }
    this.#followBar();
  }

  #followBar(): void {
    const { member } = this;
    const isDue = this.#awaited === null && !this.#isRestoredInPlace;
    if (member.isBarred && isDue && member.cluster.downUntilMs === 0) {
      member.isBarred = false;
      this.onAdmitted();
    }
  }

  get look(): Look {
    const { name } = this.key;
    const names = { name, uid: name, adminAddress: name, peerAddress: name };
    const state = { running: true, terminating: false, ready: true, upToDate: true };
    const pod = { ...PLAIN_POD, ...names, ...state, ordinal: 0, restarts: 0, problem: null };
    return {
      ...PLAIN_HOST,
      cluster: this.resource,
      workload: null,
      pods: this.stage === "without pods" ? [] : [pod],
      volumes: [{ ...PLAIN_VOLUME, ordinal: 0, name, uid: this.member.clusterId }],
      adminToken: "token",
      abandonedClusterIds: [],
      certificates: null,
      ...(this.admission && { admission: this.admission }),
    };
  }

  get nodeStatus(): NodeStatus {
    const { clusterId, cluster, auth, isBarred } = this.member;
    const { state } = auth.gateOf(WHOLE_KEYSPACE);
    const { UNASSIGNED, RUNNING } = raft.v1.NodeState;
    const response = new raft.v1.StatusResponse({
      clusterId,
      storeId: clusterId,
      state: this.stage !== "running" && this.#isFromBackup ? UNASSIGNED : RUNNING,
      nodeId: 1,
      role: raft.v1.Role.LEADER,
      members: [{ nodeId: 1, address: this.key.name, storeId: clusterId, voter: true }],
      ready: !isBarred,
      notReadyReason: isBarred ? CLIENTS_BARRED : "",
      holdsClients: isBarred,
      appliedIndex: cluster.kv.index,
      revision: cluster.revision,
      formatVersionUsed: FORMAT_VERSIONS.max,
      formatVersionMax: FORMAT_VERSIONS.max,
      auth: { mode: raft.v1.AuthMode.AUTH_MODE_REQUIRE, defaultLimits: auth.defaultLimits },
      closedAs: state === "open" ? "" : state,
    });
    return statusFrom(response, clusterId);
  }

  get resource(): RaftCluster {
    const { clusterId, auth } = this.member;
    const { state, attempt } = auth.gateOf(WHOLE_KEYSPACE);
    const sample = sampleCluster({
      auth: { mode: "Require", namespaceSelector: {}, tenants: this.rules },
      ...(this.#isFromBackup && { bootstrap: { restore: { backupName: "backup" } } }),
    });
    const closed = {
      type: "Closed",
      status: state === "open" ? "False" : "True",
      reason: state === "open" ? CLOSED_REASONS.target.opened : CLOSED_REASONS[state].closed,
      message: "",
      observedGeneration: 1,
      lastTransitionTime: "2026-03-10T14:00:00Z",
    } as const;
    const resourceVersion = JSON.stringify([
      this.uid,
      this.stage,
      this.restore?.phase,
      clusterId,
      state,
      this.rules,
    ]);
    return {
      ...sample,
      metadata: { ...sample.metadata, ...this.key, uid: this.uid, resourceVersion },
      status:
        this.stage === "running"
          ? {
              clusterID: clusterId,
              conditions: attempt === 0 ? [] : [closed],
              ...(this.restore && { restore: this.restore }),
            }
          : {},
    };
  }

  /** Creates a RaftUser. Without a chosen password, the operator generates one. */
  declare(key: ClusterKey, chosenPassword: string | null): void {
    const chosen = chosenPassword === null ? {} : { passwordSecretName: "chosen" };
    const user: RaftUser = {
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftUser",
      metadata: { ...key, uid: this.#world.unique("uid"), resourceVersion: "1", generation: 1 },
      spec: {
        clusterName: this.key.name,
        clusterNamespace: this.key.namespace,
        access: "Tenant",
        authentication: { type: "Password", generation: 1, ...chosen },
        limits: { watches: ASKED_WATCHES },
        retentionPolicy: { whenDeleted: "Retain" },
      },
    };
    this.resources.set(key.name, { user, secret: null, chosenPassword, isStale: false });
  }

  patchSpec(key: ClusterKey, fields: Partial<RaftUser["spec"]>): void {
    const found = this.resources.get(key.name)!;
    found.user = { ...found.user, spec: { ...found.user.spec, ...fields } };
    this.patchMetadata(key, { generation: (found.user.metadata.generation ?? 0) + 1 });
  }

  /** A deleted RaftUser disappears with its Secrets as soon as it has no finalizer. */
  patchMetadata({ name }: ClusterKey, fields: Partial<RaftUser["metadata"]>): void {
    const found = this.resources.get(name)!;
    const metadata = { ...found.user.metadata, ...fields };
    found.user = { ...found.user, metadata };
    if (metadata.deletionTimestamp !== undefined && (metadata.finalizers ?? []).length === 0) {
      this.resources.delete(name);
    }
  }

  /** Raises the generation, after changing the chosen password if its Secret exists. */
  revoke(key: ClusterKey, newPassword: string): void {
    const found = this.resources.get(key.name)!;
    const { authentication } = found.user.spec;
    const generation = authentication.generation + 1;
    found.chosenPassword &&= newPassword;

    this.patchSpec(key, { authentication: { ...authentication, generation } });
  }
}
