import { execFile } from "node:child_process";
import { promisify } from "node:util";

const run = promisify(execFile);

export type SmallDisk =
  | { readonly kind: "mounted"; readonly unmount: () => Promise<void> }
  | { readonly kind: "notPossible"; readonly reason: string };

/** Mounts a file system of this size on an existing folder, which needs Linux and root. */
export async function mountSmallDisk(folder: string, mebibytes: number): Promise<SmallDisk> {
  if (process.platform !== "linux" || process.getuid?.() !== 0) {
    return { kind: "notPossible", reason: "needs Linux and root, to mount a small file system" };
  }
  try {
    await run("mount", ["-t", "tmpfs", "-o", `size=${mebibytes}m`, "tmpfs", folder]);
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : String(error);
    return { kind: "notPossible", reason: `a small file system cannot be mounted: ${reason}` };
  }
  return {
    kind: "mounted",
    unmount: async () => {
      await run("umount", ["-l", folder]);
    },
  };
}
