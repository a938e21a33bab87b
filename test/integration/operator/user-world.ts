import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { createCa, issueLeaf } from "../../../src/operator/cluster-certificates/issue.ts";
import type { AuthMode, ClusterEvent } from "../../../src/operator/crd/api-types.ts";
import { MANAGED_USERS } from "../../../src/gen/methods.ts";
import { AdminClient, type AdminTarget, call } from "../../../src/operator/admin/admin-client.ts";
import type { UndeclaredUsersQuestion } from "../../../src/operator/facts/ask.ts";
import { HostError } from "../../../src/operator/crd/host-error.ts";
import { listAt } from "../../../src/utils/json.ts";
import { type UserAdmin, UserAdminClient } from "../../../src/operator/admin/user-admin.ts";
import type { RaftUserStatus } from "../../../src/operator/users/raft-user.ts";
import type { RulesOutcome } from "../../../src/operator/crd/tenant-rules.ts";
import { RulesReconciler } from "../../../src/operator/users/rules-reconciler.ts";
import { SharedClusters } from "../../../src/operator/users/shared-clusters.ts";
import { UserReconciler } from "../../../src/operator/users/user-reconciler.ts";
import { KubernetesUsers } from "../../../src/operator/kubernetes-host/kubernetes-users.ts";
import type { UserHost } from "../../../src/operator/users/user-host.ts";
import { RAFT_USERS } from "../../../src/operator/kube-runtime/kube-kinds.ts";
import { findUndeclaredUsers } from "../../../src/operator/kubernetes-host/undeclared-users.ts";
import { shownUser } from "../../../src/operator/kubernetes-host/user-metrics.ts";
import type { Verdict } from "../../../src/operator/verdicts/transients.ts";
import { usersDeclaredVerdict } from "../../../src/operator/verdicts/users-declared.ts";
import { assert } from "../../../src/utils/assert.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { eventually } from "../../support/eventually.ts";
import { type FakeObject, type Json, mergePatch } from "../../support/fake-api-objects.ts";
import type { FakeApiServer } from "../../support/fake-api-server.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { decodeSecret, type SecretTexts, SecretClient } from "../../support/secret-client.ts";
import {
  LABELS,
  SIGNAL,
  startWorld,
  type World,
} from "../../unit/operator/kubernetes-host/kubernetes-world.ts";

export const DAY_MS: number = 24 * 3_600_000;
/** The operator's clock begins in the past, so that the node accepts what it issues 61 days on. */
const START_MS = Date.now() - 70 * DAY_MS;
const PATIENT = { deadlineMs: WAIT_MAX_MS, signal: SIGNAL };

/** A real node with certificates, which several tests share. */
export interface SharedNode extends AsyncDisposable {
  readonly process: RaftNodeProcess;
  /** Of its cluster, by name. */
  readonly secrets: Readonly<Record<string, SecretTexts>>;
}

export async function startSharedNode(): Promise<SharedNode> {
  const members = await createCa({ commonName: "members", nowMs: START_MS });
  const users = await createCa({ commonName: "users", nowMs: START_MS });
  const names = { dns: ["localhost"], ips: ["127.0.0.1"] };
  const leaf = await issueLeaf(members, { commonName: "demo", names, nowMs: Date.now() });
  const files = {
    "tls.crt": leaf.certificate,
    "tls.key": leaf.key,
    "ca.crt": members.certificate,
    "client-ca.crt": users.certificate,
  };
  const ofUsers = {
    "tls.crt": users.certificate,
    "tls.key": users.key,
    "ca.crt": users.certificate,
  };
  return await startNodeWith({ "demo-tls": files, "demo-users": ofUsers }, "test");
}

/** Starts a new cluster with the certificates of another one, as a restore in place does. */
export async function startNodeWith(
  secrets: SharedNode["secrets"],
  clusterId: string,
): Promise<SharedNode> {
  const folder = await createNodeFolder();
  await mkdir(join(folder, "tls"));
  for (const [name, text] of Object.entries(secrets["demo-tls"] ?? {})) {
    await writeFile(join(folder, "tls", name), text);
  }
  const process = await RaftNodeProcess.spawn({ folder, args: [`--tls-dir=${folder}/tls`] });
  expect(await process.listening()).toBe(true);
  await process.bootstrap({ clusterId });
  await eventually(async () => expect((await process.status()).ready).toBe(true));
  return {
    process,
    secrets: { ...secrets, "demo-admin-token": { token: process.token } },
    [Symbol.asyncDispose]: async () => {
      process.kill();
      await process.exited;
      await process.removeFolder();
    },
  };
}

/** The reconciler of users, between a fake API server and a real node as `default/demo`. */
export class UserWorld {
  readonly server: FakeApiServer;
  readonly events: ClusterEvent[] = [];
  readonly warnings: string[] = [];
  nowMs: number = START_MS;
  /** False: the node's admin port refuses every call. */
  isReachable = true;
  /** If this is false, the node has no users, as with a custom state machine. */
  supportsUsers = true;
  /** Is called before and after each user is sent to the node, and may throw. */
  aroundPut: () => void | Promise<void> = () => undefined;
  /** If this is true, the node refuses caps and suspensions, and reports no login. */
  isOlder = false;
  /** If this is true, the node knows neither fences nor copies of users, as in 0.7.0. */
  isReleased = false;
  host: KubernetesUsers;
  reconciler: UserReconciler;
  /** How often `usersDeclared` has asked the node for its users. */
  userListings = 0;
  /** How often the reconciler has asked the node about a user. */
  userReads = 0;
  readonly #memory: UndeclaredUsersQuestion["memory"] = { managedUsers: null };
  readonly #world: World;
  #node: RaftNodeProcess;

  private constructor(world: World, node: RaftNodeProcess) {
    this.server = world.server;
    this.#world = world;
    this.#node = node;
    this.host = this.#createHost();
    this.reconciler = this.createReconciler(this.host);
  }

  static async start(node: SharedNode, auth: object = {}): Promise<UserWorld> {
    const kubernetes = await startWorld();
    onTestFinished(() => kubernetes[Symbol.asyncDispose]());
    const { server } = kubernetes;
    const policy = { client: "Allow", clientCertificates: "None", peers: "Off" };
    server.change("raftclusters", "demo", { spec: { auth } });
    const status = { clusterID: (await node.process.status()).clusterId, tls: { policy } };
    server.change("raftclusters", "demo", { status }, "status");
    for (const [name, texts] of Object.entries(node.secrets)) {
      server.create("secrets", { metadata: { name, labels: LABELS }, data: encode(texts) });
    }
    server.create("pods", {
      metadata: { name: "demo-0", labels: LABELS },
      status: { phase: "Running", containerStatuses: [{ name: "node", state: { running: {} } }] },
    });
    const world = new UserWorld(kubernetes, node.process);
    await world.setMode("Require");
    return world;
  }

  /** As the cluster's own reconcile would. */
  async setMode(mode: AuthMode): Promise<void> {
    await new AdminClient().setAuthMode(this.#target(), { mode, command: "patch" }, PATIENT);
    this.server.change("raftclusters", "demo", { spec: { auth: { mode } } });
  }

  /** Refuses Secrets with an owner, as OwnerReferencesPermissionEnforcement does for a change. */
  forbidOwners(): void {
    const { client } = this.#world.api;
    const apply = client.apply.bind(client);
    client.apply = (kind, manifest, signal) => {
      if (listAt(manifest, "metadata", "ownerReferences").length > 0) {
        const message = "cannot set an ownerRef on a resource you can't delete";
        throw new HostError(message, { code: "FORBIDDEN", what: kind.plural });
      }
      return apply(kind, manifest, signal);
    };
  }

  /** Lets another node take the cluster's place, as after a restore. */
  async replaceNode({ process }: SharedNode): Promise<void> {
    this.#node = process;
    const status = { clusterID: (await process.status()).clusterId };
    this.server.change("raftclusters", "demo", { status }, "status");
    this.patch("secrets", "default/demo-admin-token", { data: encode({ token: process.token }) });
    await this.setMode("Require");
  }

  get adminToken(): string {
    return this.#node.token;
  }

  restartOperator(): void {
    this.host = this.#createHost();
    this.reconciler = this.createReconciler(this.host);
  }

  /** `path` is `NAMESPACE/NAME`. With the defaults of the CRD. */
  async create(path: string, spec: Json = {}): Promise<string> {
    const defaults = {
      clusterName: "demo",
      clusterNamespace: "default",
      access: "Tenant",
      authentication: { type: "Certificate", generation: 1 },
      retentionPolicy: { whenDeleted: "Retain" },
    };
    this.server.create("raftusers", { metadata: keyOf(path), spec: mergePatch(defaults, spec) });
    return await this.reconcile(path);
  }

  async change(path: string, spec: Json): Promise<string> {
    this.patch("raftusers", path, { spec });
    return await this.reconcile(path);
  }

  async delete(path: string): Promise<string> {
    this.remove("raftusers", path);
    return await this.reconcile(path);
  }

  async releaseAll(namespace: string): Promise<void> {
    await this.reconciler.releaseAll(await this.host.heldUsers(namespace, SIGNAL), SIGNAL);
  }

  /** Returns the reason of Ready, or "gone". */
  async reconcile(path: string): Promise<string> {
    this.nowMs += 10_000;
    await this.reconciler.reconcile(keyOf(path), SIGNAL);
    const isGone = this.get("raftusers", path) === null;
    return isGone ? "gone" : (this.status(path).conditions?.[0]?.reason ?? "");
  }

  status(path: string): RaftUserStatus {
    return this.get("raftusers", path)?.["status"] ?? {};
  }

  secret(path: string): SecretTexts {
    return decodeSecret(this.get("secrets", path));
  }

  createSecret(path: string, texts: SecretTexts): void {
    this.server.create("secrets", { metadata: keyOf(path), data: encode(texts) });
  }

  /** With the Secret as it is now. */
  client(secret: string | SecretTexts): SecretClient {
    const texts = typeof secret === "string" ? this.secret(secret) : secret;
    const client = new SecretClient(this.#node.addresses.client, texts);
    onTestFinished(() => client[Symbol.dispose]());
    return client;
  }

  get(plural: string, path: string): FakeObject | null {
    return this.server.objects.get(this.#scope(plural, path));
  }

  patch(plural: string, path: string, patch: Json): void {
    const change = (old: Json): Json => mergePatch(old, patch) as Json;
    this.server.objects.update(this.#scope(plural, path), change, "main");
  }

  patchStatus(path: string, status: Json): void {
    const change = (old: Json): Json => mergePatch(old, { status }) as Json;
    this.server.objects.update(this.#scope("raftusers", path), change, "status");
  }

  remove(plural: string, path: string): void {
    this.server.objects.delete(this.#scope(plural, path), {});
  }

  /** The condition UsersDeclared, as the cluster's own reconcile would judge it. */
  async usersDeclared(raftUsers: readonly string[] | null): Promise<Verdict | null> {
    const found = await this.#clusters(this.host).read(keyOf("default/demo"), SIGNAL);
    assert(found.kind === "found", "the cluster exists");
    const { items } = await this.#world.api.client.list(RAFT_USERS, { namespace: null }, SIGNAL);
    const watched = items
      .filter(({ metadata }) => raftUsers?.includes(metadata.name))
      .map((user) => ({ ...user, ...shownUser(user) }));
    const undeclaredUsers = await findUndeclaredUsers(
      { observation: found.observation, memory: this.#memory },
      {
        users: {
          listUsers: () => {
            this.userListings += 1;
            return new UserAdminClient().listUsers(this.#target(), PATIENT);
          },
          readUser: (_target, name) =>
            new UserAdminClient().readUser(this.#target(), name, PATIENT),
        },
        raftUsers: () => raftUsers && watched,
      },
      SIGNAL,
    );
    return usersDeclaredVerdict({ ...found.observation, undeclaredUsers });
  }

  #createHost(): KubernetesUsers {
    return new KubernetesUsers({
      client: this.#world.api.client,
      host: this.#world.host,
      events: { record: (_subject, event) => void this.events.push(event) },
    });
  }

  #clusters(host: UserHost): SharedClusters {
    return new SharedClusters({
      host,
      certificates: this.#world.host.certificates,
      admin: {
        status: async (target) => {
          const status = await new AdminClient().status(this.#target(target), PATIENT);
          if (this.supportsUsers || status.state !== "Assigned") {
            return status;
          }
          const { auth: _auth, ...older } = status;
          return older;
        },
      },
      nowMs: () => this.nowMs,
    });
  }

  #scope(plural: string, path: string) {
    return { kind: this.server.kind(plural), ...keyOf(path) };
  }

  #target(target: Partial<AdminTarget> = {}): AdminTarget {
    const { token, addresses } = this.#node;
    return {
      token,
      ...target,
      address: addresses.admin,
      ...(this.isReachable ? {} : { token: "x" }),
    };
  }

  /** Applies the owner's rules without reconciling any RaftUser. */
  async applyRules(): Promise<RulesOutcome | null> {
    const rules = this.#createRules(this.#clusters(this.host));
    return (await rules.reconcile(keyOf("default/demo"), SIGNAL)).outcome;
  }

  stored(name: string): ReturnType<UserAdmin["readUser"]> {
    return new UserAdminClient().readUser(this.#target(), name, PATIENT);
  }

  #createRules(clusters: SharedClusters): RulesReconciler {
    return new RulesReconciler({ clusters, users: this.#users(), onChanged: () => undefined });
  }

  async #callUnknownMethod(): Promise<void> {
    const method = { ...MANAGED_USERS.DeleteUser, path: "/raft.v1.ManagedUsers/Unknown" };
    await call(this.#target(), method, {}, PATIENT);
  }

  #users(): UserAdmin {
    const real = new UserAdminClient();
    return {
      readUser: async (target, name, options) => {
        this.userReads += 1;
        const stored = await real.readUser(this.#target(target), name, { ...options, ...PATIENT });
        const { usersCopy: _copy, gateAttempt: _attempt, fence: _fence, ...released } = stored;
        const { login: _login, ...older } = released;
        if (this.isOlder) {
          return older;
        }
        return this.isReleased ? released : stored;
      },
      listTenants: (target) => real.listTenants(this.#target(target), PATIENT),
      restrictUser: (target, wish) =>
        this.isOlder
          ? this.#callUnknownMethod()
          : real.restrictUser(this.#target(target), wish, PATIENT),
      listRetained: (target) => real.listRetained(this.#target(target), PATIENT),
      putUser: async (target, put) => {
        await this.aroundPut();
        await real.putUser(this.#target(target), put, PATIENT);
        await this.aroundPut();
      },
      suspendTenant: (target, wish) =>
        this.isOlder
          ? this.#callUnknownMethod()
          : real.suspendTenant(this.#target(target), wish, PATIENT),
      fenceTenant: (target, wish) =>
        this.isOlder || this.isReleased
          ? this.#callUnknownMethod()
          : real.fenceTenant(this.#target(target), wish, PATIENT),
      deleteUser: (target, name, options) =>
        real.deleteUser(this.#target(target), name, { ...options, ...PATIENT }),
      deleteKeys: (target, prefix) => real.deleteKeys(this.#target(target), prefix, PATIENT),
    };
  }

  createReconciler(host: UserHost): UserReconciler {
    const nowMs = (): number => this.nowMs;
    const clusters = this.#clusters(host);
    return new UserReconciler({
      host,
      admin: {
        status: (target, options) =>
          new AdminClient().status(this.#target(target), { ...options, ...PATIENT }),
      },
      clusters,
      users: this.#users(),
      rules: this.#createRules(clusters),
      logger: { ...SILENT_LOGGER, warn: (message) => void this.warnings.push(message) },
      nowMs,
      onCreated: () => undefined,
    });
  }
}

export function keyOf(path: string): { readonly namespace: string; readonly name: string } {
  const [namespace = "", name = ""] = path.split("/");
  return { namespace, name };
}

export function encode(texts: SecretTexts): SecretTexts {
  return Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]),
  );
}
