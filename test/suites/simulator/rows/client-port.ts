import { createClientService } from "../../../../src/api/services/client-service.ts";
import { toRaftStatus } from "../../../../src/api/status.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { assert } from "../../../../src/utils/assert.ts";
import type { RaftNode } from "../../../../src/node.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";
import type { AssignedParts, Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";

/** Of every member, as its address says it. */
export const CLIENT_PORT = ":2379";
/** A process has one service, which all its live queries share. */
const SERVICES = new WeakMap<Life, RpcService>();

/**
 * A member's responses to one live query, by the real service.
 *
 * @throws RpcError
 */
export async function* serveLiveQuery(
  life: Life,
  call: { readonly bytes: Uint8Array; readonly signal: AbortSignal },
  simulation: Simulation,
): AsyncIterable<Uint8Array> {
  const method = serviceOf(life, simulation).methods.find(({ name }) => name === "LiveQuery");
  assert(method?.kind === "stream", "the service has live queries");
  async function* requests(): AsyncIterable<Uint8Array> {
    yield call.bytes;
  }
  try {
    yield* method.call(requests(), fakeContext({ deadlineMs: Infinity, signal: call.signal }));
  } catch (error) {
    throw call.signal.aborted ? toRaftStatus(error) : statusOf(error, life, simulation);
  }
}

function statusOf(error: unknown, life: Life, { world }: Simulation): RpcError {
  const status = toRaftStatus(error);
  if (status.code === RPC_CODE.INTERNAL) {
    const sentence = `node ${life.nodeId} failed at a request: ${String(status.cause)}`;
    world.violate("client-understands", sentence);
  }
  return status;
}

function serviceOf(life: Life, simulation: Simulation): RpcService {
  const { parts } = life;
  if (parts === null) {
    throw new RpcError(RPC_CODE.UNAVAILABLE, "this node has no identity yet");
  }
  const service =
    SERVICES.get(life) ??
    createClientService(
      { requestTimeoutMs: simulation.options.clients.timeoutMs, streamProposalsMax: 1 },
      { access: accessTo(life, parts, simulation), clock: life.clock, queryBudget: null },
    );
  SERVICES.set(life, service);
  return service;
}

/**
 * A member's answer to one call of `raft.v1.Client`, by the real service.
 *
 * @throws RpcError
 */
export async function serveClient(
  life: Life,
  call: { readonly name: string; readonly bytes: Uint8Array; readonly timeoutMs: number },
  simulation: Simulation,
): Promise<Uint8Array> {
  const service = serviceOf(life, simulation);
  const requestTimeoutMs = simulation.options.clients.timeoutMs;
  const deadlineMs = life.clock.now() + Math.min(call.timeoutMs, requestTimeoutMs);
  try {
    return await callUnary(service, call.name, call.bytes, fakeContext({ deadlineMs }));
  } catch (error) {
    throw statusOf(error, life, simulation);
  }
}

function accessTo(
  life: Life,
  { node, machine, application }: AssignedParts,
  { checks }: Simulation,
): ReturnType<typeof fakeAccess> {
  const propose: RaftNode["propose"] = async (data, limits) => {
    const answer = await node.propose(data, limits);
    if (!life.isDead) {
      checks.answered(life, { index: answer.index, term: answer.term, data });
    }
    return answer;
  };
  const introductions = (): Map<number, { name: string; clientAddress: string }> =>
    new Map(
      node
        .status()
        .memberBook.members.map(({ nodeId }) => [nodeId, { name: "", clientAddress: CLIENT_PORT }]),
    );
  return fakeAccess({
    node: { propose, read: async (limits) => await node.read(limits), status: () => node.status() },
    stateMachine: machine,
    application,
    transport: { introductions },
  });
}
