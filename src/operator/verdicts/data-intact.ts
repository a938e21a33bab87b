import { Buffer } from "node:buffer";
import { oneLine } from "../../utils/one-line.ts";
import { escapeControls } from "../../utils/printable.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { NodeDamage } from "../admin/node-integrity.ts";
import { WRITES_ADVICE } from "../admin/node-machine.ts";
import {
  answerOf,
  type DamagedMember,
  damagedMembers,
  differenceSentence,
  writeDifferenceSentence,
} from "../members/damage.ts";
import { type ConditionFacts, conditionOf, no, yes, kept, type VerdictOf } from "./verdict.ts";

/**
 * The most damaged keys that the message of a status condition lists. This limit and the length
 * limits below keep the message readable. `raftctl status` shows more keys.
 */
const KEYS_MAX = 10;
const KEY_BYTES_MAX = 100;
const DESCRIPTION_LENGTH_MAX = 400;

/**
 * Computes the status condition DataIntact from the members' checks of their stored data. Returns
 * null if no member has ever reported such checks.
 */
export function dataIntactVerdict(facts: ConditionFacts): VerdictOf<"DataIntact"> | null {
  const {
    observation,
    assessment: { members },
  } = facts;
  const findings = [
    ["MemberDamaged", permanentDamageSentence(facts)],
    ["NoGoodCopy", noGoodCopySentence(facts)],
    ["WritesDiffer", writesDifferSentence(facts)],
    ["MembersDiffer", membersDifferSentence(facts)],
    ["RepairingValues", repairSentence(facts)],
  ] as const;
  const found = findings.flatMap(([reason, message]) =>
    message === null ? [] : [{ reason, message }],
  );
  if (found[0] !== undefined) {
    return no(found[0].reason, found.map(({ message }) => message).join("; "));
  }
  const answers = members.map((member) => answerOf(observation, member)?.node);
  const isChecked = answers.some((node) => node?.integrity !== undefined);
  const before = conditionOf(observation.cluster, "DataIntact");
  // While a member does not respond, the status condition DataIntact keeps its previous value if it
  // reported damage or nobody else reports anything. A restarting member cannot report its damaged
  // data, but still has it.
  if (
    before !== undefined &&
    answers.includes(undefined) &&
    (before.status === "False" || !isChecked)
  ) {
    return kept(before);
  }
  return isChecked ? yes("NoDamageFound", "no member knows of damaged data") : null;
}

function withDamage(
  { observation, assessment }: ConditionFacts,
  kind: NodeDamage["kind"],
): readonly DamagedMember[] {
  return damagedMembers(observation, assessment.members).filter(
    ({ damage }) => damage.kind === kind,
  );
}

/**
 * Returns a message that names the members whose data is damaged beyond repair and says what the
 * operator or the user does about it. Returns null if there are none.
 */
export function permanentDamageSentence(facts: ConditionFacts): string | null {
  const damaged = withDamage(facts, "Permanent");
  if (damaged.length === 0) {
    return null;
  }
  const which = damaged.map(
    ({ member, damage }) =>
      `the volume of ${member.podName} (node ${member.nodeID}) is damaged beyond repair (${oneLine(damage.description, DESCRIPTION_LENGTH_MAX)})`,
  );
  return [...which, nextStepFor(facts, damaged)].join("; ");
}

function nextStepFor(facts: ConditionFacts, damaged: readonly DamagedMember[]): string {
  const { observation, assessment, membership } = facts;
  const { voters, required } = assessment.quorum;
  const damagedVoters = damaged.filter(({ member }) => member.role === "Voter");
  const restore = `restore ${backupFor(observation, 0)}`;
  if (damagedVoters.length === voters) {
    return `no member has a good copy of the data: ${restore}`;
  }
  const [first, second] = damagedVoters;
  if (
    first !== undefined &&
    voters - damagedVoters.length < required &&
    assessment.leader === null
  ) {
    return `the other members are not a majority: begin a new cluster from one of them with raftctl recover, or ${restore}`;
  }
  if (first !== undefined && second !== undefined) {
    return `the operator replaces no member while several are damaged: check the others with raftctl check, and if they pass and are a majority, replace one damaged member at a time (${first.replaceCommand} --accept-data-loss); otherwise ${restore}`;
  }
  if (observation.cluster.spec.paused) {
    return "it is not replaced while spec.paused is true";
  }
  return "message" in membership
    ? membership.message
    : "it is replaced once the other members have a leader";
}

/**
 * Whether so many voters are permanently damaged that the operator cannot replace them without a
 * person.
 */
export function hasTooManyDamagedVoters(facts: ConditionFacts): boolean {
  const { voters, required } = facts.assessment.quorum;
  const count = withDamage(facts, "Permanent").filter(
    ({ member }) => member.role === "Voter",
  ).length;
  return count > 1 || (count === 1 && voters - 1 < required && facts.assessment.leader === null);
}

/**
 * Returns a message that names the damaged keys of which no member has a good copy, and the backup
 * to restore them from. Returns null if there is no such damage.
 */
export function noGoodCopySentence(facts: ConditionFacts): string | null {
  const damaged = withDamage(facts, "NoGoodCopy");
  if (damaged.length === 0) {
    return null;
  }
  const keys = damaged.flatMap(({ damage }) => damage.keys);
  const names = [...new Set(keys.map(({ key }) => quoted(key)))];
  const hasMore =
    names.length > KEYS_MAX || damaged.some(({ damage }) => damage.values > damage.keys.length);
  const list = [
    ...names.slice(0, KEYS_MAX),
    ...(hasMore ? ["and more (see raftctl status)"] : []),
  ].join(", ");
  // The message names the keys whose values are damaged. There may be none to name, because the
  // damage can be in a log entry, which has no key.
  const which = names.length === 0 ? "" : `; their keys are ${list}`;
  const revision = Math.max(0, ...keys.map(({ modRevision }) => modRevision));
  // Overwriting a damaged key only helps while a member with the damage is ready. A member that
  // needs the damaged value to apply its log becomes unready and accepts no more writes, so the
  // advice is then to restore a backup.
  const advice = damaged.some(({ member }) => member.ready)
    ? "All other data is served. Overwrite or delete these keys, or restore"
    : "If these members stay unready, they cannot apply their log without the values: restore";
  return `no member has a good copy of values that are damaged on ${podNames(damaged)}${which}. ${advice} ${backupFor(facts.observation, revision)}`;
}

function writesDifferSentence({ observation, assessment }: ConditionFacts): string | null {
  const difference = writeDifferenceSentence(observation, assessment.members);
  return difference === null ? null : `${difference}: ${WRITES_ADVICE}`;
}

function membersDifferSentence({ observation, assessment }: ConditionFacts): string | null {
  const difference = differenceSentence(observation, assessment.members);
  return difference === null
    ? null
    : `${difference}: find out which state is right, replace the members whose state is wrong, and compare again with raftctl check`;
}

function repairSentence(facts: ConditionFacts): string | null {
  const damaged = withDamage(facts, "Repairing");
  return damaged.length === 0
    ? null
    : `damaged values on ${podNames(damaged)} are being fetched from other members`;
}

/** Names the best backup from which to restore data that was written up to this revision. */
function backupFor({ cluster, latestBackup = null }: ClusterObservation, revision: number): string {
  const archive = cluster.status?.archive;
  // To decide whether the continuous backup has the lost data, only its newest restorable period
  // counts. Earlier periods may belong to a history that the cluster no longer continues, whose
  // revisions may be higher but hold different data.
  const archived = archive?.periods?.at(-1)?.untilRevision ?? -1;
  if (
    archive?.folder !== undefined &&
    archived >= Math.max(revision, latestBackup?.revision ?? 0)
  ) {
    return `the latest state in the continuous backup ${archive.folder}`;
  }
  if (latestBackup === null) {
    return `a backup${revision === 0 ? "" : ` of revision ${revision} or later`} (the operator knows of none)`;
  }
  const backup = `the RaftBackup ${latestBackup.name} (revision ${latestBackup.revision})`;
  return latestBackup.revision >= revision
    ? backup
    : `${backup}, which is the latest but lacks the value that was written at revision ${revision}`;
}

function podNames(damaged: readonly DamagedMember[]): string {
  return damaged.map(({ member }) => member.podName).join(", ");
}

function quoted(key: Uint8Array): string {
  const text = Buffer.from(key.subarray(0, KEY_BYTES_MAX)).toString("utf8");
  return escapeControls(JSON.stringify(key.length > KEY_BYTES_MAX ? `${text}...` : text));
}
