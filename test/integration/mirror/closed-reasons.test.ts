import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { MirrorSide } from "./mirror-stage.ts";

const PREFIX = "tenants/t/";
const TENANTS = ["--from-tenant=t", "--tenant=t"];
const FAILOVER = "rpc not supported for learner";
const SUSPENDED = "has suspended this tenant";

async function startMove() {
  const [old, next] = await Promise.all([MirrorSide.start(true), MirrorSide.start(true)]);
  const [before, after] = [
    await old.shared.add({ name: "t" }),
    await next.shared.add({ name: "t" }),
  ];
  await before.put("key", "value");
  const mirror = await next.mirror(...old.asSource, ...TENANTS);
  await mirror.shows({ reason: "Following" });
  return { old, next, before, after, mirror };
}

async function reasonsAt({ shared }: MirrorSide): Promise<unknown> {
  return (await shared.users.list()).tenants[0]?.closedReasons;
}

it("keeps a suspension through a promotion, and guards the old copy meanwhile", async () => {
  const { old, next, before, after } = await startMove();
  await next.shared.users.suspend(PREFIX, true);
  await next.shared.users.suspend(PREFIX, false);
  await expect(after.list()).rejects.toThrow(FAILOVER);
  await next.shared.users.suspend(PREFIX, true);
  expect(await reasonsAt(next)).toEqual(["copying", "suspended"]);

  expect((await next.promoted("--tenant=t")).stdout).toContain(SUSPENDED);
  await expect(after.list()).rejects.toThrow(SUSPENDED);
  await eventually(() => expect(next.shared.root.put(`${PREFIX}a`, "")).rejects.toThrow(FAILOVER));
  const { stderr } = await next.run("kv", "del", `${PREFIX}key`);
  expect(stderr).toContain(`${SUSPENDED}: remove suspend from its entry`);
  expect(stderr).not.toContain("learner");

  await old.shared.users.suspend(PREFIX, true);
  await expect(before.list()).rejects.toThrow(FAILOVER);
  const reopened = await old.run("reopen", "--tenant=t", "--keep-revision", "--yes");
  expect(reopened.stdout).toContain(SUSPENDED);
  await eventually(async () => expect(await reasonsAt(old)).toEqual(["fenced", "suspended"]));
  await old.shared.users.suspend(PREFIX, false);
  await next.shared.users.suspend(PREFIX, false);
  await expect(before.list()).rejects.toThrow(FAILOVER);
  expect(await after.list()).toContain("key=value");

  // The old copy has never been open, so the way back needs no empty tenant.
  await (await old.mirror("back", ...next.asSource, ...TENANTS)).shows({ reason: "Following" });
});

it("guards the first copy of a tenant that has moved on to a third place", async () => {
  const { old, next, mirror } = await startMove();
  await next.promote("--tenant=t");
  await next.shared.add({ name: "u" });
  const onward = await next.mirror("onward", ...next.asSource, "--from-tenant=t", "--tenant=u");
  await onward.shows({ reason: "Following" });
  await next.promote("--tenant=u");
  await mirror.shows({ message: "the target is closed (fenced), and the source is fenced" });

  expect(await old.run("reopen", "--tenant=t", "--yes")).toMatchObject({ code: 0 });

  await eventually(async () => expect(await reasonsAt(old)).toEqual(["fenced"]));
});

it.each([
  ["copies", false, "another tenant has its name now"],
  ["fences", true, "another one has its name, so this mirror can be deleted"],
])("never %s a new tenant that has its source's name", async (_verb, isPromoted, text) => {
  const { old, next, mirror } = await startMove();
  if (isPromoted) {
    await next.promote("--tenant=t");
  }
  await old.shared.users.delete("t");
  await old.shared.users.deleteData(PREFIX);
  const stranger = await old.shared.add({ name: "t" });
  // The new tenant gets more attempts than the old one had, so only its identity tells them apart.
  await old.shared.users.suspend(PREFIX, true);
  await old.shared.users.suspend(PREFIX, false);
  await stranger.put("secret", "1");

  await mirror.shows({ message: expect.stringContaining(text) });
  await stranger.put("secret", "2");
  expect((await next.shared.root.list()).join()).not.toContain("secret");
});

it("leaves a new tenant that has its target's name open and empty", async () => {
  const { next, mirror } = await startMove();
  await next.shared.users.delete("t");
  await next.shared.users.deleteData(PREFIX);
  const stranger = await next.shared.add({ name: "t" });

  await mirror.shows({ message: expect.stringContaining("the target was deleted") });
  expect(await stranger.list()).toEqual([]);
});
