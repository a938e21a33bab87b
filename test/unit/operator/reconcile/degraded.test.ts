import { describe, expect, it } from "vitest";
import { DEGRADED_REASONS, type DegradedReason } from "../../../../src/operator/crd/reasons.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type { NodeDamage } from "../../../../src/operator/admin/node-integrity.ts";
import { FakeWorld, KEY } from "./fake-world.ts";
import { look, makeReconciler, settle, SIGNAL, startCluster } from "./scaling-world.ts";

const NOW_MS = 1_000_000;

interface Case {
  /** Has a cluster of three, or one that never was, come to it. */
  readonly arrange: () => Promise<FakeWorld>;
  readonly stalled: "True" | "False";
  /** True if the cluster is Ready all the same, so that nothing is in progress. */
  readonly isReady?: true;
}

/** Healthy until this was done to it. */
function clusterOfThree(damage: (world: FakeWorld) => void): () => Promise<FakeWorld> {
  return async () => {
    const world = await startCluster(3);
    damage(world);
    return world;
  };
}

function withDamage(kind: NodeDamage["kind"]): () => Promise<FakeWorld> {
  return clusterOfThree((world) => {
    const details = { description: "", values: 0, keys: [], foundAtSeconds: 1, stopped: false };
    world.scrubsEnd = false;
    world.changeIntegrity(2, { damage: { kind, ...details } });
  });
}

const CASES: Readonly<Record<DegradedReason, Case>> = {
  MembersTooOld: {
    arrange: clusterOfThree((world) => {
      world.amendStatus = (status) => ({ ...status, formatVersionMax: 18 });
    }),
    stalled: "False",
    isReady: true,
  },
  SecretMissing: { arrange: clusterOfThree(deleteToken), stalled: "True" },
  IdentityMismatch: {
    arrange: () => {
      const world = new FakeWorld();
      world.addVolume(0, { clusterId: "one", nodeId: 1 });
      world.addVolume(1, { clusterId: "two", nodeId: 1 });
      return Promise.resolve(world);
    },
    stalled: "True",
  },
  VolumeLost: {
    arrange: clusterOfThree((world) => {
      world.loseVolume(1);
      world.loseVolume(2);
    }),
    stalled: "True",
  },
  BackupsExist: {
    arrange: () => {
      const world = new FakeWorld();
      const detail = { code: "INVALID", what: "spec.bootstrap" } as const;
      world.failEnsure = new HostError("it has backups", detail, { progress: "BackupsExist" });
      return Promise.resolve(world);
    },
    stalled: "True",
  },
  MemberDiverged: {
    arrange: clusterOfThree((world) => {
      world.diverged.add(2);
    }),
    stalled: "True",
  },
  MemberDamaged: { arrange: withDamage("Permanent"), stalled: "False" },
  NoGoodCopy: { arrange: withDamage("NoGoodCopy"), stalled: "True" },
  StepFailed: {
    arrange: clusterOfThree((world) => {
      world.failEnsure = new HostError("may not", { code: "FORBIDDEN", what: "services" });
      world.changeSpec({ logLevel: "debug" });
    }),
    stalled: "True",
  },
  MemberCrashLooping: { arrange: startCrashLoop, stalled: "True" },
  VolumesFull: {
    arrange: clusterOfThree((world) => {
      world.areVolumesFull = true;
    }),
    stalled: "True",
  },
  MembersUnhealthy: {
    arrange: clusterOfThree((world) => {
      world.silent.add(2);
    }),
    stalled: "False",
  },
  ClaimDeleted: {
    arrange: clusterOfThree((world) => world.deleteClaims([1])),
    stalled: "True",
    isReady: true,
  },
  AuthNotEnforced: {
    arrange: clusterOfThree((world) => {
      world.amendStatus = (status) => ({
        ...status,
        memberAuth: { mode: null, lastAnonymousCall: null, anonymousHosts: [] },
      });
      world.setField({ auth: { mode: "Require" } });
    }),
    stalled: "False",
    isReady: true,
  },
};

function deleteToken(world: FakeWorld): void {
  const observe = world.observe.bind(world);
  world.observe = async () => ({ ...(await observe())!, usesSecrets: true });
  world.sharedFiles = () => Promise.resolve({ adminToken: null, abandonedClusterIds: [] });
}

async function startCrashLoop(): Promise<FakeWorld> {
  const world = await startCluster(3);
  world.starting.add(2);
  world.problems.set(2, "CrashLoopBackOff: exit code 78");
  world.restarts.set(uidOf(world, 2), { count: 5 });
  return world;
}

function uidOf(world: FakeWorld, ordinal: number): string {
  return world.pods.get(ordinal)?.uid ?? "none";
}

/** One look while no pod comes to its end. Returns when the next one is due. */
async function lookOnce(world: FakeWorld): Promise<number | null> {
  const reconciler = makeReconciler(world, { nowMs: () => NOW_MS });
  return (await reconciler.reconcile(KEY, SIGNAL)).requeueAfterMs;
}

describe("what is Degraded", () => {
  it.each(DEGRADED_REASONS)("by %s says in all conditions who ends it", async (reason) => {
    const { arrange, stalled, isReady } = CASES[reason];
    const world = await arrange();

    await look(world).catch((error: unknown) => expect(error).toBe(world.failEnsure));

    expect(world.condition("Degraded")).toBe(`True/${reason}`);
    if (stalled === "True") {
      expect(world.condition("Stalled")).toBe(`True/${reason}`);
      expect(world.message("Stalled")).toBe(world.message("Degraded"));
      expect(world.condition("Progressing")).toBe(`False/${reason}`);
      expect(world.condition("Reconciling")).toMatch(/^False/);
    } else {
      expect(world.condition("Stalled")).toBe("False/NotStalled");
      expect(world.condition("Reconciling")).toMatch(isReady ? /^False/ : /^True/);
    }
  });
});

describe("a missing Secret", () => {
  it("is named with both ways out, is looked for often, and keeps every pod running", async () => {
    const world = await startCluster(3);
    const uids = [0, 1, 2].map((ordinal) => uidOf(world, ordinal));
    deleteToken(world);
    world.starting.add(2);
    world.changeSpec({ logLevel: "debug" });

    expect(await lookOnce(world)).toBe(2000);

    expect(world.message("Stalled")).toMatch(/demo-admin-token.*put it back.*rotate all --skip/);
    expect(world.writes.filter((write) => write.startsWith("deletePod"))).toEqual([]);
    expect([0, 1, 2].map((ordinal) => uidOf(world, ordinal))).toEqual(uids);
  });
});

describe("a crash loop", () => {
  it("is looked at again when something changes, and not all the time", async () => {
    const world = await startCrashLoop();

    expect(await lookOnce(world)).toBe(30_000);
  });

  it("waits for nobody once a corrected spec replaces the pod", async () => {
    const world = await startCrashLoop();
    await look(world);
    // Until this one is gone, no other pod is replaced.
    world.terminatesAtOnce = false;
    const going = world.pods.get(1);
    if (going !== undefined) {
      going.terminating = true;
    }
    const looping = uidOf(world, 2);
    world.changeSpec({ logLevel: "debug" });

    expect(await lookOnce(world)).toBe(2000);

    expect(uidOf(world, 2)).toBe(looping);
    expect(world.condition("Degraded")).toBe("True/MemberCrashLooping");
    expect(world.condition("Stalled")).toBe("False/NotStalled");
    expect(world.condition("Progressing")).toBe("True/RollingUpdate");

    world.starting.clear();
    world.terminatesAtOnce = true;
    world.finishTermination();
    await settle(world);
    expect(uidOf(world, 2)).not.toBe(looping);
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it("waits for somebody while the corrected spec is paused", async () => {
    const world = await startCrashLoop();
    world.changeSpec({ logLevel: "debug", paused: true });

    await look(world);

    expect(world.condition("Stalled")).toBe("True/MemberCrashLooping");
  });

  it("is none where the process has run for ten minutes since", async () => {
    const world = await startCluster(3);
    world.unready.add(2);
    const runFor = (ms: number): void => {
      const runsSince = new Date(NOW_MS - ms).toISOString();
      world.restarts.set(uidOf(world, 2), { count: 5, runsSince });
    };

    runFor(599_000);
    await look(world);
    expect(world.condition("Stalled")).toBe("True/MemberCrashLooping");

    runFor(600_000);
    await look(world);
    expect(world.condition("Stalled")).toBe("False/NotStalled");
  });
});

describe("a full volume", () => {
  it("waits for somebody only once pods and members are as asked for", async () => {
    const world = await startCluster(3);
    world.areVolumesFull = true;
    world.terminatesAtOnce = false;
    world.changeSpec({ logLevel: "debug" });

    expect(await lookOnce(world)).toBe(2000);
    expect(world.condition("Degraded")).toBe("True/VolumesFull");
    expect(world.condition("Stalled")).toBe("False/NotStalled");

    world.terminatesAtOnce = true;
    world.finishTermination();
    await settle(world);
    expect(world.condition("UpToDate")).toBe("True/AllPodsUpdated");
    expect(world.condition("Stalled")).toBe("True/VolumesFull");
  });
});
