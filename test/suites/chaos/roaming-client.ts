import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";

export interface ClientDependencies {
  readonly places: readonly number[];
  /** Null where nothing was started yet. */
  readonly clientAddress: (place: number) => string | null;
  readonly random: (bound: number) => number;
  /** The token that each call carries, if clients must be users. */
  readonly token?: () => string;
}

/** Connects to a random member. Returns null if that member was never started. */
function connectToAny(dependencies: ClientDependencies): GrpcChannel | null {
  const { places, clientAddress, random, token } = dependencies;
  const address = clientAddress(places[random(places.length)] ?? 0);
  return address === null ? null : GrpcChannel.open(address, token && { bearer: token() });
}

/** Asks any member, and another one after each failure. */
export class RoamingClient {
  readonly #options: { readonly timeoutMs: number };
  readonly #dependencies: ClientDependencies;
  #channel: GrpcChannel | null = null;

  constructor(options: { readonly timeoutMs: number }, dependencies: ClientDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  async ask(path: string, request: Uint8Array): Promise<GrpcAnswer> {
    this.#channel ??= connectToAny(this.#dependencies);
    if (this.#channel === null) {
      return { kind: "lost", mayBeSent: false };
    }
    const answer = await this.#channel.unary(path, request, this.#options);
    if (answer.kind !== "answered") {
      this.close();
    }
    return answer;
  }

  close(): void {
    this.#channel?.close();
    this.#channel = null;
  }
}
