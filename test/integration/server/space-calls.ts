import { randomBytes } from "node:crypto";
import { expect } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";

/** Half of it is what a write may wait for space. */
const TIMEOUT_MS = 5000;
export const NO_SPACE = "8 etcdserver: mvcc: database space exceeded";

/** What clients do with members that may be short of space, each time on a new connection. */
export class SpaceCalls {
  readonly #cluster: RaftCluster;

  constructor(cluster: RaftCluster) {
    this.#cluster = cluster;
  }

  /** The bytes of the response; as a string, the code and the sentence of the refusal. */
  async ask(nodeId: number, method: string, request: Uint8Array): Promise<Buffer | string> {
    const channel = GrpcChannel.open(this.#cluster.node(nodeId).addresses.client);
    try {
      const path = `/etcdserverpb.${method}`;
      const answer = await channel.unary(path, request, { timeoutMs: TIMEOUT_MS });
      if (answer.kind === "failed") {
        return `${answer.code} ${answer.message}`;
      }
      return answer.kind === "answered" ? answer.message : "lost";
    } finally {
      channel.close();
    }
  }

  /** "ok", or the refusal. */
  async call(nodeId: number, method: string, request: Uint8Array): Promise<string> {
    const answer = await this.ask(nodeId, method, request);
    return typeof answer === "string" ? answer : "ok";
  }

  /** A value that no compression makes smaller. */
  async put(nodeId: number, key: string, bytes: number): Promise<string> {
    const request = { key: Buffer.from(key), value: randomBytes(bytes) };
    return await this.call(nodeId, "KV/Put", etcdserverpb.PutRequest.encode(request).finish());
  }

  async remove(nodeId: number, key: string): Promise<string> {
    const request = { key: Buffer.from(key) };
    return await this.call(
      nodeId,
      "KV/DeleteRange",
      etcdserverpb.DeleteRangeRequest.encode(request).finish(),
    );
  }

  async revision(nodeId: number): Promise<number> {
    const request = { key: Buffer.from("a"), countOnly: true };
    const answer = await this.ask(
      nodeId,
      "KV/Range",
      etcdserverpb.RangeRequest.encode(request).finish(),
    );
    if (typeof answer === "string") {
      throw new Error(`no revision: ${answer}`);
    }
    return etcdserverpb.RangeResponse.decode(answer).header?.revision ?? 0;
  }

  async compact(nodeId: number): Promise<string> {
    const request = { revision: await this.revision(nodeId) };
    const said = await this.call(
      nodeId,
      "KV/Compact",
      etcdserverpb.CompactionRequest.encode(request).finish(),
    );
    // An answer may be lost on a busy machine: then it has been done.
    return said.endsWith("required revision has been compacted") ? "ok" : said;
  }

  /** The members that `etcdctl alarm list` names. */
  async alarms(nodeId: number): Promise<readonly number[]> {
    const answer = await this.ask(nodeId, "Maintenance/Alarm", new Uint8Array());
    if (typeof answer === "string") {
      throw new Error(`no alarms: ${answer}`);
    }
    return etcdserverpb.AlarmResponse.decode(answer).alarms.map(({ memberID, alarm }) => {
      expect(alarm).toBe(etcdserverpb.AlarmType.NOSPACE);
      return memberID ?? 0;
    });
  }

  /** `/health` on the ports for clients and for probes. */
  async expectHealth(nodeId: number, reason: "" | "ALARM NOSPACE"): Promise<void> {
    const { client, http } = this.#cluster.node(nodeId).addresses;
    for (const address of [client, http]) {
      const health = await (await fetch(`http://${address}/health`)).json();
      expect(health, address).toEqual({ health: String(reason === ""), reason });
    }
  }

  /** Every member names the same ones and is as healthy. */
  async expectAlarms(members: readonly number[]): Promise<void> {
    for (const asked of this.#cluster.nodes.keys()) {
      await eventually(async () => {
        expect(await this.alarms(asked), `at node ${asked}`).toEqual(members);
        await this.expectHealth(asked, members.length === 0 ? "" : "ALARM NOSPACE");
      });
    }
  }

  /** With one value each that is too large to count as small. */
  async expectPuts(nodeIds: readonly number[], answer: string, bytes = 1000): Promise<void> {
    for (const nodeId of nodeIds) {
      await eventually(async () => {
        expect(await this.put(nodeId, `put-${nodeId}`, bytes), `at node ${nodeId}`).toBe(answer);
      });
    }
  }
}
