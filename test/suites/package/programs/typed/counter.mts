/**
 * Uses each exported type of the client, of state machines with rows and of `startMember`, as a
 * program in strict TypeScript does. Its argument is the addresses of three members to start.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type ClientSession,
  type CommandContext,
  type CommandOutcome,
  connect,
  type ConnectOptions,
  type ConnectTls,
  type Member,
  type MemberOptions,
  type RaftClient,
  RaftClientError,
  type ReadableRows,
  type RequestLimits,
  type RowBounds,
  type RowRules,
  type Rows,
  startMember,
} from "raftcluster";

interface Add {
  readonly counter: string;
  readonly add: number;
}

const counters: RowRules = {
  version: 1,
  apply({ counter, add }: Add, rows: Rows<number>, { version }: CommandContext): number {
    if (add < version) {
      throw new Error("counters only grow");
    }
    const value = (rows.get(counter) ?? 0) + add;
    rows.put(counter, value);
    return value;
  },
  query: (bounds: RowBounds, rows: ReadableRows<number>): readonly [string, number][] => [
    ...rows.entries(bounds),
  ],
  freesSpace: () => false,
};

const tls: ConnectTls | undefined = undefined;
const options: ConnectOptions = { tls, timeoutMs: 60_000, inFlightMax: 16 };
const limits: RequestLimits = { signal: AbortSignal.timeout(120_000) };

async function count(client: RaftClient): Promise<void> {
  const session: ClientSession = client.session();
  for (const add of [2, 3, 0]) {
    try {
      const command: Add = { counter: "hits", add };
      console.log(String(await session.propose(JSON.stringify(command), limits)));
    } catch (error) {
      if (!(error instanceof RaftClientError)) {
        throw error;
      }
      const outcome: CommandOutcome = error.outcome;
      console.log(`${outcome}: ${error.message}`);
    }
  }
  console.log(String(await client.query('{"prefix":"h"}', { ...limits, serializable: false })));
}

const folder = await mkdtemp(join(tmpdir(), "typed-counter-"));
const peers = (process.argv[2] ?? "").split(",");
const members: readonly Member[] = await Promise.all(
  peers.map((address, at) => {
    const member: MemberOptions = {
      folder: join(folder, String(at)),
      address,
      peers,
      stateMachine: counters,
    };
    return startMember(member);
  }),
);
const client = connect(
  members.map(({ addresses }) => addresses.client),
  options,
);
await count(client);
client.close();
await Promise.all(members.map((member) => member.close()));
await rm(folder, { recursive: true });
