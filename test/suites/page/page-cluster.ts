import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EXIT_CODE } from "../../../src/cli/exit-codes.ts";
import {
  adminEndpoints,
  clientEndpoints,
} from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { isRunning } from "../../../src/operator/local-host/process-identity.ts";
import { localEnvironment } from "../../support/local-environment.ts";
import { poll } from "../../support/poll.ts";
import { commandOf, programEnvironment } from "../../support/programs.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { addTenant, UserClient } from "../../support/user-client.ts";
import { LivePage } from "./live-page.ts";

/** The exit codes of a write that an election or a timeout has interrupted. */
const INTERRUPTED: ReadonlySet<unknown> = new Set([EXIT_CODE.unavailable, EXIT_CODE.temporary]);

/**
 * A local cluster of three members and its live page. The cluster has no manifest and therefore the
 * real election timers, because the page must show a failover.
 */
export class PageCluster {
  readonly raftctl: RaftctlProcess;
  readonly #name: string;
  #page: LivePage | null = null;

  private constructor(raftctl: RaftctlProcess, name: string) {
    this.raftctl = raftctl;
    this.#name = name;
  }

  static async start(name: string, options: readonly string[] = []): Promise<PageCluster> {
    const raftctl = await RaftctlProcess.open();
    try {
      await raftctl.succeed("local", "up", name, "--detach", "--timeout=600", ...options);
    } catch (error) {
      await raftctl[Symbol.asyncDispose]();
      throw error;
    }
    return new PageCluster(raftctl, name);
  }

  /** Repeats the put if it is interrupted, so the key may get the same value twice. */
  async put(key: string, value: string): Promise<void> {
    // The value goes through the standard input, because it may be large or contain a zero byte.
    const file = join(this.raftctl.root, "value");
    await writeFile(file, value);
    const reading = ["sh", "-c", 'exec "$@" < "$0"', file, ...commandOf("raftctl")] as const;
    await poll(`the put of ${key} is acknowledged`, async () => {
      const { code, stderr } = await this.raftctl.start(["kv", "put", key], {}, reading).finished;
      assert.ok(code === 0 || INTERRUPTED.has(code), `raftctl kv put ${key}: ${stderr}`);
      return code === 0;
    });
  }

  async addTenant(name: string, storageBytes: number): Promise<void> {
    const [endpoint] = await adminEndpoints((await this.raftctl.cluster(this.#name))!);
    await addTenant(endpoint!, { name, limits: { storageBytes } });
  }

  /** Connects to the first member without a login. The caller closes the client. */
  async connect(): Promise<UserClient> {
    const [endpoint] = clientEndpoints((await this.raftctl.cluster(this.#name))!);
    return new UserClient(endpoint!);
  }

  /** Serves the live page; returns its address. */
  async openPage(): Promise<string> {
    this.#page = await LivePage.open(programEnvironment(localEnvironment(this.raftctl.root)));
    return this.#page.address;
  }

  /** Returns the exit code; null if no page is open. */
  async closePage(): Promise<number | null> {
    return (await this.#page?.close()) ?? null;
  }

  /** Sends a signal to the processes of members. It waits for a killed member to be restarted. */
  async signal(members: readonly string[], signal: NodeJS.Signals): Promise<void> {
    const pids = await poll(`these members run: ${members.join(", ")}`, async () => {
      const cluster = await this.raftctl.cluster(this.#name);
      const running = (cluster?.state.pods ?? [])
        .filter(({ ordinal }) => members.includes(`${this.#name}-${ordinal}`))
        .flatMap(({ process: member }) =>
          member !== null && isRunning(member) ? [member.pid] : [],
        );
      return running.length === members.length ? running : null;
    });
    if (signal === "SIGKILL") {
      this.raftctl.allowExits(...members);
    }
    for (const pid of pids) {
      process.kill(pid, signal);
    }
  }

  async close(): Promise<void> {
    await using raftctl = this.raftctl;
    await this.closePage();
    await raftctl.succeed("local", "stop", this.#name);
  }
}
