import { QUERY_SECONDS_DEFAULT } from "../state-machine/rows/checks.ts";
import { resolve } from "node:path";
import {
  CHECK_BYTES_PER_SECOND_MIN,
  CHECK_INTERVAL_SECONDS_MAX,
  CHECK_INTERVAL_SECONDS_MIN,
} from "../api/integrity/integrity-port.ts";
import { DEFAULT_RAFT_NODE_OPTIONS } from "../core/node-options.ts";
import { DEFAULT_RAFT_CONFIG } from "../raft/config.ts";
import { PERSIST_IN_DEFAULT } from "../storage/writer/persist-in.ts";
import {
  HISTORY_AGE_SECONDS_MAX,
  HISTORY_AGE_SECONDS_MIN,
  HISTORY_REVISIONS_MAX,
  HISTORY_REVISIONS_MIN,
} from "../state-machine/kv/history-window.ts";
import {
  READER_LAG_SECONDS_DEFAULT,
  READER_LAG_SECONDS_MAX,
  READER_LAG_SECONDS_MIN,
} from "../model/history-holds.ts";
import { AUTH_MODES, type AuthMode } from "../state-machine/kv/commands/auth-change.ts";
import type { CreateStateMachine, StateMachineCore } from "../state-machine/types.ts";
import { CLIENT_MODES, PEER_MODES } from "../tls/policy.ts";
import { CONNECTIONS_MAX_DEFAULT } from "../utils/connection-limit.ts";
import { MEMORY_LIMIT_MIB_MIN } from "./memory/memory-plan.ts";
import {
  absolutePath,
  anyText,
  type DeclareOption,
  type GivenOption,
  hostPort,
  integer,
  oneOf,
  optional,
} from "./option-rows.ts";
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

/** Declares all options, in the order of the help. `parseNodeOptions` checks their combinations. */
export function declareOptions(option: DeclareOption) {
  return {
    dataDir: option({
      name: "data-dir",
      placeholder: "DIR",
      default: null,
      help: "folder for all data of this member; created if it does not exist",
      parse: absolutePath,
    }),
    adminTokenFile: option({
      name: "admin-token-file",
      placeholder: "FILE",
      default: null,
      help: "file with the admin token, which all members share; read again when it changes",
      parse: absolutePath,
    }),
    tlsDir: option({
      name: "tls-dir",
      placeholder: "DIR",
      default: "",
      help: "folder with tls.crt, tls.key, ca.crt and, for client certificates, client-ca.crt; read again when they change",
      parse: optional(absolutePath),
    }),
    peerTls: option({
      name: "peer-tls",
      placeholder: PEER_MODES.join("|"),
      default: "",
      help: "without the operator: Prefer encrypts this member's connections to the others, and Require also refuses plaintext on its peer and admin ports; default: the mode on the volume. A new member with --tls-dir uses Prefer unless its peers send plaintext",
      parse: optional(oneOf(...PEER_MODES)),
    }),
    clientTls: option({
      name: "client-tls",
      placeholder: CLIENT_MODES.join("|"),
      default: "",
      help: "without the operator: whether the client port accepts only plaintext, both, or only TLS; default: the mode on the volume. With --tls-dir, a new cluster that requires a login uses Require unless its client port is on loopback, and a member that joins does what its peers do",
      parse: optional(oneOf(...CLIENT_MODES)),
    }),
    listen: {
      client: option({
        name: "listen-client",
        placeholder: "HOST:PORT",
        default: "[::]:2379",
        help: "address for clients, which serves the etcd v3 API, raft.v1.Client, gRPC health and reflection; port 0 picks a free port",
        parse: hostPort({ portMin: 0 }),
      }),
      peer: option({
        name: "listen-peer",
        placeholder: "HOST:PORT",
        default: "[::]:2380",
        help: "address for the other members, which authenticate with the admin token",
        parse: hostPort({ portMin: 0 }),
      }),
      http: option({
        name: "listen-http",
        placeholder: "HOST:PORT",
        default: "[::]:2381",
        help: "address for probes and scrapers, which serves /metrics, /health, /livez, /readyz, /status and /version",
        parse: hostPort({ portMin: 0 }),
      }),
      admin: option({
        name: "listen-admin",
        placeholder: "HOST:PORT",
        default: "[::]:2382",
        help: "address for the operator and raftctl, which serves raft.v1.Admin",
        parse: hostPort({ portMin: 0 }),
      }),
    },
    advertisePeerAddress: option({
      name: "advertise-peer-address",
      placeholder: "HOST:PORT",
      default: "",
      help: "address at which other members reach this one, unless the admin call Bootstrap gives an address",
      parse: optional(advertisedAddress),
    }),
    advertiseClientAddress: option({
      name: "advertise-client-address",
      placeholder: "HOST:PORT",
      default: "",
      help: "address of the client port in MemberList; default: the host of the peer address, with the client port",
      parse: optional(advertisedAddress),
    }),
    memberName: option({
      name: "member-name",
      placeholder: "NAME",
      default: "",
      help: "name of this member in MemberList; default: the first label of its peer address, else node-ID",
      parse: memberName,
    }),
    volumeMayMove: option({
      name: "moved-volume",
      placeholder: "start|refuse",
      default: "refuse",
      help: "what to do if this member's peer address differs from the one on its volume, which may then be a copy. The volume of a cluster with one member is always accepted. Any other is always refused while the original runs. A volume from a pod is accepted in the pods of the same RaftCluster, and refused in those of others",
      parse: (given) => oneOf("start", "refuse")(given) === "start",
    }),
    stateMachine: declareStateMachine(option),
    commandTimeoutSeconds: option({
      name: "command-timeout-seconds",
      placeholder: "SECONDS",
      default: "45",
      help: "how long a module may take to apply commands before the node names them and exits; 0 for no limit",
      parse: integer({ min: 0, max: 86_400 }),
    }),
    queryTimeoutSeconds: option({
      name: "query-timeout-seconds",
      placeholder: "SECONDS",
      default: String(QUERY_SECONDS_DEFAULT),
      help: "how long a query of a state machine with rows may run before it fails; 0 for no limit",
      parse: integer({ min: 0, max: 86_400 }),
    }),
    authMode: option({
      name: "auth-mode",
      placeholder: "Off|Allow|Require",
      default: "",
      help: "without the operator: whether clients must log in; default: the mode on the volume. A new cluster uses Require unless its client port is on loopback, and a member that joins does what its peers do. The key-value store uses this option only for a new cluster",
      parse: optional(authMode),
    }),
    tickMs: option({
      name: "tick-ms",
      placeholder: "MS",
      default: String(NODE.tickMs),
      help: "length of a Raft tick, the unit of the election and heartbeat timers",
      parse: integer({ min: 10, max: 10_000 }),
    }),
    electionTicks: option({
      name: "election-ticks",
      placeholder: "TICKS",
      default: String(RAFT.electionTicks),
      help: "ticks without a leader before an election",
      parse: integer({ min: 2, max: 1000 }),
    }),
    heartbeatTicks: option({
      name: "heartbeat-ticks",
      placeholder: "TICKS",
      default: String(RAFT.heartbeatTicks),
      help: "ticks between heartbeats; must be below --election-ticks",
      parse: integer({ min: 1, max: 999 }),
    }),
    logLevel: option({
      name: "log-level",
      placeholder: "LEVEL",
      default: "info",
      help: "lowest level that is logged: debug, info, warn or error",
      parse: oneOf("info", "debug", "warn", "error"),
    }),
    memoryLimitBytes: option({
      name: "memory-limit-mb",
      placeholder: "MIB",
      default: "",
      help: "memory in MiB that this member may use; default: the limit of its control group, else the machine's memory",
      parse: optional(integer({ min: MEMORY_LIMIT_MIB_MIN, max: 4 * 1024 * 1024, unit: MIB })),
    }),
    diskLimitBytes: option({
      name: "disk-limit-mb",
      placeholder: "MIB",
      default: "",
      help: "maximum size of the data folder in MiB; default: the size of its file system",
      parse: optional(integer({ min: DISK_LIMIT_MIB_MIN, max: 1024 * 1024 * 1024, unit: MIB })),
    }),
    persistMode: option({
      name: "persist-mode",
      placeholder: "thread|worker",
      default: PERSIST_IN_DEFAULT,
      help: "where each batch is written and synced: thread uses the main thread, and worker uses a separate thread",
      parse: oneOf("thread", "worker"),
    }),
    limits: {
      requestBytesMax: option({
        name: "request-bytes-max",
        placeholder: "BYTES",
        default: String(NODE.limits.proposalBytesMax),
        help: "maximum size of a client's request",
        parse: integer({ min: 1024, max: 64 * MIB }),
      }),
      proposalsPendingMax: option({
        name: "proposals-pending-max",
        placeholder: "N",
        default: String(NODE.limits.proposalsPendingMax),
        help: "maximum number of unanswered proposals",
        parse: integer({ min: 1, max: 1_000_000 }),
      }),
      proposalsPendingBytesMax: option({
        name: "proposals-pending-bytes-max",
        placeholder: "BYTES",
        default: String(NODE.limits.proposalsPendingBytesMax),
        help: "maximum total size of unanswered proposals; at least request-bytes-max",
        parse: integer({ min: 1024, max: 4096 * MIB }),
      }),
      readsPendingMax: option({
        name: "reads-pending-max",
        placeholder: "N",
        default: String(NODE.limits.readsPendingMax),
        help: "maximum number of unanswered linearizable reads",
        parse: integer({ min: 1, max: 1_000_000 }),
      }),
      inboxMessagesMax: option({
        name: "inbox-messages-max",
        placeholder: "N",
        default: String(NODE.limits.inboxMessagesMax),
        help: "maximum number of messages from peers that wait for the run loop",
        parse: integer({ min: 16, max: 1_000_000 }),
      }),
      connectionsMax: option({
        name: "connections-max",
        placeholder: "N",
        default: "",
        help: `maximum number of connections per port; default: ${CONNECTIONS_MAX_DEFAULT}, but derived from the memory limit on the client port; too little memory or a low limit of open files lowers it`,
        parse: optional(integer({ min: 1, max: 100_000 })),
      }),
      connectionStreamsMax: option({
        name: "connection-streams-max",
        placeholder: "N",
        default: "1000",
        help: "maximum number of open calls on one connection",
        parse: integer({ min: 1, max: 100_000 }),
      }),
      streamProposalsMax: option({
        name: "stream-proposals-max",
        placeholder: "N",
        default: "1024",
        help: "maximum number of unanswered proposals on one ProposeStream",
        parse: integer({ min: 1, max: 100_000 }),
      }),
    },
    requestTimeoutMs: option({
      name: "request-timeout-ms",
      placeholder: "MS",
      default: "",
      help: "longest time that a request may take, even if the client's deadline is later; default: 5000 plus two election timeouts",
      parse: optional(integer({ min: 10, max: 600_000 })),
    }),
    shutdownGraceMs: option({
      name: "shutdown-grace-ms",
      placeholder: "MS",
      default: "10000",
      help: "how long pending requests may take to finish after SIGTERM",
      parse: integer({ min: 0, max: 3_600_000 }),
    }),
    logRetainEntries: option({
      name: "log-retain-entries",
      placeholder: "N",
      default: String(NODE.logRetainEntries),
      help: "number of applied entries kept in the log, so that a lagging member can catch up without a snapshot",
      parse: integer({ min: 1, max: 10_000_000 }),
    }),
    logRetainBytes: option({
      name: "log-retain-bytes",
      placeholder: "BYTES",
      default: String(NODE.logRetainBytes),
      help: "maximum size of the entries that log-retain-entries keeps; while a slow follower still needs them, the leader keeps four times this size, or the size of that follower's last snapshot if it is larger",
      parse: integer({ min: 64 * 1024, max: 64 * 1024 * MIB }),
    }),
    history: {
      maxAgeSeconds: option({
        name: "compaction-max-age-seconds",
        placeholder: "SECONDS",
        default: "0",
        help: "kv state machine only: history older than this is compacted automatically; 0 means no limit",
        isForKeys: true,
        parse: integer({
          min: HISTORY_AGE_SECONDS_MIN,
          max: HISTORY_AGE_SECONDS_MAX,
          orZero: true,
        }),
      }),
      maxRevisions: option({
        name: "compaction-max-revisions",
        placeholder: "N",
        default: "0",
        help: "kv state machine only: history beyond this many revisions is compacted automatically; 0 means no limit",
        isForKeys: true,
        parse: integer({ min: HISTORY_REVISIONS_MIN, max: HISTORY_REVISIONS_MAX, orZero: true }),
      }),
    },
    readerLagSecondsMax: option({
      name: "compaction-max-reader-lag-seconds",
      placeholder: "SECONDS",
      default: `${READER_LAG_SECONDS_DEFAULT}`,
      help: "kv state machine only: compaction waits for an archiver or a mirror until it is this far behind; 0 means no waiting",
      isForKeys: true,
      parse: integer({ min: READER_LAG_SECONDS_MIN, max: READER_LAG_SECONDS_MAX, orZero: true }),
    }),
    watchProgressMs: option({
      name: "watch-progress-seconds",
      placeholder: "SECONDS",
      default: "10",
      help: "kv state machine only: how often an idle watch with progress_notify gets a progress notification",
      isForKeys: true,
      parse: integer({ min: 1, max: 86_400, unit: 1000 }),
    }),
    slowRequestMs: option({
      name: "slow-request-ms",
      placeholder: "MS",
      default: "500",
      help: "a client's call that takes longer than this is logged; 0 turns this log off",
      parse: integer({ min: 0, max: 600_000 }),
    }),
    auditedPrefixes: option({
      name: "audit-write-prefixes",
      placeholder: "PREFIX,...",
      default: "",
      help: "kv state machine only: writes to keys with these prefixes are recorded in the audit log; * alone means all keys",
      isForKeys: true,
      parse: auditedPrefixes,
    }),
    newFormatsAfterMs: option({
      name: "new-formats-after-seconds",
      placeholder: "SECONDS",
      default: "86400",
      help: "how long all members must support a new format before the cluster switches to it by itself, which prevents a downgrade; a request that needs a new format can prevent a downgrade sooner",
      parse: integer({ min: 0, max: HISTORY_AGE_SECONDS_MAX, unit: 1000 }),
    }),
    maxFormatVersion: option({
      name: "max-format-version",
      placeholder: "VERSION",
      default: "0",
      help: "the highest format that the cluster may begin to use, so that it can still be downgraded; a request that needs a newer one is refused; a value below 19 counts as 19, and 0 means no limit",
      parse: integer({ min: 1, max: 1000, orZero: true }),
    }),
    maxRulesVersion: option({
      name: "max-rules-version",
      placeholder: "VERSION",
      default: "0",
      help: "custom state machine only: the highest version of its rules that the cluster may switch to, so that the earlier module can still return; 0 means no limit",
      parse: integer({ min: 1, max: 999_999_999, orZero: true }),
    }),
    checks: {
      intervalSeconds: option({
        name: "check-interval-seconds",
        placeholder: "SECONDS",
        default: "86400",
        help: "time between two scrubs of the volume, and between two comparisons of the members; 0 turns both off",
        parse: integer({
          min: CHECK_INTERVAL_SECONDS_MIN,
          max: CHECK_INTERVAL_SECONDS_MAX,
          orZero: true,
        }),
      }),
      bytesPerSecond: option({
        name: "check-bytes-per-second",
        placeholder: "BYTES",
        default: String(32 * MIB),
        help: "highest rate at which a scrub or a comparison reads the data",
        parse: integer({ min: CHECK_BYTES_PER_SECOND_MIN, max: 1024 * 1024 * MIB }),
      }),
    },
  } as const;
}

export function declareStateMachine(option: DeclareOption): StateMachineChoice {
  const choice = option({
    name: "state-machine",
    placeholder: "kv|MODULE",
    default: "kv",
    help: "the replicated application: kv, or a module that exports apply and query, or createStateMachine",
    parse: anyText,
  });
  const options = option({
    name: "state-machine-option",
    placeholder: "KEY=VALUE",
    default: "",
    repeatable: true,
    help: "passed to the module's createStateMachine; repeatable",
    parse: (given) => moduleOptions(given, choice),
  });
  return choice === "kv" ? { kind: "kv" } : { kind: "module", path: resolve(choice), options };
}

function moduleOptions({ all, problem }: GivenOption, choice: string): Record<string, string> {
  const options: Record<string, string> = {};
  for (const { text, source } of all) {
    const [key = "", ...rest] = text.split("=");
    if (key === "" || rest.length === 0) {
      problem(`${source} must be KEY=VALUE, found ${JSON.stringify(text)}`);
    } else {
      options[key] = rest.join("=");
    }
  }
  if (choice === "kv" && Object.keys(options).length > 0) {
    problem("--state-machine-option is for a module: --state-machine=kv takes none");
  }
  return options;
}

/** The address is passed on as it was written. */
function advertisedAddress(given: GivenOption): string {
  hostPort({ portMin: 1 })(given);
  return anyText(given);
}

function memberName(given: GivenOption): string {
  const name = anyText(given);
  if (name.length > MEMBER_NAME_LENGTH_MAX || /[\s\p{Cc}]/u.test(name)) {
    given.problem(
      `--member-name must be a word of at most ${MEMBER_NAME_LENGTH_MAX} characters, found ${JSON.stringify(name)}`,
    );
  }
  return name;
}

function authMode({ text, problem }: GivenOption): AuthMode | null {
  const mode = AUTH_MODES.find((one) => one === text) ?? null;
  if (mode === null) {
    problem(`--auth-mode must be Off, Allow or Require, found ${JSON.stringify(text)}`);
  }
  return mode;
}

/** In the result, "" stands for all keys. */
function auditedPrefixes({ text, problem }: GivenOption): readonly string[] {
  if (text === "*") {
    return [""];
  }
  const prefixes = (text ?? "").split(",").map((prefix) => prefix.trim());
  // A wildcard would silently match nothing, and that would be noticed only when it is too late.
  if (prefixes.length > AUDITED_PREFIXES_MAX || text?.includes("*") === true) {
    problem(
      `--audit-write-prefixes must be * alone, or up to ${AUDITED_PREFIXES_MAX} prefixes without wildcards, separated by commas, found ${JSON.stringify(text)}`,
    );
  }
  return prefixes.filter((prefix) => prefix !== "");
}
