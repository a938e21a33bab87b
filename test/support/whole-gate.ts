import { SPACES } from "../../src/gen/methods.ts";
import type { SecretClient } from "./secret-client.ts";

/** Closes a cluster that was never closed, as the mirror of a whole RaftCluster does. */
export async function closeAsStandby(root: SecretClient): Promise<void> {
  await root.call(SPACES.Close, { state: "target", copiesUsers: true });
}

/** Opens a cluster after `closeAsStandby`. */
export async function openStandby(root: SecretClient): Promise<void> {
  await root.call(SPACES.Open, { attempt: 1 });
}
