import { type ChildProcess, spawn } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { ByteReader } from "../../../src/utils/bytes.ts";
import type { EtcdProgram } from "../../support/etcd-process.ts";
import { freeAddress } from "../../support/free-port.ts";
import { connect, TLS_SCHEME } from "./endpoint.ts";
import { settle, type Subject, type SubjectMember, waitForPut } from "./subject.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

export interface EtcdOptions {
  readonly members: number;
  /** A folder as for `raft-node --tls-dir`; null for plaintext. */
  readonly tlsDir: string | null;
  /** Further options for every member. */
  readonly args?: readonly string[];
}

/**
 * The largest that etcd's documentation suggests. By default it refuses all writes after 2 GiB of
 * history, which a long run fills.
 */
const QUOTA_BYTES = 8 * 1024 ** 3;

const PROMOTION_MS_MAX: number = 30 * 60_000;

interface Place {
  readonly name: string;
  /** A URL, as the next one. */
  readonly client: string;
  readonly peer: string;
  readonly metrics: string;
  child: ChildProcess | null;
}

/**
 * etcd as its documentation runs it on Kubernetes: the defaults, and the log in a folder of its own
 * on the same volume.
 */
export class EtcdCluster implements Subject {
  readonly #program: EtcdProgram;
  readonly #tlsDir: string | null;
  readonly #args: readonly string[];
  readonly #folder: string;
  readonly #places: Place[];

  private constructor(parts: {
    readonly program: EtcdProgram;
    readonly tlsDir: string | null;
    readonly args: readonly string[];
    readonly folder: string;
    readonly places: Place[];
  }) {
    this.#program = parts.program;
    this.#tlsDir = parts.tlsDir;
    this.#args = parts.args;
    this.#folder = parts.folder;
    this.#places = parts.places;
  }

  static async start(options: EtcdOptions, program: EtcdProgram): Promise<EtcdCluster> {
    const { tlsDir, args = [] } = options;
    const folder = await createTempFolder("bench-etcd-");
    const places: Place[] = [];
    for (let at = 0; at < options.members; at += 1) {
      places.push(await createPlace(at, tlsDir));
    }
    const cluster = new EtcdCluster({ program, tlsDir, args, folder, places });
    cluster.#startStopped("new");
    try {
      for (const { client } of places) {
        await waitForPut(client);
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
    return this.#places.flatMap((place) => (place.child === null ? [] : [memberOf(place)]));
  }

  async leader(): Promise<SubjectMember> {
    return await settle("a leader of etcd's", async () => {
      const statuses = await this.#statuses();
      const leading = statuses.find(
        ({ status }) => status.leader !== 0 && status.leader === status.header?.memberId,
      );
      return leading === undefined ? null : memberOf(leading.place);
    });
  }

  async kill(member: SubjectMember): Promise<void> {
    const place = this.#places.find(({ child }) => child?.pid === member.pid);
    if (place?.child === null || place === undefined) {
      throw new Error(`no member runs as process ${member.pid}`);
    }
    await end(place.child, "SIGKILL");
    place.child = null;
  }

  async restartKilled(): Promise<void> {
    this.#startStopped("existing");
    await settle("all members of etcd caught up", async () => {
      const statuses = await this.#statuses();
      const applied = statuses.map(({ status }) => status.raftAppliedIndex);
      const isLevel =
        statuses.length === this.#places.length &&
        new Set(applied).size === 1 &&
        statuses.every(({ status }) => status.leader !== 0);
      return isLevel ? true : null;
    });
  }

  /** Adds a learner and promotes it as soon as etcd agrees, as our operator does. */
  async grow(): Promise<SubjectMember> {
    const place = await createPlace(this.#places.length, this.#tlsDir);
    const connection = await connect((await this.leader()).endpoint);
    const call = async (method: string, request: Uint8Array): Promise<Uint8Array | null> =>
      (await connection.unary(`/etcdserverpb.Cluster/${method}`, request)).message;
    try {
      const add = etcdserverpb.MemberAddRequest.encode({ peerURLs: [place.peer], isLearner: true });
      const request = add.finish();
      const added = await settle("a learner of etcd's", () => call("MemberAdd", request));
      this.#places.push(place);
      this.#startStopped("existing");
      const promote = promotionOf(added);
      const waitMs = PROMOTION_MS_MAX;
      await settle("the promotion of etcd's learner", () => call("MemberPromote", promote), waitMs);
    } finally {
      connection.close();
    }
    return memberOf(place);
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.#places.map(async ({ child }) => {
        if (child !== null) {
          await end(child, "SIGTERM");
        }
      }),
    );
    await rm(this.#folder, { recursive: true, force: true });
  }

  #startStopped(state: "new" | "existing"): void {
    const tlsDir = this.#tlsDir;
    const initial = this.#places.map(({ name, peer }) => `${name}=${peer}`).join(",");
    for (const place of this.#places.filter(({ child }) => child === null)) {
      place.child = spawn(
        this.#program.path,
        [
          `--name=${place.name}`,
          `--data-dir=${join(this.#folder, place.name)}`,
          `--wal-dir=${join(this.#folder, place.name, "wal")}`,
          `--listen-client-urls=${place.client}`,
          `--advertise-client-urls=${place.client}`,
          `--listen-peer-urls=${place.peer}`,
          `--initial-advertise-peer-urls=${place.peer}`,
          `--initial-cluster=${initial}`,
          `--initial-cluster-state=${state}`,
          `--listen-metrics-urls=http://${place.metrics}`,
          `--quota-backend-bytes=${QUOTA_BYTES}`,
          ...(tlsDir === null ? [] : tlsArguments(tlsDir)),
          ...this.#args,
        ],
        { stdio: "ignore" },
      );
    }
  }

  async #statuses(): Promise<
    readonly { readonly place: Place; readonly status: etcdserverpb.StatusResponse }[]
  > {
    const answers = await Promise.all(
      this.#places.map(async (place) => {
        const status = place.child === null ? null : await readStatus(place.client);
        return status === null ? [] : [{ place, status }];
      }),
    );
    return answers.flat();
  }
}

async function createPlace(number: number, tlsDir: string | null): Promise<Place> {
  const scheme = tlsDir === null ? "http://" : TLS_SCHEME;
  const client = `${scheme}${await freeAddress()}`;
  const peer = `${scheme}${await freeAddress()}`;
  return { name: `m${number}`, client, peer, metrics: await freeAddress(), child: null };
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

/** Clients show no certificate, and members do, as ours. */
function tlsArguments(tlsDir: string): readonly string[] {
  const [certificate, key] = [join(tlsDir, "tls.crt"), join(tlsDir, "tls.key")];
  return [
    `--cert-file=${certificate}`,
    `--key-file=${key}`,
    `--peer-cert-file=${certificate}`,
    `--peer-key-file=${key}`,
    `--peer-trusted-ca-file=${join(tlsDir, "ca.crt")}`,
    "--peer-client-cert-auth",
  ];
}

function memberOf({ client, child }: Place): SubjectMember {
  return { endpoint: client, pid: child?.pid ?? 0 };
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  await new Promise<void>((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) {
      resolve();
      return;
    }
    child.once("exit", () => resolve());
    child.kill(signal);
  });
}
