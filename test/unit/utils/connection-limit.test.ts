import { type Socket, connect, createServer } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import {
  limitConnections,
  planConnections,
  planOtherConnections,
  readOpenFilesMax,
} from "../../../src/utils/connection-limit.ts";
import { listen } from "../../../src/utils/listen.ts";
import { type Logger, SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    cleanup();
  }
});

describe("how many clients may be connected", () => {
  it.each([
    { openFilesMax: 256, configuredMax: null, client: 128, other: 16 },
    { openFilesMax: 1024, configuredMax: null, client: 512, other: 32 },
    { openFilesMax: 1024, configuredMax: 5000, client: 768, other: 32 },
    { openFilesMax: 1024, configuredMax: 10, client: 10, other: 10 },
    { openFilesMax: 65_536, configuredMax: null, client: 8000, other: 2000 },
    { openFilesMax: null, configuredMax: null, client: 8000, other: 2000 },
    { openFilesMax: Infinity, configuredMax: 50_000, client: 12_000, other: 50_000 },
    { openFilesMax: Infinity, configuredMax: 5000, client: 5000, other: 5000 },
    { openFilesMax: null, configuredMax: 5000, client: 5000, other: 5000 },
  ])("fits all ports into $openFilesMax files if $configuredMax are configured", (row) => {
    const byMemory = { connectionsMax: 8000, configuredConnectionsMax: 12_000 };

    expect([planConnections(row, byMemory), planOtherConnections(row)]).toEqual([
      row.client,
      row.other,
    ]);
  });

  it.skipIf(process.platform !== "linux")("knows how many files may be open (needs Linux)", () => {
    expect(readOpenFilesMax()).toBeGreaterThan(0);
  });
});

describe("a port with as many connections as it may have", () => {
  it("says so in its log once a minute, and how many it refused", async () => {
    const clock = new ManualClock();
    const logged: unknown[] = [];
    const logger: Logger = {
      ...SILENT_LOGGER,
      warn: (text, fields) => void logged.push({ text, ...fields }),
    };
    const server = createServer();
    limitConnections(server, { port: "client", connectionsMax: 1 }, { clock, logger });
    const { port } = await listen(server, {
      purpose: "this test",
      address: { host: "127.0.0.1", port: 0 },
    });
    cleanups.push(() => server.close());
    const open = (): Socket => {
      const socket = connect(port, "127.0.0.1");
      socket.on("error", () => undefined);
      cleanups.push(() => socket.destroy());
      return socket;
    };
    const refused = async (): Promise<void> => {
      const socket = open();
      await new Promise((resolve) => socket.once("close", resolve));
    };
    const first = open();
    await new Promise((resolve) => first.once("connect", resolve));

    await refused();
    await refused();
    await refused();
    expect(logged).toMatchObject([
      {
        text: "connections refused: as many are open as the port may have",
        port: "client",
        connectionsMax: 1,
        refusedCount: 1,
      },
    ]);
    clock.advance(60_000);
    await refused();

    expect(logged).toHaveLength(2);
    expect(logged[1]).toMatchObject({ refusedCount: 3 });
  });
});
