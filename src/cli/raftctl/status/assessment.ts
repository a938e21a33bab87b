import { assertNever } from "../../../utils/assert.ts";
import type { CommandContext } from "../shell/context.ts";
import type { ClusterView } from "./cluster-view.ts";
import { commandFor, findings } from "./findings.ts";
import { machineProblems, machineView } from "./machine-view.ts";
import { type WriteState, writeStateOf } from "./write-state.ts";

export type Asker = Pick<CommandContext, "command" | "invocation" | "ownNode">;

/** The verdict and the advice that `raftctl status` prints and that the dashboard shows. */
export interface Assessment {
  readonly writes: WriteState;
  /** What to do so that writes work again. It is null if `writes` says all that is known. */
  readonly nextStep: string | null;
  /** The problems of a custom state machine, with the most serious first. */
  readonly warnings: readonly string[];
  /** Lines about damage and differences. An indented line continues the one before it. */
  readonly findings: readonly string[];
}

export function assess(asker: Asker, view: ClusterView): Assessment {
  const writes = writeStateOf(view);
  return {
    writes,
    nextStep: nextStepOf(asker, view, writes),
    warnings: machineProblems(machineView(view)),
    findings: findings(asker, view),
  };
}

function nextStepOf(asker: Asker, { name }: ClusterView, writes: WriteState): string | null {
  switch (writes.kind) {
    case "noMajority": {
      if (writes.missing.length === 0) {
        return "A majority of the members answers. If they are not ready within a minute, check the network between them, and read docs/operating/troubleshooting.md.";
      }
      // The command needs an operator, and cannot be run in a member's pod.
      const recovery =
        asker.command.values.has("admin-endpoint") || asker.ownNode
          ? 'read "Recover from a lost quorum" in docs/operating/something-is-lost.md.'
          : `begin a new cluster from a survivor with ${commandFor(asker, "recover", name)}`;
      return `Bring back ${writes.missing.join(", ")}, and delete no volume. Only if the missing data is gone for good, ${recovery}`;
    }
    case "closed":
      return writes.closedAs === "target"
        ? "Clients must use the mirror's source until you promote the mirror, as docs/operating/promotion.md describes."
        : "Clients must use the promoted copy. To use this cluster again, read docs/operating/promotion.md.";
    case "working":
    case "full":
    case "unknown":
      return null;
    default:
      return assertNever(writes);
  }
}
