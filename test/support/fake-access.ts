import type {
  ApplicationPort,
  LeasesPort,
  NodeAccess,
  RunningNode,
  TransportPort,
} from "../../src/api/node-access.ts";
import type { KvStateMachine } from "../../src/state-machine/kv/kv-state-machine.ts";
import type { StateMachine } from "../../src/state-machine/types.ts";
import type { ServedNode } from "../../src/api/served-node.ts";

/** What a test gives to the services. A call of anything else fails as a TypeError. */
export interface FakeAccessParts {
  readonly node?: Partial<ServedNode>;
  readonly stateMachine?: StateMachine;
  /** Takes the place of `stateMachine`. */
  readonly kv?: KvStateMachine;
  readonly application?: ApplicationPort | null;
  readonly leases?: Partial<LeasesPort>;
  readonly transport?: Partial<TransportPort>;
}

export function fakeAccess(parts: FakeAccessParts): NodeAccess {
  const { node = {}, kv = null, stateMachine = kv, leases = {}, transport = {} } = parts;
  const { application = null } = parts;
  const running = {
    node: withQuery(withAppliedState(node), stateMachine),
    stateMachine,
    kv,
    leases,
    application,
  } as RunningNode;
  return { running: () => running, transport: () => transport as TransportPort };
}

/** A real node is used as it is. */
function withAppliedState(node: Partial<ServedNode>): Partial<ServedNode> {
  const { status } = node;
  return status === undefined || "appliedState" in node
    ? node
    : { ...node, appliedState: () => status(), leadership: () => status() };
}

function withQuery(node: Partial<ServedNode>, machine: FakeAccessParts["stateMachine"] | null) {
  const query: ServedNode["query"] = async (...args) =>
    await (machine as RunningNode["stateMachine"]).query(...args);
  return "query" in node ? node : Object.assign(node, { query });
}

/** Throws the error in place of the node for as long as there is one. */
export function failingAccess(access: NodeAccess, failure: () => Error | null): NodeAccess {
  const running = (): RunningNode => {
    const error = failure();
    if (error !== null) {
      throw error;
    }
    return access.running();
  };
  return { ...access, running };
}
