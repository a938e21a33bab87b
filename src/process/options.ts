import { resolve } from "node:path";
import {
  CHECK_BYTES_PER_SECOND_MIN,
  CHECK_INTERVAL_SECONDS_MAX,
  CHECK_INTERVAL_SECONDS_MIN,
  type CheckSchedule,
} from "../api/integrity/integrity-port.ts";
import { DEFAULT_RAFT_NODE_OPTIONS } from "../core/node-options.ts";
import { DEFAULT_RAFT_CONFIG } from "../raft/config.ts";
import { PERSIST_IN_DEFAULT, type PersistIn } from "../storage/writer/persist-in.ts";
import {
  HISTORY_AGE_SECONDS_MAX,
  HISTORY_AGE_SECONDS_MIN,
  HISTORY_REVISIONS_MAX,
  HISTORY_REVISIONS_MIN,
  type HistoryBounds,
  isBounded,
} from "../state-machine/kv/history-window.ts";
import {
  READER_LAG_SECONDS_DEFAULT,
  READER_LAG_SECONDS_MAX,
  READER_LAG_SECONDS_MIN,
} from "../model/history-holds.ts";
import { AUTH_MODES, type AuthMode } from "../state-machine/kv/commands/auth-change.ts";
import type { CreateStateMachine, StateMachineCore } from "../state-machine/types.ts";
import type { LogLevel } from "../utils/logger.ts";
import { CONNECTIONS_MAX_DEFAULT } from "../utils/connection-limit.ts";
import { ALL_CRASH_POINTS } from "./crash-points.ts";
import type { CrashPoint } from "../utils/crash-point.ts";
import { MEMORY_LIMIT_MIB_MIN } from "./memory/memory-plan.ts";
import type { HostPort } from "../utils/host-port.ts";
import { OptionReader, type OptionSpec, environmentName } from "./option-reader.ts";
import { MIB } from "../utils/byte-units.ts";

const AUDITED_PREFIXES_MAX = 1000;
/** The maximum length of a member's name, which is the same as that of a host name. */
const MEMBER_NAME_LENGTH_MAX = 253;
/**
 * The smallest allowed disk limit. A new cluster's files take a few mebibytes, and flushes and
 * compactions need additional space.
 */
const DISK_LIMIT_MIB_MIN = 64;
/** The options of `raft-node` have the same defaults as the `RaftNode` library class. */
const NODE = DEFAULT_RAFT_NODE_OPTIONS;
const RAFT = { ...DEFAULT_RAFT_CONFIG, ...NODE.raft };

/** All options of a node process, validated. */
export interface NodeProcessOptions {
  readonly dataDir: string;
  readonly listen: {
    readonly client: HostPort;
    readonly peer: HostPort;
    readonly http: HostPort;
    readonly admin: HostPort;
  };
  /**
   * The address at which other members reach this node. If it is null, Bootstrap must provide it.
   */
  readonly advertisePeerAddress: string | null;
  /**
   * The address that is reported to clients. If it is null, they get the host of the peer address
   * with the client port.
   */
  readonly advertiseClientAddress: string | null;
  /** The name that clients see. If it is empty, the first label of the peer address is used. */
  readonly memberName: string;
  /**
   * True if the node may start on a volume that the cluster knows under another peer address. If
   * this is false, such a volume is treated as a copy of another member's, and the Raft node is not
   * started on it.
   */
  readonly volumeMayMove: boolean;
  readonly adminTokenFile: string;
  /** The folder with the node's TLS certificate, or null if it has none. */
  readonly tlsDir: string | null;
  readonly stateMachine: StateMachineChoice;
  /** The mode for the clients of a custom state machine. If it is null, the operator sets it. */
  readonly authMode: AuthMode | null;
  /** The options that were given but have no effect, because only the key-value store has them. */
  readonly ignored: readonly string[];
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly logLevel: LogLevel;
  /**
   * The memory that the node may use. Null means the cgroup's limit, or else the machine's memory.
   */
  readonly memoryLimitBytes: number | null;
  /** The maximum size of the data folder. Null means the size of its file system. */
  readonly diskLimitBytes: number | null;
  readonly persistMode: PersistIn;
  readonly limits: NodeProcessLimits;
  readonly requestTimeoutMs: number;
  readonly shutdownGraceMs: number;
  /** How long one call of a module's `apply` may take, or 0 for no limit. */
  readonly commandTimeoutSeconds: number;
  /** How long a query of a state machine with rows may take, or 0 for no limit. */
  readonly queryTimeoutSeconds: number;
  readonly logRetainEntries: number;
  readonly logRetainBytes: number;
  /** The limits beyond which the history of the key-value store is compacted automatically. */
  readonly history: HistoryBounds;
  /** How far an archiver or a mirror may fall behind before compaction stops waiting for it. */
  readonly readerLagSecondsMax?: number;
  /** How often an idle watch that asked for progress notifications is sent the current revision. */
  readonly watchProgressMs: number;
  /** A client's call that takes longer than this is logged. 0 turns that log off. */
  readonly slowRequestMs: number;
  /** Writes to keys with these prefixes are recorded in the audit log. "" stands for all keys. */
  readonly auditedPrefixes: readonly string[];
  /** How long all members must support a new disk format before it is used. */
  readonly newFormatsAfterMs: number;
  /**
   * How often and how fast the stored data is checked for damage and compared with that of other
   * members.
   */
  readonly checks: CheckSchedule;
  readonly crashPoint: CrashPoint | null;
}

export type StateMachineChoice =
  | { readonly kind: "kv" }
  | {
      readonly kind: "module";
      /** The absolute path of the state machine's module. */
      readonly path: string;
      readonly options: Readonly<Record<string, string>>;
    }
  /** The state machine is created by a function of the program that embeds this node. */
  | {
      readonly kind: "function";
      readonly create: CreateStateMachine<StateMachineCore>;
      /** The object with the application's own functions, from which the code is hashed. */
      readonly source?: object;
    };

export interface NodeProcessLimits {
  readonly requestBytesMax: number;
  readonly proposalsPendingMax: number;
  readonly proposalsPendingBytesMax: number;
  readonly readsPendingMax: number;
  readonly inboxMessagesMax: number;
  /**
   * The most connections on each port. If it is null, the client port accepts as many as memory
   * allows, and the other ports accept CONNECTIONS_MAX_DEFAULT.
   */
  readonly connectionsMax: number | null;
  /** The most concurrent calls on one connection. */
  readonly connectionStreamsMax: number;
  /** The most unanswered proposals on one ProposeStream. */
  readonly streamProposalsMax: number;
}

const SPECS = {
  "data-dir": {
    placeholder: "DIR",
    default: null,
    help: "folder for all data of this member; created if it does not exist",
  },
  "admin-token-file": {
    placeholder: "FILE",
    default: null,
    help: "file with the admin token, which all members share; read again when it changes",
  },
  "tls-dir": {
    placeholder: "DIR",
    default: "",
    help: "folder with tls.crt, tls.key, ca.crt and, for client certificates, client-ca.crt; read again when they change",
  },
  "listen-client": {
    placeholder: "HOST:PORT",
    default: "[::]:2379",
    help: "address for clients, which serves the etcd v3 API, raft.v1.Client, gRPC health and reflection; port 0 picks a free port",
  },
  "listen-peer": {
    placeholder: "HOST:PORT",
    default: "[::]:2380",
    help: "address for the other members, which authenticate with the admin token",
  },
  "listen-http": {
    placeholder: "HOST:PORT",
    default: "[::]:2381",
    help: "address for probes and scrapers, which serves /metrics, /health, /livez, /readyz and /version",
  },
  "listen-admin": {
    placeholder: "HOST:PORT",
    default: "[::]:2382",
    help: "address for the operator and raftctl, which serves raft.v1.Admin",
  },
  "advertise-peer-address": {
    placeholder: "HOST:PORT",
    default: "",
    help: "address at which other members reach this one, unless the admin call Bootstrap gives an address",
  },
  "advertise-client-address": {
    placeholder: "HOST:PORT",
    default: "",
    help: "address of the client port in MemberList; default: the host of the peer address, with the client port",
  },
  "member-name": {
    placeholder: "NAME",
    default: "",
    help: "name of this member in MemberList; default: the first label of its peer address, else node-ID",
  },
  "moved-volume": {
    placeholder: "start|refuse",
    default: "start",
    help: "what to do if this member's peer address differs from the one on its volume, which may then be a copy. The volume of a cluster with one member is always accepted. Any other volume is always refused in a pod of a different RaftCluster",
  },
  "state-machine": {
    placeholder: "kv|MODULE",
    default: "kv",
    help: "the replicated application: kv, or a module that exports apply and query, or createStateMachine",
  },
  "state-machine-option": {
    placeholder: "KEY=VALUE",
    default: "",
    repeatable: true,
    help: "passed to the module's createStateMachine; repeatable",
  },
  "command-timeout-seconds": {
    placeholder: "SECONDS",
    default: "45",
    help: "how long a module may take to apply commands before the node names them and exits; 0 for no limit",
  },
  "query-timeout-seconds": {
    placeholder: "SECONDS",
    default: "2",
    help: "how long a query of a state machine with rows may run before it fails; 0 for no limit",
  },
  "auth-mode": {
    placeholder: "Off|Allow|Require",
    default: "",
    help: "custom state machines only: whether clients need a certificate or the admin token; default: the mode that the operator has set, else Off",
  },
  "tick-ms": {
    placeholder: "MS",
    default: String(NODE.tickMs),
    help: "length of a Raft tick, the unit of the election and heartbeat timers",
  },
  "election-ticks": {
    placeholder: "TICKS",
    default: String(RAFT.electionTicks),
    help: "ticks without a leader before an election",
  },
  "heartbeat-ticks": {
    placeholder: "TICKS",
    default: String(RAFT.heartbeatTicks),
    help: "ticks between heartbeats; must be below --election-ticks",
  },
  "log-level": {
    placeholder: "LEVEL",
    default: "info",
    help: "lowest level that is logged: debug, info, warn or error",
  },
  "memory-limit-mb": {
    placeholder: "MIB",
    default: "",
    help: "memory in MiB that this member may use; default: the limit of its control group, else the machine's memory",
  },
  "disk-limit-mb": {
    placeholder: "MIB",
    default: "",
    help: "maximum size of the data folder in MiB; default: the size of its file system",
  },
  "persist-mode": {
    placeholder: "thread|worker",
    default: PERSIST_IN_DEFAULT,
    help: "where each batch is written and synced: thread uses the main thread, and worker uses a separate thread",
  },
  "request-bytes-max": {
    placeholder: "BYTES",
    default: String(NODE.limits.proposalBytesMax),
    help: "maximum size of a client's request",
  },
  "proposals-pending-max": {
    placeholder: "N",
    default: String(NODE.limits.proposalsPendingMax),
    help: "maximum number of unanswered proposals",
  },
  "proposals-pending-bytes-max": {
    placeholder: "BYTES",
    default: String(NODE.limits.proposalsPendingBytesMax),
    help: "maximum total size of unanswered proposals; at least request-bytes-max",
  },
  "reads-pending-max": {
    placeholder: "N",
    default: String(NODE.limits.readsPendingMax),
    help: "maximum number of unanswered linearizable reads",
  },
  "inbox-messages-max": {
    placeholder: "N",
    default: String(NODE.limits.inboxMessagesMax),
    help: "maximum number of messages from peers that wait for the run loop",
  },
  "connections-max": {
    placeholder: "N",
    default: "",
    help: `maximum number of connections per port; default: ${CONNECTIONS_MAX_DEFAULT}, or more on the client port if the memory limit allows it; a low limit of open files lowers it`,
  },
  "connection-streams-max": {
    placeholder: "N",
    default: "1000",
    help: "maximum number of open calls on one connection",
  },
  "stream-proposals-max": {
    placeholder: "N",
    default: "1024",
    help: "maximum number of unanswered proposals on one ProposeStream",
  },
  "request-timeout-ms": {
    placeholder: "MS",
    default: "",
    help: "longest time that a request may take, even if the client's deadline is later; default: 5000 plus two election timeouts",
  },
  "shutdown-grace-ms": {
    placeholder: "MS",
    default: "10000",
    help: "how long pending requests may take to finish after SIGTERM",
  },
  "log-retain-entries": {
    placeholder: "N",
    default: String(NODE.logRetainEntries),
    help: "number of applied entries kept in the log, so that a lagging member can catch up without a snapshot",
  },
  "log-retain-bytes": {
    placeholder: "BYTES",
    default: String(NODE.logRetainBytes),
    help: "maximum size of the entries that log-retain-entries keeps; while a slow follower still needs them, the leader keeps four times this size, or the size of that follower's last snapshot if it is larger",
  },
  "compaction-max-age-seconds": {
    placeholder: "SECONDS",
    default: "0",
    help: "kv state machine only: history older than this is compacted automatically; 0 means no limit",
  },
  "compaction-max-revisions": {
    placeholder: "N",
    default: "0",
    help: "kv state machine only: history beyond this many revisions is compacted automatically; 0 means no limit",
  },
  "compaction-max-reader-lag-seconds": {
    placeholder: "SECONDS",
    default: `${READER_LAG_SECONDS_DEFAULT}`,
    help: "kv state machine only: automatic compaction waits for an archiver or a mirror until it is this far behind; 0 means no waiting",
  },
  "watch-progress-seconds": {
    placeholder: "SECONDS",
    default: "10",
    help: "kv state machine only: how often an idle watch with progress_notify gets a progress notification",
  },
  "slow-request-ms": {
    placeholder: "MS",
    default: "500",
    help: "a client's call that takes longer than this is logged; 0 turns this log off",
  },
  "audit-write-prefixes": {
    placeholder: "PREFIX,...",
    default: "",
    help: "kv state machine only: writes to keys with these prefixes are recorded in the audit log; * alone means all keys",
  },
  "new-formats-after-seconds": {
    placeholder: "SECONDS",
    default: "86400",
    help: "how long all members must support a new format before the cluster switches to it by itself, which prevents a downgrade; a request that needs a new format can prevent a downgrade sooner",
  },
  "check-interval-seconds": {
    placeholder: "SECONDS",
    default: "86400",
    help: "time between two scrubs of the volume, and between two comparisons of the members; 0 turns both off",
  },
  "check-bytes-per-second": {
    placeholder: "BYTES",
    default: String(32 * MIB),
    help: "highest rate at which a scrub or a comparison reads the data",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** The names of all options that take a value, for tests and documentation. */
export const NODE_OPTION_NAMES: readonly string[] = Object.keys(SPECS);
/** Used by scripts/gen-node-reference.mjs for the reference page. */
export const NODE_OPTION_SPECS: Readonly<Record<string, OptionSpec>> = SPECS;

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
  const reader = new OptionReader({ specs: SPECS, flags: FLAGS }, input);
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
    const module = readStateMachine(reader);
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
  const tickMs = reader.integer("tick-ms", { min: 10, max: 10_000 });
  const electionTicks = reader.integer("election-ticks", { min: 2, max: 1000 });
  const heartbeatTicks = reader.integer("heartbeat-ticks", { min: 1, max: 999 });
  if (heartbeatTicks >= electionTicks) {
    reader.problems.push(
      `--heartbeat-ticks must be below --election-ticks, found ${heartbeatTicks} and ${electionTicks}`,
    );
  }
  const advertised = reader.text("advertise-peer-address", { required: false });
  if (advertised !== null) {
    reader.hostPort("advertise-peer-address", { portMin: 1 });
  }
  const forClients = reader.text("advertise-client-address", { required: false });
  if (forClients !== null) {
    reader.hostPort("advertise-client-address", { portMin: 1 });
  }
  const dataDir = reader.text("data-dir", { required: true });
  const adminTokenFile = reader.text("admin-token-file", { required: true });
  const tlsDir = reader.text("tls-dir", { required: false });
  const stateMachine = readStateMachine(reader);
  const isCustom = isEmbedded || stateMachine.kind !== "kv";
  return {
    dataDir: resolve(dataDir ?? "."),
    listen: readListen(reader),
    advertisePeerAddress: advertised,
    advertiseClientAddress: forClients,
    memberName: readMemberName(reader),
    volumeMayMove: reader.choice("moved-volume", ["start", "refuse"]) === "start",
    adminTokenFile: resolve(adminTokenFile ?? "."),
    tlsDir: tlsDir === null ? null : resolve(tlsDir),
    stateMachine,
    authMode: readAuthMode(reader, isCustom),
    ignored: isCustom ? keyValueOptionsIn(reader) : [],
    tickMs,
    electionTicks,
    heartbeatTicks,
    logLevel: reader.choice("log-level", ["info", "debug", "warn", "error"]),
    memoryLimitBytes:
      reader.text("memory-limit-mb", { required: false }) === null
        ? null
        : reader.integer("memory-limit-mb", {
            min: MEMORY_LIMIT_MIB_MIN,
            max: 4 * 1024 * 1024,
          }) * MIB,
    diskLimitBytes:
      reader.text("disk-limit-mb", { required: false }) === null
        ? null
        : reader.integer("disk-limit-mb", { min: DISK_LIMIT_MIB_MIN, max: 1024 * 1024 * 1024 }) *
          MIB,
    persistMode: reader.choice("persist-mode", ["thread", "worker"]),
    limits: readLimits(reader),
    requestTimeoutMs:
      reader.text("request-timeout-ms", { required: false }) === null
        ? 5000 + 2 * electionTicks * tickMs
        : reader.integer("request-timeout-ms", { min: 10, max: 600_000 }),
    queryTimeoutSeconds: reader.integer("query-timeout-seconds", { min: 0, max: 86_400 }),
    commandTimeoutSeconds: reader.integer("command-timeout-seconds", { min: 0, max: 86_400 }),
    shutdownGraceMs: reader.integer("shutdown-grace-ms", { min: 0, max: 3_600_000 }),
    logRetainEntries: reader.integer("log-retain-entries", { min: 1, max: 10_000_000 }),
    logRetainBytes: reader.integer("log-retain-bytes", { min: 64 * 1024, max: 64 * 1024 * MIB }),
    history: readHistory(reader),
    readerLagSecondsMax: reader.integerOrZero("compaction-max-reader-lag-seconds", {
      min: READER_LAG_SECONDS_MIN,
      max: READER_LAG_SECONDS_MAX,
    }),
    watchProgressMs: reader.integer("watch-progress-seconds", { min: 1, max: 86_400 }) * 1000,
    slowRequestMs: reader.integer("slow-request-ms", { min: 0, max: 600_000 }),
    auditedPrefixes: readAuditedPrefixes(reader),
    newFormatsAfterMs:
      reader.integer("new-formats-after-seconds", { min: 0, max: HISTORY_AGE_SECONDS_MAX }) * 1000,
    checks: {
      intervalSeconds: reader.integerOrZero("check-interval-seconds", {
        min: CHECK_INTERVAL_SECONDS_MIN,
        max: CHECK_INTERVAL_SECONDS_MAX,
      }),
      bytesPerSecond: reader.integer("check-bytes-per-second", {
        min: CHECK_BYTES_PER_SECOND_MIN,
        max: 1024 * 1024 * MIB,
      }),
    },
    crashPoint: reader.crashPoint(ALL_CRASH_POINTS),
  };
}

function readMemberName(reader: OptionReader): string {
  const name = reader.text("member-name", { required: false }) ?? "";
  if (name.length > MEMBER_NAME_LENGTH_MAX || /[\s\p{Cc}]/u.test(name)) {
    reader.problems.push(
      `--member-name must be a word of at most ${MEMBER_NAME_LENGTH_MAX} characters, found ${JSON.stringify(name)}`,
    );
  }
  return name;
}

function readListen(reader: OptionReader): NodeProcessOptions["listen"] {
  const listen = {
    client: reader.hostPort("listen-client", { portMin: 0 }),
    peer: reader.hostPort("listen-peer", { portMin: 0 }),
    http: reader.hostPort("listen-http", { portMin: 0 }),
    admin: reader.hostPort("listen-admin", { portMin: 0 }),
  };
  const seen = new Map<number, string>();
  for (const [name, { port }] of Object.entries(listen)) {
    const other = seen.get(port);
    if (other !== undefined && port !== 0) {
      reader.problems.push(
        `--listen-${other} and --listen-${name} must have different ports, found ${port} for both`,
      );
    }
    seen.set(port, name);
  }
  return listen;
}

function readStateMachine(reader: OptionReader): StateMachineChoice {
  const choice = reader.text("state-machine", { required: true }) ?? "kv";
  const options: Record<string, string> = {};
  for (const { text, source } of reader.all("state-machine-option")) {
    const [key = "", ...rest] = text.split("=");
    if (key === "" || rest.length === 0) {
      reader.problems.push(`${source} must be KEY=VALUE, found ${JSON.stringify(text)}`);
    } else {
      options[key] = rest.join("=");
    }
  }
  if (choice !== "kv") {
    return { kind: "module", path: resolve(choice), options };
  }
  if (Object.keys(options).length > 0) {
    reader.problems.push("--state-machine-option is for a module: --state-machine=kv takes none");
  }
  return { kind: "kv" };
}

function readAuthMode(reader: OptionReader, isCustom: boolean): AuthMode | null {
  const text = reader.text("auth-mode", { required: false });
  const mode = AUTH_MODES.find((one) => one === text) ?? null;
  if (text !== null && mode === null) {
    reader.problems.push(
      `--auth-mode must be Off, Allow or Require, found ${JSON.stringify(text)}`,
    );
  } else if (mode !== null && !isCustom) {
    reader.problems.push(
      "--auth-mode is for a custom state machine: with --state-machine=kv, use spec.auth.mode or etcdctl auth enable",
    );
  }
  return mode;
}

function keyValueOptionsIn(reader: OptionReader): readonly string[] {
  const names = [
    "compaction-max-age-seconds",
    "compaction-max-revisions",
    "compaction-max-reader-lag-seconds",
    "watch-progress-seconds",
    "audit-write-prefixes",
  ] as const;
  return names.filter(
    (name) => (reader.text(name, { required: false }) ?? "") !== SPECS[name].default,
  );
}

function readHistory(reader: OptionReader): HistoryBounds {
  const history = {
    maxAgeSeconds: reader.integerOrZero("compaction-max-age-seconds", {
      min: HISTORY_AGE_SECONDS_MIN,
      max: HISTORY_AGE_SECONDS_MAX,
    }),
    maxRevisions: reader.integerOrZero("compaction-max-revisions", {
      min: HISTORY_REVISIONS_MIN,
      max: HISTORY_REVISIONS_MAX,
    }),
  };
  if (isBounded(history) && reader.text("state-machine", { required: false }) !== "kv") {
    reader.problems.push(
      "--compaction-max-age-seconds and --compaction-max-revisions are for --state-machine=kv: a module decides what it keeps",
    );
  }
  return history;
}

function readLimits(reader: OptionReader): NodeProcessLimits {
  const limits: NodeProcessLimits = {
    requestBytesMax: reader.integer("request-bytes-max", { min: 1024, max: 64 * MIB }),
    proposalsPendingMax: reader.integer("proposals-pending-max", { min: 1, max: 1_000_000 }),
    proposalsPendingBytesMax: reader.integer("proposals-pending-bytes-max", {
      min: 1024,
      max: 4096 * MIB,
    }),
    readsPendingMax: reader.integer("reads-pending-max", { min: 1, max: 1_000_000 }),
    inboxMessagesMax: reader.integer("inbox-messages-max", { min: 16, max: 1_000_000 }),
    connectionsMax:
      reader.text("connections-max", { required: false }) === null
        ? null
        : reader.integer("connections-max", { min: 1, max: 100_000 }),
    connectionStreamsMax: reader.integer("connection-streams-max", { min: 1, max: 100_000 }),
    streamProposalsMax: reader.integer("stream-proposals-max", { min: 1, max: 100_000 }),
  };
  if (limits.proposalsPendingBytesMax < limits.requestBytesMax) {
    reader.problems.push(
      `--proposals-pending-bytes-max must be at least --request-bytes-max, found ${limits.proposalsPendingBytesMax} and ${limits.requestBytesMax}`,
    );
  }
  return limits;
}

/** What `raft-node --help` prints. */
export function nodeOptionsHelp(): string {
  const rows = Object.entries<OptionSpec>(SPECS).map(([name, spec]) => {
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

function readAuditedPrefixes(reader: OptionReader): readonly string[] {
  const text = reader.text("audit-write-prefixes", { required: false });
  if (text === "*") {
    return [""];
  }
  const prefixes = (text ?? "").split(",").map((prefix) => prefix.trim());
  // A wildcard would silently match nothing, and that would be noticed only when it is too late.
  if (prefixes.length > AUDITED_PREFIXES_MAX || text?.includes("*") === true) {
    reader.problems.push(
      `--audit-write-prefixes must be * alone, or up to ${AUDITED_PREFIXES_MAX} prefixes without wildcards, separated by commas, found ${JSON.stringify(text)}`,
    );
  }
  return prefixes.filter((prefix) => prefix !== "");
}
