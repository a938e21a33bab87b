import type { Storage } from "../../storage/types.ts";
import { RaftError } from "../errors.ts";

/**
 * Checks that this member has its applied state, and is not waiting for a snapshot to replace it.
 *
 * @throws RaftError NOT_LEADER, because the request had no effect here and another member can serve
 * it.
 */
export function checkStateKept(storage: Pick<Storage, "isStateMissing">): void {
  if (storage.isStateMissing?.() === true) {
    throw new RaftError(
      "this member is receiving the cluster's state and has none to serve: ask another one",
      { code: "NOT_LEADER", leader: null },
    );
  }
}
