import { promisify } from "node:util";
import { type handleUnaryCall, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { expect, it, onTestFinished } from "vitest";
import { MemberChannels } from "../../../src/api/member-channel.ts";
import { VOLUMES } from "../../../src/gen/methods.ts";
import type { OutgoingSecurity } from "../../../src/tls/secure-socket.ts";
import { HANGS_AFTER_MS } from "../../support/patience.ts";

const CALL = { method: VOLUMES.Describe, request: {}, timeoutMs: HANGS_AFTER_MS };

/** Starts a peer that records the connection and the token of each call. */
async function startPeer() {
  const peer = { connections: new Set<string>(), tokens: new Set<unknown>(), isFailing: false };
  const answer: handleUnaryCall<Buffer, Buffer> = (call, done) => {
    peer.connections.add(call.getPeer());
    peer.tokens.add(call.metadata.get("authorization")[0]);
    done(peer.isFailing ? { code: status.UNAVAILABLE } : null, Buffer.alloc(0));
  };
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  server.register(CALL.method.path, answer, same, same, "unary");
  const bind = promisify(server.bindAsync.bind(server));
  const port = await bind("127.0.0.1:0", ServerCredentials.createInsecure());
  onTestFinished(() => server.forceShutdown());
  const now: { security: OutgoingSecurity } = { security: { kind: "plaintext" } };
  const channels = new MemberChannels({
    addressOf: (nodeId) => (nodeId === 2 ? `127.0.0.1:${port}` : null),
    authorization: () => "Bearer secret",
    security: () => now.security,
  });
  onTestFinished(() => channels[Symbol.dispose]());
  return { peer, now, channels };
}

it("keeps one connection to a member, and opens a new one after a failure", async () => {
  const { peer, channels } = await startPeer();
  await channels.call(2, CALL);
  peer.isFailing = true;
  await expect(channels.call(2, CALL)).rejects.toMatchObject({ code: status.UNAVAILABLE });
  expect(peer.connections.size).toBe(1);

  peer.isFailing = false;
  await channels.call(2, CALL);

  expect(peer.connections.size).toBe(2);
  expect([...peer.tokens]).toEqual(["Bearer secret"]);
});

it("does not use a plaintext connection any longer once members must use TLS", async () => {
  const { now, channels } = await startPeer();
  await channels.call(2, CALL);

  now.security = { kind: "impossible", reason: "there is no certificate" };

  await expect(channels.call(2, CALL)).rejects.toThrow("there is no certificate");
});

it("refuses a call to a member whose address is unknown", async () => {
  const { channels } = await startPeer();

  await expect(channels.call(3, CALL)).rejects.toThrow("the address of node 3 is not known yet");
});
