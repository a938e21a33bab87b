import type { RpcService } from "../../grpc/rpc.ts";
import { applySteps } from "../pipeline/apply-steps.ts";
import type { Pipelines } from "../pipeline/pipelines.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { SERVICES } from "./services.ts";

export type PortServices = Readonly<Record<ServiceRegistration["port"], readonly RpcService[]>>;

/** Creates every service of the program, behind the pipeline of the port that serves it. */
export function createPortServices(
  environment: ServiceEnvironment,
  dependencies: {
    /**
     * A variant of the services' environment whose `running` returns the node after it has stopped
     * serving clients, for example because its data differs from the majority's.
     */
    readonly withdrawn: ServiceEnvironment;
    readonly pipelines: Pipelines;
  },
): PortServices {
  const { withdrawn, pipelines } = dependencies;
  const all = Object.values(SERVICES);
  const on = (port: ServiceRegistration["port"]): readonly RpcService[] =>
    all
      .filter((one) => one.port === port && (environment.isKv ? one.isCustom : one.isEtcd) !== true)
      .map((one) =>
        applySteps(one.create({ ...environment, access: environment }), pipelines[port], one),
      );
  const reading = all
    .filter(({ readsWithdrawn }) => readsWithdrawn === true)
    .map(({ create }) =>
      applySteps(create({ ...withdrawn, access: withdrawn }), pipelines.withdrawn),
    );
  return { client: on("client"), admin: [...on("admin"), ...reading], peer: on("peer") };
}
