import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  ApplicationError,
  connect,
  createClient,
  type Member,
  type MemberOptions,
  RaftClientError,
  type RowRules,
  startMember,
  type StateMachineClient,
} from "../../../src/index.ts";
import { encodeStamped } from "../../../src/state-machine/sessions/session-envelope.ts";
import { type Bank, bank } from "../../support/defined-bank.ts";
import { freePort } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";
import { propose } from "./patient-calls.ts";

const PATIENT = { timeoutMs: Infinity };
let folder = "";
let addresses: readonly string[] = [];
const started: Member[] = [];
const clients: Disposable[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "defined-"));
  const ports = [await freePort(), await freePort(), await freePort()];
  addresses = ports.map((port) => `127.0.0.1:${port}`);
});
afterEach(async () => {
  for (const client of clients.splice(0)) {
    client[Symbol.dispose]();
  }
  await Promise.all(started.splice(0).map((member) => member.close()));
  rmSync(folder, { recursive: true, force: true });
});

async function start(at: number, options: Partial<MemberOptions> = {}): Promise<Member> {
  const member = await startMember({
    folder: join(folder, String(at)),
    address: addresses[at] ?? "",
    peers: addresses,
    stateMachine: bank,
    nodeOptions: { "tick-ms": "20" },
    ...options,
  });
  started.push(member);
  return member;
}

function remoteClient(members: readonly Member[]): StateMachineClient<Bank> {
  const client = createClient<Bank>(
    members.map((member) => member.addresses.client),
    PATIENT,
  );
  clients.push(client);
  return client;
}

async function until<T>(results: AsyncIterator<T>, isDone: (value: T) => boolean): Promise<T[]> {
  const seen: T[] = [];
  for (;;) {
    const { value, done } = await results.next();
    expect(done).toBe(false);
    seen.push(value);
    if (isDone(value)) {
      return seen;
    }
  }
}

describe.each([
  ["a remote client", (member: Member) => remoteClient([member])],
  ["an embedded client", (member: Member) => member.client<Bank>(PATIENT)],
])("%s of a definition", (_name, clientOf) => {
  it("has commands, queries, timers, idempotency keys, live queries and the same errors", async () => {
    const member = await start(0, { peers: [] });
    const client = clientOf(member);
    const failureOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error) => error);
    const balances = client.watch.balance("a");

    expect(await client.reset("a")).toBeNull();
    expect((await balances.next()).value).toBeNull();
    const keyed = { idempotencyKey: "once" };
    expect(await client.add({ account: "a", amount: 2 }, keyed)).toBe(2);
    expect(await clientOf(member).add({ account: "a", amount: 2 }, keyed)).toBe(2);
    await client.addLater({ account: "a", amount: 3, afterMs: 100 });
    await until(balances, (balance) => balance === 5);
    expect(await client.query.all()).toEqual([["a", 5]]);

    const failures = await Promise.all([
      failureOf(client.add({ account: "a", amount: -9 })),
      failureOf(client.query.secret()),
      failureOf(client.watch.secret().next()),
      failureOf(client.add({ account: "a", amount: 0.5 })),
      failureOf(client.add({ account: "b", amount: 2 }, keyed)),
    ]);
    const own = expect.any(ApplicationError);
    expect(failures).toEqual([own, own, own, ...Array(2).fill(expect.any(RaftClientError))]);
    expect(failures).toMatchObject([
      { code: "OVERDRAWN", message: "a has too little", outcome: "notDone" },
      { code: "NOT_FOUND", message: "there is none" },
      { code: "NOT_FOUND", message: "there is none" },
      { code: "INVALID_ARGUMENT", outcome: "notDone" },
      { code: "INVALID_ARGUMENT", outcome: "notDone" },
    ]);

    const next = balances.next();
    client.close();
    expect((await next).done).toBe(true);
    await expect(client.whoami()).rejects.toMatchObject({ code: "CANCELLED" });
  });
});

describe("a cluster with a definition", () => {
  it("keeps timers, idempotency keys and live queries through the loss of its leader", async () => {
    const members = await Promise.all([0, 1, 2].map((at) => start(at)));
    const client = remoteClient(members);
    const keyed = { idempotencyKey: "once" };
    await client.add({ account: "a", amount: 1 }, keyed);
    const balances = client.watch.balance("a");
    expect((await balances.next()).value).toBe(1);
    await client.addLater({ account: "a", amount: 10, afterMs: 500 });

    await (members.find(({ node }) => node.isLeader()) ?? members[0])?.close();

    expect(await client.add({ account: "a", amount: 1 }, keyed)).toBe(1);
    expect(await until(balances, (balance) => balance !== 1)).toEqual([11]);
    expect(await client.add({ account: "a", amount: 1 })).toBe(12);
    expect((await balances.next()).value).toBe(12);
  });

  it("gives a loop that was busy only the newest result", async () => {
    const client = (await start(0, { peers: [] })).client<Bank>(PATIENT);
    const [slow, quick] = [client.watch.balance("a"), client.watch.balance("a")];
    await Promise.all([slow.next(), quick.next()]);

    for (let count = 0; count < 50; count += 1) {
      await client.add({ account: "a", amount: 1 });
    }
    await until(quick, (balance) => balance === 50);

    expect((await until(slow, (balance) => balance === 50)).length).toBeLessThan(3);
  });

  it("writes nothing for a timer that is not due, and keeps it through a restart", async () => {
    const first = await start(0, { peers: [] });
    const client = first.client<Bank>(PATIENT);
    await client.addLater({ account: "late", amount: 1, afterMs: 3_600_000 });
    await client.addLater({ account: "soon", amount: 1, afterMs: 300 });
    const before = first.node.status().lastIndex;

    await until(client.watch.balance("soon"), (balance) => balance === 1);

    expect(first.node.status().lastIndex).toBeLessThanOrEqual(before + 1);
    await client.addLater({ account: "soon", amount: 1, afterMs: 300 });
    await first.close();
    const again = (await start(0, { peers: [] })).client<Bank>(PATIENT);
    await until(again.watch.balance("soon"), (balance) => balance === 2);
    expect(await again.query.all()).toEqual([["soon", 2]]);
  });

  it("stamps and tries what is passed to member.node.propose", async () => {
    const depth = (): number => 1 + depth();
    const stateMachine = {
      apply: (command: unknown) => (command === "recurse" ? depth() : Date.now()),
      query: () => null,
    };
    const member = await start(0, { peers: [], stateMachine });
    const firstMs = Number(await propose(member, "now"));
    await poll("the time moves on", () => Date.now() > firstMs);

    const { result } = await member.node.propose(Buffer.from('"now"'), PATIENT);

    expect(result.kind === "applied" && Number(result.result)).toBeGreaterThan(firstMs);
    await expect(member.node.propose(Buffer.from('"recurse"'), PATIENT)).rejects.toMatchObject({
      detail: { code: "STATE_MACHINE", rejection: "RESOURCE_EXHAUSTED" },
    });
    await expect(member.propose("recurse", PATIENT)).rejects.toMatchObject({
      code: "RESOURCE_EXHAUSTED",
    });
  });

  it("refuses an idempotency key that an HTTP header would change", async () => {
    const client = createClient<Bank>([addresses[0] ?? ""]);
    clients.push(client);

    for (const idempotencyKey of ['"k"', "k, k", " k", "k\t"]) {
      await expect(client.whoami(undefined, { idempotencyKey })).rejects.toThrow(TypeError);
    }
  });

  it("names the caller that the member has set, and none that a client has made up", async () => {
    const member = await start(0, { peers: [] });
    const named = member.client<Bank>({ ...PATIENT, caller: "shop" });
    const raw = connect([member.addresses.client], PATIENT);
    clients.push(raw);
    const forged = encodeStamped(
      { timeMs: 1, caller: "root" },
      Buffer.from('{"command":"whoami"}'),
    );

    expect([(await named.whoami()).caller, await named.query.whoami()]).toEqual(["shop", "shop"]);
    expect((await remoteClient([member]).whoami()).caller).toBeNull();
    await expect(raw.propose(forged)).rejects.toThrow("a command must be JSON");
  });

  it("times out a live query that no member answers", async () => {
    const client = createClient<Bank>([addresses[0] ?? ""], { timeoutMs: 200 });
    clients.push(client);

    await expect(client.watch.all().next()).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  });
});

describe("a new cluster with a module of apply and query", () => {
  const CARELESS: RowRules = {
    version: 3,
    apply: (command, rows, { version }) => {
      rows.put("row", [command, version, Math.random(), new Date()]);
      return command;
    },
    query: (_request, rows) => rows.get("row"),
  };

  it("applies its first commands in order, with its version and the same values everywhere", async () => {
    const members = await Promise.all([0, 1, 2].map((at) => start(at, { stateMachine: CARELESS })));
    const [first] = members;

    await Promise.all([1, 2, 3].map((command) => propose(first, command)));

    const rows = await Promise.all(members.map((member) => member.query(null, PATIENT)));
    expect(rows[0]).toEqual([3, 3, expect.any(Number), expect.any(String)]);
    expect(rows).toEqual([rows[0], rows[0], rows[0]]);
    expect(first?.node.status().formats.used).toBe(20);
  });
});
