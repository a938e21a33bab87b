/** The log entries with which a mirror closes, fills and opens a tenant. */
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import type { GrpcAnswer } from "../../support/grpc-channel.ts";
import type { RollingCluster } from "./rolling-cluster.ts";

const { CloseSpaceRequest, CopyToSpaceRequest, OpenSpaceRequest } = raft.v1;
const REVISIONS_PER_ROUND = 100_000_000;

/** Copies one record into a new tenant. Each round has its own tenant, and higher revisions. */
export class TenantCopy {
  readonly #cluster: RollingCluster;
  readonly #name: string;
  readonly #space: string;
  readonly #openedAt: number;

  constructor(cluster: RollingCluster, round: number) {
    this.#cluster = cluster;
    this.#name = `copied-${round}`;
    this.#space = `${this.#name}/`;
    this.#openedAt = round * REVISIONS_PER_ROUND;
  }

  get #record() {
    const modRevision = this.#openedAt - 1000;
    return { key: Buffer.from("key"), createRevision: 2, modRevision, version: 7 };
  }

  declare(nodeId: number): Promise<GrpcAnswer> {
    return this.#cluster.putTenant(nodeId, this.#name, this.#space);
  }

  close(nodeId: number): Promise<GrpcAnswer> {
    const request = { space: this.#space, state: "target" };
    return this.#send(nodeId, "Close", CloseSpaceRequest.encode(request));
  }

  copy(nodeId: number): Promise<GrpcAnswer> {
    const changes = [{ kv: this.#record }];
    const request = { space: this.#space, attempt: 1, part: "whole", changes };
    return this.#send(nodeId, "Copy", CopyToSpaceRequest.encode(request));
  }

  open(nodeId: number): Promise<GrpcAnswer> {
    const request = { space: this.#space, attempt: 1, step: 1, revision: this.#openedAt };
    return this.#send(nodeId, "Open", OpenSpaceRequest.encode(request));
  }

  /** Checks that every member has the copied record, and later writes at the raised revision. */
  async check(): Promise<void> {
    for (const nodeId of this.#cluster.members) {
      const [row] = await this.#cluster.read(nodeId, this.#space);
      if (row?.modRevision !== this.#record.modRevision || row.version !== this.#record.version) {
        throw new Error(`node ${nodeId} has this copied record: ${JSON.stringify(row)}`);
      }
      const written = await this.#cluster.read(nodeId, "roll/");
      if (!written.some(({ modRevision }) => Number(modRevision) > this.#openedAt)) {
        throw new Error(`opening the tenant has not raised the revision of node ${nodeId}`);
      }
    }
  }

  async #send(nodeId: number, method: string, request: { finish(): Uint8Array }) {
    const answer = await this.#cluster.call(nodeId, `/raft.v1.Spaces/${method}`, request);
    // A request is outdated if it was applied before and only its response was lost.
    const isRepeated = answer.kind === "failed" && answer.code === RPC_CODE.ABORTED;
    return isRepeated ? ({ kind: "answered", message: Buffer.alloc(0) } as const) : answer;
  }
}
