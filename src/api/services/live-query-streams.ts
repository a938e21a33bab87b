import { createHash } from "node:crypto";
import type { FairBudget } from "../../fairness/fair-budget.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { nameOfCaller } from "../../model/caller.ts";
import type { LiveQuery, QueryAnswer } from "../../state-machine/row-inspection.ts";
import { LIVE_REQUEST_BYTES_MAX } from "../../state-machine/rows/checks.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort, onSharedAbort } from "../../utils/on-abort.ts";
import { handOver } from "../../utils/relay.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import { ResponseRoom, SmallResponses, type StreamMemory } from "../limits/response-room.ts";
import { stepDeadline } from "../limits/step-limit.ts";
import type { NodeAccess } from "../node-access.ts";
import { PolledStreams } from "../polled-streams.ts";
import { checkServedState } from "../served-state.ts";
import { QueryRounds } from "./query-rounds.ts";

const LOOK_INTERVAL_MS = 200;
/** A normal election is shorter than this, and should not make all clients reconnect. */
const LEADERLESS_MAX_MS = 3000;

export interface LiveQueryDependencies {
  readonly access: NodeAccess;
  readonly clock: Clock;
  readonly liveBudget?: FairBudget;
}

interface Stream {
  fail(reason: unknown): void;
}

/**
 * Serves live queries. A query runs only when its client has read the previous result, so a slow
 * client holds one result, and skips those that it had no time for.
 */
export class LiveQueryStreams {
  readonly #options: { readonly requestTimeoutMs: number };
  readonly #dependencies: LiveQueryDependencies;
  readonly #open: PolledStreams<Stream>;
  readonly #rounds: QueryRounds;
  readonly #memory: StreamMemory | null;
  #leaderSeenMs = 0;

  constructor(options: { readonly requestTimeoutMs: number }, dependencies: LiveQueryDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#open = new PolledStreams(LOOK_INTERVAL_MS, dependencies.clock, () => this.#look());
    const { access, clock, liveBudget: budget } = dependencies;
    this.#memory = budget ? { budget, small: new SmallResponses(budget), clock } : null;
    this.#rounds = new QueryRounds({ access, clock, later: (round) => void clock.after(0, round) });
  }

  serve(data: Uint8Array, context: RpcContext): AsyncIterable<raft.v1.QueryResponse.$Shape> {
    return handOver(this.#serve(data, context));
  }

  async *#serve(
    data: Uint8Array,
    context: RpcContext,
  ): AsyncGenerator<raft.v1.QueryResponse.$Shape[], void, void> {
    const { access, clock } = this.#dependencies;
    const { node, application } = access.running();
    if (!application?.rows) {
      throw new RpcError(
        RPC_CODE.UNIMPLEMENTED,
        "live queries need a state machine that keeps its state in rows, and this cluster has another",
      );
    }
    this.#checkSize(data);
    const wakeUp = new WakeUp();
    const failures: unknown[] = [];
    const stream: Stream = {
      fail: (reason) => {
        failures.push(reason);
        this.#open.delete(stream);
        wakeUp.ring();
      },
    };
    const stop = (): void => stream.fail(unavailable("this node is stopping"));
    using _ending = onAbort(context.signal, () => stream.fail(context.signal.reason));
    using _stopping = onSharedAbort(context.stopping, stop);
    using _opened = this.#add(stream);
    using query = application.rows.follow(Uint8Array.from(data), {
      caller: nameOfCaller(context.caller),
      changed: () => wakeUp.ring(),
    });
    context.signal.throwIfAborted();
    // After this read, the state includes everything that any other member has shown the client.
    await node.read({ deadlineMs: stepDeadline(context, { ...this.#options, clock }) });
    this.#leaderSeenMs = clock.now();
    if (context.stopping.aborted) {
      stop();
    }
    const sent = { hash: "" };
    while (failures.length === 0) {
      wakeUp.clear();
      yield* this.#sendIfChanged(query, { context, sent });
      await wakeUp.wait();
    }
    throw failures[0];
  }

  /** This is a generator of its own, so that an idle stream does not keep its last result. */
  async *#sendIfChanged(
    query: LiveQuery,
    { context, sent }: { readonly context: RpcContext; readonly sent: { hash: string } },
  ): AsyncGenerator<raft.v1.QueryResponse.$Shape[], void, void> {
    using room = this.#memory && new ResponseRoom(context, this.#memory);
    const { index, result } = await this.#run(query, context, room);
    const hash = createHash("sha256").update(result).digest("base64");
    if (hash !== sent.hash) {
      sent.hash = hash;
      yield [{ index, result }];
    }
  }

  #checkSize(data: Uint8Array): void {
    if (data.length > LIVE_REQUEST_BYTES_MAX) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `the request of a live query may have at most ${LIVE_REQUEST_BYTES_MAX} bytes, found ${data.length}`,
      );
    }
  }

  #add(stream: Stream): Disposable {
    if (this.#open.streams.size === 0) {
      this.#leaderSeenMs = this.#dependencies.clock.now();
    }
    this.#open.add(stream);
    return { [Symbol.dispose]: () => this.#open.delete(stream) };
  }

  /** Runs the query once it is its turn, and again if there was no memory for the result. */
  async #run(
    query: LiveQuery,
    context: RpcContext,
    room: ResponseRoom | null,
  ): Promise<QueryAnswer> {
    const { party, signal } = context;
    const take = (ran: QueryAnswer): QueryAnswer | null =>
      room?.hold(ran.result.byteLength) === false ? null : ran;
    for (;;) {
      const answer = await this.#rounds.run({ query, party, signal, take });
      if (answer !== null) {
        return answer;
      }
      await room?.wait(context);
    }
  }

  /** A member that is cut off learns of no changes, so its clients must go to another. */
  #look(): void {
    const { access, clock } = this.#dependencies;
    const status = access.running().node.status();
    checkServedState(status);
    if (status.serving.kind === "refusing") {
      throw unavailable(`this member cannot serve: ${status.serving.reason}`);
    }
    if (status.leader !== null) {
      this.#leaderSeenMs = clock.now();
    } else if (clock.now() - this.#leaderSeenMs >= LEADERLESS_MAX_MS) {
      throw unavailable("this member knows no leader");
    }
  }
}

function unavailable(reason: string): RpcError {
  return new RpcError(RPC_CODE.UNAVAILABLE, `${reason}: continue at another member`);
}
