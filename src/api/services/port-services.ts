import type { RpcService } from "../../grpc/rpc.ts";
import { type AdminToken, requireToken } from "../admin-token.ts";
import { actAsCluster, guardService } from "../pipeline/authenticate.ts";
import { honorLeaderRequirement } from "../pipeline/require-leader.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { SERVICES } from "./services.ts";
import { meterService } from "../pipeline/user-steps.ts";

export type PortServices = Readonly<Record<ServiceRegistration["port"], readonly RpcService[]>>;

/** Creates every service of the program, for the port that serves it. */
export function createPortServices(
  environment: ServiceEnvironment,
  dependencies: {
    /**
     * A variant of the services' environment whose `running` returns the node after it has stopped
     * serving clients, for example because its data differs from the majority's.
     */
    readonly withdrawn: ServiceEnvironment;
    readonly token: Pick<AdminToken, "accepts">;
  },
): PortServices {
  const { withdrawn, token } = dependencies;
  const all = Object.values(SERVICES);
  const on = (port: ServiceRegistration["port"]): readonly ServiceRegistration[] =>
    all.filter((registration) => registration.port === port);
  const guarded = (service: RpcService): RpcService => requireToken(service, token);
  const { callers, clock } = environment;
  const forClients = (service: RpcService): RpcService =>
    guardService(meterService(service, environment.meters), {
      access: environment,
      callers,
      clock,
    });
  return {
    client: on("client")
      .filter(({ isEtcd }) => isEtcd !== true || environment.isKv)
      .map(({ create, isEtcd }) =>
        isEtcd === true
          ? honorLeaderRequirement(create(environment), {
              access: environment,
              clock: environment.clock,
            })
          : create(environment),
      )
      .map(forClients),
    admin: [
      ...on("admin").map(({ create }) => create(environment)),
      ...all
        .filter(({ readsWithdrawn }) => readsWithdrawn === true)
        .map(({ create }) => actAsCluster(create(withdrawn))),
    ].map(guarded),
    peer: on("peer").map(({ create }) => guarded(create(environment))),
  };
}
