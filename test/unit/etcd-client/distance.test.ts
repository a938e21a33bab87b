import { describe, expect, it, onTestFinished } from "vitest";
import { KvClient, type KvClientOptions } from "../../../src/etcd-client/kv-client.ts";
import type { PinnedConnection } from "../../../src/etcd-client/pinned-connection.ts";
import { MAINTENANCE } from "../../../src/gen/methods.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { serveSnapshotCalls } from "../../support/fake-kv-server.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { type Distance, TcpProxy } from "../../support/tcp-proxy.ts";

async function connect(
  endpoint: string,
  distance: Distance,
  options: Partial<KvClientOptions> = {},
): Promise<{ readonly link: TcpProxy; readonly member: PinnedConnection }> {
  const link = await TcpProxy.distant(Number(endpoint.split(":")[1]), distance);
  const stop = new AbortController();
  const member = await new KvClient({
    endpoints: [link.address],
    timeoutMs: WAIT_MAX_MS,
    signal: stop.signal,
    ...options,
  }).open();
  onTestFinished(async () => {
    stop.abort();
    member[Symbol.dispose]();
    await link.close();
  });
  return { link, member };
}

describe("a client far from its member", () => {
  it("lets the member send megabytes before the first acknowledgement", async () => {
    const endpoint = await serveSnapshotCalls((call) => {
      link.pause("forward");
      for (let count = 0; count < 6; count++) {
        call.write({ blob: Buffer.alloc(MIB) });
      }
    });
    const { link, member } = await connect(endpoint, { roundTripMs: 20 });
    await member.stream(MAINTENANCE.Snapshot, {}).next();
    await eventually(() => expect(link.bytes("backward")).toBeGreaterThan(4 * MIB));
    expect(link.bytes("backward")).toBeLessThan(4.1 * MIB);
  });
});
