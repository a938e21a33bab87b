import { RaftError, RefusalError } from "../../core/errors.ts";
import { CLIENT } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import {
  checkInteger,
  onlyRequest,
  type RpcContext,
  type RpcService,
  streamMethod,
  unaryMethod,
} from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { ProposalResult } from "../../node.ts";
import { decodeKvCommand, encodeCalled } from "../../state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../state-machine/kv/commands/operations.ts";
import { decodeKvQuery } from "../../state-machine/kv/commands/query.ts";
import {
  decodeOpenResult,
  encodeOpenSession,
  encodePlainProposal,
  encodeSessionProposal,
} from "../../state-machine/sessions/session-envelope.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import { nameOfCaller } from "../../model/caller.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import { openLater } from "../../utils/relay.ts";
import { checkTenantShield, checkCaller } from "../auth/key-rights.ts";
import { ClientLimit } from "../limits/client-limit.ts";
import { ResponseRoom, SMALL_RESPONSE_BYTES } from "../limits/response-room.ts";
import { BudgetError, type FairBudget } from "../../fairness/fair-budget.ts";
import type { NodeAccess } from "../node-access.ts";
import { auditFailure, type ProposalCall, stepOf } from "../propose-command.ts";
import type { ServedNode } from "../served-node.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { LEADER_ADDRESS_TRAILER, refusalError, toRaftStatus, trialError } from "../status.ts";
import { LiveQueryStreams } from "./live-query-streams.ts";
import { locateMembers } from "./member-list.ts";
import { ProposalStream } from "./proposal-stream.ts";
import { RowQueries } from "./row-queries.ts";
import { checkRawCommand } from "./raw-command.ts";
import { checkOpen } from "../keyspaces/closed-calls.ts";

/** The results of commands may take this many times the memory for responses. */
const RESULTS_OVERDRAFT = 3;

export interface ClientServiceOptions {
  readonly requestTimeoutMs: number;
  readonly streamProposalsMax: number;
}

export interface ClientServiceDependencies {
  readonly access: NodeAccess;
  readonly clock: Clock;
  /**
   * The memory budget for query responses, or null if their size cannot be bounded for this state
   * machine.
   */
  readonly queryBudget: { readonly budget: FairBudget; readonly readBytesMax: number } | null;
  /** The memory budget for results of a row machine that their clients have not read yet. */
  readonly liveBudget?: FairBudget;
  /** Calls the function once pending input has been handled. The default is a timer of `clock`. */
  readonly later?: (callback: () => void) => void;
}

export const registration: ServiceRegistration = {
  port: "client",
  readsWithdrawn: true,
  create: (environment) =>
    createClientService(environment, {
      access: environment,
      clock: environment.clock,
      queryBudget: environment.isKv
        ? { budget: environment.rangeBudget, readBytesMax: environment.rangeReadBytesMax }
        : null,
      liveBudget: environment.rangeBudget,
      later: (callback) => void yieldToIo().then(callback),
    }),
};

/**
 * Creates `raft.v1.Client`, which passes clients' commands and queries, as opaque bytes, to
 * whichever state machine the node runs.
 */
export function createClientService(
  options: ClientServiceOptions,
  dependencies: ClientServiceDependencies,
): RpcService {
  const live = new LiveQueryStreams(options, dependencies);
  const ofQueries = { ...dependencies, rowQueries: new RowQueries(dependencies) };
  return {
    name: CLIENT.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(
        CLIENT.OpenSession,
        async (_request, context) => await openSession(context, dependencies),
      ),
      unaryMethod(
        CLIENT.Propose,
        async (request, context) => await proposeOne(request, context, dependencies),
      ),
      streamMethod(CLIENT.ProposeStream, (requests, context) =>
        proposeStream(requests, context, { options, dependencies }),
      ),
      unaryMethod(
        CLIENT.Query,
        async (request, context) => await query(request, context, ofQueries),
      ),
      streamMethod({ ...CLIENT.LiveQuery, mayPause: true }, (requests, context) =>
        openLater(async () => live.serve((await onlyRequest("LiveQuery", requests)).data, context)),
      ),
      unaryMethod(CLIENT.Members, async () => members(dependencies)),
      unaryMethod(CLIENT.ListCalls, async () => listCalls(dependencies)),
    ],
  };
}

/**
 * Opens a client session, which lets the cluster deduplicate retried proposals. Each call opens a
 * new one, so after an unknown outcome the client can simply call again, at the cost of one unused
 * session.
 */
async function openSession(
  { deadlineMs, peer, caller }: ProposalCall,
  { access }: ClientServiceDependencies,
): Promise<raft.v1.OpenSessionResponse.$Shape> {
  const { node, stateMachine, application } = access.running();
  checkSessionsKept(stateMachine);
  const call = { deadlineMs, caller: nameOfCaller(caller), failsFast: true };
  const data = (await application?.openSession(call)) ?? encodeOpenSession();
  const outcome = await node.propose(data, { deadlineMs, client: peer });
  return { clientId: decodeOpenResult(appliedResult(outcome)) };
}

async function propose(
  request: raft.v1.ProposeRequest,
  {
    deadlineMs,
    caller,
    peer,
    trace,
    party,
    signal,
  }: ProposalCall & Pick<RpcContext, "party" | "signal">,
  { access }: ClientServiceDependencies,
): Promise<raft.v1.ProposeResponse.$Shape> {
  const sequence = checkInteger(request.sequence, "sequence");
  const { node, stateMachine, kv, leases, application } = access.running();
  let decoded: KvCommand | null = null;
  if (kv !== null && leases !== null) {
    decoded = checkRawCommand(request.data, { machine: kv, leases });
    checkTenantShield(() => decodeKvCommand(request.data), { caller }, kv);
  }
  const command =
    caller === null || kv === null ? request.data : encodeCalled(caller, request.data);
  const proposal = toProposal(request, { command, stateMachine });
  if (request.requireLeader) {
    checkLeader(node);
  }
  const call = { deadlineMs, caller: nameOfCaller(caller), failsFast: true, party, signal };
  const data = application === null ? proposal : await application.prepare(proposal, call);
  if ("code" in data) {
    throw trialError(data);
  }
  const audited = decoded && trace?.proposing(command);
  if (decoded?.type === "compact") {
    trace?.announce({ compact: decoded.revision });
  }
  trace?.enter("consensus");
  let outcome: ProposalResult;
  try {
    outcome = await node.propose(data, { deadlineMs, client: peer });
  } catch (error) {
    auditFailure(audited, error);
    throw error;
  }
  const result = appliedResult(outcome);
  audited?.(result);
  return { sequence, index: outcome.index, term: outcome.term, result };
}

/**
 * A command is applied before the size of its result is known, so many large results can only be
 * kept from filling the memory by dropping some.
 */
async function proposeOne(
  request: raft.v1.ProposeRequest,
  context: RpcContext,
  dependencies: ClientServiceDependencies,
): Promise<raft.v1.ProposeResponse.$Shape> {
  const { liveBudget, access, clock } = dependencies;
  const rows = access.running().application?.rows;
  const response = await propose(request, context, dependencies);
  const bytes = response.result?.length ?? 0;
  if (liveBudget === undefined || bytes < SMALL_RESPONSE_BYTES || rows?.hasLimits?.() !== true) {
    return response;
  }
  if (liveBudget.used > RESULTS_OVERDRAFT * liveBudget.options.capacity) {
    const message = `the command was done, at index ${String(response.index)}, but its result of ${bytes} bytes was dropped, because this member holds too many unread results: send fewer such commands at once`;
    // No client of any release takes this code for a refusal. A retry in a session learns more.
    throw new RpcError(RPC_CODE.UNKNOWN, message);
  }
  ResponseRoom.ofCall(context, { budget: liveBudget, clock }).keep(bytes);
  return response;
}

function proposeStream(
  requests: AsyncIterable<raft.v1.ProposeRequest>,
  context: RpcContext,
  service: {
    readonly options: ClientServiceOptions;
    readonly dependencies: ClientServiceDependencies;
  },
): AsyncIterable<raft.v1.ProposeResponse.$Shape> {
  const { options, dependencies } = service;
  const stream = new ProposalStream<raft.v1.ProposeRequest, raft.v1.ProposeResponse.$Shape>(
    { inFlightMax: options.streamProposalsMax },
    {
      requests,
      stopping: context.stopping,
      propose: async (request) => {
        const step = {
          ...stepOf(context, options, dependencies.clock),
          party: context.party,
          signal: context.signal,
        };
        try {
          return await propose(request, step, dependencies);
        } catch (error) {
          // An open stream would keep its client at a member that refuses all proposals.
          if (error instanceof RefusalError) {
            const sentence = `${error.message}; only the answered proposals were accepted`;
            stream.endWith(new RpcError(RPC_CODE.UNAVAILABLE, sentence));
          }
          return failedOnStream(request, error);
        }
      },
    },
  );
  return stream.answers();
}

/**
 * Returns the stream response that reports a failed proposal. If the sequence number is not a safe
 * integer, the error is thrown and ends the stream, because that number cannot be echoed.
 */
function failedOnStream(
  request: raft.v1.ProposeRequest,
  error: unknown,
): raft.v1.ProposeResponse.$Shape {
  const { code, message } = toRaftStatus(error);
  if (code === RPC_CODE.INVALID_ARGUMENT && !Number.isSafeInteger(request.sequence)) {
    throw error;
  }
  return { sequence: request.sequence, code, message };
}

/** @throws RpcError INVALID_ARGUMENT that names the field, or UNIMPLEMENTED. */
function toProposal(
  request: raft.v1.ProposeRequest,
  { command, stateMachine }: { readonly command: Uint8Array; readonly stateMachine: StateMachine },
): Uint8Array {
  const clientId = checkInteger(request.clientId, "client_id");
  const acknowledged = checkInteger(request.acknowledged, "acknowledged");
  const { sequence, data } = request;
  if (clientId === 0) {
    if (acknowledged !== 0) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `acknowledged ${acknowledged} needs the client_id of a session, see OpenSession`,
      );
    }
    return stateMachine.keepsOwnStore === true ? command : encodePlainProposal(command);
  }
  checkSessionsKept(stateMachine);
  if (acknowledged >= sequence) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `sequence of a session's request must be at least 1 and above acknowledged, found ${sequence} with acknowledged ${acknowledged}`,
    );
  }
  if (data.length === 0) {
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, "data needs at least one byte");
  }
  return encodeSessionProposal({ clientId, sequence, acknowledged }, command);
}

function checkSessionsKept(stateMachine: StateMachine): void {
  if (stateMachine.keepsOwnStore === true) {
    throw new RpcError(
      RPC_CODE.UNIMPLEMENTED,
      "this cluster's state machine keeps a store of its own, so there are no client sessions: propose with client_id 0, and read back before you repeat",
    );
  }
}

/**
 * Throws unless this node is the leader. Leadership may still be lost right after this check, in
 * which case the proposal is forwarded to the new leader.
 */
function checkLeader(node: ServedNode): void {
  const { leader, nodeId } = node.leadership();
  if (leader === nodeId) {
    return;
  }
  const { memberBook } = node.status();
  const address = memberBook.members.find((member) => member.nodeId === leader)?.address;
  const message =
    leader === null
      ? "no leader is known at the moment: try again later"
      : `node ${nodeId} does not lead: ask node ${leader}${address === undefined ? "" : `, whose peers know it as ${address}`}`;
  const error = toRaftStatus(new RaftError(message, { code: "NOT_LEADER", leader }));
  throw new RpcError(error.code, message, {
    trailers: {
      ...error.trailers,
      ...(address === undefined ? {} : { [LEADER_ADDRESS_TRAILER]: address }),
    },
  });
}

function appliedResult({ result }: ProposalResult): Uint8Array {
  if (result.kind === "rejected") {
    throw refusalError(result);
  }
  return result.result;
}

async function query(
  request: raft.v1.QueryRequest,
  context: RpcContext,
  dependencies: ClientServiceDependencies & { readonly rowQueries: RowQueries },
): Promise<raft.v1.QueryResponse.$Shape> {
  const { access, clock, queryBudget, rowQueries } = dependencies;
  const limit = new ClientLimit(context, { clock });
  try {
    const { node, stateMachine, kv, application } = access.running();
    context.trace?.enter("consensus");
    const index = request.serializable
      ? stateMachine.appliedIndex()
      : await node.read({ deadlineMs: context.deadlineMs });
    const room =
      queryBudget &&
      (await ResponseRoom.ofCall(context, { budget: queryBudget.budget, clock }).reserve(
        queryBudget.readBytesMax,
        limit,
      ));
    if (kv !== null) {
      checkOpen(context, kv.auth.state, "unary");
      checkCaller("unconfined", context, kv);
      checkTenantShield(() => decodeKvQuery(request.data), context, kv);
    }
    context.trace?.enter("reading");
    if (application?.rows?.answerSome !== undefined) {
      return { index, result: await rowQueries.answer(request.data, { context, limit }) };
    }
    const result = await node.query(
      request.data,
      kv === null ? { signal: limit.signal, caller: nameOfCaller(context.caller) } : limit,
    );
    room?.keep(result.byteLength);
    return { index, result };
  } catch (error) {
    // If the query was aborted, report the reason for the abort, because a state machine may throw
    // any error when it is interrupted.
    throw limit.signal.aborted && !(error instanceof BudgetError) ? limit.signal.reason : error;
  }
}

function members({ access }: ClientServiceDependencies): raft.v1.MembersResponse.$Shape {
  const status = access.running().node.status();
  const located = locateMembers(status, access.transport().introductions());
  return {
    clusterId: status.clusterId,
    leaderId: status.leader ?? 0,
    term: status.term,
    members: located.map(({ nodeId, client }) => ({ nodeId, clientAddress: client ?? "" })),
  };
}

function listCalls({ access }: ClientServiceDependencies): raft.v1.ListCallsResponse.$Shape {
  const names = access.running().application?.rows?.administration?.names ?? null;
  if (names === null) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this state machine is not from defineStateMachine");
  }
  return { commands: [...names.command], queries: [...names.query] };
}
