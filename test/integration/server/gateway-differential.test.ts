import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { differentialSeeds } from "../../support/differential-seeds.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { type KvRequest, RandomKvRequests } from "../../support/random-kv-requests.ts";

const REQUESTS = 500;
const PATHS: Readonly<Record<KvRequest["method"], string>> = {
  Put: "/v3/kv/put",
  Range: "/v3/kv/range",
  DeleteRange: "/v3/kv/deleterange",
  Txn: "/v3/kv/txn",
  Compact: "/v3/kv/compaction",
};
/** Requests that etcd refuses, or answers in its own way. */
const PECULIAR: readonly (readonly [method: string, path: string, body?: string])[] = [
  ["GET", "/version"],
  ["GET", "/health"],
  ["GET", "/health?serializable=true"],
  ["POST", "/health"],
  ["GET", "/livez"],
  ["GET", "/livez?verbose"],
  ["GET", "/readyz"],
  ["GET", "/readyz/linearizable_read"],
  ["PUT", "/readyz"],
  ["GET", "/nothing"],
  ["GET", "/v3/"],
  ["OPTIONS", "/v3/kv/range"],
  ["POST", "/v3/kv/nothing", "{}"],
  ["POST", "/v3alpha/kv/range", "{}"],
  ["POST", "/v3beta/kv/range", '{"key":"YQ=="}'],
  ["POST", "/v3/kv/range", ""],
  ["POST", "/v3/kv/range", "{}"],
  ["POST", "/v3/kv/range", '{"key":"-_8="}'],
  ["POST", "/v3/kv/range", '{"key":"-_8","limit":null}'],
  ["POST", "/v3/kv/range", '{"key":"YQ==","limit":"7","sortOrder":"DESCEND"}'],
  ["POST", "/v3/kv/range", '{"key":"YQ==","limit":1e2}'],
  ["POST", "/v3/kv/range", '{"key":"YQ==","revision":"100000"}'],
  ["POST", "/v3/kv/txn", '{"success":[{}]}'],
  ["POST", "/v3/kv/txn", "{}"],
  ["POST", "/v3/kv/compaction", '{"revision":"100000"}'],
  ["POST", "/v3/lease/grant", '{"TTL":"9000","ID":7587862094635304713}'],
  ["POST", "/v3/lease/grant", '{"TTL":"9000","ID":"7587862094635304713"}'],
  ["POST", "/v3/kv/put", '{"key":"YQ==","lease":"7587862094635304713"}'],
  ["POST", "/v3/kv/put", '{"key":"YQ==","lease":"7587862094635304712"}'],
  ["POST", "/v3/lease/keepalive", '{"ID":"7587862094635304713"}'],
  ["POST", "/v3/lease/keepalive", '{"ID":"9"}'],
  ["POST", "/v3/lease/leases"],
  ["POST", "/v3/lock/lock", '{"name":"bG9jaw==","lease":"7587862094635304713"}'],
  ["POST", "/v3/lock/unlock", '{"key":"bG9jay82OTRkODA1ZjczNjM4NzA5"}'],
  ["POST", "/v3/lock/lock", '{"name":"bG9jaw==","lease":"8"}'],
  ["POST", "/v3/election/leader", '{"name":"am9i"}'],
  ["POST", "/v3/election/campaign", '{"name":"am9i","lease":"7587862094635304713","value":"bWU="}'],
  ["POST", "/v3/election/leader", '{"name":"am9i"}'],
  ["POST", "/v3/kv/lease/revoke", '{"ID":"7587862094635304713"}'],
  ["POST", "/v3/lease/revoke", '{"ID":"7587862094635304713"}'],
  ["POST", "/v3/kv/lease/timetolive", '{"ID":"7587862094635304713","keys":true}'],
  ["POST", "/v3/maintenance/alarm", "{}"],
  ["POST", "/v3/maintenance/defragment", "{}"],
  ["POST", "/v3/maintenance/downgrade", '{"version":"x"}'],
  ["POST", "/v3/auth/authenticate", '{"name":"root","password":"x"}'],
];
/** Served beside the metrics, too. */
const HEALTH_PAGES: readonly string[] = [
  "/health",
  "/health?serializable=true",
  "/health?exclude=NOSPACE",
  "/livez",
  "/livez?verbose",
  "/livez/serializable_read",
  "/readyz",
  "/readyz?verbose",
  "/readyz?exclude=linearizable_read&verbose",
  "/readyz?exclude=data_corruption&exclude=non_learner&verbose=1",
  "/readyz?exclude=nothing",
  ...["data_corruption", "serializable_read", "linearizable_read", "non_learner"].flatMap(
    (name) => [`/readyz/${name}`, `/readyz/${name}?verbose`, `/readyz/${name}?exclude=${name}`],
  ),
];
/** Each with the number of answers that etcd gives while nothing changes. */
const WATCHES: readonly (readonly [body: string, answers: number])[] = [
  ['{"create_request":{"key":"YQ=="}}', 1],
  ['{"create_request":{"key":"YQ==","range_end":"AA==","start_revision":"2"}}', 2],
  ['{"create_request":{"key":"YQ==","start_revision":3,"prev_kv":true,"filters":["NOPUT"]}}', 2],
  ['{"create_request":{"watch_id":"5"}}\n{"create_request":{"watch_id":"5"}}', 2],
  ['{"create_request":{}}{"cancel_request":{}}', 2],
];
/** etcd's texts for these are those of its JSON library, so only the status is compared. */
const MISFORMED: readonly string[] = [
  "[]",
  "7",
  '{"key":',
  '{"key":7}',
  '{"key":"!"}',
  '{"key":"YQ==","limit":1.5}',
  '{"key":"YQ==","limit":"x"}',
  '{"key":"YQ==","limit":"99999999999999999999"}',
  '{"key":"YQ==","count_only":"true"}',
  '{"key":"YQ==","rangeEnd":"YQ==","range_end":"YQ=="}',
];

const etcd = findEtcd();

/** protobufjs's plain object as JSON. */
function toBody(request: KvRequest["request"]): string {
  return JSON.stringify(request, (_name, value: unknown) =>
    typeof value === "object" && value !== null && "type" in value && "data" in value
      ? Buffer.from(value.data as number[]).toString("base64")
      : value,
  );
}

/** JSON without what names the cluster, and without the second name that we give errors. */
function withoutNames(text: string): string {
  return JSON.stringify(JSON.parse(text), (name, value: unknown) =>
    ["cluster_id", "member_id", "raft_term", "error"].includes(name) ? undefined : value,
  );
}

async function ask(
  address: string,
  [method, path, body]: readonly [string, string, string?],
): Promise<string> {
  const init = body === undefined ? { method } : { method, body };
  const response = await fetch(`http://${address}${path}`, init);
  const text = await response.text();
  const type = response.headers.get("content-type")?.split(";")[0] ?? "no type";
  const shown = text.startsWith("{")
    ? text.trimEnd().split("\n").map(withoutNames).join("\n")
    : text;
  return `${response.status} ${type} ${shown}`;
}

/** The first answers of a watch, whose client then leaves. */
async function watch(address: string, body: string, count: number): Promise<string> {
  const response = await fetch(`http://${address}/v3/watch`, { method: "POST", body });
  let text = "";
  for await (const piece of response.body ?? []) {
    text += Buffer.from(piece).toString();
    const lines = text.split("\n");
    if (lines.length > count) {
      return lines.slice(0, count).map(withoutNames).join("\n");
    }
  }
  return `ended after ${text}`;
}

/** etcd confirms a watch from the past with the current revision, and we with an earlier one. */
function withOurCreatedRevision(answer: string): string {
  const start = /"start_revision":"?(\d+)/.exec(answer)?.[1];
  return start === undefined
    ? answer
    : answer.replace(/"revision":"\d+"(?=\},"created":true)/, `"revision":"${Number(start) - 1}"`);
}

describe.skipIf(etcd === null)("answers by HTTP beside a real etcd (needs etcd)", () => {
  let theirs: EtcdProcess;
  let ours: RaftNodeProcess;

  beforeEach(async () => {
    theirs = await EtcdProcess.start(etcd!.path);
    ours = await RaftNodeProcess.start();
    await ours.bootstrap();
    for (const address of [theirs.endpoint, ours.addresses.client]) {
      await eventually(async () => {
        expect((await fetch(`http://${address}/health`)).status).toBe(200);
      });
    }
  });

  afterEach(async () => {
    await theirs.stop();
    await ours.close();
  });

  it.each(differentialSeeds([3]))("are the same for random requests, seed %i", async (seed) => {
    const requests = new RandomKvRequests(seed);
    let succeeded = 0;
    for (let number = 0; number < REQUESTS; number += 1) {
      const { method, request } = requests.next();
      const asked = ["POST", PATHS[method], toBody(request)] as const;
      const answer = await ask(theirs.endpoint, asked);
      expect(await ask(ours.addresses.client, asked), asked.join(" ")).toBe(answer);
      succeeded += answer.startsWith("200") ? 1 : 0;
    }
    expect(succeeded).toBeGreaterThan(REQUESTS / 2);
  });

  it("are the same for the health of a member, on the client port and beside the metrics", async () => {
    const answersOf = async (address: string): Promise<readonly string[]> => {
      const answers: string[] = [];
      for (const page of HEALTH_PAGES) {
        // etcd runs its checks in an order that differs each time.
        const lines = (await ask(address, ["GET", page])).split(/\s(?=\[)|\n/).sort();
        answers.push(`${page}: ${lines.join("\n")}`);
      }
      return answers;
    };
    const answers = await answersOf(theirs.endpoint);

    expect(await answersOf(ours.addresses.client)).toEqual(answers);
    expect(await answersOf(ours.addresses.http)).toEqual(answers);
  });

  it("are the same for watches", async () => {
    const answersOf = async (address: string): Promise<readonly string[]> => {
      const put = (body: string): Promise<string> => ask(address, ["POST", "/v3/kv/put", body]);
      await put('{"key":"YQ==","value":"MQ=="}');
      await put('{"key":"YQ==","value":"Mg=="}');
      await ask(address, ["POST", "/v3/kv/deleterange", '{"key":"YQ=="}']);
      const answers: string[] = [];
      for (const [body, count] of WATCHES) {
        answers.push(`${body}: ${await watch(address, body, count)}`);
      }
      return answers;
    };

    const expected = (await answersOf(theirs.endpoint)).map(withOurCreatedRevision);

    expect(await answersOf(ours.addresses.client)).toEqual(expected);
  });

  it("are the same for peculiar and misformed requests", async () => {
    const statusOf = (answer: string): string => answer.slice(0, 3);
    const answersOf = async (address: string): Promise<readonly string[]> => {
      const answers: string[] = [];
      for (const asked of PECULIAR) {
        answers.push(`${asked.join(" ")}: ${await ask(address, asked)}`);
      }
      for (const body of MISFORMED) {
        answers.push(`${body}: ${statusOf(await ask(address, ["POST", "/v3/kv/range", body]))}`);
      }
      return answers;
    };

    expect(await answersOf(ours.addresses.client)).toEqual(await answersOf(theirs.endpoint));
  });
});
