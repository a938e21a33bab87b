import type { FairBudget } from "../../fairness/fair-budget.ts";
import { ELECTION } from "../../gen/methods.ts";
import { v3electionpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import {
  checkSignedInteger,
  longUnaryMethod,
  onlyRequest,
  type RpcContext,
  type RpcService,
  streamMethod,
  unaryMethod,
} from "../../grpc/rpc.ts";
import { UntilStopped } from "../../grpc/until-stopped.ts";
import { handOver } from "../../utils/relay.ts";
import { ResponseRoom, SmallResponses, type StreamMemory } from "../limits/response-room.ts";
import { toClientStatus } from "../lock/client-status.ts";
import {
  LeaseQueue,
  type QueueEntry,
  type QueueOptions,
  storedRequest,
} from "../lock/lease-queue.ts";
import { ObservedValues } from "../lock/observed-values.ts";
import type { QueueDependencies } from "../lock/queue-reader.ts";
import { toKeyValue } from "../kv/range-response.ts";
import { resumable } from "../resumable-stream.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { translationOf } from "../tenants/key-translation.ts";

type LeaderResponse = v3electionpb.LeaderResponse.$Shape;

export interface ElectionDependencies extends QueueDependencies {
  readonly rangeBudget: FairBudget;
}

/** These error texts come from etcd's client library, on which etcd's Election service is built. */
const NO_LEADER = "election: no leader";
const NOT_LEADER = "election: not leader";
const MISSING_LEADER = '"leader" field must be provided';
/**
 * The error for a candidate whose key is deleted while it waits. etcd instead reports that such a
 * candidate was elected.
 */
const EXPIRED = "election: session is expired";

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: (environment) => createElectionService(environment, environment),
};

/**
 * Creates `v3electionpb.Election`, which offers the leader elections of etcd's Go client library to
 * clients in any language.
 */
export function createElectionService(
  options: QueueOptions,
  dependencies: ElectionDependencies,
): RpcService {
  const elections = new ElectionService(new LeaseQueue(options, dependencies), dependencies);
  return {
    name: ELECTION.name,
    toStatus: toClientStatus,
    methods: [
      longUnaryMethod(ELECTION.Campaign, (request, context) =>
        elections.campaign(request, context),
      ),
      unaryMethod(ELECTION.Proclaim, (request, context) => elections.proclaim(request, context)),
      unaryMethod(ELECTION.Leader, (request, context) => elections.leader(request, context)),
      resumable(
        streamMethod(ELECTION.Observe, (requests, context) => elections.observe(requests, context)),
      ),
      unaryMethod(ELECTION.Resign, (request, context) => elections.resign(request, context)),
    ],
  };
}

class ElectionService {
  readonly #queue: LeaseQueue;
  readonly #memory: StreamMemory;

  constructor(queue: LeaseQueue, { rangeBudget: budget, clock }: ElectionDependencies) {
    this.#memory = { budget, small: new SmallResponses(budget), clock };
    this.#queue = queue;
  }

  async campaign(
    { name, lease, value }: v3electionpb.CampaignRequest,
    context: RpcContext,
  ): Promise<v3electionpb.CampaignResponse.$Shape> {
    const entry = await this.#queue.acquire(
      { ...storedRequest({ name, lease }, context), value },
      { call: context, gone: EXPIRED },
    );
    const { key, revision: rev, header } = entry;
    const stored = { name, key, rev, lease: entry.lease };
    return { header, leader: translationOf(context).shownMessage(stored) };
  }

  async proclaim(
    { leader, value }: v3electionpb.ProclaimRequest,
    context: RpcContext,
  ): Promise<v3electionpb.ProclaimResponse.$Shape> {
    const entry = toQueueEntry(leader, context);
    // The creation revision 0 would match a key that does not exist, and create it.
    if (entry.revision > 0) {
      const header = await this.#queue.withLease(entry.lease, context, (lease) =>
        this.#queue.replace({ ...entry, lease }, { value, call: context }),
      );
      if (header !== null) {
        return { header };
      }
    }
    throw new RpcError(RPC_CODE.UNKNOWN, NOT_LEADER);
  }

  async leader(
    request: v3electionpb.LeaderRequest,
    context: RpcContext,
  ): Promise<v3electionpb.LeaderResponse.$Shape> {
    const { name } = storedRequest(request, context);
    using reader = await this.#queue.openReader(name, context);
    const { record, revision } = await reader.first();
    if (record === null) {
      throw new RpcError(RPC_CODE.UNKNOWN, NO_LEADER);
    }
    const header = this.#queue.headerAt(revision);
    return { header, kv: toKeyValue(translationOf(context).shownRecord(record)) };
  }

  /**
   * Streams the values that the election's leader proclaims, and then those of whoever leads next.
   * As in etcd, a client that falls behind misses the leaders that have already resigned.
   */
  observe(
    requests: AsyncIterable<v3electionpb.LeaderRequest>,
    context: RpcContext,
  ): AsyncIterable<LeaderResponse> {
    return handOver(this.#observe(requests, context));
  }

  async *#observe(
    requests: AsyncIterable<v3electionpb.LeaderRequest>,
    context: RpcContext,
  ): AsyncIterable<LeaderResponse[]> {
    const { name } = storedRequest(await onlyRequest(ELECTION.Observe.name, requests), context);
    using untilStopped = new UntilStopped(context);
    const { signal } = untilStopped;
    const { deadlineMs, caller, party, peer } = context;
    using reader = await this.#queue.openReader(name, { deadlineMs, signal, caller, party, peer });
    const values = new ObservedValues({ name, signal, party }, { queue: this.#queue, reader });
    // Only this function sees a value, so that a stream that is idle or waits keeps none.
    const nextParcel = async (room: ResponseRoom): Promise<LeaderResponse[] | null> => {
      const kv = await values.peek().catch(throwResumable);
      if (kv === null) {
        return [];
      }
      if (!room.hold(kv.key.byteLength + kv.value.byteLength)) {
        return null;
      }
      const header = this.#queue.headerAt(values.take(kv));
      return [{ header, kv: translationOf(context).shownMessage(kv) }];
    };
    for (;;) {
      using room = new ResponseRoom(context, this.#memory);
      let parcel = await nextParcel(room);
      for (; parcel === null; parcel = await nextParcel(room)) {
        await room.wait({ signal, deadlineMs });
      }
      if (parcel.length > 0) {
        yield parcel;
      }
    }
  }

  async resign(
    { leader }: v3electionpb.ResignRequest,
    context: RpcContext,
  ): Promise<v3electionpb.ResignResponse.$Shape> {
    return { header: await this.#queue.leave(toQueueEntry(leader, context), context) };
  }
}

/** Lets the client of a stream try another member if this one has no memory for it. */
function throwResumable(error: unknown): never {
  throw error instanceof RpcError && error.code === RPC_CODE.RESOURCE_EXHAUSTED
    ? new RpcError(RPC_CODE.UNAVAILABLE, error.message, { trailers: error.trailers })
    : error;
}

/** @throws RpcError if the request names no leader. */
function toQueueEntry(
  leader: v3electionpb.LeaderKey.$Properties | null | undefined,
  context: RpcContext,
): QueueEntry {
  if (leader === null || leader === undefined) {
    throw new RpcError(RPC_CODE.UNKNOWN, MISSING_LEADER);
  }
  const { key, rev, lease } = new v3electionpb.LeaderKey(leader);
  const translation = translationOf(context);
  return {
    key: translation.storedKey(key),
    revision: checkSignedInteger(rev, "leader.rev"),
    lease: translation.lease(lease),
  };
}
