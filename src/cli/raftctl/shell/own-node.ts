import { existsSync } from "node:fs";
import { ADMIN_PORT, CLIENT_PORT, TOKEN_KEY, TOKEN_PATH } from "../../../operator/crd/names.ts";
import type { Command } from "./command-line.ts";

/** The member in whose pod this program runs; commands are for its cluster by default. */
export interface OwnNode {
  readonly cluster: string;
  readonly clientAddress: string;
  readonly adminAddress: string;
  readonly tokenFile: string;
}

/**
 * Returns the member in whose pod raftctl runs, or null outside such a pod. The pod is recognized
 * by its mounted admin token.
 */
export function findOwnNode(
  environment: Readonly<Record<string, string | undefined>>,
): OwnNode | null {
  const tokenFile = `${TOKEN_PATH}/${TOKEN_KEY}`;
  return existsSync(tokenFile)
    ? {
        cluster: (environment["POD_NAME"] ?? "cluster").replace(/-\d+$/, ""),
        clientAddress: `localhost:${CLIENT_PORT}`,
        adminAddress: `localhost:${ADMIN_PORT}`,
        tokenFile,
      }
    : null;
}

/**
 * Returns the member in whose pod raftctl runs, unless `--dir` or `--cluster` selects another
 * cluster. Returns null then, and outside a pod.
 */
export function ownNodeFor({
  command: { values },
  ownNode = null,
}: {
  readonly command: Command;
  readonly ownNode?: OwnNode | null;
}): OwnNode | null {
  const cluster = values.get("cluster") ?? ownNode?.cluster;
  return values.has("dir") || cluster !== ownNode?.cluster ? null : ownNode;
}
