import { FORMAT_VERSIONS, formatAllowedBy } from "../../model/format-versions.ts";
import { MemoryStateBatch } from "../../state-machine/memory-state-store.ts";
import { stampOf } from "../../state-machine/sessions/session-envelope.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import type { IdentityAssignment } from "../../storage/types.ts";
import { assert } from "../../utils/assert.ts";
import { firstVersion, type RulesLimit } from "../hosting/rules-choice.ts";

export type FoundingRows = NonNullable<IdentityAssignment["initial"]>["rows"];

export interface OwnerLimits {
  readonly rulesLimit: RulesLimit;
  /** The highest format that the cluster may begin to use, or 0 for any. */
  readonly formatLimit: { readonly version: number };
}

/**
 * Returns the writes that switch a restored backup to the version of the present module. They are
 * stored together with the cluster's identity, so no command or timer can come before them, and no
 * member needs the code of the backup's version.
 */
export async function switchRestored(
  machine: StateMachine,
  index: number,
  { rulesLimit, formatLimit }: OwnerLimits,
): Promise<FoundingRows> {
  const { rulesVersions: rules, rowInspection: rows } = machine;
  if (rules === undefined || rows === undefined) {
    return undefined;
  }
  const version = firstVersion(rules, rulesLimit.isHeld ? rules.used() : rulesLimit.version);
  if (version === rules.used()) {
    return undefined;
  }
  const formatVersion = Math.min(FORMAT_VERSIONS.max, formatAllowedBy(formatLimit.version));
  const stamp = stampOf(formatVersion, rows.timeMs() ?? Date.now(), null);
  const batch = new MemoryStateBatch();
  const entry = { index, term: 0, data: rules.switchTo(version, stamp), stamp };
  const [result] = await machine.apply([entry], batch);
  assert(result?.kind === "applied", "a state machine accepts its own switch");
  return { writes: batch.writes, formatVersion };
}
