import type { ServedNode } from "../../src/api/served-node.ts";
import { FairBudget, type FairBudgetDependencies } from "../../src/fairness/fair-budget.ts";
import { createParty, type Party } from "../../src/fairness/party.ts";
import { toInternalError } from "../../src/grpc/rpc-error.ts";
import type { RpcContext, RpcService } from "../../src/grpc/rpc.ts";
import type { NodeStatus } from "../../src/node.ts";
import type { NodeTlsStatus } from "../../src/tls/node-tls.ts";
import { type Identity, INITIAL_POLICY } from "../../src/tls/policy.ts";
import type { Caller } from "../../src/model/caller.ts";
import type { Clock } from "../../src/utils/clock.ts";
import { wholeAnswer } from "./whole-answer.ts";

/** The status of a node that has no certificate. */
export const WITHOUT_TLS: NodeTlsStatus = {
  policy: INITIAL_POLICY,
  credentials: null,
  problem: null,
  distrustedConnections: 0,
  revokedNames: [],
};

const CONNECTION = createParty("connection", "the connection of a test");

/** The dependencies of a `FairBudget`. `events` lists what it has reported. */
export function fakeFairness(clock: Clock): FairBudgetDependencies & { readonly events: string[] } {
  const events: string[] = [];
  return {
    clock,
    events,
    report: (_budget, { kind, party }) => void events.push(`${kind} ${party.name}`),
  };
}

export interface FakeContext extends RpcContext {
  readonly trailers: Record<string, string>;
  /** True after `endUnread`. */
  isDestroyed: boolean;
  /** The call is over: its answer has left, or its client is gone. */
  end(): void;
}

export function fakeContext(options: {
  readonly headers?: Readonly<Record<string, string>>;
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
  readonly stopping?: AbortSignal;
  readonly peer?: string;
  readonly identity?: Identity;
  readonly caller?: Caller;
  readonly party?: Party;
}): FakeContext {
  const trailers: Record<string, string> = {};
  const endCallbacks: (() => void)[] = [];
  const context: FakeContext = {
    deadlineMs: options.deadlineMs ?? 1000,
    signal: options.signal ?? new AbortController().signal,
    stopping: options.stopping ?? new AbortController().signal,
    peer: options.peer ?? "127.0.0.1:50000",
    identity: options.identity ?? null,
    caller: options.caller ?? null,
    party: options.party ?? CONNECTION,
    header: (name) => options.headers?.[name] ?? null,
    setTrailer: (name, value) => {
      trailers[name] = value;
    },
    onEnd: (callback) => void endCallbacks.push(callback),
    endUnread: () => {
      context.isDestroyed = true;
    },
    end: () => {
      for (const callback of endCallbacks.splice(0)) {
        callback();
      }
    },
    trailers,
    takesParts: true,
    isDestroyed: false,
  };
  // A real call makes its signal when it is asked for it, so a copy by spread has none.
  return Object.defineProperty(context, "signal", { enumerable: false });
}

/**
 * Calls a unary method, or a stream with its one request, as a front would: bytes in, bytes or an
 * RpcError out. Of a stream, it takes only the first message.
 */
export async function callUnary(
  service: RpcService,
  name: string,
  request: Uint8Array,
  context?: RpcContext,
): Promise<Uint8Array> {
  const [first] = await call(service, { name, request, context, messagesMax: 1 });
  return first;
}

/** The same, for all messages of a stream. */
export async function callAll(
  service: RpcService,
  name: string,
  request: Uint8Array,
  context?: RpcContext,
): Promise<readonly [Uint8Array, ...Uint8Array[]]> {
  return await call(service, { name, request, context, messagesMax: Number.POSITIVE_INFINITY });
}

async function call(
  service: RpcService,
  called: {
    readonly name: string;
    readonly request: Uint8Array;
    readonly context: RpcContext | undefined;
    readonly messagesMax: number;
  },
): Promise<readonly [Uint8Array, ...Uint8Array[]]> {
  const { name, request, context = fakeContext({}), messagesMax } = called;
  try {
    service.admit?.(context);
    const method = service.methods.find((candidate) => candidate.name === name);
    if (method === undefined) {
      throw new Error(`${service.name} has no method ${name}`);
    }
    if (method.kind === "unary") {
      return [await wholeAnswer(await method.call(request, context))];
    }
    const messages: Uint8Array[] = [];
    for await (const message of method.call(onlyRequest(request), context)) {
      messages.push(message);
      if (messages.length >= messagesMax) {
        break;
      }
    }
    const [first, ...rest] = messages;
    if (first === undefined) {
      throw new Error(`${name} ended without an answer`);
    }
    return [first, ...rest];
  } catch (error) {
    throw (service.toStatus ?? toInternalError)(error);
  }
}

async function* onlyRequest(request: Uint8Array): AsyncIterable<Uint8Array> {
  yield request;
}

/** Notes what a FairBudget tells its metrics. */
export function fakeRangeMetrics(): {
  bytes: number;
  readonly refusals: string[];
  rangeBytesReserved(bytes: number): void;
  rangeRefused(reason: string): void;
} {
  const metrics = {
    bytes: 0,
    refusals: [] as string[],
    rangeBytesReserved: (bytes: number): void => {
      metrics.bytes += bytes;
    },
    rangeRefused: (reason: string): void => void metrics.refusals.push(reason),
  };
  return metrics;
}

export const FAKE_STATUS: NodeStatus = {
  nodeId: 7,
  clusterId: "c1",
  role: "leader",
  leader: 7,
  term: 4,
  commit: 12,
  applied: 11,
  firstIndex: 2,
  lastIndex: 13,
  confState: { voters: [7], learners: [8], votersOutgoing: [], learnersNext: [], autoLeave: false },
  memberBook: {
    members: [{ nodeId: 7, address: "h:2380", storeId: "s7" }],
    highestNodeId: 8,
    configurationIndex: 9,
  },
  progress: null,
  leadTransferee: null,
  isChangePending: true,
  incomingSnapshot: null,
  isStateMissing: false,
  turnMs: 0,
  refusal: null,
  serving: { kind: "serving" },
  formats: {
    used: 1,
    knownByAll: 1,
    usable: 1,
    known: new Map([
      [7, 2],
      [8, null],
    ]),
  },
  pendingProposals: 0,
  pendingProposalBytes: 0,
  pendingReads: 0,
  inboxMessages: 0,
  missedTicks: 0,
};

export interface FakeNode extends Pick<ServedNode, "propose" | "read" | "status" | "position"> {
  readonly proposed: { readonly data: Uint8Array; readonly deadlineMs: number }[];
  /** The client of each proposal. */
  readonly clients: (string | undefined)[];
  reads: number;
}

/** A node that answers by the given functions and notes what it was asked. */
export function fakeNode(behaviour: {
  readonly propose?: ServedNode["propose"];
  readonly read?: () => Promise<number>;
}): FakeNode {
  const node: FakeNode = {
    proposed: [],
    clients: [],
    reads: 0,
    propose: async (data, options) => {
      const { deadlineMs, client } = options;
      node.clients.push(client);
      node.proposed.push({ data, deadlineMs });
      return await (behaviour.propose?.(data, options) ??
        Promise.resolve({ index: 5, term: 4, result: { kind: "applied", result: data } }));
    },
    read: async () => {
      node.reads += 1;
      return await (behaviour.read?.() ?? Promise.resolve(11));
    },
    status: () => FAKE_STATUS,
    position: () => FAKE_STATUS,
  };
  return node;
}

/** A plain budget in place of the member's memory for clients, which has no server in front. */
export function fakeClientMemory(clock: Clock, capacity: number): FairBudget {
  const options = { name: "memory for clients", unit: "bytes", capacity };
  return new FairBudget(options, fakeFairness(clock));
}
