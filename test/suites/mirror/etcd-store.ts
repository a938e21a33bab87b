import { execFile } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { poll } from "../../support/poll.ts";
import { latin1, type Login, UserClient } from "../../support/user-client.ts";
import { buildEtcd, buildEtcdServer, etcdFolder } from "../etcd/build.ts";
import { type Certificates, tlsArguments } from "./certificates.ts";
import { report, retried, type Scene, Skipped } from "./scene.ts";
import type { Store } from "./store.ts";

const run = promisify(execFile);

interface StoreOptions {
  readonly size: number;
  /** The default is the release that `npm run etcd` builds. */
  readonly version?: string | undefined;
  /** With these, the members require TLS and client certificates. */
  readonly certificates?: Certificates;
  readonly args?: readonly string[];
  /** Returns the command that is put before the program of a member. The first member is 1. */
  readonly wrapperOf?: (number: number) => readonly string[];
}

/** A real etcd cluster on loopback, whose members can be killed and started again. */
export class EtcdStore implements Store {
  readonly members: EtcdProcess[] = [];
  readonly login: Login;
  readonly #clients = new Map<EtcdProcess, UserClient>();
  readonly #options: StoreOptions;

  private constructor(options: StoreOptions) {
    this.#options = options;
    this.login = options.certificates?.root.login ?? {};
  }

  static async start(scene: Scene, options: StoreOptions): Promise<EtcdStore> {
    const build = await buildEtcd(report);
    if (build.kind === "missing") {
      throw new Skipped(build.reason);
    }
    const { version, size } = options;
    const program =
      version === undefined ? join(build.folder, "etcd") : await buildEtcdServer(version);
    const store = new EtcdStore(options);
    for (let number = 1; number <= size; number += 1) {
      const member = await EtcdProcess.create({
        program,
        name: `etcd-${number}`,
        folder: await scene.newFolder("etcd"),
        tlsFolder: options.certificates?.members,
        clientCa: "client-ca.crt",
        wrapper: options.wrapperOf?.(number),
        keepsLog: true,
      });
      const client = new UserClient(member.endpoint, store.login);
      store.members.push(member);
      store.#clients.set(member, client);
      scene.defer(() => member.kill());
      scene.defer(() => client.close());
    }
    await store.start();
    return store;
  }

  get addresses(): readonly string[] {
    return this.members.map(({ endpoint }) => endpoint);
  }

  get urls(): readonly string[] {
    return this.members.map(({ url }) => url);
  }

  get client(): UserClient {
    return this.clientOf(this.members[0]!);
  }

  clientOf(member: EtcdProcess): UserClient {
    return this.#clients.get(member)!;
  }

  /** Resolves once the members have caught up. It needs authentication to be off. */
  async start(members: readonly EtcdProcess[] = this.members): Promise<void> {
    for (const member of members) {
      member.launch(this.members, "--max-txn-ops=1000", ...(this.#options.args ?? []));
    }
    for (const member of members) {
      await poll(`${member.name} is ready`, () => {
        if (member.pid === null) {
          throw new Error(`${member.name} has exited:\n${member.log.slice(-3000)}`);
        }
        return member.log.includes("ready to serve client requests");
      });
      await retried(`${member.name} responds`, () =>
        this.clientOf(member).range({ key: latin1("-") }),
      );
    }
  }

  async kill(members: readonly EtcdProcess[] = this.members): Promise<void> {
    for (const member of members) {
      await member.kill();
    }
  }

  async killLeader(): Promise<() => Promise<void>> {
    const found = await poll("etcd has a leader", async () => {
      for (const member of this.members) {
        const { header, leader } = await retried("etcd responds", () =>
          this.clientOf(member).status(),
        );
        if (String(header?.memberId) === String(leader)) {
          return member;
        }
      }
      return null;
    });
    await this.kill([found]);
    return () => this.start([found]);
  }

  async liftFence(): Promise<void> {
    await this.etcdctl("alarm", "disarm");
  }

  async etcdctl(...args: readonly string[]): Promise<string> {
    const { stdout } = await run(join(etcdFolder(), "etcdctl"), [
      `--endpoints=${this.urls[0]}`,
      `--dial-timeout=${WAIT_MAX_MS}ms`,
      `--command-timeout=${WAIT_MAX_MS}ms`,
      ...tlsArguments(this.#options.certificates?.root),
      ...args,
    ]);
    return stdout;
  }

  /** Makes the cluster look as if it had been in use for years, by restoring it from a snapshot. */
  async raiseRevision(scene: Scene, by: number): Promise<void> {
    const file = join(await scene.newFolder("snapshot"), "db");
    await this.etcdctl("snapshot", "save", file);
    await this.kill();
    for (const member of this.members) {
      await rm(member.folder, { recursive: true });
      const restore = ["snapshot", "restore", file, `--bump-revision=${by}`, "--mark-compacted"];
      await run(join(etcdFolder(), "etcdutl"), [...restore, ...member.identityAmong(this.members)]);
    }
    await this.start();
  }
}
