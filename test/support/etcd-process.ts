import { type ChildProcess, execFileSync, spawn } from "node:child_process";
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

/**
 * A real single-member etcd in its own folder. It runs without fsync, because only its responses
 * matter.
 */
export class EtcdProcess {
  readonly endpoint: string;
  readonly #child: ChildProcess;
  readonly #folder: string;

  private constructor(parts: { endpoint: string; child: ChildProcess; folder: string }) {
    this.endpoint = parts.endpoint;
    this.#child = parts.child;
    this.#folder = parts.folder;
  }

  /** Deletes the folder when it stops. With `tlsFolder`, clients need TLS and a certificate. */
  static async start(
    path: string,
    data: string | null = null,
    { tlsFolder }: { readonly tlsFolder?: string } = {},
  ): Promise<EtcdProcess> {
    const folder = data ?? (await createTempFolder("etcd-"));
    const client = await freeAddress();
    const url = `${tlsFolder === undefined ? "http" : "https"}://${client}`;
    const peer = `http://${await freeAddress()}`;
    const child = spawn(
      path,
      [
        "--name=e",
        `--data-dir=${folder}`,
        `--listen-client-urls=${url}`,
        `--advertise-client-urls=${url}`,
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=e=${peer}`,
        "--unsafe-no-fsync",
        "--log-level=error",
        ...(tlsFolder === undefined
          ? []
          : [
              `--cert-file=${tlsFolder}/tls.crt`,
              `--key-file=${tlsFolder}/tls.key`,
              `--trusted-ca-file=${tlsFolder}/ca.crt`,
              "--client-cert-auth",
            ]),
      ],
      { stdio: "ignore" },
    );
    return new EtcdProcess({ endpoint: client, child, folder });
  }

  /** A client that is connected. */
  async connect(): Promise<Client> {
    const client = new Client(this.endpoint, credentials.createInsecure());
    await new Promise<void>((resolve, reject) => {
      client.waitForReady(Date.now() + WAIT_MAX_MS, (error) =>
        error === undefined ? resolve() : reject(error),
      );
    });
    return client;
  }

  async stop(): Promise<void> {
    await new Promise<void>((resolve) => {
      if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
        resolve();
        return;
      }
      this.#child.once("exit", () => resolve());
      this.#child.kill("SIGKILL");
    });
    await rm(this.#folder, { recursive: true, force: true });
  }
}
