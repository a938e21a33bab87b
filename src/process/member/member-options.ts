import { rowStateMachine } from "../../state-machine/rows/row-state-machine.ts";
import type { StampedRowRules } from "../../state-machine/rows/types.ts";
import type { CreateStateMachine, StateMachineCore } from "../../state-machine/types.ts";
import { formatHostPort, isLoopback } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { type NodeProcessOptions, parseNodeOptions } from "../options.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { peerProblems } from "./member-token.ts";

const MEMORY_LIMIT_MIB_DEFAULT = "256";

export interface MemberOptions {
  /** The folder for all data of this member. It is created if it does not exist. */
  readonly folder: string;
  /**
   * The `host:port` at which the other members reach this member. It identifies the member, so it
   * must stay the same.
   */
  readonly address: string;
  /**
   * The addresses of all members that the cluster begins with, or of some members of the cluster to
   * join. This member's may be included. A cluster of one grows only if they name another member.
   */
  readonly peers: readonly string[];
  /**
   * The application that is replicated. It has the same shape as the exports of a module for
   * `raft-node --state-machine`.
   */
  readonly stateMachine:
    | StampedRowRules
    | { readonly createStateMachine: CreateStateMachine<StateMachineCore> };
  /**
   * If this is set, a new cluster gets this id, and the member refuses a folder or peers with
   * another one. By default, every new cluster gets its own id.
   */
  readonly clusterId?: string;
  /**
   * The highest version of the state machine that the cluster may switch to, so that the earlier
   * build can still return. By default, there is no limit.
   */
  readonly maxRulesVersion?: number | undefined;
  /**
   * Whether a member that joins becomes a voter once it has caught up, which is the default. Set it
   * to false to stay a learner, or to true to promote an existing learner. A voter stays a voter.
   */
  readonly voter?: boolean;
  /**
   * Any options of `raft-node` by name, such as `admin-token-file`, `tls-dir`, `listen-client` or
   * `tick-ms`. Unlike in `raft-node`, the ports for clients, metrics and administration default to
   * free ports on 127.0.0.1, and the memory limit to 256 MiB.
   */
  readonly nodeOptions?: Readonly<Record<string, string>>;
  /** Receives the member's log messages. By default, errors become process warnings. */
  readonly logger?: Logger;
  /** Aborting this signal ends the wait for the peers at the member's first start. */
  readonly signal?: AbortSignal;
}

export interface CheckedMemberOptions {
  readonly node: NodeProcessOptions;
  /** True if an admin token file is configured. Without one, members may only use loopback. */
  readonly hasToken: boolean;
}

/**
 * Validates the options of `startMember` and converts them to those of a node process.
 *
 * @throws ConfigurationError that lists all problems.
 */
export function checkMemberOptions(options: MemberOptions): CheckedMemberOptions {
  const { folder, address, stateMachine, maxRulesVersion, nodeOptions = {} } = options;
  const hasToken = "admin-token-file" in nodeOptions;
  const problems = peerProblems(options, hasToken ? null : 'nodeOptions["admin-token-file"]');
  if (options.voter !== undefined && typeof options.voter !== "boolean") {
    problems.push(`voter must be true or false, found ${JSON.stringify(options.voter)}`);
  }
  const parsed = parseNodeOptions({
    args: Object.entries({
      "listen-peer": address,
      "listen-client": "127.0.0.1:0",
      "listen-http": "127.0.0.1:0",
      "listen-admin": "127.0.0.1:0",
      "admin-token-file": "none",
      "memory-limit-mb": MEMORY_LIMIT_MIB_DEFAULT,
      ...nodeOptions,
      ...(maxRulesVersion === undefined ? {} : { "max-rules-version": maxRulesVersion }),
      "data-dir": folder,
      "advertise-peer-address": address,
    }).map(([name, value]) => `--${name}=${value}`),
    environment: {},
    isEmbedded: true,
  });
  if (parsed.kind === "invalid") {
    problems.push(...parsed.problems);
  }
  if (parsed.kind === "run" && !hasToken) {
    const { listen, authMode } = parsed.options;
    if (authMode === "Allow" || authMode === "Require") {
      problems.push(
        `nodeOptions["auth-mode"] is ${authMode}, but the default admin token is public: set nodeOptions["admin-token-file"] on every member`,
      );
    }
    for (const port of ["peer", "admin"] as const) {
      // Members without a token file use a fixed, public token, so these ports must be on loopback.
      if (!isLoopback(listen[port].host) && formatHostPort(listen[port]) !== address) {
        problems.push(
          `nodeOptions["listen-${port}"] is ${formatHostPort(listen[port])}, which other machines may reach: set nodeOptions["admin-token-file"] on every member`,
        );
      }
    }
  }
  if (parsed.kind !== "run" || problems.length > 0) {
    throw new ConfigurationError(
      problems.join("; ") || "nodeOptions must not contain help or version",
    );
  }
  const create =
    "createStateMachine" in stateMachine
      ? stateMachine.createStateMachine
      : rowStateMachine(stateMachine);
  return {
    node: { ...parsed.options, stateMachine: { kind: "function", create, source: stateMachine } },
    hasToken,
  };
}
