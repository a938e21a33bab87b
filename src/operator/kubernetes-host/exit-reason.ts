import { commandsIn } from "../../utils/failed-command.ts";
import { loggedReason } from "../facts/logged-reason.ts";
import type { ContainerStateTerminated } from "../kube-runtime/kube-types.ts";

/** How a container ended and why, in one line; null if it has not ended. */
export function exitReason(terminated: ContainerStateTerminated | undefined): string | null {
  if (terminated === undefined) {
    return null;
  }
  const { exitCode, reason = null, message = "" } = terminated;
  const logged = loggedReason(message);
  // A process that is killed logs no reason, but it may have noted which command it was applying.
  const why =
    reason === "OOMKilled" && commandsIn(logged ?? "") === null
      ? "it needed more memory than its limit"
      : logged;
  const exit = `exit code ${exitCode}${reason === null ? "" : ` (${reason})`}`;
  return why === null ? exit : `${exit}: ${why}`;
}
