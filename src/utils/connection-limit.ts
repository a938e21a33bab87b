import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";
import type { OpenFilesWatch } from "./open-files.ts";

/** The default limit of connections on the ports for peers, administration and probes. */
export const CONNECTIONS_MAX_DEFAULT = 2000;
/** The share of the limit of open files for clients. The database and other ports need the rest. */
const FILES_SHARE = 1 / 2;
/** The share of the limit of open files that clients may use if --connections-max asks for it. */
const CONFIGURED_FILES_SHARE = 3 / 4;
/** The share of the limit of open files for each port other than the client port. */
const OTHER_FILES_SHARE = 1 / 32;
/** A port other than the client port gets up to twice its share to reach this many connections. */
const OTHER_CONNECTIONS_MIN = 16;
const LOG_INTERVAL_MS = 60_000;

export interface ConnectionFacts {
  /** Null if the system does not report it. */
  readonly openFilesMax: number | null;
  /** The value of --connections-max, if it is set. */
  readonly configuredMax?: number | null;
}

/**
 * The limit of client connections, which exceeds neither the memory nor the limit of open files.
 */
export function planConnections(
  { openFilesMax, configuredMax = null }: ConnectionFacts,
  byMemory: { readonly connectionsMax: number; readonly configuredConnectionsMax: number },
): number {
  const byFiles = (share: number): number => Math.floor((openFilesMax ?? Infinity) * share);
  return configuredMax === null
    ? Math.min(byMemory.connectionsMax, byFiles(FILES_SHARE))
    : Math.min(configuredMax, byMemory.configuredConnectionsMax, byFiles(CONFIGURED_FILES_SHARE));
}

/** The limit of connections on each of the ports for peers, administration and probes. */
export function planOtherConnections(facts: ConnectionFacts): number {
  const files = facts.openFilesMax ?? Infinity;
  const byFiles = Math.max(
    files * OTHER_FILES_SHARE,
    Math.min(OTHER_CONNECTIONS_MIN, 2 * files * OTHER_FILES_SHARE),
  );
  return Math.min(facts.configuredMax ?? CONNECTIONS_MAX_DEFAULT, Math.ceil(byFiles));
}

/**
 * How many files and sockets this process may have open; Node.js has already raised the soft limit
 * to the hard one. Null if the system does not report it.
 */
export function readOpenFilesMax(): number | null {
  if (process.platform !== "linux") {
    return null;
  }
  const found = /^Max open files\s+(\d+|unlimited)/m.exec(
    readFileSync("/proc/self/limits", "utf8"),
  );
  if (found?.[1] === undefined) {
    return null;
  }
  return found[1] === "unlimited" ? Number.POSITIVE_INFINITY : Number(found[1]);
}

/**
 * Limits the number of a server's connections. Beyond the limit, new connections are reset without
 * telling the client why, so this logs a warning, at most once a minute.
 */
export function limitConnections(
  server: Server,
  options: { readonly port: string; readonly connectionsMax: number },
  dependencies: {
    readonly clock: Clock;
    readonly logger: Logger;
    readonly openFiles?: OpenFilesWatch | undefined;
  },
): void {
  const { port, connectionsMax } = options;
  const { clock, logger, openFiles } = dependencies;
  const openFilesMax = readOpenFilesMax();
  let refusedCount = 0;
  let nextLogAtMs = Number.NEGATIVE_INFINITY;
  server.maxConnections = connectionsMax;
  openFiles?.add(server, options);
  server.on("drop", () => {
    refusedCount += 1;
    const now = clock.now();
    if (now >= nextLogAtMs) {
      logger.warn("connections refused: as many are open as the port may have", {
        port,
        connectionsMax: server.maxConnections,
        openFilesMax,
        refusedCount,
        advice:
          "close connections that are not used, or raise the memory limit, --connections-max (connectionsMax in the spec of a RaftCluster) if it is set, and the limit of open files, which must be twice as high",
      });
      refusedCount = 0;
      nextLogAtMs = now + LOG_INTERVAL_MS;
    }
  });
}
