import { describe, expect, it } from "vitest";
import type { AuthMode, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { ENFORCE_AUTH_ANNOTATION } from "../../../../src/operator/crd/custom-machine.ts";
import {
  AdminError,
  type AdminTarget,
  type BootstrapCall,
  type JoinCall,
  type NodeStatus,
  type SetAuthModeCall,
} from "../../../../src/operator/admin/admin-client.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import { look, scale, settle } from "./scaling-world.ts";

/** A world whose nodes run a custom state machine, and keep their modes on their volumes. */
class CustomWorld extends FakeWorld {
  readonly stored = new Map<string, AuthMode | null>();
  anonymousHosts: readonly string[] = [];
  canStore = true;
  /** The mode that each node had when it bootstrapped or joined. */
  readonly firstModes: (AuthMode | null)[] = [];

  override async status(target: AdminTarget): Promise<NodeStatus> {
    const status = await super.status(target);
    const { anonymousHosts } = this;
    const mode = this.stored.get(status.storeId) ?? null;
    return { ...status, memberAuth: { mode, anonymousHosts, lastAnonymousCall: null } };
  }

  override async setAuthMode({ address }: AdminTarget, call: SetAuthModeCall): Promise<void> {
    expect(call.forMember).toBe(true);
    if (!this.canStore) {
      throw new AdminError("the disk is full", { code: "REFUSED", address, grpcCode: 9 });
    }
    this.stored.set(this.volumes.get(Number(address))!.storeId, call.mode);
  }

  override bootstrap(target: AdminTarget, call: BootstrapCall): Promise<void> {
    this.firstModes.push(this.stored.get(call.storeId) ?? null);
    return super.bootstrap(target, call);
  }

  override join(target: AdminTarget, call: JoinCall): Promise<void> {
    this.firstModes.push(this.stored.get(call.storeId) ?? null);
    return super.join(target, call);
  }

  get modes(): readonly (AuthMode | null)[] {
    return [...this.volumes.values()].map(({ storeId }) => this.stored.get(storeId) ?? null);
  }

  async annotate(annotations: Readonly<Record<string, string>>): Promise<void> {
    const cluster = this.current();
    this.cluster = { ...cluster, metadata: { ...cluster.metadata, annotations } };
    await settle(this);
  }

  async declare(mode: AuthMode | null): Promise<void> {
    const { auth: _before, ...spec } = this.current().spec;
    this.cluster = { ...this.current(), spec: { ...spec, ...(mode && { auth: { mode } }) } };
    await settle(this);
  }
}

const REQUIRE = { auth: { mode: "Require" } } as const;
const ALL_REQUIRE = ["Require", "Require", "Require"];

async function start(spec: Partial<RaftClusterSpec>) {
  const world = new CustomWorld(makeSpec({ replicas: 3, ...spec }));
  await settle(world);
  return world;
}

/** Returns a cluster whose volumes and status have no mode, as releases before 0.5.0 left them. */
async function upgraded(): Promise<CustomWorld> {
  const world = await start(REQUIRE);
  const { auth: _none, ...status } = world.current().status ?? {};
  world.setStatus(status);
  world.stored.clear();
  await settle(world);
  return world;
}

describe("the authentication mode of a custom state machine", () => {
  it("is on each volume before its node bootstraps, joins or replaces a member", async () => {
    const world = await start(REQUIRE);
    world.loseVolume(1);
    await settle(world);
    expect(world.firstModes).toEqual([...ALL_REQUIRE, "Require"]);
    expect(world.condition("Authenticated")).toBe("True/UsersRequired");
    expect(world.condition("Degraded")).toBe("False/AllMembersHealthy");
  });

  it("holds up a node that cannot store it", async () => {
    const world = new CustomWorld(makeSpec({ replicas: 1, ...REQUIRE }));
    world.canStore = false;
    await look(world);
    expect(world.firstModes).toEqual([]);
    world.canStore = true;
    await settle(world);
    world.canStore = false;
    world.setReplicas(2);
    await look(world);
    expect(world.firstModes).toEqual(["Require"]);
  });

  it("is not reported as in force while a member has missed the change", async () => {
    const world = await start({});
    world.silent.add(2);
    await world.declare("Require");
    expect(world.modes).toEqual(["Require", "Require", "Off"]);
    expect(world.message("Authenticated")).toContain("no response from demo-2");
    world.silent.clear();
    await settle(world);
    world.silent.add(1);
    await settle(world);
    expect(world.condition("Authenticated")).toBe("True/UsersRequired");
  });

  it("outlasts its field and the status, until it is set to Off", async () => {
    const world = await start(REQUIRE);
    await world.declare(null);
    world.wipeStatus();
    await scale(world, 4);
    expect(world.modes).toEqual([...ALL_REQUIRE, "Require"]);
    await world.declare("Off");
    expect(new Set(world.modes)).toEqual(new Set(["Off"]));
  });
});

describe("a cluster that was open in spite of Require", () => {
  it("stays open and Degraded until its owner confirms", async () => {
    const world = await upgraded();
    world.anonymousHosts = ["10.0.0.7"];
    await settle(world);
    expect(world.condition("Degraded")).toBe("True/AuthNotEnforced");
    expect(world.modes).toEqual([null, null, null]);
    expect(world.message("Degraded")).toMatch(/kubectl annotate raft demo .*from 10\.0\.0\.7$/);
    expect(world.condition("Ready")).toBe("True/MembersReady");
    expect(world.condition("Stalled")).toBe("False/NotStalled");

    await world.annotate({ [ENFORCE_AUTH_ANNOTATION]: "true" });
    await world.annotate({});
    expect(world.modes).toEqual(ALL_REQUIRE);
    expect(world.condition("Degraded")).toBe("False/AllMembersHealthy");
  });

  it("is not switched by a new member or by the loss of its status", async () => {
    const world = await upgraded();
    world.loseVolume(1);
    world.silent.add(0).add(2);
    world.wipeStatus();
    await look(world);
    world.silent.clear();
    await settle(world);
    await scale(world, 4);
    expect(world.modes).toEqual([null, null, null, null]);
  });

  it("can also go through Allow", async () => {
    const world = await upgraded();
    await world.declare("Allow");
    expect(world.condition("Degraded")).toBe("False/AllMembersHealthy");
    await world.declare("Require");
    expect(world.modes).toEqual(ALL_REQUIRE);
  });
});

describe("fields that only the key-value store has", () => {
  it("are named, and stop nothing", async () => {
    const spec = { compaction: { maxRevisions: 1000 }, auth: { defaultLimits: { watches: 5 } } };
    const world = await start(spec);
    expect(world.condition("SpecSupported")).toBe("False/KeyValueOnly");
    expect(world.message("SpecSupported")).toContain(
      "spec.compaction.maxRevisions, spec.auth.defaultLimits",
    );
    expect(world.events).toContainEqual(
      expect.objectContaining({ type: "Warning", reason: "KeyValueOnly" }),
    );
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it("give a key-value store no condition", async () => {
    const world = new FakeWorld(makeSpec({ compaction: { maxRevisions: 1000 } }));
    world.auth = { mode: "Off", isManaged: false };
    await settle(world);
    expect(world.message("SpecSupported")).toBe("absent");
  });
});
