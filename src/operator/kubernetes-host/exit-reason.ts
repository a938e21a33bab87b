import { commandsIn } from "../../utils/failed-command.ts";
import { integerAt, textAt } from "../../utils/json.ts";
import { loggedReason } from "../facts/logged-reason.ts";

/** How a container ended and why, in one line; null if it has not ended. */
export function exitReason(terminated: unknown): string | null {
  const exitCode = integerAt(terminated, "exitCode");
  if (exitCode === null) {
    return null;
  }
  const reason = textAt(terminated, "reason");
  const logged = loggedReason(textAt(terminated, "message") ?? "");
  // A process that is killed logs no reason, but it may have noted which command it was applying.
  const why =
    reason === "OOMKilled" && commandsIn(logged ?? "") === null
      ? "it needed more memory than its limit"
      : logged;
  const exit = `exit code ${exitCode}${reason === null ? "" : ` (${reason})`}`;
  return why === null ? exit : `${exit}: ${why}`;
}
