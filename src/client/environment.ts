import { connectivityState } from "@grpc/grpc-js";
import {
  type ChannelSecurity,
  type ClientMethod,
  callListening,
  callUnary,
  openChannel,
  tokenMetadata,
} from "../grpc/unary-client.ts";
import type { Clock } from "../utils/clock.ts";

/**
 * How long a member with open requests may send nothing before its connection counts as dead. The
 * client pings the member during this time.
 */
const SILENCE_MAX_MS = 6000;
const ANSWER_BYTES_MAX = 256 * 1024 * 1024;

export interface MemberCall<Request, Response> {
  readonly method: ClientMethod<Request, Response>;
  readonly request: Request;
  /** The time at which the call times out, comparable with `ClientEnvironment.clock.now()`. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

export interface MemberStream<Request, Response> {
  readonly method: ClientMethod<Request, Response, "server_stream">;
  readonly request: Request;
  readonly signal: AbortSignal;
  readonly onResponse: (response: Response) => void;
}

/** A gRPC channel to one address. It connects when the first call is made. */
export interface MemberChannel {
  /** False if a call would have to connect first, and might then fail for that reason. */
  readonly isReady: boolean;
  /**
   * Makes one unary gRPC call.
   *
   * @throws CallError if the call fails; the signal's reason if it is aborted.
   */
  call<Request, Response>(call: MemberCall<Request, Response>): Promise<Response>;
  /** Makes a call with a stream of responses. It resolves when that ends, and fails like `call`. */
  listen<Request, Response>(call: MemberStream<Request, Response>): Promise<void>;
  close(): void;
}

/** The clock, randomness and network that a client depends on. Simulations replace them. */
export interface ClientEnvironment {
  readonly clock: Pick<Clock, "now" | "after">;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  open(address: string): MemberChannel;
}

export interface Credentials {
  readonly security: ChannelSecurity | null;
  /** If this is set, every call sends it as the cluster's admin token. */
  readonly token?: string | undefined;
}

export function createEnvironment(
  options: Credentials,
  silenceMaxMs: number = SILENCE_MAX_MS,
): ClientEnvironment {
  return {
    clock: {
      now: () => performance.now(),
      after: (delayMs, callback) => {
        // This timer is deliberately not unref'd: the process may have nothing else that keeps it
        // alive.
        const timer = setTimeout(callback, delayMs);
        return { [Symbol.dispose]: () => clearTimeout(timer) };
      },
    },
    random: Math.random,
    open: (address) => openMemberChannel(address, options, silenceMaxMs),
  };
}

function openMemberChannel(
  address: string,
  { security, token }: Credentials,
  silenceMaxMs: number,
): MemberChannel {
  const channel = openChannel(address, {
    isShared: false,
    answerBytesMax: ANSWER_BYTES_MAX,
    silenceMaxMs,
    security,
  });
  return {
    get isReady() {
      return channel.getChannel().getConnectivityState(false) === connectivityState.READY;
    },
    call: async ({ deadlineMs, ...call }) =>
      await callUnary(channel, {
        ...call,
        deadline: Date.now() + deadlineMs - performance.now(),
        metadata: tokenMetadata(token),
      }),
    listen: (call) => callListening(channel, { ...call, metadata: tokenMetadata(token) }),
    close: () => channel.close(),
  };
}
