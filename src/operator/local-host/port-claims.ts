import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { HostError } from "../crd/host-error.ts";
import { LocalStore } from "./local-store.ts";
import { errorCode } from "../../utils/thrown.ts";

/**
 * Ports that are reserved by other clusters in this root folder, running or not, with the name of
 * each cluster.
 */
export async function claimedPorts(
  root: string,
  ownFolder: string,
): Promise<ReadonlyMap<number, string>> {
  const claims = new Map<number, string>();
  for (const namespace of await foldersIn(resolve(root))) {
    for (const name of await foldersIn(join(resolve(root), namespace))) {
      const folder = join(resolve(root), namespace, name);
      for (const port of folder === ownFolder ? [] : await portsOf(folder)) {
        claims.set(port, name);
      }
    }
  }
  return claims;
}

/**
 * Returns the ports that the cluster in this folder reserves. A deleted cluster only reserves its
 * peer ports, by which the members on its retained volumes know each other.
 */
async function portsOf(folder: string): Promise<readonly number[]> {
  try {
    const { resource, ports } = await new LocalStore({ folder }).read();
    return Object.values(ports).flatMap((set) =>
      resource === null ? [set.peer] : Object.values(set),
    );
  } catch (error) {
    // If another local cluster's state file is unreadable, that cluster counts as reserving no
    // ports. The error is reported to whoever runs that cluster, and must not stop this one.
    if (error instanceof HostError) {
      return [];
    }
    throw error;
  }
}

async function foldersIn(path: string): Promise<readonly string[]> {
  try {
    const entries = await readdir(path, { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return [];
    }
    throw error;
  }
}
