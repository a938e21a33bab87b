import { isBounded } from "../state-machine/kv/history-window.ts";
import type { CrashPoint } from "../utils/crash-point.ts";
import { ALL_CRASH_POINTS } from "./crash-points.ts";
import { OptionReader } from "./option-reader.ts";
import { environmentName, specsOf } from "./option-rows.ts";
import { declareOptions, declareStateMachine, type StateMachineChoice } from "./option-table.ts";

export type { StateMachineChoice } from "./option-table.ts";

type Declared = ReturnType<typeof declareOptions>;

/** All options of a node process, validated. option-table.ts declares and explains them. */
export interface NodeProcessOptions extends Declared {
  readonly requestTimeoutMs: number;
  /** The options that were given but have no effect, because only the key-value store has them. */
  readonly ignored: readonly string[];
  readonly crashPoint: CrashPoint | null;
}

/** All options that take a value. The help and the reference page are made from this. */
export const NODE_OPTION_SPECS = specsOf(declareOptions);
export const NODE_OPTION_NAMES: readonly string[] = Object.keys(NODE_OPTION_SPECS);

const FLAGS = [
  "help",
  "version",
  "list-crash-points",
  "check-state-machine",
  "rules-version",
] as const;

export type ParsedNodeOptions =
  | { readonly kind: "run"; readonly options: NodeProcessOptions }
  | { readonly kind: "help" | "version" | "listCrashPoints" }
  /** Only the module is tried. With `creates`, its state machine is created too. */
  | {
      readonly kind: "check";
      readonly module: Extract<StateMachineChoice, { readonly kind: "module" }>;
      readonly creates: boolean;
    }
  /** The options are invalid. `problems` has one sentence for each wrong option. */
  | { readonly kind: "invalid"; readonly problems: readonly string[] };

/** Validates a whole command line and environment. Reads no file and starts nothing. */
export function parseNodeOptions(input: {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** True if the caller supplies a state machine in place of the option. */
  readonly isEmbedded?: boolean;
}): ParsedNodeOptions {
  const reader = new OptionReader({ specs: NODE_OPTION_SPECS, flags: FLAGS }, input);
  if (reader.flag("help")) {
    return { kind: "help" };
  }
  if (reader.flag("version")) {
    return { kind: "version" };
  }
  if (reader.flag("list-crash-points")) {
    return { kind: "listCrashPoints" };
  }
  const creates = reader.flag("rules-version");
  if (creates || reader.flag("check-state-machine")) {
    const module = declareStateMachine(reader.option);
    const { problems } = reader;
    return module.kind === "module" && problems.length === 0
      ? { kind: "check", module, creates }
      : {
          kind: "invalid",
          problems:
            problems.length > 0
              ? problems
              : ["--check-state-machine and --rules-version need --state-machine=MODULE"],
        };
  }
  const options = readOptions(reader, input.isEmbedded === true);
  return reader.problems.length > 0
    ? { kind: "invalid", problems: reader.problems }
    : { kind: "run", options };
}

function readOptions(reader: OptionReader, isEmbedded: boolean): NodeProcessOptions {
  const options = declareOptions(reader.option);
  const isModule = options.stateMachine.kind === "module";
  const isCustom = isEmbedded || isModule;
  reader.problems.push(...conflictsIn(options, { isModule }));
  const forKeys = NODE_OPTION_NAMES.filter((name) => NODE_OPTION_SPECS[name]?.isForKeys);
  return {
    ...options,
    requestTimeoutMs: options.requestTimeoutMs ?? 5000 + 2 * options.electionTicks * options.tickMs,
    ignored: isCustom ? forKeys.filter((name) => reader.isChanged(name)) : [],
    crashPoint: reader.crashPoint(ALL_CRASH_POINTS),
  };
}

/** Yields a sentence for each pair of options that do not fit together. */
function* conflictsIn(
  options: Declared,
  { isModule }: { readonly isModule: boolean },
): Generator<string> {
  const { heartbeatTicks, electionTicks, limits } = options;
  if (heartbeatTicks >= electionTicks) {
    yield `--heartbeat-ticks must be below --election-ticks, found ${heartbeatTicks} and ${electionTicks}`;
  }
  const seen = new Map<number, string>();
  for (const [name, { port }] of Object.entries(options.listen)) {
    const other = seen.get(port);
    if (other !== undefined && port !== 0) {
      yield `--listen-${other} and --listen-${name} must have different ports, found ${port} for both`;
    }
    seen.set(port, name);
  }
  if ((options.peerTls ?? "Off") !== "Off" && options.tlsDir === null) {
    yield `--peer-tls=${options.peerTls} needs a certificate: give --tls-dir=DIR, or use --peer-tls=Off`;
  }
  if (options.clientTls === "Require" && options.tlsDir === null) {
    yield "--client-tls=Require needs a certificate: give --tls-dir=DIR, or use --client-tls=Allow";
  }
  if (limits.proposalsPendingBytesMax < limits.requestBytesMax) {
    yield `--proposals-pending-bytes-max must be at least --request-bytes-max, found ${limits.proposalsPendingBytesMax} and ${limits.requestBytesMax}`;
  }
  if (isBounded(options.history) && isModule) {
    yield "--compaction-max-age-seconds and --compaction-max-revisions are for --state-machine=kv: a module decides what it keeps";
  }
}

/** What `raft-node --help` prints. */
export function nodeOptionsHelp(): string {
  const rows = Object.entries(NODE_OPTION_SPECS).map(([name, spec]) => {
    const note =
      spec.default === null ? " (required)" : spec.default === "" ? "" : ` (${spec.default})`;
    return `  ${`--${name}=${spec.placeholder}`.padEnd(44)}${spec.help}${note}`;
  });
  return [
    "raft-node: one node of a Raft cluster, on RocksDB",
    "",
    "usage: raft-node --data-dir=DIR --admin-token-file=FILE [options]",
    "",
    ...rows,
    `  ${"--help, --version, --list-crash-points".padEnd(44)}print and exit`,
    `  ${"--check-state-machine".padEnd(44)}load the module of --state-machine and exit`,
    `  ${"--rules-version".padEnd(44)}also create its state machine in memory, and print the version of its rules`,
    "",
    `Every option is also an environment variable: --data-dir is ${environmentName("data-dir")}. The command line takes precedence.`,
    "RAFT_CRASH_AT=POINT or POINT@N kills the process at a named point, for tests.",
    "",
    "exit codes: 0 stopped, 64 wrong option, 69 an address to listen on is in use, 70 bug, 71 no file descriptors or inodes are left, 74 storage failed, 75 stopped before all requests were answered, 78 platform or configuration",
  ].join("\n");
}
