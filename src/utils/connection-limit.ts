import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";

/** The default limit of connections on a port. Every node has enough memory for this many. */
export const CONNECTIONS_MAX_DEFAULT = 2000;
/**
 * The share of the node's memory limit for idle client connections. It is taken from the memory
 * that the node leaves free for sockets when it divides its limit among its components.
 */
const MEMORY_SHARE = 0.1;
/** Memory of an idle connection: 5,000 of them took 56 MiB. */
const CONNECTION_BYTES = 12 * 1024;
/**
 * Share of the open files that connections may use, so that the database can always open a file.
 */
const FILES_SHARE = 0.5;
/**
 * The estimated memory of one TLS client connection with an open etcd watch, including the objects
 * of its calls that are not garbage collected yet. In a measurement, 4,800 such connections took
 * 570 MiB.
 */
const TLS_CONNECTION_BYTES = 120 * 1024;
/**
 * The share of the node's memory limit for TLS connections. It can be this high because most of a
 * TLS connection's memory is outside the JavaScript heap, so a node with many such connections uses
 * little of the memory that is set aside for the heap.
 */
const TLS_MEMORY_SHARE = 0.65;
const LOG_INTERVAL_MS = 60_000;

/**
 * The default limit of client connections. `openFilesMax` is null if the system does not report it.
 */
export function planConnections(facts: {
  readonly memoryLimitBytes: number;
  readonly openFilesMax: number | null;
}): number {
  const byMemory = Math.floor((facts.memoryLimitBytes * MEMORY_SHARE) / CONNECTION_BYTES);
  const byFiles = Math.floor((facts.openFilesMax ?? 0) * FILES_SHARE);
  return Math.max(CONNECTIONS_MAX_DEFAULT, Math.min(byMemory, byFiles));
}

/** How many of the client connections may use TLS by default. */
export function planTlsConnections(facts: { readonly memoryLimitBytes: number }): number {
  const byMemory = Math.floor((facts.memoryLimitBytes * TLS_MEMORY_SHARE) / TLS_CONNECTION_BYTES);
  return Math.max(CONNECTIONS_MAX_DEFAULT, byMemory);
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
  dependencies: { readonly clock: Clock; readonly logger: Logger },
): void {
  const { port, connectionsMax } = options;
  const { clock, logger } = dependencies;
  let refusedCount = 0;
  let nextLogAtMs = Number.NEGATIVE_INFINITY;
  server.maxConnections = connectionsMax;
  server.on("drop", () => {
    refusedCount += 1;
    const now = clock.now();
    if (now >= nextLogAtMs) {
      logger.warn("connections refused: as many are open as the port may have", {
        port,
        connectionsMax,
        refusedCount,
        advice:
          "close connections that are not used, or raise --connections-max (connectionsMax in the spec of a RaftCluster)",
      });
      refusedCount = 0;
      nextLogAtMs = now + LOG_INTERVAL_MS;
    }
  });
}
