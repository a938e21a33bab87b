import { rowStateMachine } from "../../state-machine/rows/row-state-machine.ts";
import type { RowRules } from "../../state-machine/rows/types.ts";
import type { CreateStateMachine, StateMachineCore } from "../../state-machine/types.ts";
import { formatHostPort, parseHostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { type NodeProcessOptions, parseNodeOptions } from "../options.ts";
import { ConfigurationError } from "../process-outcome.ts";

/** Not a name such as 127.example.com, which may lead anywhere. */
const LOOPBACK = /^(?:127(?:\.\d{1,3}){3}|localhost|::1)$/;
const MEMORY_LIMIT_MIB_DEFAULT = "256";

export interface MemberOptions {
  /** All data of this member; created if it does not exist. */
  readonly folder: string;
  /** `host:port` for the other members. It identifies this member, so it must stay the same. */
  readonly address: string;
  /** The addresses of all members that the cluster begins with; this one's may be among them. */
  readonly peers: readonly string[];
  /** What is replicated, with the exports of a module for `raft-node --state-machine`. */
  readonly stateMachine:
    | RowRules
    | { readonly createStateMachine: CreateStateMachine<StateMachineCore> };
  /** Tells clusters apart; default `raftcluster`. */
  readonly clusterId?: string;
  /**
   * Any option of `raft-node` by its name, such as `admin-token-file`, `tls-dir`, `listen-client`
   * or `tick-ms`. Here the ports for clients, metrics and administration are free ones on
   * 127.0.0.1 by default, and the memory limit is 256 MiB.
   */
  readonly nodeOptions?: Readonly<Record<string, string>>;
  /** Default: no log. */
  readonly logger?: Logger;
  /** Ends the wait for peers at the first start. */
  readonly signal?: AbortSignal;
}

export interface CheckedMemberOptions {
  readonly node: NodeProcessOptions;
  /** Without those of this member and without duplicates. */
  readonly peers: readonly string[];
  /** False: members only use loopback, and no token. */
  readonly hasToken: boolean;
}

/** @throws ConfigurationError that lists everything wrong. */
export function checkMemberOptions(options: MemberOptions): CheckedMemberOptions {
  const { folder, address, stateMachine, nodeOptions = {} } = options;
  const peers = [...new Set(options.peers)].filter((peer) => peer !== address);
  const hasToken = "admin-token-file" in nodeOptions;
  const problems = [address, ...peers].flatMap((one) => {
    const parsed = parseHostPort(one);
    if (parsed === null || parsed.port === 0) {
      return [`an address must be host:port, found ${JSON.stringify(one)}`];
    }
    return hasToken || LOOPBACK.test(parsed.host)
      ? []
      : [`${one} is not on this machine: set nodeOptions["admin-token-file"] on every member`];
  });
  const parsed = parseNodeOptions({
    args: Object.entries({
      "listen-peer": address,
      "listen-client": "127.0.0.1:0",
      "listen-http": "127.0.0.1:0",
      "listen-admin": "127.0.0.1:0",
      "admin-token-file": "none",
      "memory-limit-mb": MEMORY_LIMIT_MIB_DEFAULT,
      // Nobody but this member uses its address, so another folder address means a copy.
      "moved-volume": "refuse",
      ...nodeOptions,
      "data-dir": folder,
      "advertise-peer-address": address,
    }).map(([name, value]) => `--${name}=${value}`),
    environment: {},
  });
  if (parsed.kind === "invalid") {
    problems.push(...parsed.problems);
  }
  if (parsed.kind === "run" && !hasToken) {
    const { listen } = parsed.options;
    for (const port of ["peer", "admin"] as const) {
      // Everybody knows what members without a token file use instead.
      if (!LOOPBACK.test(listen[port].host) && formatHostPort(listen[port]) !== address) {
        problems.push(
          `nodeOptions["listen-${port}"] is ${formatHostPort(listen[port])}, which other machines may reach: set nodeOptions["admin-token-file"] on every member`,
        );
      }
    }
  }
  if (parsed.kind !== "run" || problems.length > 0) {
    throw new ConfigurationError(problems.join("; ") || "nodeOptions must not contain help or version");
  }
  const create =
    "createStateMachine" in stateMachine
      ? stateMachine.createStateMachine
      : rowStateMachine(stateMachine);
  return {
    node: { ...parsed.options, stateMachine: { kind: "function", create } },
    peers,
    hasToken,
  };
}
