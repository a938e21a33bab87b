/**
 * The subfolder of a backup folder for the snapshots that retention must not delete. The mark is a
 * place and not a file, because then every release respects it: none deletes from this subfolder,
 * and each can save to it and restore from it.
 */
export const KEPT_FOLDER = "kept-forever/";

const KEPT_PART = /(?<=^|\/)kept-forever\/(?=[^/]*$)/;

/** Whether a path names the subfolder of kept snapshots, or a file in it. */
export function isKeptPath(path: string): boolean {
  return KEPT_PART.test(path);
}

/** Returns the path that a kept file or its subfolder would have in the backup folder itself. */
export function withoutKeptFolder(path: string): string {
  return path.replace(KEPT_PART, "");
}

/** Returns the path that a file of a backup folder has if it is kept. */
export function inKeptFolder(path: string): string {
  return withoutKeptFolder(path).replace(/[^/]*$/, (name) => `${KEPT_FOLDER}${name}`);
}
