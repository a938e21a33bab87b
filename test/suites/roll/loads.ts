/** What the clients write while a release fills the volumes that this version must open. */
import { raft } from "../../../src/gen/proto.js";
import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_GUARDS,
} from "../../../src/model/format-versions.ts";
import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import { LedgerWriter, outcomeOfAnswer } from "../../support/ledger-writer.ts";
import type { Random } from "../../support/random.ts";
import { sendNewerRequests } from "./newer-requests.ts";
import type { Load } from "./old-volumes.ts";
import type { Release } from "./released-build.ts";
import type { RollingCluster } from "./rolling-cluster.ts";
import { Writers } from "./writers.ts";

const REQUEST_TIMEOUT_MS = 5000;

export interface LoadParts {
  readonly cluster: RollingCluster;
  readonly release: Release;
  readonly random: Random;
}

/** Writes keys, and sends every other kind of request that the release knows. */
export function keyLoad({ cluster, release, random }: LoadParts): Load {
  const writers = new Writers({ addresses: () => cluster.clientAddresses, random });
  const checks = [() => writers.check(cluster)];
  return {
    baseFormat: FORMAT_VERSION_CHECKPOINTS,
    get acknowledgedCount() {
      return writers.acknowledgedCount;
    },
    async addVariety(round) {
      checks.push(await sendNewerRequests(cluster, { formatMax: release.formatVersionMax, round }));
    },
    stop: () => writers.stop(),
    async check() {
      for (const check of checks) {
        await check();
      }
    },
  };
}

/** Adds 1 to ever new counters of the release's own sample `samples/counter/counter.js`. */
export function counterLoad({ cluster, release, random }: LoadParts): Load {
  // The sample of 0.1.0 has the full interface of a state machine, and later ones keep rows of
  // JSON.
  const isJson = release.version !== "0.1.0";
  const writer = new LedgerWriter(
    async ({ key }) => {
      const text = isJson ? JSON.stringify({ counter: key, add: 1 }) : `add ${key} 1`;
      const request = raft.v1.ProposeRequest.encode({ data: Buffer.from(text) }).finish();
      return outcomeOfAnswer(await propose(random.pick(cluster.clientAddresses), request));
    },
    { loops: 3 },
  );
  const isCountedOnce = async (nodeId: number, key: string): Promise<boolean> => {
    const data = Buffer.from(isJson ? JSON.stringify(key) : key);
    const request = raft.v1.QueryRequest.encode({ data });
    const answer = await cluster.call(nodeId, "/raft.v1.Client/Query", request);
    if (answer.kind !== "answered") {
      throw new Error(`node ${nodeId} did not answer a query: ${JSON.stringify(answer)}`);
    }
    return Buffer.from(raft.v1.QueryResponse.decode(answer.message).result).toString() === "1";
  };
  return {
    baseFormat: FORMAT_VERSION_GUARDS,
    get acknowledgedCount() {
      writer.checkNoError();
      return writer.acknowledged.length;
    },
    addVariety: async () => undefined,
    stop: () => writer.stop(),
    async check() {
      const lost = await writer.findLost(({ key }) => isCountedOnce(cluster.anyRunning(), key));
      if (lost.length > 0) {
        throw new Error(`these counters were raised once, but are not 1: ${lost.join(", ")}`);
      }
    },
  };
}

async function propose(address: string, request: Uint8Array): Promise<GrpcAnswer> {
  const channel = GrpcChannel.open(address);
  try {
    return await channel.unary("/raft.v1.Client/Propose", request, {
      timeoutMs: REQUEST_TIMEOUT_MS,
    });
  } finally {
    channel.close();
  }
}
