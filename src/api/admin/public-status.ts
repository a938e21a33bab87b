import type { raft } from "../../gen/proto.js";

type Status = raft.v1.StatusResponse.$Properties;

/**
 * Returns the part of a member's status that `/status` serves without a login. Every field is
 * listed, so that a new one stays private until somebody has checked that it can name no key, user
 * or client. That leaves out damaged keys, descriptions of damage, hashes of the state, and the
 * rows at which an index has failed.
 */
export function publicStatus(status: Status): Status {
  const { members, integrity, machine } = status;
  return {
    ...pick(status, ["state", "storeId", "clusterId", "nodeId", "version", "formatVersionMax"]),
    ...pick(status, ["role", "leaderId", "term", "commitIndex", "appliedIndex", "ready"]),
    ...pick(status, ["closedAs", "diskBytes", "diskLimitBytes", "spaceShortage"]),
    // With damage, the reason may quote an error of the database.
    ...(!integrity?.damage && pick(status, ["notReadyReason"])),
    members: (members ?? []).map((member) =>
      pick(member, ["nodeId", "voter", "learner", "matchIndex", "receivingSnapshot", "pace"]),
    ),
    ...(integrity && { integrity: publicIntegrity(integrity) }),
    ...(machine && { machine: publicMachine(machine) }),
  };
}

function publicIntegrity(
  integrity: raft.v1.IntegrityStatus.$Properties,
): raft.v1.IntegrityStatus.$Properties {
  const { damage, runningScrub, lastScrub, lastComparison } = integrity;
  const ofScrub = [
    "finishedAtSeconds",
    "bytesRead",
    "bytesExpected",
    "damagedValues",
    "passed",
  ] as const;
  return {
    ...pick(integrity, ["repairedValues"]),
    ...(damage && { damage: pick(damage, ["kind", "values", "foundAtSeconds", "stopped"]) }),
    ...(runningScrub && { runningScrub: pick(runningScrub, ofScrub) }),
    ...(lastScrub && { lastScrub: pick(lastScrub, ofScrub) }),
    ...(lastComparison && {
      lastComparison: pick(lastComparison, ["finishedAtSeconds", "outcome", "index"]),
    }),
  };
}

/** The metrics have the same facts. */
function publicMachine(
  machine: raft.v1.MachineStatus.$Properties,
): raft.v1.MachineStatus.$Properties {
  return {
    ...pick(machine, ["rulesVersion", "knownRulesVersion", "codeHash", "isEmbedded", "timers"]),
    ...pick(machine, ["clockSkewMs", "writeDifferences", "timeZone", "locale", "calls"]),
    indexes: (machine.indexes ?? []).map((index) => pick(index, ["name", "state", "rows"])),
  };
}

function pick<Message, Field extends keyof Message>(
  message: Message,
  fields: readonly Field[],
): Partial<Pick<Message, Field>> {
  const picked: Partial<Pick<Message, Field>> = {};
  for (const field of fields) {
    picked[field] = message[field];
  }
  return picked;
}
