import type { ProposalRefusal } from "../../types.ts";
import { whyNotValidCommand } from "./command-check.ts";
import type { KvCommand } from "./operations.ts";

/**
 * Why a command may not be proposed; null if it may. Only the member that receives a request from a
 * client checks this, never those that apply the entry. So new or stricter rules belong here.
 * Commands that no version would apply are refused too.
 */
export function whyNotPropose(command: KvCommand): ProposalRefusal | null {
  return whyNotValidCommand(command);
}
