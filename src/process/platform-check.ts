import { importBinding, loadBinding } from "../storage/rocksdb/rocksdb-native.ts";
import { errorText } from "../utils/thrown.ts";

/** Returns why no member can run in this installation, or null if RocksDB loads. */
export async function whyNotRunMembers(): Promise<string | null> {
  return await loadBinding(importBinding).then(() => null, errorText);
}
