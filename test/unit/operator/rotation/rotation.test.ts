import { beforeEach, describe, expect, it } from "vitest";
import { wishOf } from "../../../../src/cli/raftctl/rotate/next-request.ts";
import { DAY_MS } from "../../../../src/tls/expiry.ts";
import { isRotating, ROTATE } from "../../../../src/operator/crd/rotation.ts";
import { credentialsRotatedVerdict } from "../../../../src/operator/verdicts/credentials-rotated.ts";
import { Random } from "../../../support/random.ts";
import { sized } from "../../../support/test-size.ts";
import { RotationWorld } from "./rotation-world.ts";

const REFUSED_BY_ALL = [0, 1, 2].flatMap(() => ["token", "certificate", "server"]);

let world: RotationWorld;
beforeEach(async () => {
  world = await RotationWorld.start();
});

describe("a rotation", () => {
  it.each(sized({ short: [1], full: [1, 2, 3] }))(
    "locks nobody out despite slow members and failed writes (seed %i)",
    async (seed) => {
      const random = new Random(seed);
      const old = [world.newClient(), world.memberCallers()[0]!];
      let client = world.newClient();
      world.fails = () => random.chance(10);
      world.ask(null, "all");

      for (let round = 0; world.phase !== "Complete"; round += 1) {
        expect(round, world.message).toBeLessThan(200);
        await world.round();
        world.load(() => random.chance(40));
        world.nowMs += 60_000;
        for (const caller of [client, world.newClient(), ...world.memberCallers()]) {
          expect(world.refusals(caller), world.phase).toEqual([]);
        }
        if (world.phase === "WaitingForClients" && !isRotating(world.cluster)) {
          client = world.newClient();
          world.ask("continue");
        }
      }

      expect(old.map((caller) => world.refusals(caller))).toEqual([REFUSED_BY_ALL, REFUSED_BY_ALL]);
    },
  );

  it("waits for its owner for months, and renews the members' certificate with the old CA", async () => {
    const old = world.newClient();
    const before = world.certificates.files?.certificate;
    world.ask(null, "all");
    await world.settle();
    world.nowMs += 70 * DAY_MS;

    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.certificates.files?.certificate).not.toBe(before);
    expect(world.refusals(old)).toEqual([]);
  });

  it("gives mounted Secrets two minutes, and then cleans up", async () => {
    world.ask(null, "admin-token");
    await world.settle();
    world.ask("continue");

    expect(await world.settle()).toBe("WaitingForClients");
    world.nowMs += 120_000;
    expect(await world.settle()).toBe("Complete");
    expect([world.pending, world.cluster.metadata.annotations]).toEqual(["", {}]);
    expect(world.events.map(({ message }) => message.split(" ")[0]).join(" ")).toBe(
      "Trusting Issuing UpdatingSecrets WaitingForClients Revoking Complete",
    );
  });

  it("waits for the Secret of a ready user, and only names a broken one", async () => {
    const broken = { name: "a/broken", reason: "Refused", rotationId: null };
    world.raftUsers = [broken, { name: "a/slow", reason: "Ready", rotationId: "an earlier one" }];
    world.ask(null, "users-ca");

    expect(await world.settle()).toBe("UpdatingSecrets");
    expect(world.message).toBe("waiting for the Secrets of 1 of 2 RaftUsers: a/slow");
    world.raftUsers = [broken];
    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.message).toMatch(/locked out.*a\/broken/);
  });

  it("updates the Secrets first in an emergency, but only for two minutes", async () => {
    world.raftUsers = [{ name: "a/slow", reason: "Ready", rotationId: null }];
    world.ask("skip-client-wait", "all");

    expect(await world.settle()).toBe("UpdatingSecrets");
    world.nowMs += 120_000;
    expect(await world.settle()).toBe("Complete");
  });

  it("revokes nothing until the members have renewed their streams to each other", async () => {
    world.members[1]!.outdatedStreams = 1;
    world.ask("skip-client-wait", "admin-token");

    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.message).toBe("waiting for demo-1 to renew the streams to other members");
    world.members[1]!.outdatedStreams = 0;
    expect(await world.settle()).toBe("Complete");
  });

  it("names the users whose passwords the old token reveals", async () => {
    const user = { reason: "Ready", rotationId: null };
    world.raftUsers = [
      { ...user, name: "a/old", hasDerivedPassword: true },
      { ...user, name: "a/new" },
    ];
    world.ask("skip-client-wait", "admin-token");

    expect(await world.settle()).toBe("Complete");
    expect(world.message).toMatch(/derived from an earlier admin token.*: a\/old$/);
  });

  it("names an unreachable member and waits for it", async () => {
    world.members[1]!.state = "unreachable";
    world.ask("skip-client-wait", "admin-token");

    expect(await world.settle()).toBe("Trusting");
    expect(world.message).toContain("demo-1, which cannot be reached");
  });

  it("waits for a deleted pod only while it still serves", async () => {
    const leaving = world.members[1]!;
    const { tokens } = leaving;
    leaving.terminating = true;
    world.ask("skip-client-wait", "admin-token");
    await world.round();
    await world.round();
    world.load();
    leaving.tokens = tokens;
    await world.round();

    expect(world.message).toBe("waiting for demo-1 to accept the new credentials");
    leaving.state = "unreachable";
    expect(await world.settle()).toBe("Complete");
  });

  it("reports a cancelled rotation until each of its credentials has been rotated", async () => {
    const rotate = async (name: string): Promise<string | undefined> => {
      world.ask("skip-client-wait", name);
      await world.settle();
      return credentialsRotatedVerdict(world.cluster)?.message;
    };
    world.ask(null, "admin-token", "users-ca");
    await world.settle();
    world.ask("cancel");
    await world.settle();
    expect(() => world.ask("continue")).toThrow("the last one ended as Cancelled");

    expect(await rotate("members-ca")).toMatch(/run rotate admin-token users-ca$/);
    expect(await rotate("users-ca")).toMatch(/run rotate admin-token$/);
    expect(await rotate("admin-token")).toContain("all running members refuse");
  });

  it("changes nothing while a member is too old", async () => {
    const before = [world.tokens, world.certificates.files];
    world.members[2]!.state = "too old";
    world.ask(null, "all");

    expect(await world.settle()).toBe("Failed");
    expect(world.message).toContain("demo-2 runs 0.6.0");
    expect([world.tokens, world.certificates.files]).toEqual(before);
  });

  it("waits for an upgrade once clients know of it, and still renews certificates", async () => {
    world.ask(null, "all");
    expect(await world.settle()).toBe("WaitingForClients");
    world.members[2]!.state = "too old";
    world.ask("continue");
    const before = world.certificates.files?.certificate;
    world.nowMs += 80 * DAY_MS;

    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.message).toContain("waiting for an upgrade");
    expect(world.certificates.files?.certificate).not.toBe(before);
    expect(world.refusals(world.newClient())).toEqual([]);

    world.members[2]!.state = "running";
    expect(await world.settle()).toBe("Complete");
  });

  it("keeps the certificates of a lost CA in force until the members are upgraded", async () => {
    const client = world.newClient();
    world.members[2]!.state = "too old";
    world.certificates.authority = null;

    expect(await world.settle()).toBe("Trusting");
    expect(credentialsRotatedVerdict(world.cluster)?.reason).toBe("CaReplaced");
    expect(world.refusals(client)).toEqual([]);

    world.members[2]!.state = "running";
    expect(await world.settle()).toBe("WaitingForClients");
  });

  it("can be cancelled without harm, and the next one revokes the credentials of both", async () => {
    const clients = [world.newClient()];
    world.ask(null, "all");
    await world.settle();
    clients.push(world.newClient());
    world.ask("cancel");

    expect(await world.settle()).toBe("Cancelled");
    expect(clients.flatMap((client) => world.refusals(client))).toEqual([]);
    world.ask("skip-client-wait", "all");
    expect(await world.settle()).toBe("Complete");
    expect(clients.map((client) => world.refusals(client))).toEqual([
      REFUSED_BY_ALL,
      REFUSED_BY_ALL,
    ]);
  });

  it("fails instead of switching to a CA that the clients have never seen", async () => {
    world.ask(null, "members-ca");
    await world.settle();
    const client = world.newClient();
    world.pending = "";
    world.ask("skip-client-wait");

    expect(await world.settle()).toBe("Failed");
    expect(world.refusals(client)).toEqual([]);
  });

  it("keeps its credentials but needs a new confirmation after the status was lost", async () => {
    world.ask(null, "all");
    await world.settle();
    const client = world.newClient();
    world.ask("continue");
    world.cluster = { ...world.cluster, status: { clusterID: "c1", tls: {} } };
    world.nowMs += DAY_MS;
    await world.round();
    expect(world.newClient()).toEqual(client);
    await world.settle();
    world.nowMs += DAY_MS;

    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.newClient()).toEqual(client);
  });

  it("reports a refused write, and still renews the certificates", async () => {
    const before = world.certificates.files?.certificate;
    world.fails = (what) => what === "secret";
    world.ask(null, "all");
    await world.settle();
    world.nowMs += 70 * DAY_MS;
    await world.settle();

    expect(world.message).toBe("the operator keeps trying: the API server is away");
    expect(world.certificates.files?.certificate).not.toBe(before);
  });

  it("is not started by an invalid annotation, or by one from a saved manifest", async () => {
    const saved = world.ask("skip-client-wait", "admin-token");
    await world.settle();
    world.ask("skip-client-wait", "admin-token");
    await world.settle();
    const { tokens } = world;

    for (const text of [saved, "all", '{"id": "x", "credentials": ["ca"]}']) {
      world.annotate({ [ROTATE]: text });
      await world.settle();
      expect(world.events.pop()?.reason).toBe("RotationRefused");
    }
    expect(world.tokens).toEqual(tokens);
  });
});

describe("raftctl rotate", () => {
  it("refuses what does not fit the state of the rotation", async () => {
    expect(() => world.ask("continue")).toThrow("no rotation of demo is in progress");
    world.ask(null, "users-ca");
    expect(() => world.ask(null, "admin-token")).toThrow("the rotation of users-ca is in progress");
    await world.round();
    expect(() => world.ask("continue")).toThrow("not in all Secrets yet");
    await world.settle();
    world.ask("skip-client-wait");
    await world.round();
    expect(() => world.ask("cancel")).toThrow("too late");
    expect(() => world.ask(null, "admin-token")).toThrow("wait until it is complete");
  });

  it("leaves a CA alone that the operator does not own", () => {
    world.setTls({ secretName: "own" });

    expect(() => world.ask(null, "members-ca")).toThrow("spec.tls.secretName");
    expect(world.ask(null, "all")).toContain('["admin-token","users-ca"]');
  });

  it("names the allowed arguments", () => {
    expect(() => wishOf({ arguments: ["demo"], flags: new Set() })).toThrow(
      'users-ca, all, found "demo"',
    );
    expect(() => wishOf({ arguments: [], flags: new Set(["cancel", "continue"]) })).toThrow(
      "give either",
    );
  });
});
