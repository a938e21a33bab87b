import { realpath, stat } from "node:fs/promises";
import { normalize } from "node:path";
import { isKeptPath } from "../../../utils/kept-backups.ts";
import { errorCode } from "../../../utils/thrown.ts";
import { usage } from "../shell/command-line.ts";

/** A backup path from the command line: a local file, a local folder, or a location in S3. */
export type BackupPath =
  | { readonly kind: "file" }
  /** A local folder, whose path ends with a slash. */
  | { readonly kind: "folder"; readonly path: string }
  | {
      readonly kind: "s3";
      readonly bucket: string;
      /**
       * The S3 object key without empty parts, `.` and `..`. It is empty for the root of the
       * bucket.
       */
      readonly key: string;
      /** The S3 object key as the user typed it. */
      readonly typedKey: string;
    };

/**
 * Parses a backup path. A local path names a folder if it ends with a slash or if a folder exists
 * there.
 *
 * @throws CliError
 */
export async function parseBackupPath(path: string): Promise<BackupPath> {
  if (path === "") {
    throw usage("the path is empty: give a file, a folder, or s3://BUCKET/KEY");
  }
  if (/^(s3:\/|[a-z][a-z\d+]+:\/\/)/i.test(path)) {
    return parseUrl(path);
  }
  if (path.endsWith("/") || (path !== "-" && (await isFolder(path)))) {
    return { kind: "folder", path: await withoutParentSteps(path.replace(/\/?$/, "/")) };
  }
  return { kind: "file" };
}

/**
 * If a path leads to a folder of kept snapshots, however it is spelled, this returns a path of that
 * folder which ends with its name and a slash. Otherwise it returns null.
 *
 * @throws CliError
 */
export async function asKeptFolder(path: string): Promise<string | null> {
  const parsed = await parseBackupPath(path);
  if (parsed.kind === "file") {
    return null;
  }
  const spellings =
    parsed.kind === "s3"
      ? [path, `s3://${parsed.bucket}/${parsed.key}`]
      : [normalize(parsed.path), ...(await realPaths(parsed.path))];
  const folders = spellings.map((one) => one.replace(/\/?$/, "/"));
  return folders.find(isKeptPath) ?? null;
}

function parseUrl(url: string): BackupPath {
  const [, bucket, typedKey = ""] = /^s3:\/\/([^/]+)(?:\/(.*))?$/is.exec(url) ?? [];
  if (bucket === undefined) {
    throw usage(`${url} must have the form s3://BUCKET/KEY, or be a path on this machine`);
  }
  const parts: string[] = [];
  for (const part of typedKey.split("/")) {
    if (part === "..") {
      if (parts.pop() === undefined) {
        throw usage(`${url} leads out of its bucket: remove the ".."`);
      }
    } else if (part !== "" && part !== ".") {
      parts.push(part);
    }
  }
  const end = parts.length > 0 && /\/\.{0,2}$/.test(typedKey) ? "/" : "";
  return { kind: "s3", bucket, key: `${parts.join("/")}${end}`, typedKey };
}

/** Returns none if the path cannot be followed. Whoever opens the folder then reports why. */
async function realPaths(path: string): Promise<readonly string[]> {
  const [real] = await Promise.allSettled([realpath(path)]);
  return real.status === "fulfilled" ? [real.value] : [];
}

async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return false;
    }
    throw error;
  }
}

/**
 * Resolves the `..` parts of a folder's path through the file system. After a symbolic link, `..`
 * leads to the parent of the link's target, whereas Node.js would only drop the link's name when it
 * joins paths.
 */
async function withoutParentSteps(folder: string): Promise<string> {
  const [, steps, rest = ""] = /^(.*[^./].*\/\.\.)(\/.*)$/s.exec(folder) ?? [];
  return steps !== undefined && (await isFolder(steps))
    ? `${await realpath(steps)}${rest}`
    : folder;
}
