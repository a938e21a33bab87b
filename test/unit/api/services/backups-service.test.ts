import { expect, it } from "vitest";
import type { RunningNode } from "../../../../src/api/node-access.ts";
import { createBackupsService } from "../../../../src/api/services/backups-service.ts";
import { UNREAD_MS } from "../../../../src/grpc/unread-limit.ts";
import { createBackupSource } from "../../../../src/process/hosting/machine-backups.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext } from "../../../support/service-fakes.ts";

it("disconnects a client that stops reading, and releases the state that it held", async () => {
  const [rows, stage] = [new MemoryStateStore(), new MemoryStateStage()];
  const value = Buffer.alloc(100_000);
  await stage.write(
    Array.from({ length: 50 }, (_, at) => ({ op: "put", key: Buffer.of(at), value })),
  );
  rows.install(stage, 7);
  let [views, rowsRead] = [0, 0];
  const view = (): ReturnType<MemoryStateStore["view"]> => {
    const open = rows.view();
    views += 1;
    return {
      ...open,
      scan: (range) => {
        const page = open.scan(range);
        rowsRead += page.length;
        return page;
      },
      close: () => void (views -= 1),
    };
  };
  const backups = createBackupSource(
    { kind: "module", path: "/app/queue.js", options: {} },
    { store: { view }, machine: {}, node: { openSnapshot: () => expect.unreachable() } },
  );
  const status = (): object => ({ applied: 7, clusterId: "c", formats: { used: 17 } });
  const clock = new ManualClock();
  const [, save] = createBackupsService({
    access: { running: () => ({ node: { status }, backups }) as unknown as RunningNode },
    clock,
    adminToken: { accepts: () => false },
    version: "1.2.3",
  }).methods;
  async function* request(): AsyncGenerator<Uint8Array> {
    yield new Uint8Array();
  }
  const context = fakeContext({});
  const stream = save?.kind === "stream" ? save.call(request(), context) : expect.unreachable();
  const responses = stream[Symbol.asyncIterator]();
  await responses.next();
  await responses.next();

  expect(views).toBe(1);
  expect(rowsRead).toBeLessThan(15);
  clock.advance(UNREAD_MS.snapshotChunk);
  expect(context.isDestroyed).toBe(true);
  await responses.return?.();
  expect(views).toBe(0);
});
