import { describe, expect, it } from "vitest";
import { KeyspaceWriter } from "../../../src/mirror/keyspace-writer.ts";
import { Overtaken } from "../../../src/mirror/problems.ts";
import { runConnected } from "../../suites/simulator/tenants/commands.ts";
import { Life } from "../../suites/simulator/tenants/life.ts";
import { Move } from "../../suites/simulator/tenants/move.ts";
import * as owner from "../../suites/simulator/tenants/owner-steps.ts";
import type { Place } from "../../suites/simulator/tenants/place.ts";
import { switchToStandby } from "../../suites/simulator/tenants/standby.ts";
import * as team from "../../suites/simulator/tenants/team-steps.ts";
import { TenantWorld } from "../../suites/simulator/tenants/world.ts";

/** Plays a script without interruptions, in which only the first of three tenants has keys. */
async function play(script: (life: Life, a: Place, b: Place, c: Place) => Promise<void>) {
  const world = new TenantWorld(1);
  await world.play(async () => {
    const life = await Life.create(world);
    await team.createAll(life);
    const [a, b, c] = life.places;
    await a!.write("old");
    await script(life, a!, b!, c!);
    await life.settle();
  });
  expect(world.violation, world.trace.join("\n")).toBeNull();
}

function start(life: Life, source: Place, target: Place): Move {
  const move = new Move(life.world, source, target);
  life.moves.add(move);
  move.startPod();
  return move;
}

async function follow(life: Life, source: Place, target: Place): Promise<Move> {
  const move = start(life, source, target);
  await life.world.eventually("the mirror followed", () => move.message.startsWith("following"));
  return move;
}

async function giveAway(life: Life, place: Place): Promise<void> {
  team.remove(life, place, "Delete");
  await life.reconcile();
  team.create(life, place);
  await life.reconcile();
  expect(await place.write("new")).toBe(true);
}

describe("a mirror between tenants", () => {
  it("copies nothing from a team that gets the source's name between two rounds", () =>
    play(async (life, a, b) => {
      const move = start(life, a, b);
      await life.world.waitFor(() => move.message.startsWith("following"), 5000, 1);
      await life.world.time.sleep(300);
      await giveAway(life, a);
      await life.world.eventually("it stopped", () => move.message.includes("another tenant"));
      expect(b.content).toBe("old");
    }));

  it("does not start over with another team after a restore of its source's cluster", () =>
    play(async (life, a, b) => {
      team.remove(life, a, "Delete");
      await life.reconcile();
      await team.createAll(life);
      await owner.backUp(life, b);
      const move = await follow(life, b, a);
      move.killPod();
      await owner.restoreInPlace(life, b);
      await life.world.eventually("the clients were admitted", async () => {
        await life.reconcile();
        return b.site.servesClients;
      });
      await giveAway(life, b);
      await life.settle();
      await life.world.eventually("it stopped", () => move.message.includes("another tenant"));
    }));

  it("fences a source that had moved away and back before the failover", () =>
    play(async (life, a, b, c) => {
      const oldest = await follow(life, a, b);
      oldest.killPod();
      await (await follow(life, a, c)).promote();
      await (await follow(life, c, a)).promote();
      expect(a.isOpen).toBe(true);
      await oldest.failOver();
      await life.settle();
      expect([a.isOpen, b.isOpen, c.isOpen]).toEqual([false, true, false]);
    }));
});

describe("a command that has described a tenant", () => {
  it("neither closes nor opens the next tenant with that name", () =>
    play((life, place) =>
      runConnected(
        life.world,
        { name: "reopen", place, onEffect: () => undefined },
        async (link) => {
          const facts = await link.port.describe();
          await giveAway(life, place);
          const entry = {
            state: "target",
            copiesUsers: false,
            revision: 0,
            hidesHistory: false,
            plan: "",
          } as const;
          await expect(new KeyspaceWriter(facts, link).close(entry)).rejects.toThrow(Overtaken);
          await expect(new KeyspaceWriter(facts, link).open(entry)).rejects.toThrow(Overtaken);
        },
      ),
    ));
});

describe("a promoted standby", () => {
  it("deletes the copied user of a RaftUser that has never had its password there", () =>
    play(async (life) => {
      const place = life.places.find(({ resources }) => resources?.chosenPassword !== null)!;
      place.resources!.chosenPassword = null;
      await switchToStandby(life, place, async () => undefined);
      expect(place.hasUser).toBe(true);
      team.remove(life, place, "Retain");
      await life.settle();
      expect(place.hasUser).toBe(false);
    }));
});
