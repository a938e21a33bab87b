import { existsSync } from "node:fs";
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import {
  defineStateMachine,
  defineTimer,
  type Member,
  type MemberOptions,
  startMember,
} from "../../../src/index.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { PATIENT_CALL } from "./patient-calls.ts";

const broken = defineTimer("broken", () => {
  throw new Error("this timer cannot work");
});

function shop(fee = 5) {
  return defineStateMachine({
    timers: [broken],
    commands: {
      book: (guest: string, { rows }) => rows.put("seat", guest),
      charge: (_input: null, { rows }) => rows.put("fee", fee),
      remind: (_input: null, { timers, now }) => timers.set(broken, "once", { at: now }),
    },
    queries: { holder: (_input: null, { rows }) => rows.get("seat") ?? null },
  });
}

const clientOf = (member: Member) => member.client<ReturnType<typeof shop>>(PATIENT_CALL);
const book = (member: Member, guest: string) => clientOf(member).book(guest);
const holder = (member: Member) => clientOf(member).query.holder(null);
const voterCount = (member: Member): number =>
  member.status().members.filter(({ isVoter }) => isVoter).length;

/** Prepares members whose first `founders` addresses begin a cluster together. */
async function prepare(founders: number) {
  const folder = await createTestFolder("life-cycle-");
  const addresses: string[] = [];
  while (addresses.length < 5) {
    addresses.push(await freeAddress());
  }
  const folderOf = (at: number): string => join(folder, `${at}`);
  const start = async (at: number, options: Partial<MemberOptions> = {}): Promise<Member> => {
    const member = await startMember({
      folder: folderOf(at),
      address: addresses[at] ?? "",
      peers: addresses.slice(0, founders),
      stateMachine: shop(),
      ...options,
      nodeOptions: { "shutdown-grace-ms": "200", ...options.nodeOptions },
    });
    onTestFinished(() => member.close());
    return member;
  };
  return {
    folder,
    folderOf,
    addresses,
    start,
    startThree: () => Promise.all([start(0), start(1), start(2)]),
    lose: (at: number) => rm(folderOf(at), { recursive: true }),
    raftctl: (...args: readonly string[]) => runRaftctl(args, { folder }),
  };
}

function collectWarnings(): () => string {
  const warnings: string[] = [];
  const listener = (warning: Error): void =>
    void warnings.push(`${warning.name}: ${warning.message} ${Reflect.get(warning, "detail")}`);
  process.on("warning", listener);
  onTestFinished(() => void process.off("warning", listener));
  return () => warnings.join("\n");
}

it("grows from one member only if that would not found a cluster alone again", async () => {
  const { start, addresses, lose } = await prepare(1);
  const alone = await start(0);
  await book(alone, "ann");
  await expect(start(1)).rejects.toThrow(/restart .* with peers that name another member/);

  await alone.close();
  const peers = addresses.slice(0, 2);
  const founder = await start(0, { peers });
  const others = await Promise.all([start(1), start(2)]);
  await poll("all vote", () => others.every((member) => voterCount(member) === 3));
  await founder.close();
  await lose(0);

  await expect(start(0, { peers })).rejects.toThrow(/as node 1 on another volume/);
  expect(await holder(others[0])).toBe("ann");
});

it("founds no second cluster while members of the first call it (real time)", async () => {
  const { start, startThree, lose } = await prepare(3);
  const warnings = collectWarnings();
  const [first] = await startThree();
  await first.close();
  await (await start(0, { peers: [] })).close();
  await lose(0);

  await expect(start(0, { peers: [] })).rejects.toThrow(/a member of an existing one has called/);
  expect(warnings()).toContain("could begin a second cluster if it lost its folder");
});

it("restores a backup into one folder, and the usual start gives one cluster", async () => {
  const { start, startThree, lose, raftctl, folder, folderOf } = await prepare(3);
  const old = await startThree();
  const file = join(folder, "backups/shop.snapshot");
  await book(old[0], "ann");
  await old[1].backup(file, PATIENT_CALL);
  await book(old[0], "bob");
  expect(await readdir(join(folder, "backups"))).toEqual(["shop.snapshot"]);
  await old[2].close();
  await lose(2);
  await raftctl("snapshot", "restore", file, "--data-dir", folderOf(2));
  await expect(start(2)).rejects.toThrow(/has a restored backup, .* belongs to cluster/);
  await Promise.all(old.map((member) => member.close()));
  await Promise.all([lose(0), lose(1)]);

  const members = await startThree();

  expect(await Promise.all(members.map(holder))).toEqual(["ann", "ann", "ann"]);
  await poll("all vote", () => members.every((member) => voterCount(member) === 3));
  const ids = new Set(members.map((member) => member.status().clusterId));
  expect(ids.size).toBe(1);
  expect(ids).not.toContain(old[0].status().clusterId);
});

it("recovers from one survivor as the manual says, and ends an old member", async () => {
  const { start, startThree, lose, raftctl, folderOf } = await prepare(3);
  const old = await startThree();
  await book(old[0], "ann");
  await Promise.all(old.map((member) => member.close()));
  await lose(1);
  await raftctl("member", "recover", "--data-dir", folderOf(0), "--yes");

  const [survivor, fresh] = await Promise.all([start(0), start(1)]);
  await poll("both vote", () => voterCount(survivor) === 2);
  expect(await holder(fresh)).toBe("ann");

  const ended = start(2).then((member) => member.ended);
  await expect(ended).rejects.toMatchObject({ name: "MemberEndedError", code: "ABANDONED" });
});

it("ends a member whose cluster is listed as abandoned, but lets its data be saved", async () => {
  const { start, folder } = await prepare(2);
  await mkdir(join(folder, "secret"));
  await writeFile(join(folder, "secret/token"), "a-token-of-enough-letters");
  const nodeOptions = { "admin-token-file": join(folder, "secret/token") };
  const [member] = await Promise.all([start(0, { nodeOptions }), start(1, { nodeOptions })]);

  await writeFile(join(folder, "secret/abandoned-clusters"), member.status().clusterId);

  await expect(member.ended).rejects.toMatchObject({ code: "ABANDONED" });
  await expect(member.propose("anything")).rejects.toMatchObject({ code: "ABANDONED" });
  expect(member.status()).toMatchObject({ isReady: false, endedWith: "ABANDONED" });
  const save = ["snapshot", "save", join(folder, "old.snapshot"), "--serializable"];
  const tokenFile = nodeOptions["admin-token-file"];
  await runRaftctl([...save, "--endpoint", member.addresses.admin], { folder, tokenFile });
  await member.close();
  await expect(start(0, { nodeOptions })).rejects.toMatchObject({ code: "ABANDONED" });
});

it("tells a removed member, whether it was running or down, a voter or a learner", async () => {
  const { start } = await prepare(4);
  const members = await Promise.all([start(0), start(1), start(2), start(3)]);
  const [staying, , running, down] = members;
  const learner = await start(4, { voter: false });
  await book(learner, "ann");
  const downId = down.self.nodeId;
  await down.close();
  const client = clientOf(running);

  for (const nodeId of [downId, running.self.nodeId, learner.self.nodeId]) {
    await eventually(() => staying.remove(nodeId, PATIENT_CALL));
  }

  for (const ended of [running.ended, learner.ended, start(3).then((back) => back.ended)]) {
    await expect(ended).rejects.toMatchObject({ code: "REMOVED" });
  }
  await expect(running.query()).rejects.toMatchObject({ code: "REMOVED" });
  await expect(client.query.holder(null, { serializable: true })).rejects.toThrow(/closed/);
  expect(staying.status().members).toHaveLength(2);
});

it("lets the leader leave, but no member that the others need for a quorum", async () => {
  const { startThree, folderOf } = await prepare(3);
  const members = await startThree();
  await book(members[0], "ann");
  const leader = await poll("a leader", () => members.find(({ node }) => node.isLeader()) ?? null);
  const [second, last] = members.filter((member) => member !== leader);

  await eventually(() => leader.leave(PATIENT_CALL));
  await leader.leave();
  await leader.ended;
  expect(existsSync(folderOf(members.indexOf(leader)))).toBe(true);
  await eventually(() => second?.leave(PATIENT_CALL));

  await expect(last?.leave(PATIENT_CALL)).rejects.toMatchObject({
    detail: { reason: "wouldLoseQuorum" },
  });
  expect(last && (await holder(last))).toBe("ann");
  expect(last?.status()).toMatchObject({ isReady: true, members: [{ isVoter: true }] });
  expect(leader.status()).toMatchObject({ isReady: false, endedWith: null });
});

it("keeps a learner a learner over a restart, until it asks for a vote", async () => {
  const { start, folderOf } = await prepare(2);
  const [first] = await Promise.all([start(0), start(1)]);
  await (await start(2, { voter: false })).close();
  const learner = await start(2);
  await book(learner, "ann");
  expect(existsSync(join(folderOf(2), "wants-vote"))).toBe(false);
  expect(voterCount(first)).toBe(2);
  await learner.close();

  // The wish is in the folder before the member asks, so the second start needs no option.
  await (await start(2, { voter: true })).close();
  await start(2);

  await poll("all vote", () => voterCount(first) === 3);
});

it("warns of members that differ and of failed timers, and shows both in its status", async () => {
  const { start } = await prepare(3);
  const warnings = collectWarnings();
  const [first, , odd] = await Promise.all([
    start(0),
    start(1),
    start(2, { stateMachine: shop(7) }),
  ]);

  await clientOf(first).charge(null);
  await clientOf(first).remind(null);

  await eventually(() => {
    expect(warnings()).toMatch(/RaftClusterWarning: this member's writes differ.*nodeId: \d/);
    expect(warnings()).toMatch(/a timer of the state machine has failed.*this timer cannot work/);
    expect(first.status()).toMatchObject({
      writeDifferences: [{ nodeId: odd.self.nodeId }],
      failedTimers: 1,
    });
  });
});
