import assert from "node:assert/strict";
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
import type { ClientMethod } from "../../../src/grpc/unary-client.ts";
import { AdminError, call } from "../../../src/operator/admin/admin-client.ts";
import { readToken } from "../../../src/operator/local-host/local-host.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { KV } from "../../../src/gen/methods.ts";

/**
 * A local cluster and its dashboard. Without a `spec`, the cluster has no manifest and therefore
 * the real election timers, because the page must show a failover.
 */
export class PageCluster implements AsyncDisposable {
  readonly raftctl: RaftctlProcess;
  readonly #name: string;
  #page: LivePage | null = null;

  private constructor(raftctl: RaftctlProcess, name: string) {
    this.raftctl = raftctl;
    this.#name = name;
  }

  /** A cluster with a `spec` must have the name `it`. */
  static async start(
    name: string,
    options: readonly string[] = [],
    spec: string | null = null,
  ): Promise<PageCluster> {
    const raftctl = await RaftctlProcess.open(spec ?? "");
    const which = spec === null ? [name] : ["-f", raftctl.manifest];
    try {
      await raftctl.succeed("local", "up", ...which, "--detach", "--timeout=600", ...options);
    } catch (error) {
      await raftctl[Symbol.asyncDispose]();
      throw error;
    }
    return new PageCluster(raftctl, name);
  }

  /** Repeats the put if it is interrupted, so the key may get the same value twice. */
  async put(key: string, value: string): Promise<void> {
    await poll(`the put of ${key} is acknowledged`, async () => {
      try {
        await this.call(KV.Put, { key: Buffer.from(key), value: Buffer.from(value) });
        return true;
      } catch (error) {
        assert.ok(
          error instanceof AdminError && error.detail.code === "UNREACHABLE",
          String(error),
        );
        return false;
      }
    });
  }

  async addTenant(name: string, storageBytes: number): Promise<void> {
    const [endpoint] = await adminEndpoints((await this.raftctl.cluster(this.#name))!);
    await addTenant(endpoint!, { name, limits: { storageBytes } });
  }

  /** Connects to the first member without a login. */
  async connect(): Promise<UserClient & Disposable> {
    const [endpoint] = clientEndpoints((await this.raftctl.cluster(this.#name))!);
    const client = new UserClient(endpoint!);
    return Object.assign(client, { [Symbol.dispose]: () => client.close() });
  }

  /** Calls the client port of the first member with the admin token. */
  async call<Request>(method: ClientMethod<Request, unknown>, request: Request): Promise<void> {
    const cluster = (await this.raftctl.cluster(this.#name))!;
    const target = {
      address: clientEndpoints(cluster)[0]!,
      token: (await readToken(cluster.folder))!,
    };
    const options = { deadlineMs: WAIT_MAX_MS, signal: new AbortController().signal };
    await call(target, method, request, options);
  }

  /** Serves the live page; returns its address. */
  async openPage(): Promise<string> {
    this.#page = await this.openAnotherPage();
    return this.#page.address;
  }

  /** Starts one more `raftctl ui`, which the caller must dispose. */
  async openAnotherPage(program = commandOf("raftctl")): Promise<LivePage> {
    return await LivePage.open(
      programEnvironment(localEnvironment(this.raftctl.root)),
      [],
      program,
    );
  }

  /** Stops the processes of members until the result is disposed. */
  async freeze(members: readonly string[]): Promise<AsyncDisposable> {
    await this.signal(members, "SIGSTOP");
    return { [Symbol.asyncDispose]: () => this.signal(members, "SIGCONT") };
  }

  /** Stops the process that supervises the members until the result is disposed. */
  async freezeOperator(): Promise<Disposable> {
    const pid = (await this.raftctl.cluster(this.#name))!.runBy!;
    process.kill(pid, "SIGSTOP");
    return { [Symbol.dispose]: () => void process.kill(pid, "SIGCONT") };
  }

  async untilReady(): Promise<void> {
    await poll("all members are ready", async () => (await this.raftctl.run("status")).code === 0);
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

  async [Symbol.asyncDispose](): Promise<void> {
    await using raftctl = this.raftctl;
    await this.closePage();
    await raftctl.succeed("local", "stop", this.#name);
  }
}
