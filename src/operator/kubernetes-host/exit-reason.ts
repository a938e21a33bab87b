import { integerAt, textAt } from "../../utils/json.ts";
import { loggedReason } from "../facts/logged-reason.ts";

/** How a container ended and why, in one line; null if it has not ended. */
export function exitReason(terminated: unknown): string | null {
  const exitCode = integerAt(terminated, "exitCode");
  if (exitCode === null) {
    return null;
  }
  const reason = textAt(terminated, "reason");
  const why =
    reason === "OOMKilled"
      ? "it needed more memory than its limit"
      : loggedReason(textAt(terminated, "message") ?? "");
  const exit = `exit code ${exitCode}${reason === null ? "" : ` (${reason})`}`;
  return why === null ? exit : `${exit}: ${why}`;
}
