import { etcdserverpb } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { type Release, SUPPORTED_RELEASE } from "./released-build.ts";

const CALL_TIMEOUT_MS = 20_000;
const WRITES = 60;
/** So few that most writes overwrite one. */
const KEYS = 11;
const LONG_BYTES = 900;
const KEPT_REVISIONS = 30;

interface Programs {
  readonly released: string;
  readonly present: string;
}

/**
 * One volume goes from a released version to this one and then to its newest layout, each time
 * after a SIGKILL, and at last back if the release is supported. After each step, all revisions
 * must be complete.
 *
 * @throws Error with the revision that differs.
 */
export async function keepPastRevisions(
  { release, programs }: { readonly release: Release; readonly programs: Programs },
  report: (line: string) => void,
): Promise<void> {
  const args = new Map<number, readonly string[]>();
  const cluster = await RaftCluster.bootstrap({
    isDirect: true,
    tickMs: 50,
    elections: USUAL_ELECTIONS,
    programs: new Map([[1, programs.released]]),
    argsOf: args,
  });
  try {
    const volume = new Volume(cluster);
    const restart = async (program: keyof Programs): Promise<void> => {
      await cluster.kill(1, "SIGKILL");
      cluster.programs.set(1, programs[program]);
      await cluster.start(1);
      await cluster.until("the member serves", async () => (await cluster.node(1).status()).ready);
      await volume.check();
    };
    await volume.write();
    await restart("present");
    await volume.write();
    args.set(1, ["--new-formats-after-seconds=0"]);
    await restart("present");
    await cluster.until("the newest layout is used", async () => {
      return (await cluster.node(1).status()).formatVersionUsed === FORMAT_VERSION_CHECKPOINTS;
    });
    await volume.write();
    await restart("present");
    await volume.write();
    await volume.compact();
    await restart("present");
    if (release === SUPPORTED_RELEASE) {
      await restart("released");
    }
    report(`one volume kept the revisions of ${volume.writeCount} writes in both layouts`);
  } finally {
    await cluster.close();
  }
}

/** What a member has acknowledged, at each revision. */
class Volume {
  readonly #cluster: RaftCluster;
  readonly #past = new Map<number, ReadonlyMap<string, string>>();
  #revision = 1;
  #writeCount = 0;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
  }

  get writeCount(): number {
    return this.#writeCount;
  }

  /** Puts short and long values, and deletes some keys. */
  async write(): Promise<void> {
    for (let left = WRITES; left > 0; left -= 1) {
      this.#writeCount += 1;
      const number = this.#writeCount;
      const name = `k${number % KEYS}`;
      const key = Buffer.from(name);
      const now = new Map(this.#past.get(this.#revision));
      if (number % 7 === 0) {
        const request = etcdserverpb.DeleteRangeRequest.encode({ key }).finish();
        const { header } = etcdserverpb.DeleteRangeResponse.decode(
          await this.#call("DeleteRange", request),
        );
        now.delete(name);
        this.#revision = header?.revision ?? 0;
      } else {
        const value = `${number}`.padEnd(number % 2 === 0 ? LONG_BYTES : 0, ".");
        now.set(name, value);
        const request = etcdserverpb.PutRequest.encode({ key, value: Buffer.from(value) }).finish();
        const { header } = etcdserverpb.PutResponse.decode(await this.#call("Put", request));
        this.#revision = header?.revision ?? 0;
      }
      this.#past.set(this.#revision, now);
    }
  }

  async compact(): Promise<void> {
    const revision = this.#revision - KEPT_REVISIONS;
    const request = etcdserverpb.CompactionRequest.encode({ revision, physical: true }).finish();
    await this.#call("Compact", request);
    for (const past of this.#past.keys()) {
      if (past < revision) {
        this.#past.delete(past);
      }
    }
  }

  async check(): Promise<void> {
    for (const [revision, expected] of this.#past) {
      const range = { key: Buffer.from("k"), rangeEnd: Buffer.from("l"), revision };
      const request = etcdserverpb.RangeRequest.encode(range).finish();
      const { kvs } = etcdserverpb.RangeResponse.decode(await this.#call("Range", request));
      const found = kvs.map(({ key, value }) => `${textOf(key)}=${textOf(value)}`).sort();
      const wanted = [...expected].map(([key, value]) => `${key}=${value}`).sort();
      if (found.join("\n") !== wanted.join("\n")) {
        throw new Error(`revision ${revision} has ${found.join()} and not ${wanted.join()}`);
      }
    }
  }

  async #call(method: string, request: Uint8Array): Promise<Uint8Array> {
    const channel = GrpcChannel.open(this.#cluster.node(1).addresses.client);
    try {
      const path = `/etcdserverpb.KV/${method}`;
      const answer = await channel.unary(path, request, { timeoutMs: CALL_TIMEOUT_MS });
      if (answer.kind !== "answered") {
        throw new Error(`${method}: ${JSON.stringify(answer)}`);
      }
      return answer.message;
    } finally {
      channel.close();
    }
  }
}

function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
