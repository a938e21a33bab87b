import { Metadata } from "@grpc/grpc-js";
import type {
  ClientEnvironment,
  MemberCall,
  MemberChannel,
  MemberStream,
} from "../../../../src/client/environment.ts";
import { raft } from "../../../../src/gen/proto.js";
import { RPC_CODE, type RpcCode, type RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { CallError } from "../../../../src/grpc/unary-client.ts";
import { createDeferred } from "../../../../src/utils/deferred.ts";
import { onAbort } from "../../../../src/utils/on-abort.ts";
import type { Random } from "../../../support/random.ts";
import type { Life, SimProcess } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import { SimClock } from "../world.ts";
import { CLIENT_PORT, serveClient, serveLiveQuery } from "./client-port.ts";

/** Percent of the answers with which the connection breaks. */
const ANSWERS_LOST_PERCENT = 4;

export function clientAddressOf({ address }: SimProcess): string {
  return address.replace(/:\d+$/, CLIENT_PORT);
}

/**
 * Lets the product's own client run in simulated time. It reaches the real service of whatever
 * process runs at an address.
 */
export class SimClientEnvironment implements ClientEnvironment {
  readonly clock: SimClock;
  readonly random: () => number;
  readonly #client: number;
  readonly #simulation: Simulation;
  readonly #random: Random;
  /** The proposals of sessions that were sent, by session and sequence. */
  readonly #sent = new Set<string>();

  constructor(
    options: { readonly client: number },
    dependencies: { readonly simulation: Simulation; readonly random: Random },
  ) {
    const { world } = dependencies.simulation;
    this.clock = new SimClock({ rate: 1, startMs: 0 }, { world, scheduler: world });
    this.#client = options.client;
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.random;
    this.random = () => this.#random.unit();
  }

  open(address: string): MemberChannel {
    let connected: Life | null = null;
    const connect = (): Life | null => {
      if (connected === null || connected.isDead) {
        const isThere = (process: SimProcess): boolean => clientAddressOf(process) === address;
        connected = this.#simulation.processes.find(isThere)?.assignedLife ?? null;
      }
      return connected;
    };
    const disconnect = (): void => {
      connected = null;
    };
    return {
      get isReady() {
        return connected?.isDead === false;
      },
      call: async (call) => await this.#call(call, { connect, disconnect }),
      listen: async (call) => await this.#listen(call, connect),
      close: disconnect,
    };
  }

  async #call<Request, Response>(
    { method, request, deadlineMs, signal }: MemberCall<Request, Response>,
    connection: { readonly connect: () => Life | null; readonly disconnect: () => void },
  ): Promise<Response> {
    signal.throwIfAborted();
    const { world, network } = this.#simulation;
    const bytes = method.request.encode(request).finish();
    const timeoutMs = deadlineMs - this.clock.now();
    const held: Disposable[] = [];
    const answer = new Promise<Uint8Array>((resolve, reject) => {
      const fail = (code: RpcCode, details: string): void =>
        reject(callError({ code, message: details }));
      const drop = (): void => {
        world.schedule(this.#delayUs(), () => fail(RPC_CODE.UNAVAILABLE, "Connection dropped"));
      };
      held.push(onAbort(signal, () => fail(RPC_CODE.CANCELLED, "Cancelled on client")));
      if (timeoutMs < Infinity) {
        held.push(
          this.clock.after(timeoutMs, () => fail(RPC_CODE.DEADLINE_EXCEEDED, "Deadline exceeded")),
        );
      }
      const settle = (end: () => void): void => {
        if (!network.isCalm && this.#random.chance(ANSWERS_LOST_PERCENT)) {
          connection.disconnect();
          drop();
        } else {
          world.schedule(this.#delayUs(), end);
        }
      };
      world.schedule(this.#delayUs(), () => {
        const life = connection.connect();
        if (life === null) {
          fail(RPC_CODE.UNAVAILABLE, "connect ECONNREFUSED");
          return;
        }
        held.push(life.onDeath(drop));
        this.#note(life, { name: method.name, bytes });
        // A process that is paused has it later, and begins to count the time only then.
        life.schedule(0, () => {
          serveClient(life, { name: method.name, bytes, timeoutMs }, this.#simulation).then(
            (message) => settle(() => resolve(message)),
            (error: RpcError) => settle(() => reject(callError(error))),
          );
        });
      });
    });
    try {
      return method.response.decode(await answer);
    } finally {
      for (const one of held) {
        one[Symbol.dispose]();
      }
    }
  }

  /** A response arrives after a delay, and the member sends the next one only then. */
  async #listen<Request, Response>(
    { method, request, signal, onResponse }: MemberStream<Request, Response>,
    connect: () => Life | null,
  ): Promise<void> {
    const { world, network } = this.#simulation;
    const travel = (): Promise<void> =>
      new Promise((resolve) => void world.schedule(this.#delayUs(), resolve));
    await travel();
    signal.throwIfAborted();
    const life = connect();
    if (life === null) {
      throw callError({ code: RPC_CODE.UNAVAILABLE, message: "connect ECONNREFUSED" });
    }
    const bytes = method.request.encode(request).finish();
    this.#note(life, { name: method.name, bytes });
    const ended = createDeferred<void>();
    const fail = (code: RpcCode, message: string): void =>
      ended.reject(callError({ code, message }));
    const closing = new AbortController();
    using _closing = { [Symbol.dispose]: () => closing.abort() };
    const call = { bytes, signal: closing.signal };
    const receive = async (): Promise<void> => {
      for await (const message of serveLiveQuery(life, call, this.#simulation)) {
        await travel();
        if (closing.signal.aborted) {
          return;
        }
        if (!network.isCalm && this.#random.chance(ANSWERS_LOST_PERCENT)) {
          fail(RPC_CODE.UNAVAILABLE, "Connection dropped");
          return;
        }
        onResponse(method.response.decode(message));
      }
    };
    using _dying = life.onDeath(() => fail(RPC_CODE.UNAVAILABLE, "Connection dropped"));
    using _cancelling = onAbort(signal, () => fail(RPC_CODE.CANCELLED, "Cancelled on client"));
    life.schedule(0, () => {
      receive().then(ended.resolve, (error: RpcError) => ended.reject(callError(error)));
    });
    await ended.promise;
  }

  #note(life: Life, { name, bytes }: { readonly name: string; readonly bytes: Uint8Array }): void {
    const { world, coverage } = this.#simulation;
    let text = name;
    if (name === "Propose") {
      const { clientId, sequence, data } = raft.v1.ProposeRequest.decode(bytes);
      const key = `${clientId}/${sequence}`;
      text = `Propose ${key} ${Buffer.from(data).toString()}`;
      if (clientId !== 0 && this.#sent.has(key)) {
        coverage.add("repetitions");
      }
      this.#sent.add(key);
    }
    const { place } = life.process;
    world.trace.emit({ kind: "client", client: this.#client, place, step: "asked", text });
  }

  #delayUs(): number {
    return 1 + this.#random.exponential(this.#simulation.options.network.delayMeanUs);
  }
}

function callError({
  code,
  message,
  trailers = {},
}: Pick<RpcError, "code" | "message"> & Partial<Pick<RpcError, "trailers">>): CallError {
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(trailers)) {
    metadata.set(name, value);
  }
  return Object.assign(new Error(message), { code, details: message, metadata });
}
