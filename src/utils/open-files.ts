import { readdirSync } from "node:fs";
import type { Server, Socket } from "node:net";
import type { Clock } from "./clock.ts";
import { lacksDescriptors } from "./exhaustion.ts";
import type { Logger } from "./logger.ts";

/**
 * Open files are only counted up to this limit. Counting takes time for every descriptor, and a
 * higher limit leaves the database thousands of them whatever the clients do.
 */
export const WATCHED_FILES_MAX = 8192;
/** The share of the limit that stays free for the database's next files and for calls to peers. */
const SPARE_SHARE = 1 / 8;
/** However many files the database has, a few clients can connect, for example to delete data. */
const CLIENTS_MIN = 8;
const COUNT_INTERVAL_MS = 1000;

export interface OpenFilesOptions {
  readonly openFilesMax: number;
  /** The limits of all ports but the client port, added up. */
  readonly otherConnectionsMax: number;
}

export interface OpenFilesDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly countOpen?: () => number;
}

/**
 * Gives clients only the file descriptors that the rest of a member does not need. No fixed share
 * would do, because RocksDB keeps all its files open, and their number grows with the data.
 */
export class OpenFilesWatch implements Disposable {
  readonly #options: OpenFilesOptions;
  readonly #dependencies: OpenFilesDependencies;
  /** The connections of the client port, oldest first. */
  readonly #clients = new Set<Socket>();
  readonly #others = new Set<Socket>();
  #clientPort: { readonly server: Server; readonly connectionsMax: number } | null = null;
  #counting: Disposable | null = null;

  constructor(options: OpenFilesOptions, dependencies: OpenFilesDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** Counts a port's connections. The limit of the port named "client" is adjusted from now on. */
  add(server: Server, options: { readonly port: string; readonly connectionsMax: number }): void {
    const isForClients = options.port === "client";
    const sockets = isForClients ? this.#clients : this.#others;
    server.on("connection", (socket) => {
      sockets.add(socket);
      socket.once("close", () => sockets.delete(socket));
    });
    if (isForClients) {
      this.#clientPort = { server, connectionsMax: options.connectionsMax };
      this.#counting ??= this.#dependencies.clock.every(COUNT_INTERVAL_MS, () => this.#adjust());
      this.#adjust();
    }
  }

  [Symbol.dispose](): void {
    this.#counting?.[Symbol.dispose]();
  }

  #adjust(): void {
    if (this.#clientPort === null) {
      return;
    }
    const { server, connectionsMax } = this.#clientPort;
    const { openFilesMax, otherConnectionsMax } = this.#options;
    const clients = [...this.#clients].filter(isOpen);
    const filesCount = this.#countOpen() - clients.length - [...this.#others].filter(isOpen).length;
    const spareCount = Math.floor(openFilesMax * SPARE_SHARE);
    const leftCount = openFilesMax - filesCount - otherConnectionsMax - spareCount;
    const allowedCount = Math.min(connectionsMax, Math.max(CLIENTS_MIN, leftCount));
    server.maxConnections = allowedCount;
    // Files come and go with every compaction, so connections are closed only once half of the
    // spare descriptors are gone.
    if (clients.length > Math.max(allowedCount, leftCount + spareCount / 2)) {
      for (const socket of clients.slice(allowedCount)) {
        socket.destroy();
      }
      this.#dependencies.logger.warn(
        "the newest client connections were closed, because the database needs their file descriptors",
        {
          closedCount: clients.length - allowedCount,
          filesCount,
          openFilesMax,
          advice: "raise the limit of open files (ulimit -n)",
        },
      );
    }
  }

  #countOpen(): number {
    try {
      return this.#dependencies.countOpen?.() ?? readdirSync("/proc/self/fd").length;
    } catch (error) {
      if (!lacksDescriptors(error)) {
        throw error;
      }
      return this.#options.openFilesMax;
    }
  }
}

/** A destroyed socket has given its descriptor back, although it reports that only later. */
function isOpen(socket: Socket): boolean {
  return !socket.destroyed;
}
