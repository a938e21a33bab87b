import { describe, expect, it } from "vitest";
import { raft } from "../../../../../src/gen/proto.js";
import { ADMIN_PORT } from "../../../../../src/operator/crd/names.ts";
import type { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { forwardPorts } from "../../../../support/fake-port-forward.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { runRaftctl, startServer } from "../in-fake-kubernetes.ts";
import { comparisonOf, runOn, ScriptedMember, threeMembers } from "./scripted-member.ts";

const LOST = {
  kind: raft.v1.Damage.Kind.NO_GOOD_COPY,
  description: "Four values are damaged.",
  values: 4,
  foundAtSeconds: 1_800_000_000,
  keys: [
    { key: Buffer.from('a\n"b"\u001B[2J\\'), modRevision: 41 },
    { key: Buffer.from([0xff, 0x00]), modRevision: 7 },
    { key: Buffer.from("line\nend\\x0a"), modRevision: 9 },
  ],
};

describe("status", () => {
  it("shows each member's last scrub", async () => {
    const members = await threeMembers();
    members[0].finishScrub("", { finishedAtSeconds: Math.floor(Date.now() / 1000) - 3 * 3600 });
    members[0].integrity.lastComparison = comparisonOf([1, 1, null]);
    members[1].integrity = { runningScrub: { bytesRead: 2, bytesExpected: 5 }, repairedValues: 1 };

    const { code, out } = await runOn(members, ["status"]);
    const json: unknown = JSON.parse((await runOn(members, ["status", "--json"])).out);

    expect(code).toBe(0);
    expect(out.split("\n").slice(-2)).toEqual([
      "last scrub: m0 3 h ago, m1 none yet (running now, 40%; 1 value repaired so far), m2 none yet",
      expect.stringMatching(/^last comparison: .*, but not every member took part$/),
    ]);
    expect(json).toMatchObject({
      members: [
        { integrity: { damage: null, lastScrub: { passed: true } } },
        { integrity: { repairedValues: 1, lastScrub: null } },
        { integrity: { repairedValues: 0, lastScrub: null } },
      ],
    });
  });

  it("says how to upgrade a member that is too old, for which other commands are refused", async () => {
    const members = await threeMembers();
    members[2].status = { formatVersionMax: 18 };
    const advice = /m2 is too old, .* Upgrade the cluster to 0\.7\.0 first, or stop all/;

    expect(await runOn(members, ["status"])).toMatchObject({
      code: 0,
      notes: expect.stringMatching(advice),
    });
    expect(await runOn(members, ["tenant", "delete", "ann", "--yes"])).toMatchObject({
      code: 1,
      notes: expect.stringMatching(advice),
    });
  });

  it("lists the keys without a good copy safely, and says which backup to restore", async () => {
    const only = await ScriptedMember.start(1, 1);
    only.integrity.damage = LOST;

    const { code, out, notes } = await runOn([only], ["status"]);

    expect(code).toBe(74);
    expect(out).toContain("0  4 damaged values without a good copy");
    expect(notes.split("\n").slice(0, 8)).toEqual([
      "m0: 4 damaged values without a good copy (found at 2027-01-15T08:00:00Z).",
      "  Four values are damaged.",
      "  The damaged keys are:",
      String.raw`    "a\x0a\x22b\x22\x1b[2J\\", written at revision 41`,
      String.raw`    "\xff\x00", written at revision 7`,
      String.raw`    "line\x0aend\\x0a", written at revision 9`,
      "    and 1 more",
      expect.stringMatching(
        /backup to restore is the newest one.* if its revision is 41 or higher/,
      ),
    ]);
  });

  it("exits with 74 for a difference, until a newer comparison finds none", async () => {
    const members = await threeMembers();
    members[0].integrity.lastComparison = comparisonOf([1, 2, 1]);
    expect(await runOn(members, ["status"])).toMatchObject({
      code: 74,
      notes: expect.stringContaining(": m0, m2 against m1.") as string,
    });

    // This member's clock is behind.
    const newer = { index: 21, finishedAtSeconds: 1 };
    members[2].integrity.lastComparison = comparisonOf([1, 1, 1], newer);
    expect(await runOn(members, ["status"])).toMatchObject({ code: 0, notes: "" });
  });

  it("forgets a difference once the member that differed has left", async () => {
    const members = await threeMembers();
    members[0].integrity.lastComparison = comparisonOf([1, 1, 1, 2]);

    expect(await runOn(members, ["status"])).toMatchObject({
      code: 0,
      out: expect.stringContaining("only members that have since left were different") as string,
    });
  });
});

describe("in Kubernetes", () => {
  /** The only member is in demo-3, and demo-0 and demo-1 belong to an abandoned cluster. */
  async function recovered(): Promise<readonly [FakeApiServer, ScriptedMember]> {
    const server = await startServer();
    const [member, old] = [await ScriptedMember.start(1, 1), await ScriptedMember.start(1, 3)];
    old.status = { clusterId: "old", term: 9 };
    const places = new Map([
      [`demo-3:${ADMIN_PORT}`, member.address],
      [`demo-0:${ADMIN_PORT}`, old.address],
    ]);
    server.upgrade = forwardPorts(places);
    server.create("raftclusters", raftCluster("demo"));
    const recorded = { nodeID: "1", podName: "demo-3", ordinal: 3, address: "a", storeID: "s" };
    const status = {
      clusterID: "c",
      members: [{ ...recorded, role: "Voter", ready: true }],
      abandoned: { clusterID: "old", volumes: [{ ordinal: 0 }, { ordinal: 1 }] },
    };
    server.change("raftclusters", "demo", { status }, "status");
    return [server, member];
  }

  function addToken(server: FakeApiServer): void {
    server.create("secrets", { metadata: { name: "demo-admin-token" }, data: { token: "dA==" } });
  }

  it("status finds damage in the metrics, and adds the keys if it may read the token", async () => {
    const [server, member] = await recovered();
    member.integrity.damage = LOST;
    server.proxy = () => ({
      status: 200,
      body: "raft_has_leader 1\nraft_storage_damaged_values 4\n",
    });

    const [code, text] = await runRaftctl("status", "--kubernetes");
    expect(code).toBe(74);
    expect(text).toContain("details are missing: no Secret demo-admin-token");
    expect(text).toContain("demo-3: 4 damaged values, not repaired yet.");

    addToken(server);
    expect(await runRaftctl("status", "--kubernetes")).toEqual([
      74,
      expect.stringMatching(/written at revision 41.*run raftctl backups demo --kubernetes/s),
    ]);
  });

  it("check covers the members, and not the pods of an abandoned cluster", async () => {
    const [server, member] = await recovered();
    addToken(server);

    const [code, text] = await runRaftctl("check", "demo", "--kubernetes");

    expect(code, text).toBe(0);
    expect(text).not.toMatch(/demo-[01]/);
    expect(member.scrubsStarted).toBe(1);
  });
});
