/**
 * `npm run bench:restore -- [--mb 2000] [--json]` measures how long it takes to save and restore a
 * backup of incompressible objects of 10 to 20 kB, and to migrate the same data back to etcd. It
 * runs the commands of the manual, and compares all objects after the restore and in etcd. It needs
 * `npm run etcd`, and about six times the size of the data in the temporary folder.
 *
 * Exit codes: 0 measured, 1 a step failed or the data differs, 64 wrong option, 69 etcd is missing.
 */
import { parseArgs } from "node:util";
import { errorText } from "../../../src/utils/thrown.ts";
import { findEtcd, findEtcdutl } from "../../support/etcd-process.ts";
import { setup } from "../../support/run-folder.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { formatTable } from "../cluster/table.ts";
import { goBackToEtcd, makeBackup, restoreBackup, type Run } from "./steps.ts";

/** More data might not fit into etcd's quota of 8 GiB. */
const MEGABYTES_MAX = 5000;

function fail(message: string, code: number): never {
  console.error(`bench:restore: ${message}`);
  process.exit(code);
}

function readOptions(): { readonly megabytes: number; readonly isJson: boolean } {
  try {
    const { values } = parseArgs({
      options: { mb: { type: "string", default: "2000" }, json: { type: "boolean" } },
    });
    const megabytes = Number(values.mb);
    if (!Number.isInteger(megabytes) || megabytes < 1 || megabytes > MEGABYTES_MAX) {
      throw new Error(`--mb must be a whole number from 1 to ${MEGABYTES_MAX}, not "${values.mb}"`);
    }
    return { megabytes, isJson: values.json === true };
  } catch (error) {
    return fail(`${errorText(error)}\nusage: npm run bench:restore -- [--mb N] [--json]`, 64);
  }
}

function progress(step: string): void {
  console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${step}`);
}

const { megabytes, isJson } = readOptions();
const [etcd, etcdutl] = [findEtcd(), findEtcdutl()];
if (etcd === null || etcdutl === null) {
  fail("etcd or etcdutl is missing: run npm run etcd", 69);
}
// The run's files and processes are removed however it ends, even after Ctrl-C.
const endRun = setup();
try {
  const folder = await createTempFolder("bench-restore-");
  const run: Run = { folder, etcd: etcd.path, etcdutl, progress };
  const { contents, save } = await makeBackup(run, megabytes);
  const restore = await restoreBackup(run, contents);
  const wayBack = await goBackToEtcd(run, contents);
  const rows: readonly (readonly [string, number])[] = [
    ["backup: save without encryption", save.plain],
    ["backup: save with encryption", save.encrypted],
    ["restore: from its start until the first volume is written", restore.volumeWritten],
    ["restore: from its start until the first member serves", restore.firstMemberServes],
    ["restore: from its start until three members vote", restore.threeMembersVote],
    ["back to etcd: raftctl snapshot save", wayBack.save],
    ["back to etcd: raftctl snapshot export", wayBack.export],
    ["back to etcd: etcdutl snapshot restore", wayBack.etcdutlRestore],
    ["back to etcd: etcd starts and serves", wayBack.etcdServes],
    ["back to etcd: the whole outage", wayBack.outage],
  ];
  const versions = { node: process.versions.node, etcd: etcd.version };
  const size = `${contents.keys} objects, ${(contents.valueBytes / 1e6).toFixed(0)} MB`;
  console.log(
    isJson
      ? JSON.stringify({ versions, contents, seconds: { save, restore, wayBack } })
      : formatTable([
          [`${size}, Node.js ${versions.node}, etcd ${versions.etcd}`, "seconds"],
          ...rows.map(([what, seconds]) => [what, seconds.toFixed(1)]),
        ]),
  );
} catch (error) {
  await endRun();
  // Exiting also ends the waits for a cluster that has failed to start.
  fail(errorText(error), 1);
}
await endRun();
