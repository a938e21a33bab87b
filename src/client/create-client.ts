import type { StateMachineDefinition } from "../state-machine/definition/types.ts";
import { checkConnectOptions, type ConnectOptions } from "./connect.ts";
import { MemberClient } from "./member-client.ts";
import { type Calls, type StateMachineClient, typedClient } from "./typed-client.ts";

/**
 * Creates the client of a state machine from `defineStateMachine`. It needs only the definition's
 * type, as in `createClient<typeof coordinator>(["coordinator-client:2379"])`.
 *
 * @throws TypeError for an invalid argument.
 */
export function createClient<Definition extends StateMachineDefinition>(
  endpoints: readonly string[],
  options: ConnectOptions = {},
): StateMachineClient<Definition> {
  return typedClient(callsOf(new MemberClient(checkConnectOptions(endpoints, options))));
}

/** Every command takes effect only once: by its idempotency key, or else in a session. */
export function callsOf(client: MemberClient): Calls {
  const session = client.session();
  return {
    propose: (data, options) =>
      options.idempotencyKey === undefined
        ? session.propose(data, options)
        : client.proposeKeyed(data, options),
    query: (data, options) => client.query(data, options),
    watch: (data, options) => client.watch(data, options),
    close: () => client.close(),
  };
}
