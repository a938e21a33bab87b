import { execFile } from "node:child_process";
import { rm } from "node:fs/promises";
import {
  adminEndpoints,
  clientEndpoints,
  readCluster,
} from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { EXIT_CODE } from "../../../src/cli/exit-codes.ts";
import { isRunning } from "../../../src/operator/local-host/process-identity.ts";
import { addTenant, UserClient } from "../../support/user-client.ts";
import { localEnvironment } from "../../support/local-environment.ts";
import { poll } from "../../support/poll.ts";
import { commandOf, programEnvironment } from "../../support/programs.ts";
import { LivePage } from "./live-page.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** The exit codes of a write that an election or a timeout has interrupted. */
const INTERRUPTED: ReadonlySet<unknown> = new Set([EXIT_CODE.unavailable, EXIT_CODE.temporary]);

/** A local cluster of three members, and its live page, as people start them. */
export class PageCluster {
  readonly #folder: string;
  readonly #key: { readonly namespace: string; readonly name: string };
  #page: LivePage | null = null;

  private constructor(folder: string, name: string) {
    this.#key = { namespace: "default", name };
    this.#folder = folder;
  }

  static async start(name: string, options: readonly string[] = []): Promise<PageCluster> {
    const cluster = new PageCluster(await createTempFolder("raft-page-"), name);
    await cluster.raftctl(["local", "up", name, "--detach", "--timeout", "600", ...options]);
    return cluster;
  }

  /** Runs a command to its end. @throws Error with what it printed if it fails. */
  async raftctl(args: readonly string[], input: string | Uint8Array = ""): Promise<void> {
    const [program, ...first] = commandOf("raftctl");
    await new Promise<void>((resolve, reject) => {
      const options = { env: this.#environment() };
      const child = execFile(program, [...first, ...args], options, (error, _out, notes) =>
        error === null
          ? resolve()
          : reject(new Error(`raftctl ${args.join(" ")}: ${notes}`, { cause: error })),
      );
      child.stdin?.end(input);
    });
  }

  /** Repeats the put if it is interrupted, so the key may get the same value twice. */
  async put(key: string, value: string): Promise<void> {
    await poll(`the put of ${key} is acknowledged`, async () => {
      try {
        await this.raftctl(["kv", "put", key], value);
        return true;
      } catch (error) {
        const { cause } = error as Error;
        if (cause instanceof Error && "code" in cause && INTERRUPTED.has(cause.code)) {
          return false;
        }
        throw error;
      }
    });
  }

  async addTenant(name: string, storageBytes: number): Promise<void> {
    const [endpoint] = await adminEndpoints((await readCluster(this.#folder, this.#key))!);
    await addTenant(endpoint!, { name, limits: { storageBytes } });
  }

  /** Connects to the first member without a login. The caller closes the client. */
  async connect(): Promise<UserClient> {
    const [endpoint] = clientEndpoints((await readCluster(this.#folder, this.#key))!);
    return new UserClient(endpoint!);
  }

  /** Serves the live page; returns its address. */
  async openPage(): Promise<string> {
    this.#page = await LivePage.open(this.#environment());
    return this.#page.address;
  }

  /** Returns the exit code; null if no page is open. */
  async closePage(): Promise<number | null> {
    return (await this.#page?.close()) ?? null;
  }

  /** Sends a signal to the processes of members. It waits for a killed member to be restarted. */
  async signal(members: readonly string[], signal: NodeJS.Signals): Promise<void> {
    const pids = await poll(`these members run: ${members.join(", ")}`, async () => {
      const cluster = await readCluster(this.#folder, this.#key);
      const running = (cluster?.state.pods ?? [])
        .filter(({ ordinal }) => members.includes(`${this.#key.name}-${ordinal}`))
        .flatMap(({ process: member }) =>
          member !== null && isRunning(member) ? [member.pid] : [],
        );
      return running.length === members.length ? running : null;
    });
    for (const pid of pids) {
      process.kill(pid, signal);
    }
  }

  async close(): Promise<void> {
    await this.closePage();
    await this.raftctl(["local", "stop", this.#key.name]);
    await rm(this.#folder, { recursive: true, force: true });
  }

  #environment(): NodeJS.ProcessEnv {
    return programEnvironment(localEnvironment(this.#folder));
  }
}
