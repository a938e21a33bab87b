import { isDeepStrictEqual } from "node:util";
import { failedCall } from "../../../../src/etcd-client/call-failure.ts";
import { raft } from "../../../../src/gen/proto.js";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../../../src/model/keyspaces.ts";
import { FINALIZER } from "../../../../src/operator/crd/api-types.ts";
import {
  adminErrorFrom,
  type NodeStatus,
  statusFrom,
} from "../../../../src/operator/admin/admin-client.ts";
import type { Look } from "../../../../src/operator/facts/look.ts";
import { UserAdminClient } from "../../../../src/operator/admin/user-admin.ts";
import { editCommand } from "../../../../src/operator/users/managed-user.ts";
import { RulesReconciler } from "../../../../src/operator/users/rules-reconciler.ts";
import { SharedClusters } from "../../../../src/operator/users/shared-clusters.ts";
import type { UserHost } from "../../../../src/operator/users/user-host.ts";
import { UserReconciler } from "../../../../src/operator/users/user-reconciler.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { PLAIN_HOST, PLAIN_POD } from "../../../support/plain-observation.ts";
import type { Member } from "./member.ts";
import type { Site } from "./site.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

const { signal } = new AbortController();
/** Unchanged resources are reconciled this often. */
const STEADY_MS = 10_000;

/** Runs the operator's real code for the users of one site, and for the rules of its owner. */
export class Operator {
  readonly #world: TenantWorld;
  readonly #site: Site;
  readonly #onIssued: (name: string, password: string) => void;
  #seen: readonly unknown[] = [];
  #checkpoint: Checkpoint = async () => undefined;
  /** This is null after the process has died, which loses all that it remembers. */
  #process: (() => Promise<void>) | null = null;

  constructor(world: TenantWorld, site: Site, onIssued: (name: string, password: string) => void) {
    this.#world = world;
    this.#site = site;
    this.#onIssued = onIssued;
  }

  /** Reconciles every resource once, unless the operator dies first, or has no reason to look. */
  async reconcile(): Promise<void> {
    const { member, rules, resources } = this.#site;
    const period = Math.floor(this.#world.time.now() / STEADY_MS);
    const seen: readonly unknown[] = [
      period,
      member.auth,
      rules,
      resources.size,
      ...[...resources.values()].flatMap(Object.values),
    ];
    if (this.#process !== null && seen.every((one, at) => one === this.#seen[at])) {
      return;
    }
    this.#seen = seen;
    const process = this.#process ?? this.#start();
    this.#process = null;
    await this.#world.run({ name: "the operator", percent: 4, mayPause: false }, async (point) => {
      // Calls run side by side, and none of them may get through once the process has died.
      let passed = Promise.resolve();
      this.#checkpoint = () => (passed = passed.then(point));
      await process();
      this.#process = process;
    });
    // The calls that a dead process has already sent come to their end.
    await this.#world.time.sleep(1);
  }

  #start(): () => Promise<void> {
    const [world, site, host, users] = [this.#world, this.#site, this.#host(), this.#users()];
    const nowMs = (): number => world.time.now();
    const admin = { status: async () => statusOf(site.member) };
    const clusters = new SharedClusters({
      host,
      certificates: { readOwn: async () => null },
      admin,
      nowMs,
    });
    const warn = (message: string): void => world.expect(false, "operator-settles", message);
    const logger = { ...SILENT_LOGGER, warn };
    const onCreated = (): void => undefined;
    const rules = new RulesReconciler({ clusters, users, onChanged: () => undefined });
    const reconciler = new UserReconciler({
      host,
      admin,
      clusters,
      users,
      rules,
      logger,
      nowMs,
      onCreated,
    });
    return async () => {
      const jobs = [...site.resources.values()].map(
        ({ user }) =>
          (): Promise<unknown> =>
            reconciler.reconcile(user.metadata, signal),
      );
      jobs.push(() => rules.reconcile(site.key, signal));
      for (const job of world.random.take(jobs, jobs.length)) {
        await job();
      }
    };
  }

  #users(): UserAdminClient {
    return new UserAdminClient(async ({ address }, method, request) => {
      if (method.name !== "ListUsers") {
        await this.#checkpoint();
      }
      const note = (): void => this.#world.note(`  ${this.#site.key.name}: ${method.name}`);
      return await this.#site.member.call(method, request, note).catch((error: unknown) => {
        const failed = failedCall(error);
        throw failed === null ? error : adminErrorFrom(failed.error, method.name, address);
      });
    });
  }

  #host(): UserHost {
    const site = this.#site;
    const { resources } = site;
    return {
      clusterVersion: async () => site.resource.metadata.resourceVersion,
      lookAtCluster: async () => ({ seen: lookAt(site), clientAddress: site.key.name }),
      readUser: async ({ name }) => resources.get(name)?.user ?? null,
      observe: async (user) => {
        const { secret, chosenPassword } = resources.get(user.metadata.name)!;
        const holds = (wanted: unknown): boolean => isDeepStrictEqual(wanted, secret);
        return {
          user,
          secret: secret && { ...secret, owner: "own", holds },
          chosenPassword,
          namespaceLabels: {},
          secretPlace: "its Secret",
          changeCommand: editCommand(user.metadata),
        };
      },
      writeSecret: async ({ user: { metadata } }, wanted) => {
        await this.#checkpoint();
        resources.get(metadata.name)!.secret = wanted;
        this.#onIssued(metadata.name, wanted.texts["password"]!);
      },
      writeStatus: async ({ metadata }, status) => {
        await this.#checkpoint();
        const found = resources.get(metadata.name)!;
        found.user = { ...found.user, status };
      },
      setFinalizer: async ({ metadata }, isHeld) => {
        await this.#checkpoint();
        site.patchMetadata(metadata, { finalizers: isHeld ? [FINALIZER] : [] });
      },
      recordEvent: () => undefined,
    };
  }
}

function lookAt({ resource, key: { name } }: Site): Look {
  const names = { name, uid: name, adminAddress: name, peerAddress: name };
  const state = { running: true, terminating: false, ready: true, upToDate: true };
  return {
    ...PLAIN_HOST,
    cluster: resource,
    workload: null,
    pods: [{ ...PLAIN_POD, ...names, ...state, ordinal: 0, restarts: 0, problem: null }],
    volumes: [],
    adminToken: "token",
    abandonedClusterIds: [],
    certificates: null,
  };
}

function statusOf({ clusterId, cluster, auth }: Member): NodeStatus {
  const { state } = auth.gateOf(WHOLE_KEYSPACE);
  const response = new raft.v1.StatusResponse({
    clusterId,
    storeId: clusterId,
    state: raft.v1.NodeState.RUNNING,
    role: raft.v1.Role.LEADER,
    appliedIndex: cluster.kv.index,
    formatVersionUsed: FORMAT_VERSIONS.max,
    formatVersionMax: FORMAT_VERSIONS.max,
    auth: { mode: raft.v1.AuthMode.AUTH_MODE_REQUIRE, defaultLimits: auth.defaultLimits },
    closedAs: state === "open" ? "" : state,
  });
  return statusFrom(response, clusterId);
}
