import type { HoldPolicy } from "../../model/history-holds.ts";
import type { NodeId } from "../../raft/types.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Storage } from "../../storage/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { GrpcTransport } from "../../transport/grpc-transport.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { HistoryTimes } from "./history-times.ts";
import { ReaderWait } from "./reader-wait.ts";
import { type HoldPlace, SharedHolds } from "./shared-holds.ts";
import { SpaceCut } from "./space-cut.ts";

export interface NodeHolds {
  readonly shared: SharedHolds;
  readonly wait: ReaderWait;
  readonly cut: SpaceCut;
  readonly times: HistoryTimes;
}

/** Creates the parts of a member that keep its history longer or shorter than its limits say. */
export function createNodeHolds(
  place: HoldPlace & { readonly nodeId: NodeId },
  dependencies: {
    readonly machine: KvStateMachine;
    readonly storage: Pick<Storage, "space" | "memberBook">;
    readonly transport: Pick<GrpcTransport, "reachedAddressOf" | "volumeReports">;
    readonly holdPolicy: () => HoldPolicy;
    readonly authorization: () => string;
    readonly security: () => OutgoingSecurity;
    readonly clock: Clock;
    readonly logger: Logger;
  },
): NodeHolds {
  const { machine, storage, transport, holdPolicy: policy, clock, logger } = dependencies;
  const peers = (): readonly NodeId[] =>
    storage.memberBook().members.flatMap(({ nodeId }) => (nodeId === place.nodeId ? [] : [nodeId]));
  const shared = new SharedHolds(place, {
    policy,
    clock,
    logger,
    wallMs: Date.now,
    peers,
    ask: async (toNodeId, holds, signal) => {
      // The gRPC client is loaded lazily, so that it does not delay a node's start.
      const { exchangeHolds } = await import("../../api/holds/remote-holds.ts");
      const address = transport.reachedAddressOf(toNodeId);
      return address === null
        ? null
        : await exchangeHolds({ clusterId: place.clusterId, toNodeId, address }, holds, {
            authorization: dependencies.authorization(),
            security: dependencies.security(),
            signal,
          });
    },
  });
  const wait = new ReaderWait({
    holds: shared,
    policy,
    machine,
    logger,
    volume: () => storage.space?.(),
    otherVolumes: () =>
      transport
        .volumeReports()
        .flatMap(({ volumes }) => volumes)
        .filter(({ nodeId }) => peers().includes(nodeId)),
  });
  const ofTimes = { clock, logger, wallMs: Date.now };
  const recent = new HistoryTimes(place, ofTimes, "recent");
  const cut = new SpaceCut({ machine, volumes: wait, times: recent, clock, logger });
  return { shared, wait, cut, times: new HistoryTimes(place, ofTimes) };
}
