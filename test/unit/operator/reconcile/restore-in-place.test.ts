import { describe, expect, it } from "vitest";
import { raft } from "../../../../src/gen/proto.js";
import { toUserLimits } from "../../../../src/operator/crd/user-limits.ts";
import {
  type RaftCluster,
  RECOVER_FROM,
  type RestoreStatus,
} from "../../../../src/operator/crd/api-types.ts";
import { RESTORE, type RestoreRequest } from "../../../../src/operator/crd/restore.ts";
import type { RulesOutcome } from "../../../../src/operator/crd/tenant-rules.ts";
import type {
  DeclaredUser,
  Filling,
  RestoreHost,
} from "../../../../src/operator/facts/restore-host.ts";
import type { NodeCarriedAccess } from "../../../../src/operator/admin/node-access.ts";
import { ABANDONED_REASON } from "../../../../src/operator/facts/abandoned-clusters.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { ABANDONED } from "../../../../src/process/identity/recovery-refusal.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeAdmissions } from "./fake-admissions.ts";
import { type FakeWorld, KEY } from "./fake-world.ts";
import { ReplacementWorld } from "./replacement-world.ts";
import { Killed, settle, SIGNAL, startCluster, voterOrdinals } from "./scaling-world.ts";
import { PLAIN_NODE } from "../../../support/plain-observation.ts";

const REPORT = {
  backupRevision: 5,
  revision: 900,
  disabledUsers: [],
  missingTenants: [],
  warnings: [],
};

/** A cluster of three, the Job that fills the new volume, and the owner who asks for restores. */
class Scene implements RestoreHost {
  readonly world: FakeWorld;
  readonly oldId: string;
  readonly admissions: FakeAdmissions;
  outcome: Filling = { kind: "complete", report: REPORT };
  /** What the node on the new volume reports about it. */
  trial: { holdsClients?: true; isCheckingRestore?: true; restoreRefusal?: string } = {
    holdsClients: true,
  };
  users: readonly DeclaredUser[] = [];
  rules: RulesOutcome | null = null;
  nowMs = 1_000_000;
  /** The operator is killed when it reaches the crash point with this number. */
  deathAt = Infinity;
  readonly points: string[] = [];
  /** The cluster ids that the nodes were last told to admit clients of. */
  admitted: string | undefined;
  /** The revision above which the last restore was told to continue. */
  above = 0;
  #request: RestoreRequest | null = null;
  #hasJob = false;
  readonly #filled = new Map<string, string>();

  private constructor(world: FakeWorld) {
    this.world = world;
    this.oldId = world.current().status?.clusterID ?? "";
    this.admissions = new FakeAdmissions(world);
    const status = world.status.bind(world);
    const bootstrap = world.bootstrap.bind(world);
    const stopped = new Set<string>();
    world.status = async (target, told) => {
      const node = await status(target, told);
      this.admitted = told?.admittedClusterId;
      if (node.state === "Unassigned") {
        const uid = world.volumes.get(Number(target.address))?.uid;
        return [...this.#filled.values()].includes(uid ?? "") ? { ...node, ...this.trial } : node;
      }
      if (told?.replacedClusterId === node.clusterId) {
        stopped.add(node.storeId);
      }
      return stopped.has(node.storeId)
        ? { ...node, ready: false, notReadyReason: ABANDONED }
        : node;
    };
    world.bootstrap = (target, call) => {
      expect([...world.abandoned]).toContain(this.restore?.replacedClusterID);
      return bootstrap(target, call);
    };
  }

  static async start(world?: FakeWorld): Promise<Scene> {
    return new Scene(world ?? (await startCluster(3)));
  }

  get restore(): RestoreStatus | undefined {
    return this.world.current().status?.restore;
  }

  observe(
    _cluster: RaftCluster,
    { id, ordinal }: RestoreStatus,
  ): ReturnType<RestoreHost["observe"]> {
    const uid = this.world.volumes.get(ordinal)?.uid;
    return Promise.resolve({
      filling: this.#hasJob ? this.outcome : { kind: "absent" },
      volumeUid: uid !== undefined && this.#filled.get(id) === uid ? uid : null,
      users: this.users,
    });
  }

  fill(
    _cluster: RaftCluster,
    { restore, above }: Parameters<RestoreHost["fill"]>[1],
  ): Promise<void> {
    this.above = above;
    expect(this.world.volumes.has(restore.ordinal)).toBe(false);
    this.#filled.set(restore.id, this.world.addVolume(restore.ordinal).uid);
    this.#hasJob = true;
    return Promise.resolve();
  }

  clear(): Promise<void> {
    this.#hasJob = false;
    return Promise.resolve();
  }

  moveToFront(): Promise<void> {
    return Promise.reject(new Error("this host cannot rename volumes"));
  }

  annotate(text: string | null): void {
    const cluster = this.world.current();
    const annotations = text === null ? {} : { [RESTORE]: text };
    this.world.cluster = { ...cluster, metadata: { ...cluster.metadata, annotations } };
  }

  async ask(changes: Partial<RestoreRequest> = {}): Promise<void> {
    this.#request = { id: "one", clusterID: this.oldId, ...this.#request, ...changes };
    this.annotate(JSON.stringify(this.#request));
    await this.run();
  }

  async confirm(changes: Partial<RestoreRequest> = {}): Promise<void> {
    await this.ask({ confirm: this.restore?.clusterID ?? "", ...changes });
  }

  async run(): Promise<void> {
    const crashPoint = (point: string): void => {
      if (this.points.push(point) === this.deathAt) {
        throw new Killed();
      }
    };
    const create = (): ClusterReconciler =>
      new ClusterReconciler(
        { defaultImage: "raftcluster:1", transientMs: 0 },
        {
          host: this.world,
          admin: this.world,
          restores: this,
          admissions: this.admissions,
          tenantRules: () => this.rules,
          logger: SILENT_LOGGER,
          now: () => this.nowMs,
          newClusterId: () => crypto.randomUUID(),
          crashPoint,
        },
      );
    let reconciler = create();
    for (let pass = 0; pass < 8; pass += 1) {
      await reconciler.reconcile(KEY, SIGNAL).catch((error: unknown) => {
        if (!(error instanceof Killed)) {
          throw error;
        }
        reconciler = create();
      });
    }
  }

  expectUnchanged(phase: string, message: string): void {
    const { world } = this;
    expect(this.restore).toMatchObject({ phase, message: expect.stringContaining(message) });
    expect(world.current().status?.clusterID).toBe(this.oldId);
    expect([[...world.volumes.keys()], [...world.pods.keys()]]).toEqual([
      [0, 1, 2],
      [0, 1, 2],
    ]);
    expect([...world.abandoned]).toEqual([]);
  }

  expectRestored(ordinals: readonly number[]): void {
    const { world } = this;
    expect(this.restore?.phase, this.restore?.message).toBe("Complete");
    expect(world.current().status?.clusterID).toBe(this.restore?.clusterID);
    expect(world.condition("Ready"), world.message("Ready")).toBe("True/MembersReady");
    expect([voterOrdinals(world), [...world.pods.keys()].toSorted((a, b) => a - b)]).toEqual([
      ordinals,
      ordinals,
    ]);
    expect(world.violations).toEqual([]);
  }
}

describe("a restore in place", () => {
  it("recognizes the sentence of a member whose cluster is abandoned", () => {
    expect(ABANDONED.startsWith(ABANDONED_REASON)).toBe(true);
  });

  it("ends in the same state wherever the operator is killed", async () => {
    const points = new Set<string>();
    for (let deathAt = 1; ; deathAt += 1) {
      const scene = await Scene.start();
      scene.deathAt = deathAt;
      await scene.ask();
      expect(scene.world.condition("Available")).toBe("True/QuorumHealthy");
      await scene.confirm();
      scene.expectRestored([3, 4, 5]);
      expect(scene.world.current().status?.abandoned?.volumes).toHaveLength(3);
      const point = scene.points[deathAt - 1];
      if (point === undefined || point.includes("reserve-addition")) {
        break;
      }
      points.add(point);
    }

    for (const step of [
      "advance-restore",
      "fill-restore-volume",
      "clear-restore",
      "abandon-cluster",
      "bootstrap",
    ]) {
      expect(points).toContain(`operator-after-${step}`);
    }
  });

  it("waits while the state machine is tried, and changes nothing if it does not fit", async () => {
    const scene = await Scene.start();
    scene.trial = { isCheckingRestore: true };
    await scene.ask();
    expect(scene.restore?.phase).toBe("Starting");
    scene.trial = { restoreRefusal: "the backup has newer rules" };
    await scene.confirm();
    scene.expectUnchanged("Failed", "the backup has newer rules");
  });

  it("is not repeated by an old request, and reuses low ordinals once they are free", async () => {
    const scene = await Scene.start();
    await scene.ask();
    await scene.confirm();
    const first = scene.restore;
    await scene.ask({ id: "again" });
    expect(scene.restore).toEqual(first);

    [0, 1, 2].forEach((ordinal) => scene.world.volumes.delete(ordinal));
    await scene.ask({ id: "two", clusterID: first?.clusterID ?? "" });
    expect(scene.restore?.phase).toBe("Prepared");
    await scene.confirm();

    scene.expectRestored([0, 1, 2]);
  });

  it("works when all volumes are empty", async () => {
    const scene = await Scene.start();
    [0, 1, 2].forEach((ordinal) => scene.world.loseVolume(ordinal));
    await scene.ask();
    await scene.confirm();

    scene.expectRestored([3, 4, 5]);
  });

  it("leaves the old cluster alone until the owner confirms that silent members are down", async () => {
    const scene = await Scene.start();
    scene.world.cutOff.add(1).add(2);
    await scene.ask();
    await scene.confirm({ down: ["demo-1"] });
    expect(scene.restore).toMatchObject({ phase: "Prepared", unreachable: ["demo-2"] });
    expect([...scene.world.abandoned]).toEqual([]);

    await scene.confirm({ down: ["demo-1", "demo-2"] });
    expect(scene.restore?.message).toContain("the readiness probe still passes");
    expect([...scene.world.abandoned]).toEqual([]);

    scene.world.unready.add(1).add(2);
    await scene.run();

    scene.expectRestored([3, 4, 5]);
  });

  it("asks about the silent members of a local cluster too", async () => {
    const scene = await Scene.start();
    const observe = scene.world.observe.bind(scene.world);
    scene.world.observe = async () => {
      const seen = await observe();
      return seen && { ...seen, setsVolumesAside: true };
    };
    scene.world.silent.add(1).add(2);
    await scene.ask();

    await scene.confirm();

    expect(scene.restore).toMatchObject({ phase: "Prepared", unreachable: ["demo-1", "demo-2"] });
  });

  it("refuses a request for a recovery, which would otherwise wait for its end", async () => {
    const scene = await Scene.start();
    await scene.ask();
    const cluster = scene.world.current();
    const annotations = {
      ...cluster.metadata.annotations,
      [RECOVER_FROM]: `${scene.oldId}/demo-1/a`,
    };
    scene.world.cluster = { ...cluster, metadata: { ...cluster.metadata, annotations } };

    await scene.run();

    const refusal = scene.world.events.find(({ reason }) => reason === "RecoveryRefused");
    expect(refusal?.message).toContain("a restore is in progress");
  });

  it("is not held up by a request to recover from an old member that stays silent", async () => {
    const scene = await Scene.start();
    const { world } = scene;
    await scene.ask();
    await scene.confirm();
    world.pods.set(1, { uid: "on-a-dead-machine", terminating: true, upToDate: true });
    world.finishTermination = () => undefined;
    const cluster = world.current();
    const annotations = { [RECOVER_FROM]: `${scene.oldId}/demo-1/its-store` };
    world.cluster = { ...cluster, metadata: { ...cluster.metadata, annotations } };

    await scene.run();

    expect(world.pods.get(1)?.uid).toBe("on-a-dead-machine");
    expect(world.current().metadata.annotations?.[RECOVER_FROM]).toBeUndefined();
  });

  it("lists an unfinished recovery's cluster as abandoned before the new one begins", async () => {
    const scene = await Scene.start();
    const { world, oldId } = scene;
    await scene.ask();
    const recovery = {
      podName: "demo-1",
      storeID: world.volumes.get(1)?.storeId ?? "",
      clusterID: "recovered",
      abandonedClusterID: oldId,
      startedAt: "2026-01-01T00:00:00Z",
    };
    world.setStatus({ ...world.current().status, recovery });
    world.abandoned.add(oldId);
    // The survivor begins the recovered cluster late, and serves until that id is in the list.
    const status = world.status.bind(world);
    world.status = async (target, told) => {
      const node = await status(target, told);
      const isServing =
        target.address === "1" &&
        scene.restore?.phase === "Stopping" &&
        !world.abandoned.has("recovered");
      return node.state === "Assigned" && isServing
        ? { ...node, clusterId: "recovered", ready: true, notReadyReason: "" }
        : node;
    };

    await scene.confirm();

    expect([...world.abandoned]).toEqual([oldId, "recovered"]);
    scene.expectRestored([3, 4, 5]);
  });

  it("is refused if the new pod does not find the backup on its volume", async () => {
    const scene = await Scene.start();
    const { world } = scene;
    const status = world.status.bind(world);
    world.status = async (target, told) => {
      const node = await status(target, told);
      const { storeId } = node;
      return node.state === "Unassigned" ? { state: "Unassigned", storeId, ...PLAIN_NODE } : node;
    };

    await scene.ask();

    scene.expectUnchanged(
      "Failed",
      "demo-3 cannot begin a cluster with the backup: its volume has lost the data",
    );
  });

  it("is refused for members that are too old, with the way to upgrade", async () => {
    const scene = await Scene.start();
    scene.world.amendStatus = (status) => ({ ...status, version: "0.6.0", formatVersionMax: 18 });

    await scene.ask();

    expect(scene.restore?.phase).toBe("Failed");
    expect(scene.restore?.message).toMatch(/^nothing was changed: .*demo-2 runs 0.6.0: to upgrade/);
    expect([...scene.world.volumes.keys()]).toEqual([0, 1, 2]);
  });

  it("waits for the archive before it abandons the old cluster", async () => {
    const scene = await Scene.start();
    const { world } = scene;
    const backup = { schedule: "@daily", destination: {}, keep: 1, suspend: false };
    world.setField({ backup: { ...backup, continuous: { days: 1 } } });
    world.amendStatus = (status) => ({ ...status, revision: 70 });
    await scene.ask();
    await scene.confirm();
    expect(scene.restore).toMatchObject({ phase: "Archiving", targetRevision: 70 });

    const period = { from: "", until: "", fromRevision: 1, untilRevision: 70 };
    world.setStatus({ ...world.current().status, archive: { periods: [period] } });
    await scene.run();

    scene.expectRestored([3, 4, 5]);
  });

  it("continues above a raised revision that no member reports any more", async () => {
    const scene = await Scene.start();
    scene.world.amendStatus = (status) => ({ ...status, revision: 3_137_047_348_901 });
    scene.world.setField({ replicas: 4 });
    await settle(scene.world);
    scene.world.amendStatus = (status) => ({ ...status, revision: 0 });
    await scene.run();

    await scene.ask();

    expect(scene.above).toBe(3_137_000_000_000);
  });

  it("changes nothing if authentication is turned on before the confirmation", async () => {
    const scene = await Scene.start();
    const report = (mode: "Off" | "Require"): void => {
      scene.world.amendStatus = (status) => ({
        ...status,
        auth: {
          mode,
          isManaged: false,
          lastAnonymousCall: null,
          defaultLimits: toUserLimits(undefined),
        },
      });
    };
    scene.outcome = { kind: "complete", report: { ...REPORT, authMode: "Off" } };
    report("Off");
    await scene.ask();
    expect(scene.restore?.phase).toBe("Prepared");

    report("Require");
    await scene.confirm();

    scene.expectUnchanged("Failed", "the authentication mode has changed from Off to Require");
  });

  it("fails if the old cluster has passed the restored revision meanwhile", async () => {
    const scene = await Scene.start();
    await scene.ask();
    expect(scene.restore?.phase).toBe("Prepared");

    scene.world.amendStatus = (status) => ({ ...status, revision: REPORT.revision });
    await scene.confirm();

    scene.expectUnchanged("Failed", "the restored one would go back to 900");
  });

  it("keeps clients out until the suspensions are in force, however long that takes", async () => {
    const scene = await Scene.start();
    const cluster = scene.world.current();
    const auth = { tenants: [{ namespace: "a", name: "b", suspend: true }] } as const;
    scene.world.cluster = { ...cluster, spec: { ...cluster.spec, auth } };
    scene.admissions.rules = null;
    await scene.ask();
    await scene.confirm();
    scene.nowMs += 3_600_000;
    scene.rules = { failures: [{ kind: "suspend", tenant: "a/b", refusal: null }], unknown: [] };
    scene.admissions.rules = scene.rules;
    await scene.run();
    expect([scene.restore?.phase, scene.admitted]).toEqual(["Opening", undefined]);

    scene.rules = { failures: [], unknown: ["a/b"] };
    scene.admissions.rules = scene.rules;
    await scene.run();

    expect(scene.admitted).toBe(scene.restore?.clusterID);
    expect(scene.world.current().status?.conditions).toContainEqual(
      expect.objectContaining({ type: "TenantRulesApplied", reason: "UnknownTenant" }),
    );
  });

  it("keeps clients out until the present users are in force", async () => {
    const scene = await Scene.start();
    scene.admissions.raftUsers = { "default/a": "stuck" };
    await scene.ask();
    await scene.confirm();
    expect([scene.restore?.phase, scene.admitted]).toEqual(["Opening", undefined]);

    scene.admissions.raftUsers = { "default/a": "sound" };
    await scene.run();

    expect(scene.admitted).toBe(scene.restore?.clusterID);
  });

  it.each<[string, (scene: Scene) => unknown]>([
    ["wrong key", (scene) => (scene.outcome = { kind: "failed", message: "wrong key" })],
    ["demo-3 did not start", (scene) => scene.world.starting.add(3)],
    ["was not confirmed within an hour", () => null],
    [
      "a mirror has fenced it",
      (scene) => (scene.world.amendStatus = (status) => ({ ...status, closedAs: "fenced" })),
    ],
  ])("changes nothing if it fails with: %s", async (message, prepare) => {
    const scene = await Scene.start();
    prepare(scene);
    await scene.ask();
    scene.nowMs += 3_600_000;
    await scene.run();

    scene.expectUnchanged("Failed", message);
  });

  it("changes nothing if it is cancelled, or if its request is invalid", async () => {
    const scene = await Scene.start();
    await scene.ask();
    scene.annotate(null);
    await scene.run();
    scene.expectUnchanged("Cancelled", "nothing was changed");

    await scene.ask({ id: "two", from: { source: { volume: { claimName: "b" } }, path: "../x" } });

    scene.expectUnchanged("Failed", "path segment ..");
  });
});

describe("another StorageClass", () => {
  function classesOfMembers(world: ReplacementWorld): readonly unknown[] {
    return voterOrdinals(world).map(
      (ordinal) => world.claims.get(world.volumes.get(ordinal)?.uid ?? "")?.storageClassName,
    );
  }

  it.each(["Prepared", "Bootstrapping"])(
    "that is set in the phase %s of a restore takes effect afterwards",
    async (phase) => {
      const world = await ReplacementWorld.start({});
      const scene = await Scene.start(world);
      await scene.ask();
      if (phase === "Bootstrapping") {
        world.bootstrapAnswer = () => world.silent.add(3);
        await scene.confirm();
      }
      expect(scene.restore?.phase).toBe(phase);

      world.changeStorage({ storageClassName: "fast" });
      await scene.run();
      world.silent.clear();
      await scene.confirm();
      await settle(world);

      scene.expectRestored([4, 5, 6]);
      expect(classesOfMembers(world)).toEqual(["fast", "fast", "fast"]);
      expect(world.current().status?.replacements).toBeUndefined();
    },
  );

  it("that an earlier operator has already seen starts no move during a restore", async () => {
    const world = await ReplacementWorld.start({});
    const scene = await Scene.start(world);
    await scene.ask();
    world.changeStorage({ storageClassName: "fast" });
    const { metadata, status } = world.current();
    world.setStatus({ ...status, observedGeneration: metadata.generation });

    await scene.confirm();
    await settle(world);

    expect(classesOfMembers(world)).toEqual([null, "fast", "fast"]);
  });
});

/**
 * Gives the old members users, whose version a test changes, and lets the new node receive them.
 */
function withAccess({ world, oldId }: Scene) {
  const none = { isCurrent: false, isOwnBackup: false, usersFromBackup: false };
  const state = {
    /** The version and the applied index of each old member. */
    members: [5, 5, 5],
    isFrozen: true,
    carried: {
      pageBytesMax: 9,
      version: "",
      appliedIndex: 0,
      choices: none,
      differences: [],
    } as NodeCarriedAccess,
  };
  const status = world.status.bind(world);
  world.status = async (target, told) => {
    const node = await status(target, told);
    if (node.state === "Unassigned") {
      return node.holdsClients === true ? { ...node, carriedAccess: state.carried } : node;
    }
    const appliedIndex = state.members[Number(target.address)] ?? 0;
    const isFrozen = state.isFrozen && node.notReadyReason === ABANDONED;
    const access = { version: `v${appliedIndex}`, appliedIndex, isFrozen };
    return node.clusterId === oldId ? { ...node, access } : node;
  };
  world.readAccess = async ({ address }, { offset }) => {
    const appliedIndex = state.members[Number(address)] ?? 0;
    const page = { version: `v${appliedIndex}`, appliedIndex, offset, isLast: offset > 0 };
    return new raft.v1.AccessPage({ ...page, content: Buffer.from("secret hash") });
  };
  world.carryAccess = async (_target, { page: { version, appliedIndex, isLast }, choices }) => {
    const differences = [`as of ${version}`];
    state.carried = isLast
      ? { ...state.carried, version, appliedIndex, choices, differences }
      : state.carried;
  };
  return state;
}

describe("the users and fences in a restore in place", () => {
  it("are carried before the plan, again when they change, and after the old members stop", async () => {
    const scene = await Scene.start();
    const access = withAccess(scene);
    const report = {
      ...REPORT,
      disabledUsers: ["a"],
      warnings: ["old users", "other"],
      accessWarnings: 1,
    };
    scene.outcome = { kind: "complete", report };
    await scene.ask({ usersFromBackup: true });
    expect(scene.restore).toMatchObject({
      phase: "Prepared",
      access: { state: "Carried", isCurrent: true, differences: ["as of v5"] },
      report: { disabledUsers: [], warnings: ["other"] },
    });
    access.members = [6, 6, 6];
    scene.nowMs += 3000;
    await scene.run();
    expect(scene.restore?.access?.differences).toEqual(["as of v6"]);

    access.isFrozen = false;
    await scene.confirm();
    expect(scene.restore?.phase).toBe("Stopping");
    access.members = [6, 6, 7];
    access.isFrozen = true;
    await scene.run();

    scene.expectRestored([3, 4, 5]);
    expect(access.carried).toMatchObject({ version: "v7", choices: { usersFromBackup: true } });
    expect(scene.restore?.access).toMatchObject({ podName: "demo-2", isFinal: true });
    expect(JSON.stringify([scene.world.current(), scene.world.events])).not.toContain("secret");
  });

  it("come from the most advanced member without a leader, and may then be outdated", async () => {
    const scene = await Scene.start();
    const access = withAccess(scene);
    access.members = [9, 4, 5];
    scene.world.cutOff.add(0);
    const status = scene.world.status.bind(scene.world);
    scene.world.status = async (target, told) => {
      const node = await status(target, told);
      return node.state === "Assigned" ? { ...node, leading: false } : node;
    };

    await scene.ask();

    expect(scene.restore?.access).toMatchObject({
      podName: "demo-2",
      version: "v5",
      isCurrent: false,
    });
  });

  it("are not replaced by an older member's, and a warning names the silent one", async () => {
    const scene = await Scene.start();
    const access = withAccess(scene);
    access.members = [9, 4, 5];
    await scene.ask();
    scene.world.cutOff.add(0);
    scene.world.unready.add(0);

    await scene.confirm({ down: ["demo-0"] });

    scene.expectRestored([3, 4, 5]);
    expect(access.carried.version).toBe("v9");
    expect(scene.restore?.report?.warnings).toEqual([
      expect.stringContaining("demo-0 did not respond at the switch"),
    ]);
  });

  it("are reported as unread without members", async () => {
    const lost = await Scene.start();
    withAccess(lost);
    [0, 1, 2].forEach((ordinal) => lost.world.loseVolume(ordinal));

    await lost.ask();

    expect(lost.restore?.access).toEqual({ state: "NotRead" });
  });

  it("end with a warning about each RaftUser that the new cluster has refused", async () => {
    const scene = await Scene.start();
    scene.users = [{ name: "default/a", keyPrefix: null, isHandled: true, isRefused: true }];
    await scene.ask();
    await scene.confirm();

    expect(scene.restore?.report?.warnings).toEqual([
      expect.stringMatching(/not in force.*default\/a$/),
    ]);
  });
});

describe("a cluster that is deleted during the switch, and created again", () => {
  async function recreated(): Promise<Scene> {
    const scene = await Scene.start();
    const { world } = scene;
    withAccess(scene).isFrozen = false;
    await scene.ask();
    await scene.confirm();
    expect(scene.restore?.phase).toBe("Stopping");
    world.cluster = world.newCluster(world.current().spec);
    await scene.run();
    expect(world.message("Stalled")).toContain("kubectl raft recover or kubectl raft restore");
    return scene;
  }

  it("can be restored again", async () => {
    const scene = await recreated();

    await scene.ask({ id: "two" });
    await scene.confirm();
    scene.nowMs += 31_000;
    await scene.run();

    scene.expectRestored([4, 5, 6]);
  });

  it("can be recovered from an old member, although all of them respond", async () => {
    const scene = await recreated();
    const { world } = scene;

    world.askForRecovery(1);
    await scene.run();

    const { clusterID, abandoned } = world.current().status ?? {};
    expect([clusterID === undefined, abandoned?.clusterIDs]).toEqual([false, [scene.oldId]]);
    expect(abandoned?.volumes.map(({ ordinal }) => ordinal)).toEqual([0, 2, 3]);
  });
});
