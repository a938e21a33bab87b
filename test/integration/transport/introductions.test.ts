import { describe, expect, it } from "vitest";
import { RecordingReceiver } from "../../compliance/transport.ts";
import { createGrpcPeer } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";

describe("what members tell of themselves for clients", () => {
  it("is known to the others for as long as they are members, from those who tell it", async () => {
    const introduction = { name: "demo-1", clientAddress: ":2379" };
    const peers = await Promise.all([
      createGrpcPeer({ nodeId: 1 }),
      createGrpcPeer({ nodeId: 2, dependencies: { introduction: () => introduction } }),
    ]);
    const [first, second] = peers;
    const receivers = peers.map(() => new RecordingReceiver());
    for (const [at, { transport }] of peers.entries()) {
      await transport.start(receivers[at]!);
      transport.setPeers(peers.map(({ peer }) => peer));
    }
    await poll("both have discovered a peer", () =>
      receivers.every(({ discoveries }) => discoveries.length > 0),
    );

    // A member that serves no clients sends no introduction.
    expect([...second.transport.introductions()]).toEqual([[2, introduction]]);
    expect([...first.transport.introductions()]).toEqual([[2, introduction]]);
    await second.close();
    expect([...first.transport.introductions()]).toEqual([[2, introduction]]);
    await first.close();
  });
});
