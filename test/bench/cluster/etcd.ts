import { PROGRESS_INTERVAL_MS } from "../../../src/api/watch/watch-hub.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { ByteReader } from "../../../src/utils/bytes.ts";
import { EtcdProcess, type EtcdProgram } from "../../support/etcd-process.ts";
import { freeAddress } from "../../support/free-port.ts";
import { connect } from "./endpoint.ts";
import { settle, type Subject, type SubjectMember, waitForPut } from "./subject.ts";

interface ClusterOptions {
  readonly members: number;
  /** A folder as for `raft-node --tls-dir`; null for plaintext. */
  readonly tlsDir: string | null;
  /** Further options for every member. */
  readonly args?: readonly string[];
  /** A command that is put before the program. */
  readonly wrapper?: readonly string[];
}

/**
 * The largest that etcd's documentation suggests. By default it refuses all writes after 2 GiB of
 * history, which a long run fills.
 */
export const QUOTA_BYTES: number = 8 * 1024 ** 3;

/** These options make etcd notify silent watches of its progress as often as our members do. */
export const PROGRESS_ARGS: readonly string[] = [
  `--watch-progress-notify-interval=${PROGRESS_INTERVAL_MS}ms`,
];

const PROMOTION_MS_MAX: number = 30 * 60_000;

/**
 * etcd as its documentation runs it on Kubernetes: the defaults, and the log in a folder of its own
 * on the same volume.
 */
export class EtcdCluster implements Subject {
  readonly #program: EtcdProgram;
  readonly #options: ClusterOptions;
  readonly #members: EtcdProcess[] = [];

  private constructor(options: ClusterOptions, program: EtcdProgram) {
    this.#options = options;
    this.#program = program;
  }

  static async start(options: ClusterOptions, program: EtcdProgram): Promise<EtcdCluster> {
    const cluster = new EtcdCluster(options, program);
    while (cluster.#members.length < options.members) {
      cluster.#members.push(await cluster.#createMember());
    }
    await cluster.#startStopped("new");
    try {
      for (const { url } of cluster.#members) {
        await waitForPut(url);
      }
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  get name(): string {
    return `etcd ${this.#program.version}`;
  }

  members(): readonly SubjectMember[] {
    return this.#members.flatMap((etcd) => (etcd.pid === null ? [] : [memberOf(etcd)]));
  }

  async leader(): Promise<SubjectMember> {
    return await settle("a leader of etcd's", async () => {
      const statuses = await this.#statuses();
      const leading = statuses.find(
        ({ status }) => status.leader !== 0 && status.leader === status.header?.memberId,
      );
      return leading === undefined ? null : memberOf(leading.etcd);
    });
  }

  async kill(member: SubjectMember): Promise<void> {
    const etcd = this.#members.find(({ pid }) => pid === member.pid);
    if (etcd === undefined) {
      throw new Error(`no member runs as process ${member.pid}`);
    }
    await etcd.kill();
  }

  async restartKilled(): Promise<void> {
    await this.#startStopped("existing");
    await settle("all members of etcd caught up", async () => {
      const statuses = await this.#statuses();
      const applied = statuses.map(({ status }) => status.raftAppliedIndex);
      const isLevel =
        statuses.length === this.#members.length &&
        new Set(applied).size === 1 &&
        statuses.every(({ status }) => status.leader !== 0);
      return isLevel ? true : null;
    });
  }

  /** Adds a learner and promotes it as soon as etcd agrees, as our operator does. */
  async grow(): Promise<SubjectMember> {
    const etcd = await this.#createMember();
    const connection = await connect((await this.leader()).endpoint);
    const call = async (method: string, request: Uint8Array): Promise<Uint8Array | null> =>
      (await connection.unary(`/etcdserverpb.Cluster/${method}`, request)).message;
    try {
      const add = etcdserverpb.MemberAddRequest.encode({
        peerURLs: [etcd.peerUrl],
        isLearner: true,
      });
      const request = add.finish();
      const added = await settle("a learner of etcd's", () => call("MemberAdd", request));
      this.#members.push(etcd);
      await this.#startStopped("existing");
      const promote = promotionOf(added);
      const waitMs = PROMOTION_MS_MAX;
      await settle("the promotion of etcd's learner", () => call("MemberPromote", promote), waitMs);
    } finally {
      connection.close();
    }
    return memberOf(etcd);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((etcd) => etcd.stop()));
  }

  /** With TLS, members present certificates and clients do not, as in our cluster. */
  #createMember(): Promise<EtcdProcess> {
    const { tlsDir } = this.#options;
    return EtcdProcess.create({
      program: this.#program.path,
      name: `m${this.#members.length}`,
      tlsFolder: tlsDir ?? undefined,
      hasPeerTls: tlsDir !== null,
      wrapper: this.#options.wrapper,
    });
  }

  async #startStopped(state: "new" | "existing"): Promise<void> {
    for (const etcd of this.#members.filter(({ pid }) => pid === null)) {
      etcd.launch(
        this.#members,
        `--wal-dir=${etcd.folder}/wal`,
        `--initial-cluster-state=${state}`,
        `--listen-metrics-urls=http://${await freeAddress()}`,
        `--quota-backend-bytes=${QUOTA_BYTES}`,
        ...(this.#options.args ?? []),
      );
    }
  }

  async #statuses(): Promise<
    readonly { readonly etcd: EtcdProcess; readonly status: etcdserverpb.StatusResponse }[]
  > {
    const answers = await Promise.all(
      this.#members.map(async (etcd) => {
        const status = etcd.pid === null ? null : await readStatus(etcd.url);
        return status === null ? [] : [{ etcd, status }];
      }),
    );
    return answers.flat();
  }
}

/**
 * The MemberPromoteRequest for a MemberAddResponse. Decoding would round the member's id, which has
 * 64 bits, so its bytes are copied: it is field 1 of both the member and the request.
 */
function promotionOf(added: Uint8Array): Uint8Array {
  const response = new ByteReader(added, { fail: (reason) => new Error(reason) });
  response.byte("the tag of the header");
  response.bytes("the header");
  response.byte("the tag of the member");
  const member = response.bytes("the member");
  const idEnd = member.findIndex((byte, at) => at > 0 && byte < 0x80) + 1;
  return member.subarray(0, idEnd);
}

/** Null where it does not answer: it does not listen yet, or no more. */
async function readStatus(client: string): Promise<etcdserverpb.StatusResponse | null> {
  const connection = await connect(client).catch(() => null);
  if (connection === null) {
    return null;
  }
  try {
    const request = etcdserverpb.StatusRequest.encode({}).finish();
    const { message } = await connection.unary("/etcdserverpb.Maintenance/Status", request);
    return message === null ? null : etcdserverpb.StatusResponse.decode(message);
  } finally {
    connection.close();
  }
}

function memberOf({ url, pid }: EtcdProcess): SubjectMember {
  return { endpoint: url, pid: pid ?? 0 };
}
