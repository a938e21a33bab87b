import type { ClosedReason } from "../../../model/closure.ts";
import { explainClosure } from "../../../model/closure-texts.ts";
import { quoteWord } from "../shell/invocation.ts";

/** Says in one line why a tenant is closed, and how each reason ends. */
export function closureText(
  reasons: readonly ClosedReason[],
  tenant: string,
  invocation?: string,
): string {
  const lines = explainClosure(reasons, quoteWord(tenant), invocation);
  return `${tenant} is closed, because ${lines.join("; and because ")}`;
}
