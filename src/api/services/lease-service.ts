import { LEASE } from "../../gen/methods.ts";
import { etcdserverpb } from "../../gen/proto.js";
import { type RpcContext, type RpcService, streamMethod, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { isLossMark, LOSS_MARK } from "../../model/after-loss.ts";
import { LEASE_NOT_FOUND } from "../../state-machine/kv/commands/etcd-errors.ts";
import type { KvCommand, LeaseId } from "../../state-machine/kv/commands/operations.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import { checkCaller, checkLeases, checkWrite } from "../auth/key-rights.ts";
import { rowsOfRevocation } from "../kv/expected-rows.ts";
import { checkNotLossMark, grantLease } from "../lease/grant-lease.ts";
import { isLeaseKnown } from "../lease/known-lease.ts";
import { ClientLimit } from "../limits/client-limit.ts";
import type { FairBudget } from "../../fairness/fair-budget.ts";
import { ResponseRoom } from "../limits/response-room.ts";
import { stepDeadline } from "../limits/step-limit.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { rejectionError, toEtcdStatus } from "../status.ts";
import { translationOf } from "../tenants/key-translation.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import { ProposalStream } from "./proposal-stream.ts";
import { resumable } from "../resumable-stream.ts";
import { checkOpen } from "../keyspaces/closed-calls.ts";

/** The memory that one lease takes in a LeaseLeases response, including temporary objects. */
const LISTED_LEASE_BYTES = 200;
const LISTED_AT_ONCE = 1000;

export interface LeaseServiceOptions {
  readonly requestTimeoutMs: number;
  readonly streamProposalsMax: number;
  /** The memory that the keys attached to one lease may take in a LeaseTimeToLive response. */
  readonly rangeReadBytesMax: number;
}

export interface LeaseServiceDependencies {
  readonly access: NodeAccess;
  readonly clock: Clock;
  readonly rangeBudget: FairBudget;
  readonly meters: Pick<UserMeters, "of">;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: (environment) => createLeaseService(environment, environment),
};

/** The service `etcdserverpb.Lease` on the key-value state machine. */
export function createLeaseService(
  options: LeaseServiceOptions,
  dependencies: LeaseServiceDependencies,
): RpcService {
  const leases = new LeaseService(options, dependencies);
  const bytes = { encode: (answer: Uint8Array) => ({ finish: () => answer }) };
  return {
    name: LEASE.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(LEASE.LeaseGrant, (request, context) => leases.grant(request, context)),
      unaryMethod(LEASE.LeaseRevoke, (request, context) => leases.revoke(request, context)),
      resumable(
        streamMethod(LEASE.LeaseKeepAlive, (requests, context) =>
          leases.keepAlive(requests, context),
        ),
      ),
      unaryMethod({ ...LEASE.LeaseTimeToLive, response: bytes }, (request, context) =>
        leases.timeToLive(request, context),
      ),
      unaryMethod({ ...LEASE.LeaseLeases, response: bytes }, (_request, context) =>
        leases.list(context),
      ),
    ],
  };
}

type Header = etcdserverpb.ResponseHeader.$Shape;

class LeaseService {
  readonly #options: LeaseServiceOptions;
  readonly #dependencies: LeaseServiceDependencies;
  readonly #headers = new ResponseHeaders();

  constructor(options: LeaseServiceOptions, dependencies: LeaseServiceDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  async grant(
    request: etcdserverpb.LeaseGrantRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.LeaseGrantResponse.$Shape> {
    const { header, id, ttl } = await grantLease({ id: request.ID, ttl: request.TTL }, context, {
      ...runningKv(this.#dependencies.access),
      headers: this.#headers,
    });
    return { header, ID: id, TTL: ttl };
  }

  async revoke(
    { ID }: etcdserverpb.LeaseRevokeRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.LeaseRevokeResponse.$Shape> {
    const id = translationOf(context).lease(ID);
    checkNotLossMark(id);
    if (!(await isLeaseKnown(id, context, runningKv(this.#dependencies.access)))) {
      checkOpen(context, runningKv(this.#dependencies.access).machine.auth.state, "unary");
      throw rejectionError("NOT_FOUND", LEASE_NOT_FOUND);
    }
    const command = { type: "leaseRevoke", id } as const;
    if (context.caller !== null) {
      await checkWrite(command, context, runningKv(this.#dependencies.access));
    }
    const { meters, access } = this.#dependencies;
    const work = meters.of(context.caller)?.work;
    using _permit = await work?.afford(rowsOfRevocation(id, runningKv(access).machine), context);
    return { header: await this.#propose(command, context) };
  }

  keepAlive(
    requests: AsyncIterable<etcdserverpb.LeaseKeepAliveRequest>,
    context: RpcContext,
  ): AsyncIterable<etcdserverpb.LeaseKeepAliveResponse.$Shape> {
    const { requestTimeoutMs, streamProposalsMax } = this.#options;
    const { access, clock } = this.#dependencies;
    const stream = new ProposalStream<
      etcdserverpb.LeaseKeepAliveRequest,
      etcdserverpb.LeaseKeepAliveResponse.$Shape
    >(
      // Responses keep the order of the requests, because clients that pipeline requests match the
      // responses by order.
      { inFlightMax: streamProposalsMax, isInOrder: true },
      {
        requests,
        stopping: context.stopping,
        propose: async ({ ID }) => {
          const id = translationOf(context).lease(ID);
          const running = runningKv(access);
          const { machine, leases } = running;
          // The response header, which holds the store's current revision, is created before the
          // lease is renewed. If it were created afterwards, the lease could be revoked in between,
          // and the client would see it alive at a revision at which it was already gone.
          const header = this.#header();
          const limit = { deadlineMs: stepDeadline(context, { clock, requestTimeoutMs }) };
          const isKnown =
            machine.leases().get(id) !== null || (await isLeaseKnown(id, limit, running));
          checkLeases([id], { caller: context.caller, use: "write" }, machine);
          const leftMs = isKnown ? await leases.times.renew(id, limit) : null;
          // A renewal in a closed keyspace would not reach the copy that serves the clients.
          checkOpen(context, runningKv(access).machine.auth.state, "stream");
          return { header, ID, TTL: leftMs === null ? 0 : Math.floor(leftMs / 1000) };
        },
      },
    );
    // Leases cannot be renewed without a leader. The pipeline ends the stream once this member has
    // lost it, so that the client can try another member.
    context.onServerEnd?.((reason) => stream.fail(reason));
    return stream.answers();
  }

  async timeToLive(
    { ID, keys: withKeys }: etcdserverpb.LeaseTimeToLiveRequest,
    context: RpcContext,
  ): Promise<Uint8Array> {
    const { node, machine, leases } = runningKv(this.#dependencies.access);
    const { LeaseTimeToLiveResponse } = etcdserverpb;
    const id = translationOf(context).lease(ID);
    // Catch up first, because the lease's keys are read locally and may have been put through
    // another member.
    context.trace?.enter("consensus");
    await node.read({ deadlineMs: context.deadlineMs });
    checkOpen(context, machine.auth.state, "unary");
    if (context.caller !== null && machine.auth.isKeptFromTenants(context.caller)) {
      checkLeases([id], { caller: context.caller, use: "read" }, machine);
    }
    const lease = machine.leases().get(id);
    // Reading the keys may wait for long, so the remaining time is asked for afterwards.
    const keys = withKeys && lease !== null ? await this.#encodeKeys(id, context) : [];
    const leftMs = lease === null ? null : await leases.times.left(id, context);
    if (leftMs === null || lease === null) {
      return LeaseTimeToLiveResponse.encode({ header: this.#header(), ID, TTL: -1 }).finish();
    }
    const chunks = [
      LeaseTimeToLiveResponse.encode({
        header: this.#header(),
        ID,
        TTL: Math.floor(leftMs / 1000),
        grantedTTL: lease.ttl,
      }).finish(),
    ];
    return Buffer.concat([...chunks, ...keys]);
  }

  async list(context: RpcContext): Promise<Uint8Array> {
    const { node, machine } = runningKv(this.#dependencies.access);
    const { LeaseLeasesResponse } = etcdserverpb;
    context.trace?.enter("consensus");
    await node.read({ deadlineMs: context.deadlineMs });
    checkOpen(context, machine.auth.state, "unary");
    const table = machine.leases();
    const translation = translationOf(context);
    const work = this.#dependencies.meters.of(context.caller)?.work;
    const rows =
      translation.kind === "tenant" ? table.owned.get(translation.tenant.secret)?.size : table.size;
    using _permit = await work?.affordList(rows ?? 0, context);
    await this.#reserve((rows ?? 0) * LISTED_LEASE_BYTES, context);
    if (translation.kind === "tenant") {
      const ids = [...(table.owned.get(translation.tenant.secret) ?? [])];
      const leases = ids
        .map((id) => ({ ID: translation.lease(id) }))
        .filter(({ ID }) => ID !== LOSS_MARK.id);
      return LeaseLeasesResponse.encode({ header: this.#header(), leases }).finish();
    }
    const chunks = [LeaseLeasesResponse.encode({ header: this.#header() }).finish()];
    let listed: { ID: LeaseId }[] = [];
    const encodeListed = async (): Promise<void> => {
      const leases = await this.#shownLeases(listed, context);
      chunks.push(LeaseLeasesResponse.encode({ leases }).finish());
      listed = [];
    };
    for (const [id, lease] of table.entries()) {
      if (!isLossMark(id, lease)) {
        listed.push({ ID: id });
      }
      if (listed.length >= LISTED_AT_ONCE) {
        await encodeListed();
      }
    }
    await encodeListed();
    return Buffer.concat(chunks);
  }

  /**
   * Checks that the caller may read the keys of one batch of leases, and returns those to list. An
   * anonymous client gets the list without the leases of tenants. The method yields to other work,
   * because each lease costs a read.
   */
  async #shownLeases(listed: { ID: LeaseId }[], { caller }: RpcContext) {
    const { machine } = runningKv(this.#dependencies.access);
    const { auth } = machine;
    if (auth.state.mode === "Off") {
      return listed;
    }
    await yieldToIo();
    if (caller !== null && auth.isKeptFromTenants(caller)) {
      return listed.filter(({ ID }) => auth.whyNotUseLeases([ID], caller, "read") === null);
    }
    const ids = listed.map(({ ID }) => ID);
    checkLeases(ids, { caller, use: "read" }, machine);
    return listed;
  }

  /**
   * Encodes the keys of a lease as chunks of a LeaseTimeToLive response. Protobuf decodes
   * concatenated messages as one message.
   */
  async #encodeKeys(id: LeaseId, context: RpcContext): Promise<readonly Uint8Array[]> {
    const { machine } = runningKv(this.#dependencies.access);
    const { rangeReadBytesMax } = this.#options;
    const work = this.#dependencies.meters.of(context.caller)?.work;
    using _permit = await work?.affordList(0, context);
    const room = await this.#reserve(rangeReadBytesMax, context);
    checkLeases([id], { caller: context.caller, use: "read" }, machine);
    const translation = translationOf(context);
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    await machine.readLeaseKeys(id, {
      signal: new ClientLimit(context, this.#dependencies).signal,
      take: (stored) => {
        work?.chargeRows(stored.length);
        const keys = stored.map((key) => translation.shownKey(key));
        const chunk = etcdserverpb.LeaseTimeToLiveResponse.encode({ keys }).finish();
        bytes += chunk.length;
        // Refuse if the lease's keys need more memory than one response may take. Their encoded
        // size counts twice, because the encoded chunks are later copied into one buffer.
        if (2 * bytes > rangeReadBytesMax) {
          throw new RpcError(
            RPC_CODE.RESOURCE_EXHAUSTED,
            `the keys of the lease take more than ${Math.floor(rangeReadBytesMax / 2)} bytes, which is the most that one answer may have here: ask without keys`,
          );
        }
        chunks.push(chunk);
      },
    });
    room.keep(2 * bytes);
    return chunks;
  }

  /** Waits for the memory of a response, and checks that the caller may still get one. */
  async #reserve(bytes: number, context: RpcContext): Promise<ResponseRoom> {
    const { rangeReadBytesMax } = this.#options;
    const limit = new ClientLimit(context, this.#dependencies);
    const { rangeBudget: budget, clock } = this.#dependencies;
    const room = ResponseRoom.ofCall(context, { budget, clock });
    await room.reserve(Math.min(bytes, rangeReadBytesMax), limit);
    const { machine } = runningKv(this.#dependencies.access);
    checkOpen(context, machine.auth.state, "unary");
    checkCaller("user", context, machine);
    return room;
  }

  async #propose(command: KvCommand, context: RpcContext): Promise<Header> {
    const { node } = runningKv(this.#dependencies.access);
    const { header } = await proposeCommand(command, context, { node, headers: this.#headers });
    return header;
  }

  #header(): Header {
    const { node, machine } = runningKv(this.#dependencies.access);
    return this.#headers.create(node, { revision: machine.revision(), term: null });
  }
}
