import { open } from "node:fs/promises";
import { join } from "node:path";
import { logFolder, readToken } from "../../../operator/local-host/local-host.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { errorCode } from "../../../utils/thrown.ts";
import { findCluster } from "../clusters/local-clusters.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";

/** The most that is read of one log. */
const LOG_BYTES_MAX = 32 * MIB;

/** The log output of a cluster's members, which can be read although they do not run. */
export interface MemberLogs {
  readonly cluster: string;
  readonly members: readonly string[];
  /** Returns the recent output of a member, including that of its previous process. */
  read(member: string): Promise<string>;
  /** Returns the admin tokens that the members may have. */
  tokens(): Promise<readonly string[]>;
}

/** @throws CliError, HostError if there is no such cluster. */
export async function memberLogs(context: CommandContext): Promise<MemberLogs> {
  if (isInKubernetes(context)) {
    // The Kubernetes client is imported lazily, because it takes half a second to load.
    const { podLogs } = await import("../clusters/pod-logs.ts");
    return await podLogs(context, { bytesMax: LOG_BYTES_MAX });
  }
  const { key, folder, state } = await findCluster(context);
  return {
    cluster: key.name,
    members: state.pods.map(({ ordinal }) => `${key.name}-${ordinal}`).sort(),
    read: async (member) => {
      const path = join(logFolder(folder), `${member}.log`);
      return `${await readTail(`${path}.1`)}\n${await readTail(path)}`;
    },
    tokens: async () => [(await readToken(folder)) ?? ""],
  };
}

async function readTail(path: string): Promise<string> {
  try {
    const file = await open(path);
    try {
      const { size } = await file.stat();
      const buffer = Buffer.alloc(Math.min(size, LOG_BYTES_MAX));
      const { bytesRead } = await file.read(buffer, 0, buffer.length, size - buffer.length);
      return buffer.toString("utf8", 0, bytesRead);
    } finally {
      await file.close();
    }
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return "";
    }
    throw error;
  }
}
