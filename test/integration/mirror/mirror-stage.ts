import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { poll } from "../../support/poll.ts";
import { type Finished, RaftctlProcess, type Running } from "../../support/raftctl-process.ts";
import { UserClient } from "../../support/user-client.ts";
import { SharedNode } from "../tenants/shared-node.ts";

export interface RunningMirror {
  readonly child: Running["child"];
  /** Waits until `/status` has these fields. */
  shows(fields: object): Promise<void>;
  page(path: string): Promise<string>;
  /** Returns the events and changes of the status that the mirror has printed. */
  stop(): Promise<string>;
}

/** A mirror's source or target: a member, and raftctl with its token. Both end with the test. */
export class MirrorSide {
  readonly shared: SharedNode;
  /** The folder has the file `token`, so it is also the Secret for mirroring this cluster. */
  readonly folder: string;
  readonly raftctl: RaftctlProcess;

  private constructor(shared: SharedNode, raftctl: RaftctlProcess) {
    this.shared = shared;
    this.folder = raftctl.root;
    this.raftctl = raftctl;
  }

  static async start(hasUsers: boolean): Promise<MirrorSide> {
    const shared = await SharedNode.start({ hasUsers, clusterId: randomUUID() });
    onTestFinished(() => shared.close());
    const raftctl = await RaftctlProcess.create();
    await writeFile(join(raftctl.root, "token"), `\uFEFF${shared.node.token}\r\n`);
    return new MirrorSide(shared, raftctl);
  }

  get asSource(): readonly string[] {
    return ["--from", this.shared.node.addresses.client, "--from-secret", this.folder];
  }

  async run(...args: readonly string[]): Promise<Finished> {
    return await this.start(args).finished;
  }

  async promote(...args: readonly string[]): Promise<void> {
    expect((await this.promoted(...args)).stdout).toContain("the target is open");
  }

  /** On a busy machine the fencing may exceed its time limit, and is then asked for again. */
  async promoted(...args: readonly string[]): Promise<Finished> {
    const ended = await poll("the fencing ends within its time limit", async () => {
      const tried = await this.run("promote", "--yes", ...args);
      return tried.stdout.includes("were not copied within") ? null : tried;
    });
    expect(ended).toMatchObject({ code: 0 });
    return ended;
  }

  async mirror(...args: readonly string[]): Promise<RunningMirror> {
    const running = this.start(["mirror", "--listen=127.0.0.1:0", ...args]);
    const { child, finished } = running;
    const url = await poll("the mirror serves its status", () => {
      expect(child.exitCode, running.printed("stderr")).toBeNull();
      return /see (http:\S+)\/status/.exec(running.printed("stderr"))?.[1] ?? null;
    });
    const page = async (path: string): Promise<string> => await pageText(`${url}${path}`);
    return {
      child,
      page,
      shows: (fields) =>
        eventually(async () => {
          expect(child.exitCode, running.printed("stderr")).toBeNull();
          const status = await page("/status");
          expect(JSON.parse(status), status).toMatchObject(fields);
        }),
      stop: async () => {
        child.kill("SIGTERM");
        expect(await finished).toMatchObject({ code: 0 });
        return (await finished).stdout;
      },
    };
  }

  start(args: readonly string[]): Running {
    const { folder, shared } = this;
    const all = [...args, "--endpoint", shared.node.addresses.client, "--timeout=120"];
    return this.raftctl.start(all, {
      RAFT_ADMIN_TOKEN_FILE: join(folder, "token"),
      TMPDIR: folder,
    });
  }
}

export async function startEtcd(
  path: string,
): Promise<{ etcd: EtcdProcess; endpoint: string; client: UserClient }> {
  const etcd = await EtcdProcess.start(path);
  onTestFinished(() => etcd.stop());
  (await etcd.connect()).close();
  const client = new UserClient(etcd.endpoint);
  onTestFinished(() => client.close());
  await eventually(() => client.list());
  return { etcd, endpoint: etcd.endpoint, client };
}

/** Returns all records as one text each, with their revisions and leases. */
export async function recordsOf(client: UserClient): Promise<readonly string[]> {
  const { kvs } = await client.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  return kvs.map(({ key, value, createRevision, modRevision, version, lease }) => {
    const texts = [key, value].map((bytes) => Buffer.from(bytes ?? []).toString("latin1"));
    return [createRevision, modRevision, version, lease, ...texts].join(" ");
  });
}
