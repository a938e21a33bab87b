import { readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { ClusterKey } from "../crd/names.ts";
import { secretsFolder } from "./local-certificates.ts";
import { readIfThere } from "./local-host.ts";
import { userNameOf } from "../users/raft-user.ts";
import { errorCode } from "../../utils/thrown.ts";

export type Files = Readonly<Record<string, string>>;
interface NamedUser {
  readonly metadata: ClusterKey;
}

/** Returns the folder that stands for a user's Secret in the local cluster in `folder`. */
export function credentialsFolder(folder: string, user: NamedUser): string {
  return join(folder, "users", userNameOf(user), "credentials");
}

/** Reads the files with a user's credentials. Returns null if they are missing. */
export async function readUserFiles(folder: string, user: NamedUser): Promise<Files | null> {
  const path = credentialsFolder(folder, user);
  try {
    const entries = await readdir(path, { withFileTypes: true });
    const texts = entries
      .filter((entry) => entry.isFile())
      .map(async ({ name }) => [name, await readFile(join(path, name), "utf8")] as const);
    return Object.fromEntries(await Promise.all(texts));
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw error;
  }
}

export async function removeUserFiles(folder: string, user: NamedUser): Promise<void> {
  await rm(dirname(credentialsFolder(folder, user)), { recursive: true, force: true });
}

/** Returns the file that stands for the Secret of `spec.authentication.passwordSecretName`. */
export function passwordFile(folder: string, secretName: string): string {
  return join(secretsFolder(folder), secretName, "password");
}

export async function readChosenPassword(
  folder: string,
  secretName: string | undefined,
): Promise<string | null> {
  return secretName === undefined ? null : await readIfThere(passwordFile(folder, secretName));
}

export function isFileError(error: unknown): error is Error {
  return error instanceof Error && "syscall" in error;
}
