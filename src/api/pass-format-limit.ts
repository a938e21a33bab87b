import { FORMAT_VERSION_KEYSPACES } from "../../model/format-versions.ts";
import type { RaftNode } from "../../node.ts";

/** A fence stops writes that would be lost, which matters more than the owner's format limit. */
export async function prepareFence(
  node: Pick<RaftNode, "status" | "useFormat">,
  { deadlineMs }: { readonly deadlineMs: number },
): Promise<void> {
  if (node.status().formats.used < FORMAT_VERSION_KEYSPACES) {
    await node.useFormat(FORMAT_VERSION_KEYSPACES, { deadlineMs, passesLimit: true });
  }
}
