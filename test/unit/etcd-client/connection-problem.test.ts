import { once } from "node:events";
import { createSecureServer, createServer } from "node:http2";
import type { AddressInfo, Server } from "node:net";
import { createServer as createTcpServer } from "node:net";
import { createSecureContext } from "node:tls";
import { describe, expect, it } from "vitest";
import { connectionText } from "../../../src/cli/raftctl/connect/failure-texts.ts";
import { connectionProblem } from "../../../src/etcd-client/connection-problem.ts";
import type { ChannelSecurity } from "../../../src/grpc/unary-client.ts";
import { TestCa } from "../../support/test-certificates.ts";

const own = await TestCa.create("own");
const other = await TestCa.create("other");
const pair = await own.issue();

async function listening(server: Server): Promise<string> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function trusting(authority: TestCa, hosts?: readonly string[]): ChannelSecurity {
  const secureContext = createSecureContext({ ca: authority.certificate });
  return hosts === undefined ? { secureContext } : { secureContext, hosts };
}

/** A server as etcd's or ours: HTTP/2, and with TLS perhaps only for known clients. */
function secureServer(asksForCertificate: boolean): Server {
  const { certificate: cert, key } = pair;
  const ca = own.certificate;
  return createSecureServer({ cert, key, ca, requestCert: asksForCertificate });
}

describe("why a connection fails", () => {
  it.each<[string, () => Server, ChannelSecurity | null, RegExp | null]>([
    ["nothing", () => createServer(), null, null],
    ["nothing", () => secureServer(false), trusting(own), null],
    ["another authority", () => secureServer(false), trusting(other), /not trusted: .*--cacert/],
    ["another name", () => secureServer(false), trusting(own, ["demo"]), /is for .*, not for demo/],
    ["no certificate", () => secureServer(true), trusting(own), /a client certificate: .*--cert/],
    ["TLS to a plaintext port", closing, trusting(own), /did not use TLS/],
    ["plaintext to a TLS port", closing, null, /required TLS: .*--cacert/],
  ])("%s", async (_what, create, security, reason) => {
    const server = create();
    const address = await listening(server);
    try {
      const problem = await connectionProblem(address, security);

      if (reason === null) {
        expect(problem).toBeNull();
      } else {
        expect(problem?.isReachable).toBe(true);
        expect(problem && connectionText(problem)).toMatch(reason);
      }
    } finally {
      server.close();
    }
  });

  it("is that nothing listens", async () => {
    const server = createServer();
    const address = await listening(server);
    server.close();
    await once(server, "close");

    expect(await connectionProblem(address)).toEqual({
      kind: "other",
      reason: "connection refused",
      isReachable: false,
    });
  });
});

/** As a member does with a connection that its policy refuses. */
function closing(): Server {
  return createTcpServer((socket) => socket.once("data", () => socket.destroy()));
}
