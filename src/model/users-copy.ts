/** The plan in a cluster's gate outlasts a promotion, and so says where the users are from. */
import { integerAt, parseJson, textAt } from "../utils/json.ts";
import { closureOf } from "./closure.ts";
import { type Gate, WHOLE_KEYSPACE } from "./keyspaces.ts";

/** The last mirror that has replaced a cluster's users with those of its source. */
export interface UsersCopy {
  /** The mirror's random mark. Unlike the gate's attempt, no fence or recovery changes it. */
  readonly mark: number;
  /** The cluster that the mirror has filled. Mirrors before 0.7.0 do not record it. */
  readonly clusterId: number | null;
}

const GIVEN_UP = "given-up copy";

export function usersCopyOf(gate: Gate): UsersCopy | null {
  const plan = parseJson(closureOf(gate).plan);
  const hasUsers =
    textAt(plan, "kind") === GIVEN_UP ||
    (textAt(plan, "control") === "gate" && textAt(plan, "source", "space") === WHOLE_KEYSPACE);
  const mark = integerAt(plan, "mark");
  return hasUsers && mark !== null
    ? { mark, clusterId: integerAt(plan, "target", "clusterId") }
    : null;
}

/** Returns the plan for a keyspace whose mirror is given up. The users that it has copied stay. */
export function planWithoutMirror(keyspace: string, gate: Gate): string {
  const copy = keyspace === WHOLE_KEYSPACE ? usersCopyOf(gate) : null;
  return copy === null
    ? ""
    : JSON.stringify({ kind: GIVEN_UP, mark: copy.mark, target: { clusterId: copy.clusterId } });
}
