import assert from "node:assert/strict";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { type LedgerWriter, longestPauseMs, type Write } from "../../support/ledger-writer.ts";
import { UserClient } from "../../support/user-client.ts";
import { checkEqual, recordsOf } from "./records.ts";
import type { RunningMirror } from "./running-mirror.ts";
import { outcomeOf, report, type Scene } from "./scene.ts";
import type { Store } from "./store.ts";

export type Request = (client: UserClient, key: string) => Promise<unknown>;

/** Writes to a store, and moves on to the next member when one is unavailable. */
export function writeTo(
  scene: Scene,
  { addresses, login }: Pick<Store, "addresses" | "login">,
  prefix: string,
  request: Request = (client, key) => client.put(key, "written"),
): LedgerWriter {
  let attempt = 0;
  const connect = (): UserClient => new UserClient(addresses[attempt % addresses.length]!, login);
  let client = connect();
  scene.defer(() => client.close());
  return scene.writer(prefix, async ({ key }) => {
    const outcome = await outcomeOf(request(client, key));
    if (outcome instanceof RpcError && outcome.code === RPC_CODE.UNAVAILABLE) {
      client.close();
      attempt += 1;
      client = connect();
    }
    return outcome instanceof RpcError ? "unknown" : "acknowledged";
  });
}

/** Describes the longest time in which no write at all was acknowledged. */
export function pauseText(writes: readonly Pick<Write, "atMs">[]): string {
  return `longest pause of writes: ${longestPauseMs(writes)} ms (${writes.length} writes)`;
}

export async function missingAt(
  client: UserClient,
  writes: readonly Write[],
): Promise<readonly Write[]> {
  const records = await recordsOf(client);
  return writes.filter(({ key }) => !records.has(key));
}

/**
 * Stops the writers of both sides after a promotion. Checks that the sides never accepted writes
 * together, and that the target has all acknowledged writes, which it returns.
 */
export async function checkHandover(
  target: UserClient,
  {
    atSource,
    atTarget,
  }: { readonly atSource: readonly LedgerWriter[]; readonly atTarget: LedgerWriter },
): Promise<readonly Write[]> {
  await atTarget.untilMore();
  await Promise.all([...atSource, atTarget].map((writer) => writer.stop()));
  const before = atSource.flatMap(({ acknowledged }) => acknowledged);
  const openedMs = atTarget.acknowledged[0]!.atMs;
  const late = before.filter(({ sentMs }) => sentMs > openedMs);
  assert.equal(late.length, 0, `the source accepted ${late[0]?.key} while the target was open`);
  const all = [...before, ...atTarget.acknowledged];
  assert.deepEqual(await missingAt(target, all), []);
  return all;
}

/** Promotes a whole cluster while clients try to write to both sides, and checks the result. */
export async function promoteUnderWrites(
  scene: Scene,
  parts: {
    readonly source: Pick<Store, "addresses" | "login" | "client">;
    readonly target: Store;
    readonly mirror: RunningMirror;
    /** Writers that are already running at the source. */
    readonly writers?: readonly LedgerWriter[];
    /** Further options for `promote`. */
    readonly args?: readonly string[];
  },
): Promise<void> {
  const { source, target, mirror, writers = [], args = [] } = parts;
  await mirror.catchUp();
  const startedMs = Date.now();
  const atSource = [...writers, writeTo(scene, source, "source")];
  const atTarget = writeTo(scene, target, "target");
  await Promise.all(atSource.map((writer) => writer.untilMore()));
  const { fencedMs } = await mirror.promote(...args);
  const writes = await checkHandover(target.client, { atSource, atTarget });
  await checkEqual(source.client, target.client);
  await mirror.until({ reason: "Promoted" });
  const pause = pauseText(writes.filter(({ atMs }) => atMs >= startedMs));
  report(`${pause}; fenced for ${Math.round(fencedMs)} ms`);
}
