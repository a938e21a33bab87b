import { randomUUID } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { type RaftctlChild, type RaftctlEnd, startRaftctl } from "../../support/raftctl-child.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { UserClient } from "../../support/user-client.ts";
import { SharedNode } from "../tenants/shared-node.ts";

export interface RunningMirror {
  readonly child: RaftctlChild["child"];
  /** Waits until `/status` has these fields. */
  shows(fields: object): Promise<void>;
  page(path: string): Promise<string>;
  /** Returns the events and changes of the status that the mirror has printed. */
  stop(): Promise<string>;
}

/** A member, and raftctl as its owner. Everything ends with the test. */
export class OwnedCluster {
  readonly shared: SharedNode;
  /** The folder has the file `token`, so it is also the Secret for mirroring this cluster. */
  readonly folder: string;

  private constructor(shared: SharedNode, folder: string) {
    this.shared = shared;
    this.folder = folder;
  }

  static async start(hasUsers: boolean): Promise<OwnedCluster> {
    const shared = await SharedNode.start({ hasUsers, clusterId: randomUUID() });
    const folder = await createTempFolder("mirror-");
    await writeFile(join(folder, "token"), `\uFEFF${shared.node.token}\r\n`);
    onTestFinished(async () => {
      await shared.close();
      await rm(folder, { recursive: true, force: true });
    });
    return new OwnedCluster(shared, folder);
  }

  get asSource(): readonly string[] {
    return ["--from", this.shared.node.addresses.client, "--from-secret", this.folder];
  }

  async run(...args: readonly string[]): Promise<RaftctlEnd> {
    return await this.start(args).ended;
  }

  /** On a busy machine the fencing may exceed its time limit, and is then asked for again. */
  async promote(...args: readonly string[]): Promise<void> {
    let ended: RaftctlEnd;
    do {
      ended = await this.run("promote", "--yes", ...args);
    } while (ended.stdout.includes("were not copied within"));
    expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining("the target is open") });
  }

  async mirror(...args: readonly string[]): Promise<RunningMirror> {
    const { child, ended } = this.start(["mirror", "--listen=127.0.0.1:0", ...args]);
    let printed = "";
    child.stderr?.on("data", (text: string) => (printed += text));
    await eventually(() => expect(printed).toContain("/status"));
    const page = async (path: string): Promise<string> =>
      await (await fetch(`${/see (http:\S+)\/status/.exec(printed)?.[1]}${path}`)).text();
    return {
      child,
      page,
      shows: (fields) =>
        eventually(async () => {
          expect(child.exitCode, printed).toBeNull();
          const status = await page("/status");
          expect(JSON.parse(status), status).toMatchObject(fields);
        }),
      stop: async () => {
        child.kill("SIGTERM");
        expect(await ended).toMatchObject({ code: 0 });
        return (await ended).stdout;
      },
    };
  }

  start(args: readonly string[]): RaftctlChild {
    const { folder, shared } = this;
    const all = [...args, "--endpoint", shared.node.addresses.client, "--timeout=120"];
    const running = startRaftctl(all, { folder, tokenFile: join(folder, "token") });
    onTestFinished(() => void running.child.kill("SIGKILL"));
    return running;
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
