import { existsSync } from "node:fs";
import { ADMIN_PORT, CLIENT_PORT, TOKEN_KEY, TOKEN_PATH } from "../../../operator/crd/names.ts";
import type { CommandContext } from "./context.ts";

/** The member in whose pod this program runs; commands are for its cluster by default. */
export interface OwnNode {
  readonly cluster: string;
  readonly clientAddress: string;
  readonly adminAddress: string;
  readonly tokenFile: string;
}

/** Null outside of a member's pod: only there is the token mounted. */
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

/** The member that a command is for; null if its options name something else. */
export function ownNodeFor({
  command: { values },
  ownNode = null,
}: Pick<CommandContext, "command" | "ownNode">): OwnNode | null {
  const cluster = values.get("cluster") ?? ownNode?.cluster;
  return values.has("dir") || cluster !== ownNode?.cluster ? null : ownNode;
}
