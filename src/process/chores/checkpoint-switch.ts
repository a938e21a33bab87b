import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_VALUE_FILES,
} from "../../model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { FormatSwitch, type FormatSwitchDependencies } from "./format-switch.ts";

/**
 * Switches the cluster to the format of lease checkpoints once the time allowed for a downgrade is
 * over and a long lease needs them. A cluster without long leases can always be downgraded. This
 * must be called before the node runs, while the log of a new cluster is still empty.
 */
export function createCheckpointSwitch(
  { newFormatsAfterMs }: { readonly newFormatsAfterMs: number },
  dependencies: FormatSwitchDependencies & {
    readonly machine: Pick<KvStateMachine, "leases" | "auth">;
  },
): FormatSwitch {
  const { node, machine } = dependencies;
  const { nodeId, lastIndex, confState, formats } = node.status();
  return new FormatSwitch(
    {
      version: FORMAT_VERSION_CHECKPOINTS,
      delayMs: newFormatsAfterMs,
      isNeeded: () =>
        machine.leases().longCount > 0 &&
        machine.auth.state.gateOf(WHOLE_KEYSPACE).state === "open",
      // A cluster that was restored from a backup in an older layout waits like an upgraded one,
      // because the switch would change its layout too.
      isFounder:
        lastIndex === INITIAL_SNAPSHOT_INDEX &&
        confState.voters.includes(nodeId) &&
        formats.used >= FORMAT_VERSION_VALUE_FILES,
    },
    dependencies,
  );
}
