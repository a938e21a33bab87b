import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { freeAddress } from "../../support/free-port.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { poll } from "../../support/poll.ts";
import { latin1, type Login, UserClient } from "../../support/user-client.ts";
import { buildEtcd, buildEtcdServer, etcdFolder } from "../etcd/build.ts";
import { type Certificates, tlsArguments } from "./certificates.ts";
import { report, retried, type Scene, Skipped } from "./scene.ts";
import type { Store } from "./store.ts";

const run = promisify(execFile);

export interface EtcdOptions {
  readonly size: number;
  /** The default is the release that `npm run etcd` builds. */
  readonly version?: string | undefined;
  /** With these, the members require TLS and client certificates. */
  readonly certificates?: Certificates;
  readonly args?: readonly string[];
  /** Returns the command that is put before the program of a member. The first member is 1. */
  readonly wrapperOf?: (number: number) => readonly string[];
}

export interface EtcdMember {
  readonly name: string;
  readonly folder: string;
  readonly peerUrl: string;
  readonly client: UserClient;
  child: ChildProcess | null;
  /** What the member has logged since its last start. */
  log: string;
}

/** A real etcd cluster on loopback, whose members can be killed and started again. */
export class EtcdStore implements Store {
  readonly members: EtcdMember[] = [];
  readonly login: Login;
  readonly #program: string;
  readonly #options: EtcdOptions;

  private constructor(program: string, options: EtcdOptions) {
    this.#program = program;
    this.#options = options;
    this.login = options.certificates?.root.login ?? {};
  }

  static async start(scene: Scene, options: EtcdOptions): Promise<EtcdStore> {
    const build = await buildEtcd(report);
    if (build.kind === "missing") {
      throw new Skipped(build.reason);
    }
    const { version, size } = options;
    const program =
      version === undefined ? join(build.folder, "etcd") : await buildEtcdServer(version);
    const store = new EtcdStore(program, options);
    for (let number = 1; number <= size; number += 1) {
      const member: EtcdMember = {
        name: `etcd-${number}`,
        folder: await scene.newFolder("etcd"),
        peerUrl: `http://${await freeAddress()}`,
        client: new UserClient(await freeAddress(), store.login),
        child: null,
        log: "",
      };
      store.members.push(member);
      scene.defer(() => store.kill([member]));
      scene.defer(() => member.client.close());
    }
    await store.start();
    return store;
  }

  get addresses(): readonly string[] {
    return this.members.map(({ client }) => client.address);
  }

  get urls(): readonly string[] {
    return this.addresses.map((address) => this.#urlOf(address));
  }

  get client(): UserClient {
    return this.members[0]!.client;
  }

  /** Resolves once the members have caught up. It needs authentication to be off. */
  async start(members: readonly EtcdMember[] = this.members): Promise<void> {
    for (const member of members) {
      this.#spawn(member);
    }
    for (const member of members) {
      await poll(`${member.name} is ready`, () => {
        if (member.child?.exitCode !== null) {
          throw new Error(`${member.name} has exited:\n${member.log.slice(-3000)}`);
        }
        return member.log.includes("ready to serve client requests");
      });
      await retried(`${member.name} responds`, () => member.client.range({ key: latin1("-") }));
    }
  }

  async kill(members: readonly EtcdMember[] = this.members): Promise<void> {
    for (const { child } of members) {
      if (child?.kill("SIGKILL") === true) {
        await once(child, "exit");
      }
    }
  }

  async killLeader(): Promise<() => Promise<void>> {
    const found = await poll("etcd has a leader", async () => {
      for (const member of this.members) {
        const { header, leader } = await retried("etcd responds", () => member.client.status());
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
      await run(join(etcdFolder(), "etcdutl"), [...restore, ...this.#identityOf(member)]);
    }
    await this.start();
  }

  #urlOf(address: string): string {
    return `${this.#options.certificates === undefined ? "http" : "https"}://${address}`;
  }

  #identityOf({ name, folder, peerUrl }: EtcdMember): readonly string[] {
    return [
      `--name=${name}`,
      `--data-dir=${folder}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${this.members.map((one) => `${one.name}=${one.peerUrl}`).join(",")}`,
    ];
  }

  #spawn(member: EtcdMember): void {
    const { certificates, args = [], wrapperOf } = this.#options;
    const url = this.#urlOf(member.client.address);
    const tls = certificates && [
      `--cert-file=${certificates.members}/tls.crt`,
      `--key-file=${certificates.members}/tls.key`,
      `--trusted-ca-file=${certificates.members}/client-ca.crt`,
      "--client-cert-auth",
    ];
    const all = [
      ...this.#identityOf(member),
      `--listen-peer-urls=${member.peerUrl}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      "--max-txn-ops=1000",
      ...(tls ?? []),
      ...args,
    ];
    member.log = "";
    const wrapper = wrapperOf?.(this.members.indexOf(member) + 1) ?? [];
    const [program = "", ...words] = [...wrapper, this.#program, ...all];
    member.child = spawn(program, words, { stdio: ["ignore", "ignore", "pipe"] });
    member.child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      member.log += text;
    });
  }
}
