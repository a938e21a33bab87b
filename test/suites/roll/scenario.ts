import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import {
  FORMAT_VERSION_COMPARES,
  FORMAT_VERSION_VALUE_FILES,
} from "../../../src/model/format-versions.ts";
import type { Random } from "../../support/random.ts";
import { grantLongLease, revokeLongLease, useCheckpoints } from "./long-lease.ts";
import { hasNewestLayout, type Release } from "./released-build.ts";
import type { RollingCluster, Version } from "./rolling-cluster.ts";
import {
  checkCopied,
  closeTenant,
  copyToTenant,
  declareTenant,
  openTenant,
} from "./tenant-copy.ts";
import type { Writers } from "./writers.ts";

export interface RollParts {
  readonly cluster: RollingCluster;
  readonly writers: Writers;
  readonly random: Random;
  readonly report: (line: string) => void;
  /** The released version. */
  readonly release: Release;
  readonly isShort: boolean;
}

/** What one step leaves the writers time for: a step without writes would show nothing. */
const WRITES_PER_STEP = 50;

/**
 * Three members of the released version become ones of this version, released ones again, and a
 * mixture; leaders move, states go from one version to the other, members come and go meanwhile. In
 * the end all formats are used, two of them because all members support them. Until then, the
 * released version can be put back if it knows the others; afterwards it is refused. A release that
 * knows the newest layout can be put back until a request or a long lease needs a format that it
 * lacks.
 *
 * With `isShort`, the members are upgraded only once, and none comes or goes.
 *
 * @throws Error with what was lost or differs.
 */
export async function rollUnderWrites(parts: RollParts): Promise<void> {
  const { cluster, writers, random, report, isShort } = parts;
  if (!isShort) {
    await roll(parts, "present");
    await roll(parts, "released");
  }
  await cluster.restart(random.pick(cluster.members), "present");
  if (!isShort) {
    await changeMembers(parts);
  }
  await refuseNewerFormats(parts);
  for (const nodeId of shuffled(cluster.membersOf("released"), random)) {
    await cluster.restart(nodeId, "present");
  }
  await useNewerFormats(parts);
  if (hasNewestLayout(parts.release)) {
    await goBackAtLast(parts);
    for (const nodeId of cluster.membersOf("released")) {
      await cluster.restart(nodeId, "present");
    }
  }
  await sendNewerRequests(parts, (format) => format >= FORMAT_VERSION_COMPARES);
  await useCheckpoints(cluster, report);
  if (parts.release.formatVersionMax < (await cluster.formatVersionUsed())) {
    await refuseRelease(parts);
  } else {
    // The release knows every format in use, so it must run beside this version until the end.
    const nodeId = random.pick(cluster.members);
    await cluster.restart(nodeId, "released");
    await cluster.lead(nodeId);
    report("the released version knows all formats in use, and can still be put back");
  }
  await untilWritten(parts);
  await writers.stop();
  await checkCopied(cluster);
  await compareAll(parts);
  report(writers.summary);
}

/**
 * One member after the other, in a random order; one of them by a snapshot of the other version.
 */
async function roll(parts: RollParts, version: Version): Promise<void> {
  const { cluster, random } = parts;
  const order = shuffled(cluster.members, random);
  // Not the last one: nobody of the other version would be left to send it.
  const bySnapshot = order[random.below(order.length - 1)];
  for (const nodeId of order) {
    await cluster.lead(random.pick(cluster.members));
    await untilWritten(parts);
    if (nodeId === bySnapshot) {
      await cluster.restartBySnapshot(nodeId, version);
    } else {
      await cluster.restart(nodeId, version);
    }
    await untilWritten(parts);
  }
}

/** While mixed: one member of each version joins, under leaders of both, and two others leave. */
async function changeMembers(parts: RollParts): Promise<void> {
  const { cluster, random } = parts;
  const leaving = shuffled(cluster.members, random).slice(0, 2);
  const highest = Math.max(...cluster.members);
  await cluster.lead(random.pick(cluster.membersOf("released")));
  await cluster.add(highest + 1, "present");
  await cluster.lead(random.pick(cluster.membersOf("present")));
  await cluster.add(highest + 2, "released");
  for (const nodeId of leaving) {
    await untilWritten(parts);
    await cluster.remove(nodeId);
  }
}

/** What each request that the first release does not know needs, in the order of the formats. */
const NEWER_REQUESTS = [
  { name: "Compact", format: 2, send: (cluster, nodeId) => cluster.compact(nodeId) },
  { name: "LeaseGrant", format: 4, send: grantLongLease },
  {
    name: "Txn over many keys",
    format: 5,
    send: (cluster, nodeId) => cluster.countManyKeys(nodeId),
  },
  {
    name: "DeleteRange of many keys",
    format: 6,
    // As the released version says it, so that a client can do what helps at once.
    refusal: /^8 .* holds more than 10000 keys .*: delete it in smaller ranges$/,
    send: (cluster, nodeId) => cluster.deleteManyKeys(nodeId),
  },
  {
    name: "Txn of many operations",
    format: 8,
    refusal: /^3 etcdserver: too many operations in txn request$/,
    send: (cluster, nodeId) => cluster.putManyKeys(nodeId),
  },
  { name: "UserAdd", format: 11, send: (cluster, nodeId) => cluster.addUser(nodeId) },
  { name: "PutUser", format: 13, send: (cluster, nodeId) => cluster.putTenant(nodeId) },
  { name: "PutUser for a copy", format: 13, send: declareTenant },
  {
    name: "Txn that compares many keys",
    format: 14,
    // Beside a released member, it is proposed in the older form.
    refusal: /^answered$/,
    send: (cluster, nodeId) => cluster.compareManyKeys(nodeId),
  },
  { name: "Spaces.Close", format: 15, send: closeTenant },
  { name: "Spaces.Copy", format: 15, send: copyToTenant },
  { name: "Spaces.Open", format: 15, send: openTenant },
] as const satisfies readonly {
  readonly name: string;
  readonly format: number;
  /** In place of the sentence that names the members to upgrade. */
  readonly refusal?: RegExp;
  readonly send: (cluster: RollingCluster, nodeId: number) => Promise<GrpcAnswer>;
}[];

/** A member of the released version could not apply what it does not know. */
async function refuseNewerFormats(parts: RollParts): Promise<void> {
  const { cluster, random, report, release } = parts;
  const known = release.formatVersionMax;
  for (const { format, ...request } of NEWER_REQUESTS.filter(({ format }) => format > known)) {
    const { name, send } = request;
    const [asked = 0] = shuffled(cluster.membersOf("present"), random);
    let said = "";
    await cluster.until(`${name} reaches a leader`, async () => {
      said = wordsOf(await send(cluster, asked));
      return !said.startsWith("14 ");
    });
    const refusal =
      "refusal" in request
        ? request.refusal
        : new RegExp(
            `^9 this needs format version ${format}.* node \\d+ knows up to ${known}: upgrade it`,
          );
    if (!refusal.test(said)) {
      throw new Error(`${name} beside released members was answered: ${said}`);
    }
    report(`${name} at node ${asked}: ${said}`);
  }
}

function wordsOf(answer: GrpcAnswer): string {
  return answer.kind === "failed" ? `${answer.code} ${answer.message}` : answer.kind;
}

async function useNewerFormats(parts: RollParts): Promise<void> {
  const { cluster, random, report, release } = parts;
  await sendNewerRequests(parts, (format) => format < FORMAT_VERSION_VALUE_FILES);
  const known = release.formatVersionMax;
  if (known >= (await cluster.formatVersionUsed())) {
    const nodeId = random.pick(cluster.members);
    await cluster.restart(nodeId, "released");
    report("the released version can still be put back");
    await cluster.restart(nodeId, "present");
  }
  await revokeLongLease(cluster, random.pick(cluster.members));
  await cluster.useFormatAtOnce(FORMAT_VERSION_VALUE_FILES);
  await sendNewerRequests(
    parts,
    (format) => format > FORMAT_VERSION_VALUE_FILES && format < FORMAT_VERSION_COMPARES,
  );
}

/**
 * Puts the release back on volumes that only this version has written. A new member receives large
 * values in a snapshot, and is killed as soon as it has joined. Then the other members go back, and
 * a compaction makes the release collect the value files of this version.
 */
async function goBackAtLast(parts: RollParts): Promise<void> {
  const { cluster, random, report } = parts;
  const others = shuffled(cluster.members, random);
  const nodeId = Math.max(...others) + 1;
  const cold = await cluster.putLargeValues("cold/");
  await cluster.addBySnapshot(nodeId, "present");
  await cluster.restart(nodeId, "released", "SIGKILL");
  await expectRows(parts, { nodeId, cold });
  for (const other of others) {
    await cluster.restart(other, "released");
  }
  await cluster.lead(nodeId);
  await untilWritten(parts);
  await cluster.until("the history is compacted", async () => {
    return wordsOf(await cluster.compact(nodeId)) === "answered";
  });
  await cluster.remove(random.pick(others));
  await cluster.restart(nodeId, "released");
  await expectRows(parts, { nodeId, cold });
  await cluster.restart(nodeId, "present");
  await expectRows(parts, { nodeId, cold });
  report("the released version runs on all volumes, also on one that a snapshot has filled");
}

async function expectRows(
  { cluster }: RollParts,
  { nodeId, cold }: { readonly nodeId: number; readonly cold: ReadonlyMap<string, Buffer> },
): Promise<void> {
  const rows = await cluster.read(nodeId, "cold/");
  const intact = rows.filter(({ key, value }) =>
    cold.get(Buffer.from(key ?? []).toString())?.equals(value ?? Buffer.alloc(0)),
  );
  if (intact.length !== cold.size) {
    throw new Error(`node ${nodeId} has ${intact.length} of ${cold.size} large values`);
  }
}

async function refuseRelease({ cluster, random, report, release }: RollParts): Promise<void> {
  const known = release.formatVersionMax;
  const back = await cluster.refusedBack(random.pick(cluster.members));
  if (!new RegExp(`format version \\d+ and this program \\w+ up to ${known}:`).test(back)) {
    throw new Error(`the released version was not refused by a volume of this one: ${back}`);
  }
  const join = await cluster.refusedJoin(Math.max(...cluster.members) + 1);
  // The first release says it in other words.
  if (!new RegExp(`this node(?:, \\d+, knows up| 1) to ${known}:`).test(join)) {
    throw new Error(`the released version joined a cluster that it does not know: ${join}`);
  }
  report("the released version is refused by a volume and as a new member");
}

async function sendNewerRequests(
  { cluster, random, report }: RollParts,
  isNext: (format: number) => boolean,
): Promise<void> {
  for (const { name, format, send } of NEWER_REQUESTS.filter((request) => isNext(request.format))) {
    const asked = random.pick(cluster.members);
    const before = await cluster.formatVersionUsed();
    const after = Math.max(before, format);
    await cluster.until(`${name} is done once every member knows it`, async () => {
      return wordsOf(await send(cluster, asked)) === "answered";
    });
    await cluster.until("all members say which format is in use", async () => {
      return (await cluster.formatVersionUsed()) === after;
    });
    report(`${name} at node ${asked}; format version ${before} was in use and is now ${after}`);
  }
}

async function untilWritten({ cluster, writers }: RollParts): Promise<void> {
  const before = writers.acknowledgedCount;
  await cluster.until("writes are acknowledged", async () => {
    return writers.acknowledgedCount >= before + WRITES_PER_STEP;
  });
}

async function compareAll({ cluster, writers, report }: RollParts): Promise<void> {
  for (const nodeId of cluster.members) {
    const problems = writers.compare(await cluster.read(nodeId, "roll/"));
    if (problems.length > 0) {
      throw new Error(
        `node ${nodeId} holds something else than was written: ${problems.join("; ")}`,
      );
    }
  }
  const { index, hash } = await cluster.equalHash();
  report(`all members hold every write, and the same at index ${index}: ${hash.slice(0, 16)}`);
}

function shuffled(members: readonly number[], random: Random): readonly number[] {
  return random.take(members, members.length);
}
