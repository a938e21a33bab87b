import { LOCK } from "../../gen/methods.ts";
import { longUnaryMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { LeaseQueue, type QueueOptions, storedRequest } from "../lock/lease-queue.ts";
import type { QueueDependencies } from "../lock/queue-reader.ts";
import { toClientStatus } from "../lock/client-status.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { translationOf } from "../tenants/key-translation.ts";

/** This error text comes from etcd's client library, on which etcd's Lock service is built. */
const EXPIRED = "mutex: session is expired";

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: (environment) => createLockService(environment, environment),
};

/**
 * Creates `v3lockpb.Lock`, which offers the locks of etcd's Go client library to clients in any
 * language.
 */
export function createLockService(
  options: QueueOptions,
  dependencies: QueueDependencies,
): RpcService {
  const queue = new LeaseQueue(options, dependencies);
  return {
    name: LOCK.name,
    toStatus: toClientStatus,
    methods: [
      longUnaryMethod(LOCK.Lock, async (request, context) => {
        const { key, firstHeader } = await queue.acquire(
          { ...storedRequest(request, context), value: null },
          { call: context, gone: EXPIRED },
        );
        return { header: firstHeader, key: translationOf(context).shownKey(key) };
      }),
      unaryMethod(LOCK.Unlock, async ({ key }, context) => ({
        header: await queue.delete(translationOf(context).storedKey(key), context),
      })),
    ],
  };
}
