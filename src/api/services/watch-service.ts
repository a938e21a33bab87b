import { WATCH } from "../../gen/methods.ts";
import type { etcdserverpb } from "../../gen/proto.js";
import type { RpcContext, RpcService, WriteResponse } from "../../grpc/rpc.ts";
import { writingMethod } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import { WatchRights } from "../watch/watch-rights.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { PolledStreams } from "../polled-streams.ts";
import { ResponseHeaders } from "../response-header.ts";
import { resumable } from "../resumable-stream.ts";
import type { ServedNode } from "../served-node.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toEtcdStatus } from "../status.ts";
import { translationOf } from "../tenants/key-translation.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import { WatchEncoder } from "../watch/watch-encoder.ts";
import type { WatchHubs } from "../watch/watch-hubs.ts";
import { WatchStream } from "../watch/watch-stream.ts";

export interface WatchServiceDependencies {
  readonly access: NodeAccess;
  readonly clock: Clock;
  readonly hubs: Pick<WatchHubs, "of">;
  readonly meters: Pick<UserMeters, "of">;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: createWatchService,
};

/**
 * How often open watch streams check whether this member has stopped serving clients or no longer
 * has a copy of the cluster's data. They then end, because they would wait for events that only
 * other members can deliver.
 */
const LOOK_INTERVAL_MS = 1000;

/** The service `etcdserverpb.Watch` on the key-value state machine. */
export function createWatchService(dependencies: WatchServiceDependencies): RpcService {
  const { access, hubs, meters } = dependencies;
  const headers = new ResponseHeaders();
  const streams = new PolledStreams<WatchStream>(LOOK_INTERVAL_MS, dependencies.clock, () =>
    checkServedState(runningKv(access).node.appliedState()),
  );
  let shared: { readonly node: ServedNode; readonly encoder: WatchEncoder } | null = null;
  const encoderOf = (node: ServedNode): WatchEncoder => {
    if (shared?.node !== node) {
      const encoder = new WatchEncoder((revision) =>
        headers.create(node, { revision, term: null }),
      );
      shared = { node, encoder };
    }
    return shared.encoder;
  };
  const watch = (
    requests: AsyncIterable<etcdserverpb.WatchRequest>,
    context: RpcContext,
    write: WriteResponse,
  ): Promise<void> => {
    const { node, machine } = runningKv(access);
    // Refuse watches until this member has received the cluster's data. Before that, its revision
    // is that of an empty store, so a watch that starts "now" would later report all existing keys
    // as new events.
    checkServedState(node.appliedState());
    const hub = hubs.of(machine);
    const rights = new WatchRights(context, machine);
    const user = { rights, translation: translationOf(context), meter: meters.of(context.caller) };
    const output = { encoder: encoderOf(node), write: user.meter?.chargeWrites(write) ?? write };
    const stream = new WatchStream({ hub, requests, context, ...output, ...user });
    streams.add(stream);
    return stream.run().finally(() => streams.delete(stream));
  };
  return {
    name: WATCH.name,
    toStatus: toEtcdStatus,
    methods: [resumable(writingMethod(WATCH.Watch, watch))],
  };
}
