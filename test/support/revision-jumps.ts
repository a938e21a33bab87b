import { type CopiedChange, NO_CONTENTS, WHOLE_KEYSPACE } from "../../src/model/keyspaces.ts";
import type { KvDriver } from "./kv-driver.ts";

/** Copies the changes into the store as a mirror does, and raises its revision to `revision`. */
export async function copyAndOpen(
  kv: KvDriver,
  copy: { readonly revision: number; readonly changes?: readonly CopiedChange[] },
): Promise<void> {
  const { revision, changes = [] } = copy;
  const { attempt } = kv.machine.auth.state.gateOf(WHOLE_KEYSPACE);
  const entry = { space: WHOLE_KEYSPACE, attempt: attempt + 1, plan: "", note: "" };
  await kv.done({ ...entry, type: "closeSpace", attempt, state: "target", copiesUsers: false });
  await kv.done({
    ...entry,
    ...NO_CONTENTS,
    type: "copyToSpace",
    step: 0,
    changes,
    through: revision,
  });
  await kv.done({ ...entry, type: "openSpace", step: 1, revision, hidesHistory: false });
}
