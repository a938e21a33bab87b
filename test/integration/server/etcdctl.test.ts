import { execFileSync } from "node:child_process";
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess, findEtcd, findEtcdctl } from "../../support/etcd-process.ts";
import { interruptOnce, type RunningEtcdctl } from "../../support/etcdctl.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { compareCall, Person } from "./etcdctl-person.ts";
import { ETCDCTL_CALLS, ETCDCTL_CHECKS } from "./etcdctl-table.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const etcd = findEtcd();
const etcdctl = findEtcdctl();

describe.skipIf(etcd === null || etcdctl === null)("etcd's own client (needs etcd)", () => {
  let cluster: RaftCluster;
  let alone: RaftCluster;
  let beside: EtcdProcess;
  let folder: string;
  let person: Person;
  let besidePerson: Person;
  let checker: Person;
  let checks: ReadonlyMap<string, RunningEtcdctl>;

  beforeAll(async () => {
    folder = await createTempFolder("etcdctl-");
    alone = await RaftCluster.bootstrap();
    checker = new Person([alone.node(1).addresses.client], {});
    checks = new Map(ETCDCTL_CHECKS.map(({ call }) => [call, checker.start(call)]));
    cluster = await RaftCluster.bootstrap({ size: 3 });
    beside = await EtcdProcess.start(etcd?.path ?? "");
    const addresses = [...cluster.nodes.values()].map((node) => node.addresses.client);
    person = new Person(addresses, { folder });
    besidePerson = new Person([beside.endpoint], { folder });
  });

  afterAll(async () => {
    for (const each of [checker, person, besidePerson]) {
      each.leave();
    }
    await Promise.all([alone.close(), cluster.close(), beside.stop()]);
    await rm(folder, { recursive: true });
  });

  it("has each command of this version in the table", () => {
    const commandsBelow = (parent: readonly string[]): readonly string[] => {
      const help = execFileSync(etcdctl ?? "", [...parent, "--help"], { encoding: "utf8" });
      return [...help.matchAll(/^  (?!etcdctl)([a-z][a-z-]*) +(\S.*)$/gm)].flatMap(
        ([, name = "", text]) =>
          text?.endsWith("to see subcommands") === true
            ? commandsBelow([...parent, name])
            : [[...parent, name].join(" ")],
      );
    };
    const commands = commandsBelow([]);
    const calls = [...ETCDCTL_CALLS, ...ETCDCTL_CHECKS].map(({ call }) => `${call} `);

    expect(commands.length).toBeGreaterThan(40);
    expect(
      commands.filter((command) => !calls.some((call) => call.startsWith(`${command} `))),
    ).toEqual([]);
  });

  it.each(ETCDCTL_CALLS.map((row) => [row.call, row] as const))("%s", async (_, row) => {
    await compareCall(row, { cluster, person, besidePerson });
  });

  it.each(ETCDCTL_CHECKS.map((row) => [row.call, row] as const))("%s", async (call, row) => {
    const { says, isInterrupted } = row;
    const check = checks.get(call)!;
    if (isInterrupted) {
      check.interrupt();
    }
    const { text } = await check.answer;

    expect(text).toMatch(says);
    expect(text).not.toContain("too many errors");
  });

  it("takes a lock after the one who has it", async () => {
    const first = person.start("lock l --ttl=600");
    await eventually(() => expect(first.lines()).toBe(2));
    const second = person.start("lock l --ttl=600 -- echo second");
    await eventually(async () => {
      const { text } = await person.start("get --prefix --keys-only l/").answer;
      expect(text.match(/l\//g) ?? []).toHaveLength(2);
    });
    expect(second.lines()).toBe(0);
    first.interrupt();

    expect(await second.answer).toEqual({ end: 0, text: "second\n" });
  });

  it("elects, and tells who leads", async () => {
    const leader = person.start("elect boss alpha");
    await eventually(() => expect(leader.lines()).toBe(2));
    const observer = person.start("elect -l boss");
    const observed = await interruptOnce(observer, async () => observer.lines() === 2);
    leader.interrupt();
    const { text } = await leader.answer;

    expect(text).toMatch(/^boss\/\w+\nalpha\n/);
    expect(observed.text.split("\n").slice(0, 2)).toEqual(text.split("\n").slice(0, 2));
  });
});
