import { expect } from "vitest";
import { findEtcdctl } from "../../support/etcd-process.ts";
import {
  type EtcdctlAnswer,
  interruptOnce,
  type RunningEtcdctl,
  startEtcdctl,
} from "../../support/etcdctl.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import type { EtcdctlCall } from "./etcdctl-table.ts";

const etcdctl = findEtcdctl() ?? "";

/** What differs between two clusters that answer alike. */
const PECULIAR: readonly (readonly [RegExp, string])[] = [
  [/"(ClusterID|MemberID|RaftTerm)" : \d+/g, '"$1" : NUMBER'],
  [/(https?:\/\/)?127\.0\.0\.1:\d+/g, "ADDRESS"],
  [/\b[0-9a-f]{8,16}\b/g, "ID"],
  [/\btook (= )?[\d.]+[nµm]?s\b/g, "took TIME"],
  [/remaining\(\d+s\)/g, "remaining(TIME)"],
  // Of an hour: ours subtracts the time that its answer took.
  [/keepalived with TTL\(3[56]\d\d\)/g, "keepalived with TTL(TIME)"],
];

/** A person with `etcdctl` at one cluster. */
export class Person {
  readonly #running: Set<RunningEtcdctl> = new Set();
  readonly #endpoints: readonly string[];
  readonly #names: Map<string, string>;
  readonly #environment: Readonly<Record<string, string>>;

  constructor(
    endpoints: readonly string[],
    names: Readonly<Record<string, string>>,
    environment: Readonly<Record<string, string>> = {},
  ) {
    this.#endpoints = endpoints;
    this.#environment = environment;
    const [one = ""] = endpoints;
    this.#names = new Map([...Object.entries(names), ["all", endpoints.join(",")], ["one", one]]);
  }

  name(name: string, value: string): void {
    this.#names.set(name, value);
  }

  start(call: string, input?: string): RunningEtcdctl {
    const args = call
      .split(" ")
      .map((arg) => arg.replaceAll(/\{(\w+)\}/g, (_, name) => this.#names.get(name) ?? ""));
    const running = startEtcdctl(etcdctl, [...args, ...this.#destinationOf(call)], {
      environment: this.#environment,
      // It adds them up where they are given twice.
      endpoints: call.includes("--endpoints=") ? [] : this.#endpoints,
      ...(input === undefined ? {} : { input }),
    });
    this.#running.add(running);
    return running;
  }

  /** `make-mirror` connects to the cluster that it writes to by options of its own. */
  #destinationOf(call: string): readonly string[] {
    const { ETCDCTL_CACERT, ETCDCTL_CERT = "", ETCDCTL_KEY = "" } = this.#environment;
    return call.startsWith("make-mirror") && ETCDCTL_CACERT !== undefined
      ? [
          "--dest-insecure-transport=false",
          `--dest-cacert=${ETCDCTL_CACERT}`,
          `--dest-cert=${ETCDCTL_CERT}`,
          `--dest-key=${ETCDCTL_KEY}`,
        ]
      : [];
  }

  async type({ call, input, until }: EtcdctlCall): Promise<EtcdctlAnswer> {
    const running = this.start(call, input);
    const answer =
      until === undefined
        ? await running.answer
        : await interruptOnce(running, async () =>
            typeof until === "number"
              ? running.lines() >= until
              : (await this.start(until).answer).text !== "",
          );
    const [, lease] = /^lease (\w+) granted/.exec(answer.text) ?? [];
    if (lease !== undefined) {
      this.name("lease", lease);
    }
    return answer;
  }

  leave(): void {
    for (const running of this.#running) {
      running.kill();
    }
  }
}

function withoutPeculiar({ end, text }: EtcdctlAnswer): EtcdctlAnswer {
  return {
    end,
    text: PECULIAR.reduce((line, [pattern, word]) => line.replaceAll(pattern, word), text),
  };
}

/** Calls that a member answers from its own state, without asking how far the cluster is. */
const LOCAL_CALL = /^watch |--consistency=s/;

async function untilAllHaveApplied(cluster: RaftCluster): Promise<void> {
  const statuses = () => Promise.all([...cluster.nodes.values()].map((node) => node.status()));
  const committed = Math.max(...(await statuses()).map(({ commitIndex }) => commitIndex));
  await cluster.until(`all members have applied index ${committed}`, async () => {
    return (await statuses()).every(({ appliedIndex }) => appliedIndex >= committed);
  });
}

/** Fails unless a call does what the table says, or else the same as beside a real etcd. */
export async function compareCall(
  row: EtcdctlCall,
  places: {
    readonly cluster: RaftCluster;
    readonly person: Person;
    /** At the etcd. */
    readonly besidePerson: Person;
  },
): Promise<void> {
  const { cluster, person, besidePerson } = places;
  if (/\{follower\}/.test(row.call)) {
    const leader = await cluster.leader();
    person.name("follower", String((leader % 3) + 1));
  }
  if (LOCAL_CALL.test(row.call)) {
    await untilAllHaveApplied(cluster);
  }
  if (row.own === undefined) {
    const [answer, wanted] = await Promise.all([person.type(row), besidePerson.type(row)]);
    expect(withoutPeculiar(answer)).toEqual(withoutPeculiar(wanted));
  } else {
    const [end, text] = row.own;
    expect(await person.type(row)).toEqual({ end, text: expect.stringMatching(text) });
  }
}
