import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ConnectionOptions } from "node:tls";
import { etcdserverpb, raft } from "../../src/gen/proto.js";
import { H2Connection } from "./h2-client.ts";
import { PATIENT_NODE } from "./patience.ts";
import { poll } from "./poll.ts";
import { commandOf, programEnvironment } from "./programs.ts";
import { createTempFolder } from "./temp-folder.ts";
import { reportUnexpectedExit } from "./unexpected-exits.ts";

/** Another build of raft-node, so that a long run is not disturbed by changes to this one. */
const OTHER_BUILD = process.env["RAFT_NODE_PROGRAM"];
const LOG_LINES_MAX = 2000;
const LAST_LINES = 15;
const NO_PEER_ADDRESS = "127.0.0.1:2380";
const ENDING_SIGNALS: readonly NodeJS.Signals[] = ["SIGKILL", "SIGTERM", "SIGINT"];

/** The admin token of clusters, and of single nodes whose tests need to know it beforehand. */
export const TOKEN = "test-token-0123456789";

/**
 * The options of a node that neither a busy machine nor a pause disturbs: it starts no election
 * while its leader stays connected, does not think itself stuck, and lets no request time out. So
 * only the test moves the leader. Leases last at least one and a half of these long election
 * timeouts.
 */
export const STEADY_TIMERS: readonly string[] = [
  "--election-ticks=1000",
  "--heartbeat-ticks=5",
  PATIENT_NODE,
];

export interface RaftNodeProcessOptions {
  /** Contains `data/` and `token`. The default is a new folder, which `close` removes. */
  readonly folder?: string;
  /** Another build of `raft-node`; this package's where left out. */
  readonly program?: string;
  /**
   * By default, a tick takes 10 ms and the node has `STEADY_TIMERS`. A caller that chooses the
   * tick, here or in `args`, gets the program's own defaults for the other timers.
   */
  readonly tickMs?: number;
  /** The address for other members; default `127.0.0.1:2380`, where nobody listens. */
  readonly peerAddress?: string;
  /**
   * By default each port is chosen freely. One that is to be listened on again after a restart must
   * be of `freePort`.
   */
  readonly listen?: Readonly<Partial<Record<PortName, string>>>;
  /** An option that is given here replaces the default of the same name. */
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Put before the program, for example strace and its options. */
  readonly wrapper?: readonly string[];
}

/** The fields of Bootstrap that a test may choose. */
export interface Founding {
  readonly clusterId?: string;
  readonly authMode?: raft.v1.AuthMode | undefined;
}

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface LogLine {
  readonly msg: string;
  readonly [field: string]: unknown;
}

type PortName = "client" | "peer" | "http" | "admin";

/** As `host:port`. */
export type Addresses = Readonly<Record<PortName, string>>;

const PORT_NAMES: readonly PortName[] = ["client", "peer", "http", "admin"];

function hostPort(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(":");
  return { host: address.slice(0, at), port: Number(address.slice(at + 1)) };
}

/** Returns `given`, preceded by the defaults whose options it does not name. */
export function withDefaults(defaults: readonly string[], given: readonly string[]): string[] {
  const names = new Set(given.map((argument) => argument.split("=")[0]));
  return [...defaults.filter((argument) => !names.has(argument.split("=")[0])), ...given];
}

function argumentsOf(options: RaftNodeProcessOptions, folder: string): readonly string[] {
  const { tickMs, args = [], listen, peerAddress = NO_PEER_ADDRESS } = options;
  const hasTick = tickMs !== undefined || args.some((given) => given.startsWith("--tick-ms="));
  const defaults = [
    `--data-dir=${join(folder, "data")}`,
    `--admin-token-file=${join(folder, "token")}`,
    `--advertise-peer-address=${peerAddress}`,
    ...PORT_NAMES.map((port) => `--listen-${port}=${listen?.[port] ?? "127.0.0.1:0"}`),
    `--tick-ms=${tickMs ?? 10}`,
    ...(hasTick ? [] : STEADY_TIMERS),
  ];
  return withDefaults(defaults, args);
}

/** A folder for one node's volume, token and log. */
export async function createNodeFolder(): Promise<string> {
  return await createTempFolder("raft-node-");
}

/**
 * A real `raft-node`, on loopback ports of its own choice. If it exits after it has listened, and
 * nobody asked for that with `kill`, `expectExit` or a crash point, the test's waits end at once.
 */
export class RaftNodeProcess {
  readonly child: ChildProcess;
  /** Resolves when the process is gone and its whole log has been read. */
  readonly exited: Promise<Exit>;
  /** The beginning of the log, which is all of it unless the node logs very much. */
  readonly logLines: string[] = [];
  readonly folder: string;
  #lastLines: readonly string[] = [];
  #isExitExpected = false;
  #hasExited = false;
  #exitReport: Disposable | null = null;
  readonly #token: string;
  readonly #peerAddress: string;
  #addresses: Addresses | null = null;
  /** The node's own pid, which differs from the child's if there is a wrapper. */
  #pid: number | null = null;
  readonly #listening: Promise<boolean>;
  /** How its clients and `admin` connect. Undefined: in plaintext. */
  tls: ConnectionOptions | undefined;

  private constructor(
    child: ChildProcess,
    options: {
      readonly folder: string;
      readonly token: string;
      readonly peerAddress: string;
      readonly hasCrashPoint: boolean;
    },
  ) {
    this.child = child;
    this.#peerAddress = options.peerAddress;
    this.folder = options.folder;
    this.#token = options.token;
    this.exited = new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("close", (code, signal) => {
        this.#hasExited = true;
        const hasCrashed = options.hasCrashPoint && signal === "SIGKILL";
        // An exit before the node listens is what `listening` reports.
        if (!this.#isExitExpected && !hasCrashed && this.#addresses !== null) {
          this.#exitReport = reportUnexpectedExit(
            `the raft-node in ${this.folder} exited with ${code ?? signal}:\n${this.logTail}`,
          );
        }
        resolve({ code, signal });
      });
    });
    if (child.stderr === null) {
      throw new Error("raft-node was started without a pipe for its log");
    }
    const lines = createInterface({ input: child.stderr });
    this.#listening = new Promise((resolve) => {
      lines.on("line", (line) => {
        if (this.logLines.length < LOG_LINES_MAX) {
          this.logLines.push(line);
        }
        this.#lastLines = [...this.#lastLines.slice(1 - LAST_LINES), line];
        if (line.includes('"msg":"listening"')) {
          const listening = JSON.parse(line) as Addresses & { readonly pid: number };
          this.#addresses = listening;
          this.#pid = listening.pid;
          resolve(true);
        }
      });
      lines.on("close", () => resolve(false));
    });
  }

  /** The token is made at the folder's first start. */
  static async spawn(options: RaftNodeProcessOptions = {}): Promise<RaftNodeProcess> {
    const folder = options.folder ?? (await createNodeFolder());
    const tokenFile = join(folder, "token");
    await mkdir(folder, { recursive: true });
    const token = await readFile(tokenFile, "utf8").catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") {
        throw error;
      }
      const fresh = randomUUID();
      await writeFile(tokenFile, fresh, { mode: 0o600 });
      return fresh;
    });
    const peerAddress = options.peerAddress ?? NO_PEER_ADDRESS;
    const build = options.program ?? OTHER_BUILD;
    const [runtime, ...script] =
      build === undefined ? commandOf("raft-node") : [process.execPath, build];
    const command = [
      ...(options.wrapper ?? []),
      runtime,
      ...(await shebangFlags(script.at(-1) ?? "")),
      ...script,
      ...argumentsOf(options, folder),
    ];
    const [program = "", ...args] = command;
    const child = spawn(program, args, {
      stdio: ["ignore", "ignore", "pipe"],
      env: programEnvironment(options.environment),
    });
    const hasCrashPoint = options.environment?.["RAFT_CRASH_AT"] !== undefined;
    return new RaftNodeProcess(child, { folder, token: token.trim(), peerAddress, hasCrashPoint });
  }

  /** @throws Error with the node's log if it exits before it listens. */
  static async start(options: RaftNodeProcessOptions = {}): Promise<RaftNodeProcess> {
    const node = await RaftNodeProcess.spawn(options);
    if (!(await node.listening())) {
      throw new Error(`raft-node exited before it listened:\n${node.logTail}`);
    }
    return node;
  }

  /** False where the process ended before it listened. */
  listening(): Promise<boolean> {
    return this.#listening;
  }

  /** The last lines of the log, for the message of a failure. */
  get logTail(): string {
    return this.#lastLines.join("\n");
  }

  /** The lines of `logLines` that the node's logger wrote. */
  get log(): readonly LogLine[] {
    return this.logLines
      .filter((line) => line.startsWith("{"))
      .map((line) => JSON.parse(line) as LogLine);
  }

  /** Waits for the first line of the log with this message. */
  async line(message: string): Promise<LogLine> {
    return await this.until(`the node logs "${message}"`, () => {
      const found = this.log.find(({ msg }) => msg === message) ?? null;
      if (found === null && this.#hasExited) {
        throw new Error(`raft-node exited without logging "${message}":\n${this.logTail}`);
      }
      return found;
    });
  }

  /** Like `poll`, but a wait in vain shows the end of the node's log. */
  async until<T>(what: string, ask: Parameters<typeof poll<T>>[1]): Promise<T> {
    return await poll(what, ask, { explain: () => `\n${this.logTail}` });
  }

  /** What its admin port is called with. */
  get token(): string {
    return this.#token;
  }

  get pid(): number {
    return this.#pid ?? this.child.pid ?? 0;
  }

  get addresses(): Addresses {
    if (this.#addresses === null) {
      throw new Error(`raft-node does not listen; its log:\n${this.logLines.join("\n")}`);
    }
    return this.#addresses;
  }

  port(name: PortName): number {
    return hostPort(this.addresses[name]).port;
  }

  /** Null before it listens. */
  get peerListenAddress(): string | null {
    return this.#addresses?.peer ?? null;
  }

  connectClient(): Promise<H2Connection> {
    return H2Connection.open(hostPort(this.addresses.client), { tls: this.tls });
  }

  /** Calls raft.v1.Admin; null if the call was refused. */
  async admin<T>(
    path: string,
    request: Uint8Array,
    decode: (bytes: Uint8Array) => T,
  ): Promise<T | null> {
    const connection = await H2Connection.open(hostPort(this.addresses.admin), {
      bearer: this.#token,
      tls: this.tls,
    });
    try {
      const answer = await connection.unary(`/raft.v1.Admin/${path}`, request);
      return answer.message === null ? null : decode(answer.message);
    } finally {
      connection.close();
    }
  }

  async status(): Promise<raft.v1.StatusResponse> {
    const status = await this.admin("Status", new Uint8Array(0), (bytes) =>
      raft.v1.StatusResponse.decode(bytes),
    );
    if (status === null) {
      throw new Error("Status failed");
    }
    return status;
  }

  /** False if it was refused or the process died meanwhile. */
  async bootstrap(options: Founding = {}): Promise<boolean> {
    const { storeId } = await this.status();
    const request = raft.v1.BootstrapRequest.encode({
      clusterId: options.clusterId ?? "test",
      nodeId: 1,
      storeId,
      peerAddress: this.#peerAddress,
      authMode: options.authMode ?? null,
    }).finish();
    return (await this.admin("Bootstrap", request, () => true)) ?? false;
  }

  /** Makes a node without a cluster the only member of a new one, and waits until it is ready. */
  async lead(options: Founding = {}): Promise<void> {
    if ((await this.status()).clusterId === "" && !(await this.bootstrap(options))) {
      throw new Error(`Bootstrap was refused:\n${this.logTail}`);
    }
    await this.ready();
  }

  async ready(): Promise<void> {
    await this.until("the node is ready", async () => (await this.status()).ready);
  }

  /** Announces that the node may exit by itself. Call it before whatever makes the node exit. */
  expectExit(): void {
    this.#isExitExpected = true;
    this.#exitReport?.[Symbol.dispose]();
  }

  kill(signal: NodeJS.Signals = "SIGKILL"): void {
    if (ENDING_SIGNALS.includes(signal)) {
      this.expectExit();
    }
    if (this.#pid === null) {
      this.child.kill(signal);
    } else if (this.child.exitCode === null && this.child.signalCode === null) {
      process.kill(this.#pid, signal);
    }
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<Exit> {
    this.kill(signal);
    return await this.exited;
  }

  /** Kills the node, and removes its folder once nothing writes there any more. */
  async close(): Promise<void> {
    await this.stop();
    await this.removeFolder();
  }

  async removeFolder(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Null if the put was not acknowledged, so that its outcome is unknown. */
export async function putKey(
  connection: H2Connection,
  row: {
    readonly key: string;
    readonly value: string | Uint8Array;
    /** The response contains the previous record. */
    readonly withPrevious?: boolean;
  },
): Promise<etcdserverpb.PutResponse | null> {
  const value = typeof row.value === "string" ? Buffer.from(row.value) : row.value;
  const { message } = await connection.unary(
    "/etcdserverpb.KV/Put",
    etcdserverpb.PutRequest.encode({
      key: Buffer.from(row.key),
      value,
      prevKv: row.withPrevious ?? false,
    }).finish(),
  );
  return message === null ? null : etcdserverpb.PutResponse.decode(message);
}

export async function range(
  connection: H2Connection,
  request: etcdserverpb.RangeRequest.$Properties,
): Promise<etcdserverpb.RangeResponse | null> {
  const { message } = await connection.unary(
    "/etcdserverpb.KV/Range",
    etcdserverpb.RangeRequest.encode(request).finish(),
  );
  return message === null ? null : etcdserverpb.RangeResponse.decode(message);
}

/** Returns the Node.js flags that a program gets when it is started by its name, as in a pod. */
export async function shebangFlags(file: string): Promise<readonly string[]> {
  return /^#!.* node (.+)/.exec(await readFile(file, "utf8"))?.[1]?.split(" ") ?? [];
}
