import { DEFAULT_RAFT_NODE_LIMITS } from "../../../src/node.ts";
import { DEFAULT_RAFT_CONFIG } from "../../../src/raft/index.ts";
import { assertNever } from "../../../src/utils/assert.ts";
import { SESSION_LIMITS } from "../../../src/state-machine/sessions/session-table.ts";
import { FORMAT_VERSION_STAMPS } from "../../../src/model/format-versions.ts";
import { LARGE_VALUE_BYTES } from "../../../src/model/key-value.ts";
import { Random } from "../../support/random.ts";
import { drawOptions, type FaultKind, NO_FAULTS, type SimOptions } from "./options.ts";

/**
 * What a run concentrates on.
 * - `any`: whatever the seed draws.
 * - `operator` and `administrator`: the same, with members changed by the one or the other.
 * - `elections`, `reads` and `members`: leave out everything unrelated, so that rare sequences of
 *   events occur within thousands of steps and not millions.
 * - `slow-reads`: like `reads`, with slow syncs, transfers and changes of membership.
 * - `slow-syncs`: syncs that are slow, hang or fail, with crashes, elections and new members.
 * - `restored`: volumes are restored to older copies.
 * - `in-place`: the operator restores a backup in place. No seed draws it.
 * - `rows`: a row-based state machine, whose clients have sessions and whose rules change. No seed
 *   draws it.
 * - `definition`: a state machine from `defineStateMachine`, with timers, idempotency keys and live
 *   queries, while members come and go and their wall clocks jump. No seed draws it.
 * - `damage`: large values are damaged and repaired, and the members compare their states. No seed
 *   draws it.
 * - `replacements`: the operator replaces members, on request and when they stay unreachable. No
 *   seed draws it.
 * - `storage`: the operator replaces members for another StorageClass, or because a disk fails. No
 *   seed draws it.
 * - `zones`: volumes belong to zones, while the StorageClass changes, a backup is restored in place
 *   or a quorum is lost. No seed draws it.
 */
export const PROFILES = [
  "any",
  "operator",
  "administrator",
  "elections",
  "reads",
  "slow-reads",
  "slow-syncs",
  "members",
  "restored",
  "in-place",
  "rows",
  "definition",
  "damage",
  "replacements",
  "storage",
  "zones",
] as const;

export type Profile = (typeof PROFILES)[number];

export function isProfile(text: string): text is Profile {
  return (PROFILES as readonly string[]).includes(text);
}

/** What a seed stands for: by the given profile, or by one that it draws like everything else. */
export function optionsOf(seed: number, given: Profile | undefined): SimOptions {
  const random = new Random(seed).fork("profile");
  const profile = given ?? drawProfile(random.fork("which"));
  return applyProfile(profile, drawOptions(seed), random);
}

function drawProfile(random: Random): Profile {
  return random.weighted([
    [64, "any"],
    [6, "slow-reads"],
    [6, "restored"],
    [10, "elections"],
    [6, "reads"],
    [8, "members"],
  ]);
}

/** The options with what the profile decides in place of the seed. */
function applyProfile(profile: Profile, options: SimOptions, random: Random): SimOptions {
  switch (profile) {
    case "any":
      return options;
    case "operator":
      return { ...options, operator: true };
    case "replacements":
      return { ...options, operator: true, replacesMembers: true, voters: random.pick([3, 3, 5]) };
    case "storage": {
      const replacesFor = random.pick(["storageClass", "failingDisk"] as const);
      const cluster = { operator: true, operatorAdopts: true, voters: 3 };
      return { ...options, ...cluster, replacesMembers: true, replacesFor };
    }
    case "zones":
      return useZones(options, random);
    case "administrator":
      // Half of them without a check of the quorum: then the leader alone must know whom it has
      // heard from lately.
      return {
        ...options,
        operator: false,
        raft: { ...options.raft, checkQuorum: random.chance(50) },
      };
    case "elections":
      return focusOnElections(options, random);
    case "reads":
      return focusOnReads(options, random);
    case "slow-syncs":
      return slowDownBatches(focusOnSlowSyncs(options, random), random);
    case "slow-reads":
      return focusOnSlowReads(focusOnReads(options, random), random);
    case "members":
      return focusOnMembers(options, random);
    case "restored":
      return restoreVolumes(options, random);
    case "in-place":
      return {
        ...options,
        operator: true,
        operatorAdopts: true,
        restoresInPlace: true,
        voters: Math.min(options.voters, 3),
      };
    case "rows":
      return slowDownBatches(runRows(options, random), random);
    case "definition":
      return slowDownBatches(runDefinition(options, random), random);
    case "damage":
      return damageValues(options, random);
    default:
      return assertNever(profile);
  }
}

function slowDownBatches(options: SimOptions, random: Random): SimOptions {
  const slowBatchPercent = random.fork("batches").pick([0, 0, 0, 0, 30, 80]);
  if (slowBatchPercent === 0) {
    return options;
  }
  // Only busy clients, and outputs with many entries, leave something to postpone.
  const { raft, limits, clients, tickMs } = options;
  return {
    ...options,
    slowBatchPercent,
    raft: { ...raft, maxCommittedBytesPerReady: DEFAULT_RAFT_CONFIG.maxCommittedBytesPerReady },
    limits: { ...limits, batchEntriesMax: DEFAULT_RAFT_NODE_LIMITS.batchEntriesMax },
    clients: { ...clients, count: 5, thinkMeanUs: 50 * tickMs },
  };
}

function useZones(options: SimOptions, random: Random): SimOptions {
  const zones = {
    count: random.pick([3, 3, 3, 4]),
    strict: random.pick(["always", "later", "never"] as const),
    keepsSize: random.chance(70),
  };
  const replacing = { replacesMembers: true, replacesFor: "storageClass" } as const;
  const operation = random.weighted<Partial<SimOptions>>([
    [4, { ...replacing, voters: 3 }],
    [2, { ...replacing, voters: 5 }],
    [1, { restoresInPlace: true, voters: 3 }],
    [2, { replacesMembers: true, voters: 3 }],
  ]);
  return { ...options, operator: true, operatorAdopts: true, zones, ...operation };
}

/** Nobody comes or goes. */
const SAME_MEMBERS = { operator: false, membershipMeanUs: Number.POSITIVE_INFINITY } as const;

/**
 * Leaders fall one after another while entries of each are on some disks only: figure 8 of the Raft
 * paper.
 */
function focusOnElections(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    ...healthy(options, random),
    voters: random.pick([3, 5]),
    ...SAME_MEMBERS,
    raft: { ...options.raft, maxAppendBytes: 0, electionTicks: 3, heartbeatTicks: 1 },
    faultWeights: onlyFaults({ ambush: 10, clog: 1 }),
    faultMeanUs: tickUs * 5,
    clients: { ...options.clients, count: 5, thinkMeanUs: tickUs * random.pick([0.5, 3]) },
  };
}

/** Leaders whose time is over and who do not know it are asked what was written since. */
function focusOnReads(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    ...healthy(options, random),
    voters: random.pick([3, 5]),
    ...SAME_MEMBERS,
    raft: { ...options.raft, checkQuorum: random.chance(50), maxPendingReads: 4096 },
    faultWeights: onlyFaults({ leaveBehind: 10, partition: 2, transfer: 1 }),
    faultMeanUs: tickUs * random.pick([10, 20]),
    clients: {
      ...options.clients,
      count: 5,
      groups: 1,
      keysPerGroup: 1,
      thinkMeanUs: tickUs * random.pick([0.1, 0.3]),
      sessionPercent: 0,
    },
  };
}

/** Nearly everything happens while a sync of new entries is running. */
function focusOnSlowSyncs(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    membershipMeanUs: tickUs * random.pick([3, 10, 40]),
    disk: { ...options.disk, syncMeanUs: tickUs * random.pick([0.2, 0.5, 1]) },
    faultWeights: { ...options.faultWeights, crash: 12, crashAtPoint: 12, hungDisk: 10, ambush: 4 },
  };
}

/** The run loops spend most of their time in syncs, so most reads are confirmed during one. */
function focusOnSlowReads(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    membershipMeanUs: tickUs * random.pick([10, 40, Number.POSITIVE_INFINITY]),
    network: { ...options.network, duplicatePercent: 20, stalePercent: random.pick([0, 3, 10]) },
    disk: { ...options.disk, syncMeanUs: tickUs * random.pick([0.1, 0.3, 0.6]) },
    faultWeights: onlyFaults({ leaveBehind: 4, partition: 8, transfer: 4, ambush: 2 }),
  };
}

/**
 * Members come and go faster than others hear of it, and elections are held between two
 * configurations.
 */
function focusOnMembers(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    ...healthy(options, random),
    voters: random.pick([1, 2, 3, 4]),
    operator: false,
    membershipMeanUs: tickUs * random.pick([1, 3]),
    raft: {
      ...options.raft,
      electionTicks: 3,
      heartbeatTicks: 1,
      maxCommittedBytesPerReady: random.pick([1, 8 * 1024 * 1024]),
      preVote: true,
    },
    disk: { syncMeanUs: tickUs * random.pick([0.1, 0.5]), slowWritePercent: 50 },
    faultWeights: onlyFaults({
      ambush: 10,
      isolate: 3,
      pause: 3,
      partition: 3,
      crash: 2,
      transfer: 3,
    }),
    faultMeanUs: tickUs * random.pick([5, 10]),
  };
}

/**
 * Copies of volumes come back, of one member or of all at different moments, and then leaders fall.
 */
function restoreVolumes(options: SimOptions, random: Random): SimOptions {
  const tickUs = options.tickMs * 1000;
  return {
    ...options,
    ...healthy(options, random),
    voters: random.pick([3, 3, 5]),
    ...SAME_MEMBERS,
    logRetainEntries: random.pick([20, 1000]),
    faultWeights: onlyFaults({
      setBack: 8,
      setBackOne: 8,
      crash: 10,
      isolate: 6,
      partition: 4,
      pause: 3,
      transfer: 3,
    }),
    faultMeanUs: tickUs * random.pick([5, 15]),
    clients: {
      ...options.clients,
      count: 3,
      thinkMeanUs: tickUs * random.pick([0.5, 3]),
      // One that was set back has forgotten what it has answered.
      sessionPercent: 0,
    },
  };
}

/** Everything that the seed draws may happen, to a state machine of rows. */
function runRows(options: SimOptions, random: Random): SimOptions {
  const voters = random.pick([1, 3, 3, 5]);
  return {
    ...options,
    ...SAME_MEMBERS,
    voters,
    stateMachine: "rows",
    // With few sessions, clients end those of others.
    sessionLimits: random.pick([SESSION_LIMITS, { ...SESSION_LIMITS, sessionsMax: 2 }]),
    compacts: false,
    leases: false,
    users: false,
    // Each sends several requests at a time: more of them on one group take long to check.
    clients: { ...options.clients, count: Math.min(3, options.clients.count), groups: 3 },
    faultWeights: {
      ...options.faultWeights,
      loseVolume: 0,
      upgrade: random.pick([2, 10]),
      setBackOne: voters === 1 ? 0 : random.pick([0, 8]),
    },
  };
}

/** Everything that the seed draws may happen, to a state machine from `defineStateMachine`. */
function runDefinition(options: SimOptions, random: Random): SimOptions {
  // The leader looks for due timers every 50 ms, so the ticks are of the same order.
  const tickMs = 50;
  const tickUs = tickMs * 1000;
  const scale = tickMs / options.tickMs;
  const { network, disk, clients } = options;
  return {
    ...options,
    voters: random.pick([1, 3, 3, 3, 5]),
    operator: false,
    stateMachine: "definition",
    // The other clusters have to switch to this format, as after an upgrade.
    ...(random.chance(80) ? { formatVersion: FORMAT_VERSION_STAMPS } : {}),
    compacts: false,
    leases: false,
    users: false,
    tickMs,
    network: { ...network, delayMeanUs: Math.min(network.delayMeanUs * scale, tickUs * 0.2) },
    disk: { ...disk, syncMeanUs: Math.min(disk.syncMeanUs * scale, tickUs * 0.1) },
    turnMeanUs: options.turnMeanUs * scale,
    clients: {
      ...clients,
      count: 1,
      thinkMeanUs: tickUs * random.pick([0.2, 0.5, 1]),
      timeoutMs: clients.timeoutMs * scale,
    },
    faultWeights: {
      ...options.faultWeights,
      upgrade: random.pick([2, 20]),
      clockJump: random.pick([5, 25]),
    },
    faultMeanUs: tickUs * random.pick([3, 8]),
    membershipMeanUs: tickUs * random.pick([6, 12, 40]),
  };
}

/** Bits flip in large values, among the other faults. Members change only to replace stuck ones. */
function damageValues(options: SimOptions, random: Random): SimOptions {
  // The repair counts in seconds, so shorter ticks would only add idle steps.
  const tickMs = 100;
  const tickUs = tickMs * 1000;
  const scale = tickMs / options.tickMs;
  const voters = random.pick([3, 3, 3, 5]);
  const removesValues = random.chance(50);
  const logRetainEntries = removesValues ? random.pick([2, 20]) : 10_000;
  // The usual limits rarely leave room for two large entries in a message or a batch.
  const bytes = 1024 * 1024;
  const roomy = {
    maxAppendBytes: bytes,
    maxInflightBytes: bytes,
    maxCommittedBytesPerReady: bytes,
    maxUncommittedBytes: 32 * bytes,
  };
  return {
    ...options,
    voters,
    operator: false,
    tickMs,
    raft: random.chance(75) ? { ...options.raft, ...roomy } : options.raft,
    damage: {
      isOneAtATime: removesValues,
      deviantId: random.chance(25) ? random.between(1, voters) : null,
    },
    logRetainEntries,
    logRetainBytes: logRetainEntries * 10_000,
    compacts: removesValues,
    network: {
      ...options.network,
      delayMeanUs: tickUs * random.pick([0.01, 0.05, 0.2]),
      lossPercent: Math.min(options.network.lossPercent, 5),
    },
    disk: { ...options.disk, syncMeanUs: options.disk.syncMeanUs * scale },
    turnMeanUs: options.turnMeanUs * scale,
    clients: {
      ...options.clients,
      count: random.between(2, 4),
      thinkMeanUs: tickUs * random.pick([0.2, 1]),
      timeoutMs: options.clients.timeoutMs * scale,
      // A session keeps no result with more than one large value.
      keysPerGroup: options.clients.sessionPercent > 0 ? 1 : options.clients.keysPerGroup,
      valueBytesMax: 2.5 * LARGE_VALUE_BYTES,
    },
    faultWeights: onlyFaults({
      flipBit: 100,
      crash: 4,
      crashAtPoint: 2,
      powerFailure: 1,
      pause: 2,
      partition: 2,
      isolate: 3,
      clog: 2,
      lossBurst: 1,
      fullDisk: 1,
      transfer: 2,
      compact: removesValues ? 2 : 0,
    }),
    faultMeanUs: tickUs * random.pick([1, 3]),
    membershipMeanUs: tickUs * 6,
  };
}

/** A network and a log that hide nothing: no loss but by a fault, and hardly a snapshot. */
function healthy(
  { network, tickMs }: SimOptions,
  random: Random,
): Pick<SimOptions, "network" | "logRetainEntries" | "logRetainBytes"> {
  return {
    network: {
      ...network,
      delayMeanUs: tickMs * 1000 * random.pick([0.05, 0.2]),
      lossPercent: 0,
      cutPercent: 0,
    },
    logRetainEntries: 1000,
    logRetainBytes: 1e6,
  };
}

function onlyFaults(weights: Partial<Record<FaultKind, number>>): SimOptions["faultWeights"] {
  return { ...NO_FAULTS, ...weights };
}

/** These profiles are simulations of their own, with real state machines but without Raft. */
export const OWN_PROFILES = ["mirror", "tenants"] as const;

export type OwnProfile = (typeof OWN_PROFILES)[number];

export const ALL_PROFILES: readonly (Profile | OwnProfile)[] = [...PROFILES, ...OWN_PROFILES];

export function isOwnProfile(text: string | undefined): text is OwnProfile {
  return OWN_PROFILES.some((profile) => profile === text);
}
