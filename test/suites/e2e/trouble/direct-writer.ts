import { etcdserverpb } from "../../../../src/gen/proto.js";
import { CLIENT_PORT } from "../../../../src/operator/crd/names.ts";
import { type GrpcAnswer, GrpcChannel } from "../../../support/grpc-channel.ts";
import { LedgerWriter, outcomeOfAnswer } from "../../../support/ledger-writer.ts";
import { poll } from "../../../support/poll.ts";
import type { SecretTexts } from "../../../support/secret-client.ts";
import { MEMBER_NAME } from "../logins.ts";
import { check } from "../scenario.ts";

const { PutRequest, RangeRequest, RangeResponse } = etcdserverpb;

/**
 * Writes from this machine to the members' pods in turn. Unlike a writer in a pod, it can be
 * observed without the API server, and it needs no DNS.
 */
export class DirectWriter implements AsyncDisposable {
  readonly #hosts: () => readonly string[];
  readonly #login: SecretTexts;
  readonly #channels = new Map<string, GrpcChannel>();
  readonly #ledger: LedgerWriter;
  #calls = 0;

  constructor(hosts: () => readonly string[], login: SecretTexts) {
    this.#hosts = hosts;
    this.#login = login;
    this.#ledger = new LedgerWriter(
      async ({ key }) => {
        const bytes = Buffer.from(key);
        const request = PutRequest.encode({ key: bytes, value: bytes }).finish();
        return outcomeOfAnswer(await this.#call("Put", request, 2000));
      },
      { loops: 2, pauseMs: 150 },
    );
  }

  /** Counts the acknowledged writes that were sent at this time or later. */
  acknowledgedSince(timeMs: number): number {
    this.#ledger.checkNoError();
    return this.#ledger.acknowledged.filter(({ sentMs }) => sentMs >= timeMs).length;
  }

  /** Checks that each member returns every write that has been acknowledged so far. */
  async checkNothingLost(): Promise<void> {
    const keys = this.#ledger.acknowledged.map(({ key }) => key);
    const request = RangeRequest.encode({
      key: Buffer.from("key-"),
      rangeEnd: Buffer.from("key."),
    }).finish();
    for (const host of this.#hosts()) {
      const { kvs } = await poll(`the member at ${host} lists the keys`, async () => {
        const answer = await this.#call("Range", request, 30_000, host);
        return answer.kind === "answered" && RangeResponse.decode(answer.message);
      });
      const rows = new Map(kvs.map(({ key, value }) => [textOf(key), textOf(value)]));
      const lost = keys.filter((key) => rows.get(key) !== key);
      check(
        lost.length === 0,
        `the member at ${host} lacks ${lost.length} acknowledged writes: ${lost.slice(0, 20).join(", ")}`,
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ledger[Symbol.asyncDispose]();
    for (const channel of this.#channels.values()) {
      channel.close();
    }
  }

  #nextHost(): string | undefined {
    const hosts = this.#hosts();
    this.#calls += 1;
    return hosts[this.#calls % hosts.length];
  }

  #open(host: string): GrpcChannel {
    const { "ca.crt": ca, "tls.crt": cert, "tls.key": key } = this.#login;
    const tls = { ca, cert, key, servername: MEMBER_NAME };
    return GrpcChannel.open(`${host}:${CLIENT_PORT}`, { tls });
  }

  async #call(
    method: string,
    request: Uint8Array,
    timeoutMs: number,
    host = this.#nextHost(),
  ): Promise<GrpcAnswer> {
    if (host === undefined) {
      return { kind: "lost", mayBeSent: false };
    }
    const known = this.#channels.get(host);
    const channel = known?.isClosed === false ? known : this.#open(host);
    this.#channels.set(host, channel);
    // A call does not end by itself while its connection to a disconnected pod is being opened.
    const timer = setTimeout(() => channel.close(), timeoutMs + 500);
    const answer = await channel.unary(`/etcdserverpb.KV/${method}`, request, { timeoutMs });
    clearTimeout(timer);
    return answer;
  }
}

function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
