import { describe, expect, it } from "vitest";
import { Http2Dialer } from "../../../src/transport/http2-dialer.ts";
import type { PeerDialer } from "../../../src/transport/peer-dialer.ts";
import {
  heartbeat,
  RecordingReceiver,
  snapshotMessage,
  TestChunks,
} from "../../compliance/transport.ts";
import { eventually } from "../../support/eventually.ts";
import { createGrpcPeer, type GrpcPeer, TEST_TOKEN } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";

/** No name leads anywhere, as with records of pods that are gone. */
function withoutNames(asked: string[]): PeerDialer {
  const dialer = new Http2Dialer({ authorization: () => TEST_TOKEN });
  return {
    open: (target, listener) => {
      asked.push(target.address);
      const address = target.address.startsWith("127.0.0.1:") ? target.address : "nowhere";
      return dialer.open({ ...target, address }, listener);
    },
  };
}

describe("members whose names lead to where they were before", () => {
  it("reach each other, for messages and snapshots, once they are told the places", async () => {
    const asked: string[] = [];
    const [first, second] = (await Promise.all(
      [1, 2].map((nodeId) =>
        createGrpcPeer({
          nodeId,
          address: `demo-${nodeId}.demo-peers.a.svc:2380`,
          dependencies: { dialer: withoutNames(asked) },
        }),
      ),
    )) as [GrpcPeer, GrpcPeer];
    const receivers = [new RecordingReceiver(), new RecordingReceiver()] as const;
    await first.transport.start(receivers[0]);
    await second.transport.start(receivers[1]);
    first.transport.setPeers([first.peer, second.peer]);
    second.transport.setPeers([first.peer, second.peer]);
    await poll(
      "the second's address is looked up again",
      () => asked.filter((address) => address === second.peer.address).length > 1,
    );
    expect(receivers.flatMap(({ discoveries }) => discoveries)).toEqual([]);

    const places = [first, second].map(({ peer, port }) => ({
      address: peer.address,
      foundAt: `127.0.0.1:${port}`,
    }));
    first.transport.setPeerPlaces(places);
    second.transport.setPeerPlaces(places);
    await poll("both have received a heartbeat", () => {
      first.transport.send(heartbeat(1, 2, 1));
      second.transport.send(heartbeat(2, 1, 1));
      return receivers.every(({ received }) => received.length > 0);
    });

    const chunks = new TestChunks([Uint8Array.of(1, 2)]);
    first.transport.sendSnapshot({ message: snapshotMessage(), chunks });
    await eventually(() => expect(receivers[0].snapshots.length).toBeGreaterThan(0));
    expect(receivers[0].snapshots).toEqual([[2, "finished"]]);
    await first.close();
    await second.close();
  });
});
