import { describe, expect, it, onTestFinished } from "vitest";
import { RecordingReceiver } from "../../compliance/transport.ts";
import { createGrpcPeer, type GrpcPeer } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";

class WatchingReceiver extends RecordingReceiver {
  /** For each stream that a peer has opened, whether the peer had kept running. */
  readonly sameRuns: boolean[] = [];
  readonly gonePeers: number[] = [];

  gone(nodeId: number): void {
    this.gonePeers.push(nodeId);
  }

  connected(_nodeId: number, { isSameRun }: { readonly isSameRun: boolean }): void {
    this.sameRuns.push(isSameRun);
  }
}

describe("a peer whose connections end", () => {
  it("is gone only if both directions fail, and shows whether it has restarted", async () => {
    const watcher = await createGrpcPeer({ nodeId: 1, transport: { electionTimeoutMs: 600_000 } });
    onTestFinished(() => watcher.close());
    const startPeer = async (): Promise<GrpcPeer> => {
      const transport = { electionTimeoutMs: 600_000 };
      const started = await createGrpcPeer({ nodeId: 2, transport });
      onTestFinished(() => started.close());
      await started.transport.start(new RecordingReceiver());
      started.transport.setPeers([watcher.peer]);
      return started;
    };
    const receiver = new WatchingReceiver();
    await watcher.transport.start(receiver);
    const peer = await startPeer();
    await poll("the peer has connected", () => receiver.sameRuns.length === 1);
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port: peer.port }));
    onTestFinished(() => proxy.close());

    proxy.cut();
    watcher.transport.setPeers([{ ...peer.peer, address: proxy.address }]);
    await poll("a connection has failed", () => receiver.unreachableIds.length > 0);
    expect(receiver.gonePeers).toEqual([]);

    peer.transport.redial(1);
    await poll("the peer has connected again", () => receiver.sameRuns.length === 2);
    receiver.gonePeers.length = 0;
    await peer.close();
    await poll("the peer is gone", () => receiver.gonePeers.includes(2));
    await startPeer();
    await poll("the restarted peer has connected", () => receiver.sameRuns.length === 3);

    expect(receiver.sameRuns).toEqual([false, true, false]);
  });
});
