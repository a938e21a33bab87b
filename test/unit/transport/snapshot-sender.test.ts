import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import type { PeerDialer } from "../../../src/transport/peer-dialer.ts";
import { SnapshotSender } from "../../../src/transport/snapshot-sender.ts";
import { encodeSnapshotAccepted } from "../../../src/transport/stream-codec.ts";
import { TransportMetrics } from "../../../src/transport/transport-metrics.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { chunksOf, snapshotMessage, TestChunks } from "../../compliance/transport.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const PEER = { nodeId: 2, address: "127.0.0.1:1", storeId: "store-2" };
const SILENCE_MAX_MS = 1000;

interface Sending {
  readonly clock: ManualClock;
  readonly requests: readonly Uint8Array[];
  readonly outcome: Promise<"finished" | "failed">;
}

/** Starts to send two chunks to a peer that gives this first response. */
function sendTo(accepted: Uint8Array): Sending {
  const clock = new ManualClock();
  const requests: Uint8Array[] = [];
  const dialer: PeerDialer = {
    open: (_, listener) => {
      setImmediate(() => listener.answered(accepted));
      return {
        remoteHost: null,
        write: (pieces, written) => {
          requests.push(Buffer.concat(pieces));
          setImmediate(written);
        },
        end: () => setImmediate(() => listener.ended(null)),
        cancel: () => undefined,
      };
    },
  };
  const metrics = new TransportMetrics({ registry: new Registry() });
  const sender = new SnapshotSender(
    { transfersMax: 1, silenceMaxMs: SILENCE_MAX_MS },
    {
      dialer,
      clock,
      logger: SILENT_LOGGER,
      metrics: (nodeId) => metrics.ofPeer(nodeId),
      createHello: () => ({
        clusterId: "cluster-1",
        from: { nodeId: 1, address: "", storeId: "store-1" },
        toNodeId: PEER.nodeId,
        toStoreId: PEER.storeId,
        versions: { min: 1, max: 1 },
        epoch: 1,
      }),
      sawEpoch: () => undefined,
    },
  );
  const transfer = { message: snapshotMessage(), chunks: new TestChunks(chunksOf(2)) };
  return { clock, requests, outcome: sender.send(transfer, PEER) };
}

describe("SnapshotSender", () => {
  it("sends the fields without which release 0.7.0 would use a hash", async () => {
    const accepted = encodeSnapshotAccepted();
    const { requests, outcome } = sendTo(accepted);

    expect(await outcome).toBe("finished");
    expect(raft.v1.SendSnapshotResponse.decode(accepted).hashIsOptional).toBe(true);
    expect(raft.v1.SendSnapshotRequest.decode(requests[1]!).omitsHash).toBe(true);
  });

  it("gives up on a peer that stays silent", async () => {
    const { clock, outcome } = sendTo(encodeSnapshotAccepted());

    clock.advance(SILENCE_MAX_MS);

    expect(await outcome).toBe("failed");
  });

  it("does not count a pause of its own process as the peer's silence", async () => {
    const { clock, outcome } = sendTo(encodeSnapshotAccepted());

    clock.stall(10 * SILENCE_MAX_MS);
    clock.advance(SILENCE_MAX_MS / 2);

    expect(await outcome).toBe("finished");
  });
});
