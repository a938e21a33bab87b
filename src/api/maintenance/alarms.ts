import { etcdserverpb } from "../../gen/proto.js";
import type { NodeStatus } from "../../node.ts";
import type { VolumeReport } from "../../transport/types.ts";

const { AlarmType } = etcdserverpb;

/**
 * Returns the ids of the members whose volumes are short of space, as far as this member knows. Any
 * such member stops the writes of the whole cluster. Its alarm ends automatically when it has space
 * again.
 */
export function shortMembers(facts: {
  readonly status: Pick<NodeStatus, "nodeId" | "memberBook">;
  /** Why this member refuses writes for lack of space; null if it does not. */
  readonly spaceShortage: string | null;
  readonly volumeReports: readonly VolumeReport[];
}): readonly number[] {
  const { status, spaceShortage, volumeReports } = facts;
  const short = new Set(
    volumeReports.flatMap(({ volumes }) =>
      volumes.flatMap(({ nodeId, isShort }) => (isShort ? [nodeId] : [])),
    ),
  );
  // Whether this member itself is short of disk space is decided by its own current check, not by
  // the volume reports that it has received from other members.
  if (spaceShortage === null) {
    short.delete(status.nodeId);
  } else {
    short.add(status.nodeId);
  }
  const members = new Set(status.memberBook.members.map(({ nodeId }) => nodeId));
  return [...short].filter((nodeId) => members.has(nodeId)).sort((left, right) => left - right);
}

export function toAlarm(memberID: number): etcdserverpb.AlarmMember.$Shape {
  return { memberID, alarm: AlarmType.NOSPACE };
}

/** Formats a NOSPACE alarm as etcd does in the `errors` of a Status response. */
export function alarmText(memberID: number): string {
  return `memberID:${memberID} alarm:NOSPACE `;
}
