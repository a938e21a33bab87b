import { status } from "@grpc/grpc-js";
import { expect, it, onTestFinished, vi } from "vitest";
import { failureText } from "../../../../src/cli/raftctl/connect/failure-texts.ts";
import type { etcdserverpb } from "../../../../src/gen/proto.js";
import { GrpcStore } from "../../../../src/mirror/adapters/grpc-store.ts";
import { MemberLink } from "../../../../src/mirror/adapters/member-link.ts";
import { entriesOf } from "../../../../src/mirror/entries.ts";
import { KIB } from "../../../../src/utils/byte-units.ts";
import { eventually } from "../../../support/eventually.ts";
import { serve } from "../../../support/fake-kv-server.ts";
import { WAIT_MAX_MS } from "../../../support/patience.ts";

const KEYS = Array.from({ length: 200 }, (_, at) => Buffer.from(String(1000 + at)));
const VALUE = Buffer.alloc(64 * KIB - 4);

/** Serves KEYS. `carries` is asked for each page, and the connection fails if it returns false. */
async function start(carries: (bytes: number) => boolean = () => true) {
  const limits: number[] = [];
  const endpoint = await serve({
    Range: ({ request }, done) => {
      const { key, limit, countOnly } = request as etcdserverpb.RangeRequest;
      const rest = countOnly ? [] : KEYS.filter((one) => Buffer.compare(one, key) >= 0);
      const kvs = rest.slice(0, limit).map((one) => ({ key: one, value: VALUE, version: 1 }));
      limits.push(...(countOnly ? [] : [limit]));
      const response = { header: { clusterId: 1 }, kvs, more: rest.length > limit };
      done(carries(kvs.length * 64 * KIB) ? null : { code: status.UNAVAILABLE }, response);
    },
  });
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const { signal } = ending;
  const options = async () => ({ endpoints: [endpoint], timeoutMs: WAIT_MAX_MS, signal });
  const side = { tenant: "", options, describe: failureText, firstEndpoint: 0 };
  const store = new GrpcStore(new MemberLink({ name: "Source", ...side }, signal));
  await store.revision();
  return { store, limits };
}

async function keysOf(store: GrpcStore): Promise<readonly Buffer[]> {
  const keys: Buffer[] = [];
  for await (const page of store.pages(7)) {
    keys.push(...page.map(({ key }) => Buffer.from(key)));
  }
  return keys;
}

it("asks for the next page before the caller has finished one, but for no further page", async () => {
  const { store, limits } = await start();

  await store.pages(7).next();
  await eventually(() => expect(limits).toHaveLength(2));
  await store.revision();

  expect(limits).toHaveLength(2);
});

it("shrinks its pages to what a link of 100 kB/s carries in ten seconds", async () => {
  let nowMs = 0;
  const now = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => now.mockRestore());
  const { store, limits } = await start((bytes) => {
    nowMs += bytes / 100;
    return true;
  });

  expect(await keysOf(store)).toEqual(KEYS);
  expect(new Set(limits)).toEqual(new Set([16]));
});

it("continues with a smaller page after a member has dropped a large one", async () => {
  const { store } = await start((bytes) => bytes <= 1024 * KIB);

  expect(await keysOf(store)).toEqual(KEYS);
});

it("sends more than a megabyte to the target in each round trip", () => {
  const record = { createRevision: 1, version: 1, lease: 0, value: VALUE };
  const changes = KEYS.map((key, at) => ({ revision: at + 1, key, record }));

  expect([...entriesOf(changes, 1536 * KIB)]).toHaveLength(9);
});
