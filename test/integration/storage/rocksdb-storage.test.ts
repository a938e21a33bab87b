import { rm } from "node:fs/promises";
import type { PersistIn } from "../../../src/storage/writer/persist-in.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { describeStorage } from "../../compliance/storage.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

function describeRocksDb(
  name: string,
  options: { persistIn: PersistIn; windowBytesMax: number },
): void {
  describeStorage(name, async () => {
    const path = await createTempFolder("raft-storage-");
    return {
      open: (dependencies = {}) =>
        RocksDbStorage.open({ path, memoryBudgetBytes: 16 * MIB, ...options }, dependencies),
      dispose: () => rm(path, { recursive: true, force: true }),
    };
  });
}

describeRocksDb("RocksDbStorage, in the thread", { persistIn: "thread", windowBytesMax: MIB });
describeRocksDb("RocksDbStorage, in the thread, without a window", {
  persistIn: "thread",
  windowBytesMax: 0,
});
describeRocksDb("RocksDbStorage, in a worker", { persistIn: "worker", windowBytesMax: MIB });
