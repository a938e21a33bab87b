import { execFile } from "node:child_process";
import { Agent, request as httpRequest } from "node:http";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RaftNodeProcess, createNodeFolder } from "../../support/raft-node-process.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");

let node: RaftNodeProcess;
let url = "";

beforeAll(async () => {
  node = await RaftNodeProcess.start();
  expect(await node.bootstrap()).toBe(true);
  url = `http://${node.addresses.client}`;
});

afterAll(async () => {
  await node.close();
});

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

async function post(path: string, body: unknown): Promise<Answer> {
  const response = await fetch(`${url}${path}`, { method: "POST", body: JSON.stringify(body) });
  return { status: response.status, body: await response.json() };
}

async function page(path: string): Promise<readonly [number, string]> {
  const response = await fetch(`${url}${path}`);
  return [response.status, await response.text()];
}

describe("the client port, by HTTP", () => {
  it("serves what Patroni asks", async () => {
    const version = (await (await fetch(`${url}/version`)).json()) as Record<string, string>;
    expect(version["etcdserver"]).toMatch(/^3\.\d+\.\d+$/);
    expect(version["etcdcluster"]).toMatch(/^3\.\d+\.\d+$/);

    const key = base64("/service/batman/leader");
    const create = {
      compare: [{ target: "CREATE", create_revision: "0", key }],
      success: [{ request_put: { key, value: base64("node1") } }],
    };
    const created = await post("/v3/kv/txn", create);
    expect(created).toMatchObject({ status: 200, body: { succeeded: true } });
    const { header } = created.body as { readonly header: { readonly revision: string } };

    const again = await post("/v3beta/kv/txn", create);
    expect(again).toMatchObject({ status: 200, body: { header: { revision: header.revision } } });
    expect(again.body).not.toHaveProperty("succeeded");

    const prefix = { key: base64("/service/batman/"), range_end: base64("/service/batman0") };
    expect(await post("/v3/kv/range", { ...prefix, serializable: true })).toMatchObject({
      status: 200,
      body: { kvs: [{ key, value: base64("node1"), mod_revision: header.revision }], count: "1" },
    });

    const remove = {
      compare: [{ target: "MOD", mod_revision: header.revision, key }],
      success: [{ request_delete_range: { key } }],
    };
    expect(await post("/v3/kv/txn", remove)).toMatchObject({
      body: { succeeded: true, responses: [{ response_delete_range: { deleted: "1" } }] },
    });
  });

  it("serves what APISIX asks", async () => {
    const key = base64("/apisix/routes/1");
    const value = base64('{"uri":"/*"}');
    const create = {
      compare: [{ target: "CREATE", key, createRevision: 0 }],
      success: [{ requestPut: { key, value } }],
    };
    expect(await post("/v3/kv/txn", create)).toMatchObject({ body: { succeeded: true } });
    expect(await post("/v3/kv/put", { key, value, prev_kv: true })).toMatchObject({
      status: 200,
      body: { prev_kv: { key, value, version: "1" } },
    });
    expect(
      await post("/v3/kv/range", { key, range_end: base64("/apisix/routes/2"), limit: 1000 }),
    ).toMatchObject({ body: { kvs: [{ key, value, version: "2" }] } });
    expect(await post("/v3/kv/deleterange", { key })).toMatchObject({ body: { deleted: "1" } });
  });

  it("keeps leases for Patroni, and for clients with numbers", async () => {
    const key = base64("/service/batman/members/node1");
    const granted = await post("/v3/lease/grant", { TTL: 60 });
    const { ID } = granted.body as { readonly ID: string };
    expect(granted.body).toMatchObject({ ID: expect.stringMatching(/^\d+$/), TTL: "60" });
    expect(await post("/v3/kv/put", { key, value: key, lease: ID })).toMatchObject({
      status: 200,
    });

    expect(await post("/v3/lease/keepalive", { ID })).toMatchObject({
      status: 200,
      body: { result: { ID, TTL: "60" } },
    });
    expect(await post("/v3/kv/lease/timetolive", { ID, keys: true })).toMatchObject({
      body: { ID, grantedTTL: "60", keys: [key] },
    });
    // As some clients do, which know no texts for numbers.
    const response = await fetch(`${url}/v3/lease/revoke`, {
      method: "POST",
      body: `{"ID":${ID}}`,
    });
    expect(response.status).toBe(200);
    expect((await post("/v3/kv/range", { key })).body).not.toHaveProperty("kvs");
    const { result } = (await post("/v3/lease/keepalive", { ID })).body as { result: object };
    expect(result).not.toHaveProperty("TTL");
    const message = "etcdserver: requested lease not found";
    expect(await post("/v3/kv/put", { key, lease: ID })).toEqual({
      status: 404,
      body: { error: message, code: 5, message },
    });
  });

  it("streams a watch, each answer as a chunk of its own", async () => {
    const range = { key: base64("/watched/"), range_end: base64("/watched0") };
    const chunks: Record<string, unknown>[] = [];
    const watching = httpRequest(`${url}/v3/watch`, { method: "POST" }, (response) => {
      response.on("data", (chunk) => chunks.push(JSON.parse(String(chunk))));
      response.on("error", () => undefined);
    });
    watching.on("error", () => undefined);
    // The stream goes both ways for as long as the client wants.
    watching.write(JSON.stringify({ create_request: { ...range, filters: ["NODELETE"] } }));
    await eventually(() => expect(chunks.length).toBe(1));
    const key = base64("/watched/1");
    await post("/v3/kv/put", { key, value: "MQ==" });
    await post("/v3/kv/deleterange", { key });
    await post("/v3/kv/put", { key, value: "Mg==" });
    await eventually(() => expect(chunks.length).toBe(3));
    watching.end(JSON.stringify({ cancel_request: { watch_id: 0 } }));
    await eventually(() => expect(chunks.length).toBe(4));

    expect(chunks).toMatchObject([
      { result: { created: true } },
      { result: { events: [{ kv: { key, value: "MQ==" } }] } },
      { result: { events: [{ kv: { key, value: "Mg==" } }] } },
      { result: { canceled: true } },
    ]);
    watching.destroy();
  });

  it("has errors for clients of etcd 3.5 and of 3.6", async () => {
    const message = "etcdserver: key is not provided";
    expect(await post("/v3/kv/put", {})).toEqual({
      status: 400,
      body: { error: message, code: 3, message },
    });
    expect(await post("/v3/kv/range", { key: "YQ==", revision: "999999" })).toMatchObject({
      status: 400,
      body: { code: 11, error: "etcdserver: mvcc: required revision is a future revision" },
    });
    expect(await post("/v3/kv/put", { kye: "YQ==" })).toMatchObject({
      status: 400,
      body: { code: 3, error: expect.stringContaining("unknown field kye") },
    });
    expect(await post("/v3/kv/nothing", {})).toMatchObject({ status: 404, body: { code: 5 } });
    expect(await (await fetch(`${url}/v3/kv/put`)).json()).toMatchObject({ code: 12 });
  });

  it("tells its health as etcd does", async () => {
    expect(await page("/health")).toEqual([200, '{"health":"true","reason":""}']);
    expect(await page("/livez")).toEqual([200, "ok\n"]);
    expect(await page("/readyz?verbose&exclude=non_learner")).toEqual([
      200,
      "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\nok\n",
    ]);
    expect(await page("/readyz/linearizable_read")).toEqual([200, "ok\n"]);
    expect(await page("/nothing")).toEqual([404, "404 page not found\n"]);
    expect((await page("/metrics"))[1]).toContain("grpc_server_handled_total{");
  });

  it("takes a value of 1.4 MB, and refuses what is larger than a request may be", async () => {
    const key = base64("large");
    const value = Buffer.alloc(1_400_000, 7).toString("base64");
    expect(await post("/v3/kv/put", { key, value })).toMatchObject({ status: 200 });
    expect(await post("/v3/kv/range", { key })).toMatchObject({ body: { kvs: [{ value }] } });

    const tooLarge = Buffer.alloc(1_600_000).toString("base64");
    expect(await post("/v3/kv/put", { key, value: tooLarge })).toMatchObject({
      status: 400,
      body: { error: "etcdserver: request is too large" },
    });
    expect(await post("/v3/kv/put", { key, value: tooLarge.repeat(2) })).toMatchObject({
      status: 429,
      body: { code: 8, error: expect.stringContaining("the body of a request may have") },
    });
  });

  it("answers curl by every version of HTTP", async () => {
    const run = promisify(execFile);
    for (const option of ["--http1.0", "--http1.1", "--http2", "--http2-prior-knowledge"]) {
      const args = ["-sS", option, "-d", '{"key":"bm9uZQ=="}', `${url}/v3/kv/range`];
      const { stdout } = await run("curl", args);
      expect(JSON.parse(stdout), option).toHaveProperty("header.member_id", "1");
    }
  });

  it("refuses a web page of somebody else", async () => {
    const agent = new Agent();
    const ask = (origin: string, host = new URL(url).host): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const options = { method: "POST", agent, headers: { origin, host } };
        httpRequest(`${url}/v3/kv/range`, options, (response) => {
          response.resume();
          resolve(response.statusCode);
        })
          .once("error", reject)
          .end('{"key":"YQ=="}');
      });

    expect(await ask("http://pages.example")).toBe(403);
    expect(await ask("null")).toBe(403);
    expect(await ask(url)).toBe(200);
    expect(await ask("http://localhost:1", "localhost:1")).toBe(200);
    // A name that its owner has led to this address.
    expect(await ask("http://pages.example:1", "pages.example:1")).toBe(403);
    agent.destroy();
  });
});

it("a member that is stopped answers the requests by HTTP that it has", async () => {
  const folder = await createNodeFolder();
  const stopped = await RaftNodeProcess.start({ folder });
  await stopped.bootstrap();
  const agent = new Agent({ keepAlive: true, maxSockets: 4 });
  const put = (): Promise<string> =>
    new Promise((resolve) => {
      const target = `http://${stopped.addresses.client}/v3/kv/put`;
      httpRequest(target, { method: "POST", agent }, (response) => {
        response.resume();
        resolve(String(response.statusCode));
      })
        .once("error", (error: NodeJS.ErrnoException) => resolve(String(error.code)))
        .end('{"key":"YQ==","value":"YQ=="}');
    });
  expect(await put()).toBe("200");

  const answers: string[] = [];
  const clients = Array.from({ length: 4 }, async () => {
    while (!answers.some((answer) => answer !== "200")) {
      answers.push(await put());
    }
  });
  await eventually(() => expect(answers.length).toBeGreaterThan(20));
  stopped.kill("SIGTERM");
  const exit = await stopped.exited;
  await Promise.all(clients);
  agent.destroy();
  await stopped.removeFolder();

  expect(exit.code).toBe(0);
  // A request that comes when the connection was just closed is not answered, nor carried out.
  const allowed = new Set(["200", "ECONNRESET", "ECONNREFUSED"]);
  expect(answers.filter((answer) => !allowed.has(answer))).toEqual([]);
});
