import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { type Distance, TcpProxy } from "../../support/tcp-proxy.ts";

async function linkTo(serve: (socket: Socket) => void, distance: Distance) {
  const server = createServer((socket) => serve(socket.on("error", () => socket.destroy())));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const link = await TcpProxy.distant((server.address() as AddressInfo).port, distance);
  const client = connect(link.port, "127.0.0.1");
  client.on("error", () => client.destroy());
  onTestFinished(async () => {
    client.destroy();
    await link.close();
    server.close();
  });
  return { link, client };
}

describe("a distant link", () => {
  it("delivers all bytes before the end, and no faster than its bandwidth", async () => {
    const sent = Buffer.from(Array.from({ length: 50_000 }, (_, at) => at % 251));
    const startMs = performance.now();
    const { client } = await linkTo((socket) => socket.end(sent), {
      roundTripMs: 100,
      bytesPerSecond: 500_000,
    });
    expect(Buffer.concat(await client.toArray()).equals(sent)).toBe(true);
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(150);
  });

  it("holds any number of bytes for its delay", async () => {
    const { link } = await linkTo((socket) => socket.write(Buffer.alloc(16 * MIB)), {
      roundTripMs: 3_600_000,
    });
    await eventually(() => expect(link.bytes("backward")).toBe(16 * MIB));
  });

  it("stops reading from a sender that is faster than its bandwidth", async () => {
    const { link, client } = await linkTo((socket) => socket.write(Buffer.alloc(16 * MIB)), {
      roundTripMs: 100,
      bytesPerSecond: 1000,
    });
    await once(client, "data");
    expect(link.bytes("backward")).toBeLessThan(MIB);
  });
});
