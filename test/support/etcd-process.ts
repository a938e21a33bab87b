import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Client, credentials } from "@grpc/grpc-js";
import { etcdFolder } from "../suites/etcd/build.ts";
import { freeAddress } from "./free-port.ts";
import { WAIT_MAX_MS } from "./patience.ts";
import { createTempFolder } from "./temp-folder.ts";

export interface EtcdProgram {
  readonly path: string;
  readonly version: string;
}

/**
 * The etcd to compare with: of ETCD_BIN, built by `npm run etcd`, or on the PATH. Null if none of
 * them is of version 3.7 or newer.
 */
export function findEtcd(): EtcdProgram | null {
  for (const path of [process.env["ETCD_BIN"] ?? null, join(etcdFolder(), "etcd"), "etcd"]) {
    const version = path === null ? null : versionOf(path);
    if (path !== null && version !== null && /^3\.([7-9]|\d\d)/.test(version)) {
      return { path, version };
    }
  }
  return null;
}

/** etcd's own client, written in Go, from the same folder as that etcd. */
export function findEtcdctl(): string | null {
  const etcd = findEtcd();
  const path = etcd === null ? null : join(dirname(etcd.path), "etcdctl");
  return path !== null && existsSync(path) ? path : null;
}

/** etcd's program for files, from the same folder or named by ETCDUTL_BIN. */
export function findEtcdutl(): string | null {
  const etcd = findEtcd();
  const path = process.env["ETCDUTL_BIN"] ?? join(dirname(etcd?.path ?? ""), "etcdutl");
  return etcd !== null && existsSync(path) ? path : null;
}

function versionOf(path: string): string | null {
  try {
    const text = execFileSync(path, ["--version"], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    return /etcd Version: (\S+)/.exec(text)?.[1] ?? null;
  } catch {
    return null;
  }
}

export interface EtcdOptions {
  readonly program: string;
  readonly name: string;
  /** The data folder. The default is a new temporary folder. */
  readonly folder?: string | undefined;
  /** Makes the member serve clients by TLS, with `tls.crt` and `tls.key` from this folder. */
  readonly tlsFolder?: string | undefined;
  /** The name of a CA file in `tlsFolder`. With it, clients need a certificate from that CA. */
  readonly clientCa?: string;
  /** Whether members also use TLS among themselves, trusting `ca.crt` in `tlsFolder`. */
  readonly hasPeerTls?: boolean;
  /** A command that is put before the program. */
  readonly wrapper?: readonly string[] | undefined;
  /** Whether to collect `log`. Benchmarks do not, because a full pipe would slow etcd down. */
  readonly keepsLog?: boolean;
}

/** A real etcd member on loopback, which can be killed and started again on the same ports. */
export class EtcdProcess {
  readonly name: string;
  readonly folder: string;
  /** The client address, as `host:port`. */
  readonly endpoint: string;
  readonly url: string;
  readonly peerUrl: string;
  /** What the member has logged since its last start. */
  log = "";
  readonly #options: EtcdOptions;
  #child: ChildProcess | null = null;

  private constructor(options: EtcdOptions, at: { folder: string; client: string; peer: string }) {
    this.#options = options;
    this.name = options.name;
    this.folder = at.folder;
    this.endpoint = at.client;
    this.url = `${options.tlsFolder === undefined ? "http" : "https"}://${at.client}`;
    this.peerUrl = `${options.hasPeerTls === true ? "https" : "http"}://${at.peer}`;
  }

  /** Reserves a member's ports and folder. Call `launch` once all members are known. */
  static async create(options: EtcdOptions): Promise<EtcdProcess> {
    const folder = options.folder ?? (await createTempFolder("etcd-"));
    const [client, peer] = [await freeAddress(), await freeAddress()];
    return new EtcdProcess(options, { folder, client, peer });
  }

  /**
   * Starts a cluster of one member. It runs without fsync, because only its responses matter. With
   * `tlsFolder`, clients need TLS and a certificate.
   */
  static async start(
    program: string,
    folder?: string,
    { tlsFolder }: Pick<EtcdOptions, "tlsFolder"> = {},
  ): Promise<EtcdProcess> {
    const etcd = await EtcdProcess.create({
      program,
      name: "e",
      folder,
      tlsFolder,
      clientCa: "ca.crt",
    });
    etcd.launch([etcd], "--unsafe-no-fsync", "--log-level=error");
    return etcd;
  }

  /** Null while the member is not running. */
  get pid(): number | null {
    const child = this.#child;
    return child?.exitCode === null && child.signalCode === null ? (child.pid ?? null) : null;
  }

  /** Returns the options that tell etcd, or a restore by etcdutl, which of `members` this is. */
  identityAmong(members: readonly EtcdProcess[]): readonly string[] {
    return [
      `--name=${this.name}`,
      `--data-dir=${this.folder}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(",")}`,
    ];
  }

  /** Starts the process as one of `members`, and does not wait until it serves. */
  launch(members: readonly EtcdProcess[], ...args: readonly string[]): void {
    const options = this.#options;
    const [program = "", ...words] = [
      ...(options.wrapper ?? []),
      options.program,
      ...this.identityAmong(members),
      `--listen-peer-urls=${this.peerUrl}`,
      `--listen-client-urls=${this.url}`,
      `--advertise-client-urls=${this.url}`,
      ...tlsArguments(options),
      ...args,
    ];
    this.log = "";
    const stderr = options.keepsLog === true ? "pipe" : "ignore";
    this.#child = spawn(program, words, { stdio: ["ignore", "ignore", stderr] });
    this.#child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.log += text;
    });
  }

  /** Returns a client once it is connected. */
  async connect(): Promise<Client> {
    const client = new Client(this.endpoint, credentials.createInsecure());
    await new Promise<void>((resolve, reject) => {
      client.waitForReady(Date.now() + WAIT_MAX_MS, (error) =>
        error === undefined ? resolve() : reject(error),
      );
    });
    return client;
  }

  /** Kills the process and keeps its data. */
  async kill(): Promise<void> {
    if (this.#child?.kill("SIGKILL") === true) {
      await once(this.#child, "exit");
    }
  }

  /** Kills the process and deletes its folder. */
  async stop(): Promise<void> {
    await this.kill();
    await rm(this.folder, { recursive: true, force: true });
  }
}

function tlsArguments({ tlsFolder, clientCa, hasPeerTls }: EtcdOptions): readonly string[] {
  if (tlsFolder === undefined) {
    return [];
  }
  const pair = [`cert-file=${tlsFolder}/tls.crt`, `key-file=${tlsFolder}/tls.key`];
  const trust = (ca: string): string[] => [
    `trusted-ca-file=${tlsFolder}/${ca}`,
    "client-cert-auth",
  ];
  const forClients = [...pair, ...(clientCa === undefined ? [] : trust(clientCa))];
  const forPeers = hasPeerTls === true ? [...pair, ...trust("ca.crt")] : [];
  return [...forClients.map((flag) => `--${flag}`), ...forPeers.map((flag) => `--peer-${flag}`)];
}
