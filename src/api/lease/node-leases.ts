import type { RaftNode } from "../../node.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { GrpcTransport } from "../../transport/grpc-transport.ts";
import { LeaseTimes } from "./lease-times.ts";
import { Lessor, type LessorDependencies, type LessorOptions } from "./lessor.ts";
import type { MemberLeases } from "./member-leases.ts";

export interface NodeLeases extends Disposable {
  readonly times: Pick<LeaseTimes, "renew" | "left">;
  /**
   * Answers other members' requests to renew leases or to read their remaining time, while this
   * node is the leader.
   */
  readonly lessor: Pick<Lessor, "answer">;
  /**
   * The minimum TTL in seconds. A shorter lease could expire even though its client kept renewing
   * it.
   */
  readonly ttlMin: number;
  /** The most leases that may exist, derived from the size of the heap. */
  readonly leasesMax: number;
}

export function createNodeLeases(
  options: LessorOptions & {
    readonly clusterId: string;
    readonly leasesMax: number;
  },
  dependencies: LessorDependencies & {
    readonly node: RaftNode;
    readonly transport: Pick<GrpcTransport, "reachedAddressOf">;
    readonly authorization: () => string;
    readonly security: () => OutgoingSecurity;
  },
): NodeLeases {
  const { transport } = dependencies;
  const lessor = new Lessor(options, dependencies);
  let loading: Promise<MemberLeases> | null = null;
  // The gRPC client is loaded lazily, because only followers need it and it would slow down
  // startup.
  const load = async (): Promise<MemberLeases> => {
    const module = await import("./member-leases.ts");
    return new module.MemberLeases(options, {
      ...dependencies,
      addressOf: (nodeId) => transport.reachedAddressOf(nodeId),
    });
  };
  const times = new LeaseTimes(options, {
    ...dependencies,
    lessor,
    member: (nodeId) => ({
      answer: async (questions, limits) => {
        loading ??= load();
        return await (await loading).of(nodeId).answer(questions, limits);
      },
    }),
  });
  return {
    times,
    lessor,
    // The minimum TTL is 1.5 election timeouts, as in etcd.
    ttlMin: Math.ceil((1.5 * options.electionTimeoutMs) / 1000),
    leasesMax: options.leasesMax,
    [Symbol.dispose]: () => {
      times[Symbol.dispose]();
      void loading?.then((members) => members[Symbol.dispose]());
      lessor[Symbol.dispose]();
    },
  };
}
