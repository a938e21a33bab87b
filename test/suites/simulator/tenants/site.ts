import type { RaftCluster, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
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

/** A RaftCluster, and what the API server stores for it. */
export class Site {
  readonly key: ClusterKey;
  /** The RaftUsers are stored by their names. */
  readonly resources: Map<string, Resources> = new Map();
  member: Member;
  wasStandby = false;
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
    this.member = new Member(world);
  }

  get resource(): RaftCluster {
    const { clusterId, auth } = this.member;
    const { state, attempt } = auth.gateOf(WHOLE_KEYSPACE);
    const sample = sampleCluster({
      auth: { mode: "Require", namespaceSelector: {}, tenants: this.rules },
    });
    const closed = {
      type: "Closed",
      status: state === "open" ? "False" : "True",
      reason: state === "open" ? CLOSED_REASONS.target.opened : CLOSED_REASONS[state].closed,
      message: "",
      observedGeneration: 1,
      lastTransitionTime: "2026-03-10T14:00:00Z",
    } as const;
    const resourceVersion = JSON.stringify([clusterId, state, this.rules]);
    return {
      ...sample,
      metadata: { ...sample.metadata, ...this.key, uid: this.key.name, resourceVersion },
      status: { clusterID: clusterId, conditions: attempt === 0 ? [] : [closed] },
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
