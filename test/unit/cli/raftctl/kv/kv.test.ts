import { describe, expect, it } from "vitest";
import { run } from "../../../../../src/cli/raftctl/main.ts";
import type { OwnNode } from "../../../../../src/cli/raftctl/shell/own-node.ts";
import { SystemClock } from "../../../../../src/utils/clock.ts";
import { serve } from "../../../../support/fake-kv-server.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";

const BINARY = Buffer.from([0, 0xff, 0x1b]);

interface Target {
  readonly environment: Readonly<Record<string, string>>;
  readonly ownNode?: OwnNode;
}

/** Against a store whose keys are `a` with a text and `b` with bytes that are none. */
async function raftctl(
  args: readonly string[],
  given: { readonly outputIsTerminal?: boolean } = {},
  targetOf: (endpoint: string) => Target = (endpoint) => ({
    environment: { ETCDCTL_ENDPOINTS: `http://${endpoint}` },
  }),
): Promise<{ readonly code: number; readonly out: Buffer; readonly notes: string }> {
  const endpoint = await serve({
    Range: (call, done) => {
      const { key, rangeEnd } = call.request as { key: Uint8Array; rangeEnd: Uint8Array };
      const rows = [
        { key: Buffer.from("a"), value: Buffer.from("text") },
        { key: Buffer.from("b"), value: BINARY },
      ];
      const isOne = rangeEnd.length === 0;
      done(null, { kvs: rows.filter((row) => !isOne || row.key.equals(key)) });
    },
  });
  const root = await createTestFolder("raftctl-kv-");
  const target = targetOf(endpoint);
  const out: Uint8Array[] = [];
  let notes = "";
  const code = await run(
    {
      program: "raftctl",
      invocation: "raftctl",
      args,
      ownNode: target.ownNode ?? null,
      environment: { RAFTCTL_DIR: root, ...target.environment },
      signal: new AbortController().signal,
      nodeCommand: ["/no/such/node"],
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => out.push(Buffer.from(`${line}\n`)),
        outBytes: (bytes) => out.push(bytes),
        note: (line) => {
          notes += `${line}\n`;
        },
        readInput: () => Promise.resolve(new Uint8Array()),
        inputIsTerminal: false,
        screen: null,
        ...given,
      },
    },
  );
  return { code, out: Buffer.concat(out), notes };
}

describe("in a member's pod", () => {
  it("get asks that member", async () => {
    const ran = await raftctl(["get", "a"], {}, (clientAddress) => ({
      environment: {},
      ownNode: { cluster: "demo", clientAddress, adminAddress: "", tokenFile: "" },
    }));

    expect([ran.out.toString(), ran.notes]).toEqual(["text\n", ""]);
  });

  it("get in another pod says which address to give", async () => {
    const ran = await raftctl(["get", "a"], {}, () => ({
      environment: { KUBERNETES_SERVICE_HOST: "10.0.0.1" },
    }));

    expect(ran.notes).toMatch(/give the address .* with --endpoint NAME-client:2379$/m);
  });
});

describe("get, at the endpoint that ETCDCTL_ENDPOINTS names", () => {
  it.each([
    ["get a", "text\n"],
    ["kv get a --raw", "text"],
    ["get a --keys-only", "a\n"],
    ["get a --prefix --keys-only", "a\nb\n"],
  ])("%s", async (line, out) => {
    const ran = await raftctl(line.split(" "));

    expect([ran.code, ran.out.toString(), ran.notes]).toEqual([0, out, ""]);
  });

  it("gives bytes that are no text as they are, to a program", async () => {
    expect((await raftctl(["get", "b"])).out).toEqual(Buffer.from([...BINARY, 0x0a]));
    expect((await raftctl(["get", "b", "--raw"])).out).toEqual(BINARY);
  });

  it("does not garble a terminal, and says so", async () => {
    const ran = await raftctl(["get", "b"], { outputIsTerminal: true });

    expect(ran.out.toString()).toBe(`${String.raw`\x00\xff\x1b`}\n`);
    expect(ran.notes).toMatch(/shown as \\xNN: --raw prints a value unchanged/);
  });

  it.each(["--raw --prefix", "--raw --json", "--keys-only --print-value-only"])(
    "%s is refused",
    async (options) => {
      expect((await raftctl(["get", "a", ...options.split(" ")])).code).toBe(64);
    },
  );
});

describe("a cluster with keys and values", () => {
  it.each([
    ["propose", "kv put"],
    ["query", "kv get"],
  ])("is not for %s, which names %s", async (name, instead) => {
    const ran = await raftctl([name, "x"]);

    expect(ran.code).toBe(1);
    expect(ran.notes).toMatch(new RegExp(`runs the key-value store.* use raftctl ${instead}`));
  });
});
