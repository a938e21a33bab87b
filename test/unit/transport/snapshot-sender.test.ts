import { createHash } from "node:crypto";
import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import type { PeerDialer } from "../../../src/transport/peer-dialer.ts";
import { SnapshotSender } from "../../../src/transport/snapshot-sender.ts";
import {
  decodeSnapshotPart,
  encodeReceived,
  encodeSnapshotAccepted,
} from "../../../src/transport/stream-codec.ts";
import { TransportMetrics } from "../../../src/transport/transport-metrics.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { chunksOf, snapshotMessage, TestChunks } from "../../compliance/transport.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const PEER = { nodeId: 2, address: "127.0.0.1:1", storeId: "store-2" };

/** Sends two chunks to a peer that gives this first response, and returns the requests. */
async function sendTo(accepted: Uint8Array): Promise<readonly Uint8Array[]> {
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
    { transfersMax: 1, silenceMaxMs: WAIT_MAX_MS },
    {
      dialer,
      clock: new SystemClock(),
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
  expect(await sender.send(transfer, PEER)).toBe("finished");
  return requests;
}

describe("SnapshotSender", () => {
  const sha256 = createHash("sha256")
    .update(Buffer.concat(chunksOf(2)))
    .digest("hex");

  it.each([
    ["sends a SHA-256 to an older release, which requires it", encodeReceived(0), sha256],
    ["omits the SHA-256 if the receiver allows that", encodeSnapshotAccepted(), ""],
  ])("%s", async (_, accepted, expected) => {
    const parts = (await sendTo(accepted)).slice(1).map(decodeSnapshotPart);

    const end = parts.find((part) => part.kind === "end");
    expect(parts[0]).toMatchObject({ kind: "message", isHashed: expected !== "" });
    expect(Buffer.from(end?.sha256 ?? [0]).toString("hex")).toBe(expected);
  });
});
