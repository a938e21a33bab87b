import { randomUUID } from "node:crypto";
import { lstat, mkdir, readdir, rename, rm, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";
import { errorCode } from "../../utils/thrown.ts";

const VERSION = /^[-0-9a-f]{36}(\.link|\.old)?$/;

/**
 * Replaces a folder as a whole, with files that only this user can read: readers, and the next
 * start after a crash, find either the old files or the new ones. `path` becomes a symbolic link,
 * because nothing else can replace a folder in one step.
 */
export async function replaceFolder(
  path: string,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  const parent = dirname(path);
  const prefix = `.${basename(path)}.`;
  const name = `${prefix}${randomUUID()}`;
  await mkdir(join(parent, name), { recursive: true, mode: 0o700 });
  for (const [file, text] of Object.entries(files)) {
    await writeDurably(join(parent, name, file), text, 0o600);
  }
  const link = join(parent, `${name}.link`);
  await symlink(name, link);
  if (await isRealFolder(path)) {
    await rename(path, join(parent, `${name}.old`));
  }
  await rename(link, path);
  await syncFolder(parent);
  // The symbolic link now points to the new folder. Remove the folder with the previous files, and
  // anything that an interrupted replacement has left behind. The prefix alone would also match the
  // files of a neighbour, such as `app.eu` beside `app`.
  const others = (await readdir(parent)).filter(
    (one) => one.startsWith(prefix) && VERSION.test(one.slice(prefix.length)) && one !== name,
  );
  for (const other of others) {
    await rm(join(parent, other), { recursive: true, force: true });
  }
}

/**
 * Whether the path is a directory and not a symbolic link, as in a copy that did not preserve
 * links.
 */
async function isRealFolder(path: string): Promise<boolean> {
  try {
    return (await lstat(path)).isDirectory();
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return false;
    }
    throw error;
  }
}
