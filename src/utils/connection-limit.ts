import { readFileSync } from "node:fs";
import type { Server } from "node:net";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";
import type { OpenFilesWatch } from "./open-files.ts";

/** The default limit of connections on a port. Every node has enough memory for this many. */
export const CONNECTIONS_MAX_DEFAULT = 2000;
/**
 * The share of the node's memory limit for idle client connections. It is taken from the memory
 * that the node leaves free for sockets when it divides its limit among its components.
 */
const MEMORY_SHARE = 0.1;
/** Memory of an idle connection: 5,000 of them took 56 MiB. */
const CONNECTION_BYTES = 12 * 1024;
/** The share of the limit of open files for clients. The database and other ports need the rest. */
const FILES_SHARE = 1 / 2;
/** The share of the limit of open files that clients may use if --connections-max asks for it. */
const CONFIGURED_FILES_SHARE = 3 / 4;
/** The share of the limit of open files for each port other than the client port. */
const OTHER_FILES_SHARE = 1 / 32;
/** A port other than the client port gets up to twice its share to reach this many connections. */
const OTHER_CONNECTIONS_MIN = 16;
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

export interface ConnectionFacts {
  readonly memoryLimitBytes: number;
  /** Null if the system does not report it. */
  readonly openFilesMax: number | null;
  /** The value of --connections-max, if it is set. */
  readonly configuredMax?: number | null;
}

/** The limit of client connections. The limit of open files takes precedence over all others. */
export function planConnections(facts: ConnectionFacts): number {
  const { memoryLimitBytes, openFilesMax, configuredMax = null } = facts;
  if (configuredMax !== null) {
    return Math.min(configuredMax, Math.floor((openFilesMax ?? Infinity) * CONFIGURED_FILES_SHARE));
  }
  if (openFilesMax === null) {
    return CONNECTIONS_MAX_DEFAULT;
  }
  const byMemory = Math.floor((memoryLimitBytes * MEMORY_SHARE) / CONNECTION_BYTES);
  const byFiles = Math.floor(openFilesMax * FILES_SHARE);
  return Math.min(Math.max(CONNECTIONS_MAX_DEFAULT, byMemory), byFiles);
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
          "close connections that are not used, or raise --connections-max (connectionsMax in the spec of a RaftCluster) and the limit of open files, which must be twice as high",
      });
      refusedCount = 0;
      nextLogAtMs = now + LOG_INTERVAL_MS;
    }
  });
}
