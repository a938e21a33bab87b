import { type Socket, connect, createServer } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import {
  limitConnections,
  planConnections,
  planOtherConnections,
  planTlsConnections,
  readOpenFilesMax,
} from "../../../src/utils/connection-limit.ts";
import { listen } from "../../../src/utils/listen.ts";
import { type Logger, SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    cleanup();
  }
});

describe("how many clients may be connected", () => {
  it.each([
    ["the smallest node", 192, 1_000_000, 2000],
    ["a node of 1 GiB", 1024, 1_000_000, 8738],
    ["a node that may open few files", 16_384, 20_000, 10_000],
    ["a node that may open very few files", 16_384, 1024, 512],
    ["a node whose files are not known", 16_384, null, 2000],
  ])("follows from the memory of %s", (_name, limitMib, openFilesMax, expected) => {
    const memoryLimitBytes = limitMib * MIB;

    expect(planConnections({ memoryLimitBytes, openFilesMax })).toBe(expected);
  });

  it.each([
    { openFilesMax: 256, configuredMax: null, client: 128, other: 16 },
    { openFilesMax: 1024, configuredMax: null, client: 512, other: 32 },
    { openFilesMax: 1024, configuredMax: 5000, client: 768, other: 32 },
    { openFilesMax: 1024, configuredMax: 10, client: 10, other: 10 },
    { openFilesMax: 65_536, configuredMax: null, client: 8738, other: 2000 },
    { openFilesMax: Infinity, configuredMax: 5000, client: 5000, other: 5000 },
    { openFilesMax: null, configuredMax: 5000, client: 5000, other: 5000 },
  ])("fits all ports into $openFilesMax files if $configuredMax are configured", (row) => {
    const facts = { ...row, memoryLimitBytes: 1024 * MIB };

    expect([planConnections(facts), planOtherConnections(facts)]).toEqual([row.client, row.other]);
  });

  it.each([
    [192, 2000],
    [1024, 5679],
  ])("is lower for TLS, but not below the default: with %i MiB, %i", (limitMib, expected) => {
    expect(planTlsConnections({ memoryLimitBytes: limitMib * MIB })).toBe(expected);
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
