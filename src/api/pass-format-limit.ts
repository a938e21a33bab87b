import type { ServedNode } from "./served-node.ts";

/**
 * Begins to use a format although the owner's limit is lower. That is for changes that keep clients
 * out, such as a fence, because those matter more than a downgrade.
 */
export async function passFormatLimit(
  node: Pick<ServedNode, "status" | "useFormat">,
  version: number,
  { deadlineMs }: { readonly deadlineMs: number },
): Promise<void> {
  const { usable, knownByAll } = node.status().formats;
  if (usable < version && version <= knownByAll) {
    await node.useFormat(version, { deadlineMs, passesLimit: true });
  }
}
