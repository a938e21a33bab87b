import { execFileSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { type Disturbance, hangDisk, slowDisk } from "../chaos/hanging-disk.ts";
import type { Member } from "./clusters.ts";

export const FAULT_NAMES = [
  "cannot-dial",
  "cannot-be-dialed",
  "sent-lost",
  "received-lost",
  "large-sent-lost",
  "large-received-lost",
  "hung-disk",
  "slow-disk",
] as const;

export type FaultName = (typeof FAULT_NAMES)[number];

interface GrayFault {
  /** The fault's name in the table. */
  readonly title: string;
  readonly inject: (member: Member) => Promise<Disturbance>;
}

/** The arguments of iptables that select some packets. */
type Match = readonly string[];

const SLOW_SYNC_MS = 400;
const LARGE: Match = ["-m", "length", "--length", "1401:65535"];
const FROM_DIALER: Match = ["-m", "conntrack", "--ctdir", "ORIGINAL"];
const TO_DIALER: Match = ["-m", "conntrack", "--ctdir", "REPLY"];

/** The network faults affect only the traffic between members. Clients reach every member. */
export const FAULTS: Readonly<Record<FaultName, GrayFault>> = {
  "cannot-dial": {
    title: "cannot dial its peers",
    inject: (member) => drop([dialedBy(member)]),
  },
  "cannot-be-dialed": {
    title: "its peers cannot dial it",
    inject: (member) => drop([acceptedBy(member)]),
  },
  "sent-lost": {
    title: "packets from it are lost",
    inject: (member) => drop(sentBy(member)),
  },
  "received-lost": {
    title: "packets to it are lost",
    inject: (member) => drop(sentTo(member)),
  },
  "large-sent-lost": {
    title: "large packets from it are lost",
    inject: (member) => drop(onlyLarge(sentBy(member))),
  },
  "large-received-lost": {
    title: "large packets to it are lost",
    inject: (member) => drop(onlyLarge(sentTo(member))),
  },
  "hung-disk": {
    title: "its disk hangs",
    inject: async ({ pid }) => traced(await hangDisk(pid)),
  },
  "slow-disk": {
    title: `each sync takes ${SLOW_SYNC_MS} ms`,
    inject: async ({ pid }) =>
      traced(await slowDisk(pid, { writeMs: 0, syncMs: SLOW_SYNC_MS, files: [] })),
  },
};

/**
 * Brings up the loopback interface of a new network namespace, with the packet size of Ethernet.
 *
 * @throws Error in a network that is already in use, whose firewall must not be changed.
 */
export function prepareNetwork(): void {
  if (Object.keys(networkInterfaces()).length > 0) {
    throw new Error("a trial needs a network namespace of its own: start it with npm run gray");
  }
  execFileSync("ip", ["link", "set", "lo", "mtu", "1500", "up"]);
}

function dialedBy({ groupId }: Member): Match {
  return ["-m", "connmark", "--mark", String(groupId)];
}

function acceptedBy({ peerPort }: Member): Match {
  return ["-m", "conntrack", "--ctorigdstport", peerPort];
}

function sentBy(member: Member): readonly Match[] {
  return [
    [...dialedBy(member), ...FROM_DIALER],
    [...acceptedBy(member), ...TO_DIALER],
  ];
}

function sentTo(member: Member): readonly Match[] {
  return [
    [...dialedBy(member), ...TO_DIALER],
    [...acceptedBy(member), ...FROM_DIALER],
  ];
}

function onlyLarge(matches: readonly Match[]): readonly Match[] {
  return matches.map((match) => [...match, ...LARGE]);
}

function iptables(...args: readonly string[]): string {
  return execFileSync("iptables", args, { encoding: "utf8" });
}

/**
 * Marks each connection that a member dials with that member's group id. This must begin before
 * the members start, because only a connection's first packet shows which side has dialed.
 */
export function markConnections(groupIds: readonly number[]): void {
  for (const id of groupIds.map(String)) {
    const dials = ["-p", "tcp", "--syn", "-m", "owner", "--gid-owner", id];
    iptables("-A", "OUTPUT", ...dials, "-j", "CONNMARK", "--set-mark", id);
  }
}

/** Packets are dropped on arrival, because the kernel would tell a sender about its own drops. */
function drop(matches: readonly Match[]): Promise<Disturbance> {
  for (const match of matches) {
    iptables("-A", "INPUT", "-p", "tcp", ...match, "-j", "DROP");
  }
  return Promise.resolve({
    release: () => {
      const rules = iptables("-L", "INPUT", "-n", "-v", "-x");
      iptables("-F", "INPUT");
      return /^\s*[1-9]\d* +\d+ +DROP/m.test(rules)
        ? Promise.resolve()
        : Promise.reject(new Error(`the fault has not dropped any packet:\n${rules}`));
    },
  });
}

function traced(disturbance: Disturbance | null): Disturbance {
  if (disturbance === null) {
    throw new Error("strace could not attach to the member");
  }
  return disturbance;
}
