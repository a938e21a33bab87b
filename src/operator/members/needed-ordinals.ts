import type { PlanFacts } from "./membership-view.ts";
import { ordinalsToRead } from "./ordinals.ts";
import { leavesOrdinal } from "./scale-out.ts";

/** Returns the ordinals of the members, of the one being added, and of old volumes to be read. */
export function neededOrdinals(facts: PlanFacts): readonly number[] {
  const { members } = facts.assessment;
  return [
    ...members.map(({ ordinal }) => ordinal),
    ...incomingOrdinals(facts),
    ...(members.length === 0 ? [] : ordinalsToRead(facts.observation)),
  ];
}

/** Returns the ordinal of the membership change in progress, unless its pod has to go. */
export function incomingOrdinals({ observation, view }: PlanFacts): readonly number[] {
  const { operation } = observation.cluster.status ?? {};
  if (operation === undefined) {
    return [];
  }
  const isLeft =
    view !== null &&
    (operation.type === "RemoveMember" ||
      (operation.type === "AddMember" && leavesOrdinal(view, operation)));
  return isLeft ? [] : [operation.ordinal];
}
