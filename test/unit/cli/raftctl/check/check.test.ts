import { describe, expect, it } from "vitest";
import { raft } from "../../../../../src/gen/proto.js";
import { FakeScreen } from "../fake-screen.ts";
import { comparisonOf, runOn, ScriptedMember, threeMembers } from "./scripted-member.ts";

const { NO_GOOD_COPY, PERMANENT, REPAIRING } = raft.v1.Damage.Kind;

async function checkOf(members: readonly ScriptedMember[], ...args: readonly string[]) {
  const { code, out, notes } = await runOn(members, ["check", "--json", ...args]);
  const result = JSON.parse(out) as {
    result: string;
    comparisonProblem: string;
    members: { scrub: string; problem: string }[];
  };
  return { code, notes, ...result, scrubs: result.members.map(({ scrub }) => scrub) };
}

describe("check", () => {
  it("prints a table, and exits with 0 if all is intact or was repaired", async () => {
    const members = await threeMembers();
    members[1].onScrub = (id) => members[1].finishScrub(id, { damagedValues: 2 });

    const { code, out } = await runOn(members, ["check"]);

    expect(code).toBe(0);
    expect(out.split("\n").map((line) => line.replaceAll(/ +/g, " "))).toEqual([
      "NODE POD SCRUB READ REPAIRED HASH PROBLEM",
      "1 m0 Clean 2.0 KiB 0 aaaaaaaaaaaa",
      "2 m1 Repaired 2.0 KiB 2 aaaaaaaaaaaa",
      "3 m2 Clean 2.0 KiB 0 aaaaaaaaaaaa",
      expect.stringContaining("all data is intact after the repair of 2 damaged values"),
    ]);
  });

  it("draws the progress on a terminal, and gives the cursor back", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.onScrub = (id) => {
      only.integrity.runningScrub = { ids: [id], bytesRead: 1024, bytesExpected: 4096 };
      only.steps = [() => undefined, () => only.finishScrub(id)];
    };
    const screen = new FakeScreen();

    expect(await runOn([only], ["check"], { screen })).toMatchObject({ code: 0, notes: "" });
    expect(screen.written.join("")).toContain("scrubbing: 25%, 1.0 KiB of 4.0 KiB");
    expect(screen.cursorHidden).toBe(false);
  });

  it("exits with 74 and lists the keys if values have no good copy", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.onScrub = (id) => {
      only.finishScrub(id, { passed: false, damagedValues: 1 });
      const keys = [{ key: Buffer.from("k"), modRevision: 7 }];
      only.integrity.damage = { kind: NO_GOOD_COPY, values: 1, keys };
    };

    expect(await checkOf([only])).toMatchObject({
      code: 74,
      result: "Damaged",
      notes: expect.stringContaining('"k", written at revision 7') as string,
    });
  });

  it("reports a damaged database, even if another member is down", async () => {
    const members = await threeMembers();
    members[0].onComparison = (id) => members[0].finishComparison(id, [1, null, null]);
    members[1].integrity.damage = { kind: PERMANENT, stopped: true };
    members[1].status = { ready: false, members: [], highestNodeId: 0 };
    members[2].isAway = true;

    const { code, scrubs } = await checkOf(members);

    expect([code, ...scrubs.slice(0, 3)]).toEqual([74, "Clean", "Damaged", "NotChecked"]);
  });

  it("reports the damaged database of the only member, which knows no configuration", async () => {
    const only = await ScriptedMember.start(1, 0);
    only.integrity.damage = { kind: PERMANENT, stopped: true };
    only.status = { ready: false, role: raft.v1.Role.FOLLOWER };

    expect(await checkOf([only])).toMatchObject({
      code: 74,
      scrubs: ["Damaged"],
      notes: expect.stringContaining("keep this volume, and restore the newest backup") as string,
    });
  });

  it("exits with 74 and names the members that differ", async () => {
    const members = await threeMembers();
    members[0].onComparison = (id) => members[0].finishComparison(id, [1, 2, 1]);

    expect(await checkOf(members)).toMatchObject({
      code: 74,
      result: "Different",
      notes: expect.stringContaining(": m0, m2 against m1.") as string,
    });
  });

  it("waits for a repair that outlasts the scrub, and then scrubs again", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.onScrub = (id) => {
      only.finishScrub(id, { passed: only.scrubsStarted > 1 });
      if (only.scrubsStarted === 1) {
        only.integrity.damage = { kind: REPAIRING, values: 1 };
        const repair = (): void =>
          void Object.assign(only.integrity, { damage: null, repairedValues: 1 });
        only.steps = [() => undefined, repair];
      }
    };

    expect(await checkOf([only])).toMatchObject({
      code: 0,
      result: "Repaired",
      notes: expect.stringContaining("m0: waiting for repairs: 1 value left") as string,
    });
    expect(only.scrubsStarted).toBe(2);
  });

  it("starts the scrub again on a member that restarted, and ignores its earlier result", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.finishScrub("yesterday");
    only.onScrub = (id) => {
      only.steps =
        only.scrubsStarted === 1
          ? [() => (only.isAway = true), () => (only.isAway = false)]
          : [() => only.finishScrub(id)];
    };

    expect(await checkOf([only])).toMatchObject({
      code: 0,
      notes: expect.stringContaining("m0: waiting for the member to come back") as string,
    });
    expect(only.scrubsStarted).toBe(2);
  });

  it("accepts the newer checks of another user, which replace its own results", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.onScrub = () => only.finishScrub("other user");
    only.onComparison = () => only.finishComparison("other user", [1]);

    expect(await checkOf([only])).toMatchObject({ code: 0, result: "Clean" });
    expect(only.scrubsStarted).toBe(1);
  });

  it("compares at another member if the first one restarts, and ignores earlier results", async () => {
    const members = await threeMembers();
    members[0].integrity.lastComparison = comparisonOf([1, 1, 1], { ids: ["yesterday"] });
    members[0].onComparison = () => undefined;
    members[1].onComparison = (id) => members[1].finishComparison(id, [1, 1, 2]);

    expect(await checkOf(members)).toMatchObject({
      result: "Different",
      notes: expect.stringContaining("m0 did not finish the comparison") as string,
    });
  });

  it("gives up on a comparison that waits for a silent member, and names that member", async () => {
    const members = await threeMembers();
    members[0].onComparison = (id) => (members[0].integrity.runningComparison = { ids: [id] });
    members[2].isAway = true;

    const { code, comparisonProblem, notes } = await checkOf(members, "--timeout=2");

    expect(code).toBe(69);
    expect(comparisonProblem).toContain("waiting for the members' hashes (no answer from m2)");
    expect(notes).not.toContain("trying again");
  });

  it("stops at Ctrl-C, and says that the checks go on", async () => {
    const only = await ScriptedMember.start(1, 1);
    const stop = new AbortController();
    only.onScrub = () => (only.steps = [() => stop.abort(new Error("enough"))]);

    expect(await runOn([only], ["check"], { signal: stop.signal })).toEqual({
      code: 130,
      out: "",
      notes: expect.stringContaining("the members finish the checks that have started") as string,
    });
  });

  it("refuses the endpoints of two clusters", async () => {
    const members = await threeMembers();
    members[2].status = { clusterId: "other" };

    expect((await runOn(members, ["check"])).code).toBe(64);
    expect(members[0].scrubsStarted).toBe(0);
  });
});

describe("check is incomplete, although the comparison found all hashes equal, if a member", () => {
  it.each<[string, (member: ScriptedMember) => unknown, string]>([
    ["is down", (member) => (member.isAway = true), "the connection to m2 broke"],
    ["is too old", (member) => (member.status = { integrity: null }), "its release is too old"],
    [
      "gets another volume during its scrub",
      (member) =>
        (member.onScrub = (id) => {
          member.finishScrub(id);
          member.status = { storeId: "new" };
        }),
      "was replaced during the check",
    ],
    [
      "loses every scrub",
      (member) => (member.onScrub = () => undefined),
      "4 scrubs were interrupted",
    ],
  ])("%s", async (_name, prepare, problem) => {
    const members = await threeMembers();
    prepare(members[2]);

    const checked = await checkOf(members);

    expect(checked).toMatchObject({ code: 69, result: "Incomplete" });
    expect(checked.members[2]).toMatchObject({
      scrub: "NotChecked",
      problem: expect.stringContaining(problem) as string,
    });
  });

  it("is not among the endpoints", async () => {
    const [one, two] = await threeMembers();

    expect(await checkOf([one, two])).toMatchObject({
      code: 69,
      scrubs: ["Clean", "Clean", "NotChecked"],
    });
  });

  it("is missing from the comparison", async () => {
    const members = await threeMembers();
    members[0].onComparison = (id) => members[0].finishComparison(id, [1, 1]);

    expect((await checkOf(members)).code).toBe(69);
  });

  it("makes no progress within --timeout", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.onScrub = (id) => (only.integrity.runningScrub = { ids: [id], bytesExpected: 100 });

    const { code, members } = await checkOf([only], "--timeout=2");

    expect(code).toBe(69);
    expect(members[0]?.problem).toContain("gave up after 2 s (--timeout) without progress while");
  });
});
