import { ClientLoop } from "./client-loop.ts";
import { ActionClient } from "./definition/action-client.ts";
import { LiveReader } from "./definition/live-reader.ts";
import { GroupClient } from "./group-client.ts";
import type { History } from "./history.ts";
import { KvRequests } from "./kv-requests.ts";
import { LeaseClient } from "./lease-client.ts";
import type { SimOptions } from "./options.ts";
import { RevisionReader } from "./revision-reader.ts";
import { UserClient } from "./user-client.ts";
import { RowRequests } from "./rows/row-requests.ts";
import type { Simulation } from "./simulation.ts";
import type { Random } from "../../support/random.ts";

/** That share a session at a time. */
const SESSION_REQUESTS_MAX = 3;

interface ClientDependencies {
  readonly simulation: Simulation;
  readonly history: History;
  readonly random: Random;
}

/**
 * All that ask something in a run; where the seed says so, one that compacts, one with leases, and
 * one with users. A state machine from `defineStateMachine` has typed clients too.
 */
export function createClients(
  options: { readonly skipped: readonly number[] },
  dependencies: { readonly simulation: Simulation; readonly history: History },
): readonly ClientLoop[] {
  const { world, options: drawn } = dependencies.simulation;
  const numbers = Array.from({ length: clientCount(drawn) }, (_, at) => at + 1);
  const others = otherClients(drawn);
  return numbers
    .filter((number) => !options.skipped.includes(number))
    .map((number) => {
      const random = world.random(`client-${number}`);
      const given = { ...dependencies, random };
      const Other = others[number - drawn.clients.count - 1];
      const client =
        Other === undefined ? createGroupClient(number, given) : new Other({ number }, given);
      const request = (): Promise<void> => client.request();
      return new ClientLoop({ number }, { ...given, request });
    });
}

export function clientCount(options: SimOptions): number {
  return options.clients.count + otherClients(options).length;
}

function otherClients({ compacts, leases, users, stateMachine }: SimOptions) {
  return [
    ...(compacts ? [RevisionReader] : []),
    ...(leases ? [LeaseClient] : []),
    ...(users ? [UserClient] : []),
    ...(stateMachine === "definition" ? [ActionClient, ActionClient, LiveReader, LiveReader] : []),
  ];
}

function createGroupClient(number: number, dependencies: ClientDependencies): GroupClient {
  return dependencies.simulation.options.stateMachine !== "kv"
    ? new GroupClient(
        { number, atOnceMax: SESSION_REQUESTS_MAX },
        { ...dependencies, requests: new RowRequests({ number }, dependencies) },
      )
    : new GroupClient(
        { number, atOnceMax: 1 },
        { ...dependencies, requests: new KvRequests({ number }, dependencies) },
      );
}
