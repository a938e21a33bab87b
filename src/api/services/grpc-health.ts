import { HEALTH } from "../../gen/methods.ts";
import { grpc } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, streamMethod, unaryMethod } from "../../grpc/rpc.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { WakeUp } from "../../utils/wake-up.ts";

const { v1 } = grpc.health;
const { SERVING, NOT_SERVING, SERVICE_UNKNOWN } = v1.HealthCheckResponse.ServingStatus;

/** Implements `grpc.health.v1.Health`. All services of a node report the same health status. */
export class GrpcHealth {
  readonly service: RpcService;
  readonly #names: ReadonlySet<string>;
  readonly #watches = new Set<WakeUp>();
  #isServing = false;

  /** `names` are the services that clients may ask about. They start as NOT_SERVING. */
  constructor(names: readonly string[]) {
    this.#names = new Set(names);
    this.service = {
      name: HEALTH.name,
      methods: [
        unaryMethod(HEALTH.Check, async ({ service }) => {
          if (!this.#names.has(service)) {
            throw new RpcError(RPC_CODE.NOT_FOUND, `this port has no service ${service}`);
          }
          return { status: this.#statusOf(service) };
        }),
        unaryMethod(HEALTH.List, async () => ({
          statuses: Object.fromEntries(
            [...this.#names].map((name) => [name, { status: this.#statusOf(name) }]),
          ),
        })),
        streamMethod(HEALTH.Watch, (requests, context) => this.#watch(requests, context)),
      ],
    };
  }

  setServing(isServing: boolean): void {
    this.#isServing = isServing;
    for (const watch of this.#watches) {
      watch.ring();
    }
  }

  #statusOf(name: string): grpc.health.v1.HealthCheckResponse.ServingStatus {
    if (!this.#names.has(name)) {
      return SERVICE_UNKNOWN;
    }
    return this.#isServing ? SERVING : NOT_SERVING;
  }

  async *#watch(
    requests: AsyncIterable<grpc.health.v1.HealthCheckRequest>,
    { signal }: RpcContext,
  ): AsyncIterable<grpc.health.v1.HealthCheckResponse.$Shape> {
    for await (const { service } of requests) {
      const changed = new WakeUp();
      using _listening = onAbort(signal, () => changed.ring());
      this.#watches.add(changed);
      try {
        for (let sent = null; !signal.aborted; await changed.wait()) {
          const status = this.#statusOf(service);
          if (status !== sent) {
            sent = status;
            yield { status };
          }
        }
      } finally {
        this.#watches.delete(changed);
      }
      return;
    }
  }
}
