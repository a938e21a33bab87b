import { createSocket } from "node:dgram";
import dns from "node:dns/promises";
import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { CLIENT } from "../../../src/gen/methods.ts";
import { callUnary, openChannel } from "../../../src/grpc/unary-client.ts";
import { freePort } from "../../support/free-port.ts";
import { HANGS_AFTER_MS } from "../../support/patience.ts";

it("a name is only looked up as an address", async () => {
  const server = createSocket("udp4");
  const queries: Buffer[] = [];
  server.on("message", (query) => queries.push(query));
  server.bind(0, "127.0.0.1");
  await once(server, "listening");
  const before = dns.getServers();
  dns.setServers([`127.0.0.1:${server.address().port}`]);
  const channel = openChannel(`localhost:${await freePort()}`, { isShared: false });
  onTestFinished(() => {
    channel.close();
    dns.setServers(before);
    server.close();
  });

  const call = callUnary(channel, {
    method: CLIENT.Query,
    request: {},
    deadline: Date.now() + HANGS_AFTER_MS,
    signal: new AbortController().signal,
  });

  await expect(call).rejects.toThrow("ECONNREFUSED");
  // The address of localhost is known without a DNS server.
  expect(queries).toEqual([]);
});
