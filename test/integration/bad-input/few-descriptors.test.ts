import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { type Socket, connect, createServer } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { limitConnections } from "../../../src/utils/connection-limit.ts";
import { listen } from "../../../src/utils/listen.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { OpenFilesWatch } from "../../../src/utils/open-files.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { newFolder, startCluster } from "../../support/test-members.ts";
import { CODE, failureOf, startProbed } from "./bad-input-node.ts";

/** The preface and the settings of an HTTP/2 client, and its acknowledgement of the server's. */
const GREETING = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0\0\0\0\x04\x01\0\0\0\0";

const withFiles = (count: number) => ({ wrapper: ["prlimit", `--nofile=${count}`] });

/** Opens connections that send `greeting` and then stay, even if the server ends its side. */
async function openIdle(address: string, count: number, greeting = ""): Promise<readonly Socket[]> {
  const sockets: Socket[] = [];
  onTestFinished(() => {
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  while (sockets.length < count) {
    const socket = connect({
      host: "127.0.0.1",
      port: Number(address.split(":")[1]),
      allowHalfOpen: true,
    });
    sockets.push(socket);
    await new Promise((resolve) => socket.on("error", resolve).on("connect", resolve).resume());
    socket.write(greeting);
  }
  return sockets;
}

describe.skipIf(process.platform !== "linux")(
  "a member with few file descriptors (needs Linux)",
  () => {
    it.each([
      { files: 1024, args: [] },
      { files: 256, args: ["--connections-max=5000"] },
    ])(
      "serves with $files files while idle connections flood every port",
      async ({ files, args }) => {
        const node = await startProbed(await newFolder(), {
          ...withFiles(files),
          args,
        });
        const { addresses, logLines } = node.process;
        expect((await node.put("small", "value")).code).toBe(CODE.ok);

        await openIdle(addresses.client, files + 50, GREETING);
        await openIdle(addresses.peer, files / 2, GREETING);
        await openIdle(addresses.admin, files / 2, GREETING);
        await openIdle(addresses.http, files / 2);

        // The first large value needs a new file, and the others need new connections.
        expect((await node.put("large", randomBytes(50_000))).code).toBe(CODE.ok);
        expect((await fetchPage(`http://${addresses.http}/livez`)).status).toBe(200);
        expect((await node.process.status()).ready).toBe(true);
        expect(logLines.join("\n")).toContain(`"openFilesMax":${files}`);
      },
    );

    it("lets a new peer in although idle connections flood its peer port", async () => {
      const cluster = await startCluster({ args: ["--connections-max=16"] });
      await openIdle(cluster.node(1).addresses.peer, 50, GREETING);

      await cluster.add(2);
      await cluster.put(2, "key", "value");

      expect(await cluster.get(1, "key")).toBe("value");
    });

    it("exits with code 71 and names the descriptors if they run out all the same", async () => {
      const folder = await newFolder();
      const node = await startProbed(folder);
      expect((await node.put("small", "value")).code).toBe(CODE.ok);
      const { pid } = node.process;
      expect((await readdir(`/proc/${pid}/fd`)).length).toBeGreaterThan(10);

      node.process.expectExit();
      expect(spawnSync("prlimit", [`--pid=${pid}`, "--nofile=10"]).status).toBe(0);
      await node.put("large", randomBytes(50_000));

      const { code, sentence } = await failureOf(node.process);
      expect(sentence).toContain("the process has run out of file descriptors");
      expect(code).toBe(71);
      expect(await (await startProbed(folder)).get("small")).toBe("value");
    });

    it("takes descriptors back from clients as its database grows", async () => {
      const clock = new ManualClock();
      const accepted: Socket[] = [];
      const openCount = (): number => accepted.filter(({ destroyed }) => !destroyed).length;
      let filesCount = 10;
      const dependencies = { clock, logger: SILENT_LOGGER };
      using openFiles = new OpenFilesWatch(
        { openFilesMax: 128, otherConnectionsMax: 24 },
        { ...dependencies, countOpen: () => filesCount + openCount() },
      );
      const server = createServer((socket) => accepted.push(socket.on("error", () => undefined)));
      onTestFinished(() => void server.close());
      limitConnections(
        server,
        { port: "client", connectionsMax: 64 },
        { ...dependencies, openFiles },
      );
      const { port } = await listen(server, {
        purpose: "test",
        address: { host: "127.0.0.1", port: 0 },
      });
      await openIdle(`127.0.0.1:${port}`, 64);
      await eventually(() => expect(openCount()).toBe(64));
      const afterGrowthTo = (count: number): readonly number[] => {
        filesCount = count;
        clock.advance(1000);
        return [server.maxConnections, openCount()];
      };

      expect(afterGrowthTo(30)).toEqual([58, 64]);
      expect(afterGrowthTo(50)).toEqual([38, 38]);
      expect(accepted[0]?.destroyed).toBe(false);
      expect(afterGrowthTo(100)).toEqual([8, 8]);
      expect(afterGrowthTo(10)).toEqual([64, 8]);
    });
  },
);
