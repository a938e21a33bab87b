import { etcdserverpb } from "../../../../src/gen/proto.js";
import type { GrpcAnswer } from "../../../support/grpc-channel.ts";
import type { Random } from "../../../support/random.ts";
import { RoamingClient } from "../roaming-client.ts";
import type { Stage } from "./stage.ts";
import { LABELLED_VALUES } from "./values.ts";

export const REQUEST_TIMEOUT_MS = 10_000;

/** A client that may use all keys, at any member. */
export class OwnerClient implements Disposable {
  readonly #stage: Stage;
  readonly #client: RoamingClient;

  constructor(stage: Stage, random: Random) {
    this.#stage = stage;
    this.#client = new RoamingClient({ timeoutMs: REQUEST_TIMEOUT_MS }, stage.owner(random));
  }

  /** Writes a new value of this size. */
  async put(key: string, bytes: number): Promise<"acknowledged" | "noSpace" | "failed"> {
    const label = this.#stage.labels.next(bytes);
    const put = { key: Buffer.from(key), value: LABELLED_VALUES.bytesOf(label) };
    const answer = await this.#ask("Put", etcdserverpb.PutRequest.encode(put).finish());
    if (answer.kind !== "answered") {
      const isFull = answer.kind === "failed" && answer.message.includes("space exceeded");
      return isFull ? "noSpace" : "failed";
    }
    const revision = etcdserverpb.PutResponse.decode(answer.message).header?.revision ?? 0;
    this.#stage.acknowledged.add({ revision, changes: [{ key, value: label }] });
    return "acknowledged";
  }

  /** Repeats the write until it is acknowledged. */
  async mustPut(key: string, bytes: number): Promise<void> {
    await this.#stage.until(`a put of ${bytes} bytes is acknowledged`, async () => {
      return (await this.put(key, bytes)) === "acknowledged";
    });
  }

  /** Deletes the keys from `key` up to `rangeEnd`, and repeats that until it is acknowledged. */
  async mustDelete(key: string, rangeEnd: string): Promise<void> {
    const range = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) };
    const request = etcdserverpb.DeleteRangeRequest.encode(range).finish();
    await this.#stage.until(`the keys from ${key} to ${rangeEnd} are deleted`, async () => {
      return (await this.#ask("DeleteRange", request)).kind === "answered";
    });
  }

  /** The revision of the cluster, by a linearizable read. */
  async revision(): Promise<number> {
    const request = etcdserverpb.RangeRequest.encode({ key: Buffer.from("none") }).finish();
    return await this.#stage.until("a read is answered", async () => {
      const answer = await this.#ask("Range", request);
      return (
        answer.kind === "answered" &&
        (etcdserverpb.RangeResponse.decode(answer.message).header?.revision ?? 0)
      );
    });
  }

  async compact(revision: number): Promise<boolean> {
    const request = etcdserverpb.CompactionRequest.encode({ revision }).finish();
    return (await this.#ask("Compact", request)).kind === "answered";
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  async #ask(method: string, request: Uint8Array): Promise<GrpcAnswer> {
    return await this.#client.ask(`/etcdserverpb.KV/${method}`, request);
  }
}
