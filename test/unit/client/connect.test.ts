import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ServerCredentials } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { REFUSAL_TRAILER } from "../../../src/api/status.ts";
import type { RaftClientError } from "../../../src/client/client-error.ts";
import { connect, type ConnectOptions } from "../../../src/client/connect.ts";
import type { RaftClient } from "../../../src/client/types.ts";
import type { raft } from "../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { createDeferred } from "../../../src/utils/deferred.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { TestCa } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { type FakeAnswers, notDone, serveMember } from "./fake-member.ts";

function open(endpoints: readonly string[], options: ConnectOptions = {}): RaftClient {
  const client = connect(endpoints, { timeoutMs: Infinity, ...options });
  onTestFinished(() => client.close());
  return client;
}

async function openAt(answers: FakeAnswers, options: ConnectOptions = {}): Promise<RaftClient> {
  return open([await serveMember(answers)], options);
}

describe("connect", () => {
  it.each([
    [() => connect([]), "endpoints must be an array of at least one HOST:PORT, found none"],
    [
      () => connect(["http://a:1", "ftp://a:1"]),
      'endpoints[1] must be HOST:PORT, such as 127.0.0.1:2379, found "ftp://a:1"',
    ],
    [() => connect(["https://a:1"]), 'endpoints[0] is "https://a:1", which needs the option tls'],
    [() => connect(["a:1"], { token: "two words" }), "token must be the cluster's admin token"],
    [() => connect(["a:1", "b:0"]), "endpoints[1] must be"],
    [
      () => connect(["a:1"], { timeoutMs: 0 }),
      "timeoutMs must be an integer from 1 to 2147483647, or Infinity, found 0",
    ],
    [
      () => connect(["a:1"], { inFlightMax: 1.5 }),
      "inFlightMax must be an integer from 1 to 100000, found 1.5",
    ],
    [
      () => connect(["a:1"], { tls: "/no/such" }),
      'tls must be a folder with ca.crt, tls.crt and tls.key, found "/no/such": ENOENT',
    ],
    [() => connect(["a:1"], { tls: { cert: "x" } }), "tls.cert needs tls.key"],
    [
      () => connect(["a:1"], { tls: { ca: "x", cert: "x", key: "x" } }),
      "tls.ca has no PEM; it must have a certificate",
    ],
  ])("refuses a wrong argument: %s", (call, message) => {
    expect(call).toThrow(message);
  });

  it("reads a folder of certificates again when it connects, and outlasts a missing file", async () => {
    const [earlier, present] = [await TestCa.create("earlier"), await TestCa.create("present")];
    const own = await present.issue();
    const pair = { cert_chain: Buffer.from(own.certificate), private_key: Buffer.from(own.key) };
    const credentials = ServerCredentials.createSsl(Buffer.from(present.certificate), [pair], true);
    const folder = await createTestFolder("client-folder-");
    const mount = async (ca: TestCa): Promise<void> => {
      const { certificate, key } = await ca.issueTo("app");
      await writeFile(join(folder, "ca.crt"), ca.certificate);
      await writeFile(join(folder, "tls.crt"), certificate);
      await writeFile(join(folder, "tls.key"), key);
    };
    await mount(earlier);
    const client = open([await serveMember({}, credentials)], { tls: folder });

    await rm(join(folder, "tls.key"));
    await eventually(() =>
      expect(client.propose("x", { timeoutMs: 100 })).rejects.toThrow(/ENOENT.*tls\.key/),
    );
    await mount(present);

    expect(String(await client.propose("x"))).toBe("x");
  });

  it("says at its deadline why no member could be reached", async () => {
    const address = await freeAddress();
    const client = open([address], { timeoutMs: 300 });

    await expect(client.propose("x")).rejects.toMatchObject({
      name: "RaftClientError",
      code: "DEADLINE_EXCEEDED",
      outcome: "notDone",
      message: expect.stringMatching(/^no answer within 300 ms; cannot connect to .*ECONNREFUSED/),
    });
  });
});

describe("propose", () => {
  it("has Node.js warn of nothing while a member is silent and others often fail", async () => {
    const warnings: Error[] = [];
    const note = (warning: Error): void => void warnings.push(warning);
    process.on("warning", note);
    onTestFinished(() => void process.off("warning", note));
    const silent = await serveMember({ members: () => new Promise(() => undefined) });
    let proposals = 0;
    const answers: FakeAnswers = {
      propose: ({ data }) => {
        proposals += 1;
        return proposals % 2 === 1 ? Promise.reject(notDone("no leader")) : { result: data };
      },
    };
    const client = open([silent, await serveMember(answers), await serveMember(answers)]);

    for (let request = 0; request < 12; request += 1) {
      await client.propose("x");
    }

    expect(proposals).toBe(24);
    expect(warnings).toEqual([]);
  });

  it("is not sent to a server that cannot name the members", async () => {
    const address = await serveMember({
      members: () => {
        throw new RpcError(RPC_CODE.UNIMPLEMENTED, "The server does not implement the method");
      },
    });

    await expect(open([address], { timeoutMs: 1000 }).propose("x")).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      outcome: "notDone",
    });
  });

  it("is repeated at another member after a refusal that says that nothing was done", async () => {
    const busy = await serveMember({
      propose: () => Promise.reject(notDone("no leader")),
    });
    const other = await serveMember({ propose: ({ data }) => ({ result: data }) });

    expect((await open([busy, other]).propose("x")).toString()).toBe("x");
  });

  it("is not repeated when its outcome is unknown", async () => {
    let proposals = 0;
    const client = await openAt({
      propose: () => {
        proposals += 1;
        throw new RpcError(RPC_CODE.UNKNOWN, "its deadline passed");
      },
    });

    await expect(client.propose("x")).rejects.toMatchObject({
      code: "UNKNOWN",
      outcome: "unknown",
      message: "its deadline passed; the command may or may not have taken effect",
    });
    expect(proposals).toBe(1);
  });

  it("ends when its signal is aborted or the client is closed, and says what is known", async () => {
    const arrived = [createDeferred<void>(), createDeferred<void>()];
    let proposals = 0;
    const client = await openAt({
      propose: async () => {
        arrived[proposals]?.resolve();
        proposals += 1;
        return await new Promise(() => undefined);
      },
    });
    const abort = new AbortController();

    const aborted = client.propose("x", { signal: abort.signal });
    await arrived[0]?.promise;
    abort.abort(new Error("enough"));
    await expect(aborted).rejects.toMatchObject({
      code: "CANCELLED",
      outcome: "unknown",
      cause: abort.signal.reason,
    });

    const closed = client.propose("x");
    await arrived[1]?.promise;
    client.close();
    await expect(closed).rejects.toMatchObject({ code: "CANCELLED", outcome: "unknown" });
    await expect(client.propose("x")).rejects.toMatchObject({
      outcome: "notDone",
      message: "the client is closed",
    });
  });

  it("waits in the queue, and is refused when too much is pending", async () => {
    const gate = createDeferred<void>();
    let [running, most] = [0, 0];
    const client = await openAt(
      {
        propose: async ({ data }) => {
          running += 1;
          most = Math.max(most, running);
          await gate.promise;
          running -= 1;
          return { result: data };
        },
      },
      { inFlightMax: 2, pendingBytesMax: 6 * 1024 },
    );

    const answers = Array.from({ length: 5 }, (_, at) => client.propose(String(at)));
    await expect(client.propose(Buffer.alloc(1024))).rejects.toMatchObject({
      code: "RESOURCE_EXHAUSTED",
      outcome: "notDone",
    });
    await eventually(() => expect(running).toBe(2));
    gate.resolve();

    expect(String(await Promise.all(answers))).toBe("0,1,2,3,4");
    expect(most).toBe(2);
  });
});

describe("a session", () => {
  const ended = (clientId: number): RpcError =>
    new RpcError(RPC_CODE.FAILED_PRECONDITION, `session ${clientId} is not known: it ended`, {
      trailers: { [REFUSAL_TRAILER]: "session-ended" },
    });

  it("repeats a command with an unknown outcome under the same number", async () => {
    const requests: raft.v1.ProposeRequest[] = [];
    const client = await openAt({
      propose: (request) => {
        requests.push(request);
        if (requests.length === 1) {
          throw new RpcError(RPC_CODE.UNKNOWN, "its deadline passed");
        }
        return { result: request.data };
      },
    });
    const session = client.session();

    expect((await session.propose("a")).toString()).toBe("a");
    await session.propose("b");

    expect(
      requests.map(({ clientId, sequence, acknowledged }) => [clientId, sequence, acknowledged]),
    ).toEqual([
      [7, 1, 0],
      [7, 1, 0],
      [7, 2, 1],
    ]);
  });

  it("goes on in another one when the cluster has ended it", async () => {
    let opened = 0;
    const client = await openAt({
      openSession: () => ({ clientId: (opened += 1) }),
      propose: ({ clientId, data }) => {
        if (clientId === 1) {
          throw ended(clientId);
        }
        return { result: data };
      },
    });

    const session = client.session();
    const answers = await Promise.all(["a", "b"].map((command) => session.propose(command)));

    expect(String(answers)).toBe("a,b");
    expect(opened).toBe(2);
  });

  it.each([
    { failure: notDone("stopping"), expected: { answers: "a,b", outcome: undefined } },
    {
      failure: new RpcError(RPC_CODE.UNKNOWN, "lost"),
      expected: { answers: "a", outcome: "unknown" },
    },
  ])("does not go on in a cluster that was recovered: $failure", async (given) => {
    const { failure, expected } = given;
    const seen: number[] = [];
    let clusterId = "before";
    const client = await openAt({
      members: () => ({ leaderId: 1, clusterId }),
      openSession: () => ({ clientId: clusterId === "before" ? 5 : 6 }),
      propose: ({ clientId, data }) => {
        seen.push(clientId);
        if (seen.length === 2) {
          clusterId = "after";
          throw failure;
        }
        return { result: data };
      },
    });
    const session = client.session();

    const answers = [await session.propose("a")];
    const outcome = await session.propose("b").then(
      (answer) => void answers.push(answer),
      (error: RaftClientError) => error.outcome,
    );

    expect({ answers: String(answers), outcome }).toEqual(expected);
    expect(seen).toEqual(outcome === undefined ? [5, 5, 6] : [5, 5]);
  });

  it("never repeats a command in another one if it may have taken effect", async () => {
    let proposals = 0;
    const client = await openAt({
      propose: ({ clientId }) => {
        proposals += 1;
        throw proposals === 1 ? new RpcError(RPC_CODE.UNKNOWN, "lost") : ended(clientId);
      },
    });

    await expect(client.session().propose("x")).rejects.toMatchObject({ outcome: "unknown" });
    expect(proposals).toBe(2);
  });
});
