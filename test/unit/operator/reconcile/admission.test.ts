import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { BARRED_REASON } from "../../../../src/operator/facts/admission-host.ts";
import { PATIENCE_MS } from "../../../../src/operator/plan/admission.ts";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { CLIENTS_BARRED } from "../../../../src/process/identity/client-bar.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeAdmissions } from "./fake-admissions.ts";
import { FakeWorld, KEY, makeSpec } from "./fake-world.ts";
import { Killed, SIGNAL, startCluster } from "./scaling-world.ts";

const READY = "True/MembersReady";
const WAITING = "False/AdmittingClients";

/** A cluster whose user `kept` has a RaftUser, and whose user `gone` has none. */
class Scene {
  readonly world: FakeWorld;
  readonly admissions: FakeAdmissions;
  readonly points: string[] = [];
  nowMs = 1_000_000;
  /** The operator is killed when it reaches the crash point with this number. */
  deathAt = Infinity;
  #reconciler: ClusterReconciler | null = null;

  constructor(world: FakeWorld) {
    this.world = world;
    this.admissions = new FakeAdmissions(world);
    world.auth = { mode: "Off", isManaged: false };
    this.admissions.managed.set("kept", true).set("gone", true);
    this.admissions.raftUsers = { kept: "sound" };
  }

  /** The cluster is founded by an operator that keeps no record, as one of 0.7.0. */
  static async start(): Promise<Scene> {
    const scene = new Scene(await startCluster(3));
    await scene.run();
    return scene;
  }

  async run(): Promise<void> {
    for (let pass = 0; pass < 8; pass += 1) {
      this.#reconciler ??= this.#create();
      await this.#reconciler.reconcile(KEY, SIGNAL).catch((error: unknown) => {
        if (!(error instanceof Killed)) {
          throw error;
        }
        this.#reconciler = null;
      });
      this.world.finishTermination();
    }
  }

  async createAgain(changes: Partial<RaftClusterSpec> = {}, meanwhile = () => {}): Promise<void> {
    const { spec } = this.world.current();
    this.world.delete();
    await this.run();
    meanwhile();
    this.world.cluster = this.world.newCluster({ ...spec, ...changes });
    await this.run();
  }

  async restoreSuspended(ordinals: readonly number[]): Promise<void> {
    this.world.setReplicas(0);
    await this.run();
    expect(this.world.pods.size).toBe(0);
    this.admissions.restoreClaims(ordinals);
    this.world.setReplicas(3);
    await this.run();
  }

  expectOpened(opening: { logins: readonly string[]; losses: number }): void {
    expect(this.world.condition("Ready"), this.world.message("Ready")).toBe(READY);
    expect(this.admissions.openings.splice(0)).toEqual([opening, opening, opening]);
    expect(this.admissions.record?.phase).toBe("Done");
  }

  expectWaiting(text: string): void {
    expect(this.world.condition("Ready")).toBe(WAITING);
    expect(this.world.message("Ready")).toContain(text);
    expect(this.admissions.openings).toEqual([]);
  }

  expectUntouched(): void {
    const { openings, logins, losses } = this.admissions;
    expect(this.world.condition("Ready")).toBe(READY);
    expect([openings, logins, losses.size]).toEqual([[], ["kept", "gone"], 0]);
  }

  #create(): ClusterReconciler {
    const { world, admissions } = this;
    return new ClusterReconciler(
      { defaultImage: "raftcluster:1", transientMs: 0 },
      {
        host: world,
        admin: world,
        admissions,
        logger: SILENT_LOGGER,
        now: () => (this.nowMs += 100),
        newClusterId: () => crypto.randomUUID(),
        crashPoint: (point) => {
          if (this.points.push(point) === this.deathAt) {
            throw new Killed();
          }
        },
      },
    );
  }
}

describe("no admission is needed", () => {
  it("for an upgraded cluster, even if its claims once came from snapshots", async () => {
    const scene = new Scene(await startCluster(3));
    scene.admissions.restoreClaims([0, 1, 2]);
    await scene.run();

    await scene.restoreSuspended([]);

    scene.expectUntouched();
  });

  it("for a new, empty cluster, whose RaftUsers are not waited for", async () => {
    const scene = new Scene(new FakeWorld(makeSpec({ replicas: 3 })));
    scene.admissions.raftUsers = { kept: "stuck" };

    await scene.run();

    scene.expectUntouched();
  });

  it("if only the status was lost", async () => {
    const scene = await Scene.start();
    scene.world.wipeStatus();

    await scene.run();

    scene.expectUntouched();
  });

  it("if the claims are restored one at a time, and each member catches up", async () => {
    const scene = await Scene.start();

    for (const ordinal of [0, 1, 2]) {
      await scene.restoreSuspended([ordinal]);
    }

    scene.expectUntouched();
  });
});

describe("a RaftCluster that is created again on its volumes", () => {
  it("recognizes the sentence of a member that waits", () => {
    expect(CLIENTS_BARRED.endsWith(BARRED_REASON)).toBe(true);
  });

  it("locks the users without a RaftUser first, and keeps its revision", async () => {
    const scene = await Scene.start();

    await scene.createAgain();

    scene.expectOpened({ logins: ["kept"], losses: 0 });
    expect(scene.world.events).toContainEqual(
      expect.objectContaining({ reason: "UsersLocked", message: expect.stringMatching(/: gone$/) }),
    );
  });

  it("locks a broken user at once, and a stuck one after five minutes", async () => {
    const scene = await Scene.start();
    scene.admissions.raftUsers = { kept: "stuck", gone: "broken" };
    await scene.createAgain({ replicas: 5 });
    scene.expectWaiting("putting the credentials of kept in force");
    expect(scene.world.pods.size).toBe(3);
    expect(scene.world.condition("Degraded")).toBe("False/AllMembersHealthy");
    expect(scene.world.condition("ScaleBlocked")).toBe("False/NotBlocked");

    scene.nowMs += PATIENCE_MS;
    await scene.run();

    scene.expectOpened({ logins: [], losses: 0 });
    expect(scene.world.pods.size).toBe(5);
  });

  it.each<[string, (scene: Scene, isBroken: boolean) => unknown]>([
    [
      "cannot list the RaftUsers",
      ({ admissions }, isBroken) => (admissions.raftUsers = isBroken ? null : { kept: "sound" }),
    ],
    [
      "spec.auth.tenants",
      ({ admissions }, isBroken) => {
        const failure = { kind: "suspend", tenant: "a/b", refusal: null } as const;
        admissions.rules = { failures: isBroken ? [failure] : [], unknown: [] };
      },
    ],
    ["spec.auth.mode", ({ world }, isBroken) => (world.authProblem = isBroken ? "full" : null)],
  ])("waits without a time limit, and locks nobody: %s", async (text, setBroken) => {
    const scene = await Scene.start();
    setBroken(scene, true);
    await scene.createAgain({ auth: { mode: "Require" } });
    scene.nowMs += 10 * PATIENCE_MS;
    await scene.run();
    scene.expectWaiting(text);
    expect(scene.admissions.logins).toEqual(["kept", "gone"]);

    setBroken(scene, false);
    await scene.run();

    scene.expectOpened({ logins: ["kept"], losses: 0 });
  });

  it("locks the users without closing members that have kept running", async () => {
    const scene = await Scene.start();
    scene.world.cluster = scene.world.newCluster(scene.world.current().spec);

    await scene.run();

    expect([scene.admissions.openings, scene.admissions.logins]).toEqual([[], ["kept"]]);
  });
});

describe("volumes from storage snapshots", () => {
  const RAISED = { logins: ["kept"], losses: 1 };

  it("raise the revision exactly once, wherever the operator is killed", async () => {
    for (let deathAt = 1, points = 1; deathAt <= points; deathAt += 1) {
      const scene = await Scene.start();
      scene.points.length = 0;
      scene.deathAt = deathAt;

      await scene.restoreSuspended([0, 2]);

      scene.expectOpened(RAISED);
      points = scene.points.length;
    }
  });

  it("close members that have started before the operator noticed", async () => {
    const scene = await Scene.start();
    scene.admissions.restoreClaims([0, 1, 2]);

    await scene.run();

    scene.expectOpened(RAISED);
  });

  it("count in a restored namespace, but not when the resource is created again later", async () => {
    const scene = await Scene.start();
    await scene.createAgain({}, () => scene.admissions.restoreClaims([0, 1, 2]));
    scene.expectOpened(RAISED);

    await scene.createAgain();
    scene.expectOpened(RAISED);

    await scene.restoreSuspended([0, 1, 2]);
    scene.expectOpened({ ...RAISED, losses: 2 });
  });

  it("still count if the resource is created again before the revision is raised", async () => {
    const scene = await Scene.start();
    scene.admissions.raftUsers = null;
    await scene.restoreSuspended([0, 1, 2]);
    scene.expectWaiting("cannot list the RaftUsers");

    await scene.createAgain({}, () => (scene.admissions.raftUsers = { kept: "sound" }));

    scene.expectOpened(RAISED);
  });

  it.each(["target", "fenced"] as const)("change nothing in a cluster closed as %s", async (as) => {
    const scene = await Scene.start();
    scene.world.amendStatus = (status) => ({ ...status, closedAs: as });

    await scene.restoreSuspended([0, 1, 2]);

    scene.expectOpened({ logins: ["kept", "gone"], losses: 0 });
  });

  it("cause a warning if the members cannot raise their revision", async () => {
    const scene = await Scene.start();
    scene.admissions.canRaise = false;

    await scene.restoreSuspended([0, 1, 2]);

    scene.expectOpened({ logins: ["kept"], losses: 0 });
    expect(scene.world.events.map(({ reason }) => reason)).toContain("RevisionNotRaised");
  });
});

it("locks the users of a backup whose Job has left them open", async () => {
  const restore = { backupName: "old" };
  const scene = new Scene(new FakeWorld(makeSpec({ bootstrap: { restore } })));
  scene.admissions.raftUsers = { kept: "stuck" };

  await scene.run();

  expect([scene.world.condition("Ready"), scene.admissions.logins]).toEqual([WAITING, []]);
});
