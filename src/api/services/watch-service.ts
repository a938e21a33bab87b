import { etcdserverpb } from "../../gen/proto.js";
import type { RpcContext, RpcService } from "../../grpc/rpc.ts";
import { streamMethod } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import { WatchRights } from "../watch/watch-rights.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { ResponseHeaders } from "../response-header.ts";
import { resumable } from "./resumable-stream.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toEtcdStatus } from "../status.ts";
import { keySpaceOf } from "../tenants/key-space.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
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
  create: (environment) =>
    createWatchService({
      access: environment,
      clock: environment.clock,
      hubs: environment.watchHubs,
      meters: environment.meters,
    }),
};

/**
 * How often open watch streams check whether this member has stopped serving clients or no longer
 * has a copy of the cluster's data.
 */
const LOOK_INTERVAL_MS = 1000;

/**
 * Tracks the open watch streams, and ends them when this member stops serving clients or no longer
 * has a copy of the cluster's data. Otherwise they would wait for events that only other members
 * can deliver.
 */
class OpenStreams {
  readonly #dependencies: Pick<WatchServiceDependencies, "access" | "clock">;
  readonly #streams = new Set<WatchStream>();
  #timer: Disposable | null = null;

  constructor(dependencies: Pick<WatchServiceDependencies, "access" | "clock">) {
    this.#dependencies = dependencies;
  }

  async *run(stream: WatchStream): AsyncIterable<Uint8Array> {
    this.#streams.add(stream);
    this.#timer ??= this.#dependencies.clock.every(LOOK_INTERVAL_MS, () => this.#look());
    try {
      yield* stream.responses();
    } finally {
      this.#streams.delete(stream);
      if (this.#streams.size === 0) {
        this.#timer?.[Symbol.dispose]();
        this.#timer = null;
      }
    }
  }

  #look(): void {
    try {
      checkServedState(runningKv(this.#dependencies.access).node.appliedState());
    } catch (error) {
      for (const stream of this.#streams) {
        stream.fail(error);
      }
    }
  }
}

/** The service `etcdserverpb.Watch` on the key-value state machine. */
export function createWatchService(dependencies: WatchServiceDependencies): RpcService {
  const { access, clock, hubs, meters } = dependencies;
  const headers = new ResponseHeaders();
  const streams = new OpenStreams(dependencies);
  const watch = (
    requests: AsyncIterable<etcdserverpb.WatchRequest>,
    context: RpcContext,
  ): AsyncIterable<Uint8Array> => {
    const { node, machine } = runningKv(access);
    // Refuse watches until this member has received the cluster's data. Before that, its revision
    // is that of an empty store, so a watch that starts "now" would later report all existing keys
    // as new events.
    checkServedState(node.appliedState());
    const hub = hubs.of(machine);
    const header = (revision: number): etcdserverpb.ResponseHeader.$Shape =>
      headers.create(node, { revision, term: null });
    const rights = new WatchRights(context, machine);
    const user = { rights, space: keySpaceOf(context), meter: meters.of(context.caller) };
    return streams.run(new WatchStream({ hub, clock, requests, context, header, ...user }));
  };
  // Watch responses are already encoded, because each event is encoded once and shared by all
  // watches.
  const encoded = { encode: (bytes: Uint8Array) => ({ finish: () => bytes }) };
  return {
    name: "etcdserverpb.Watch",
    toStatus: toEtcdStatus,
    methods: [
      resumable(
        streamMethod(
          { name: "Watch", request: etcdserverpb.WatchRequest, response: encoded },
          watch,
        ),
      ),
    ],
  };
}
