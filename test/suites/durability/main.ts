// npm run durability: SIGKILL keeps the page cache, so only the order of system calls can show that
// an answer waits for its fsync. Linux with strace.
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { RaftNodeProcess, putKey, range } from "../../support/raft-node-process.ts";
import { failedSyncStopsTheMember } from "./member-sync.ts";
import {
  isOwnSync,
  isSocketWrite,
  isValueWrite,
  isWalSync,
  isWalWrite,
  parseStrace,
  type SystemCall,
} from "./strace-log.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const PUTS = 40;
/** Goes to a value file, and is small enough for strace to print it whole. */
const LARGE_BYTES = 6000;
const PERSIST_MODES = ["thread", "worker"] as const;
type PersistMode = (typeof PERSIST_MODES)[number];

interface Subject {
  readonly program: string;
  readonly persistMode: PersistMode;
}

function mark(i: number): string {
  return `mark-${String(i).padStart(6, "0")}-`;
}

async function lead(node: RaftNodeProcess): Promise<void> {
  if (!(await node.listening())) {
    throw new Error(`the node did not start:\n${node.logLines.join("\n")}`);
  }
  const connection = await node.connectClient();
  await node.until("the node leads", () => range(connection, { key: Buffer.from("k") }));
  connection.close();
}

async function prepare(): Promise<string> {
  const node = await RaftNodeProcess.start();
  await node.lead();
  await node.stop("SIGTERM");
  return node.folder;
}

/**
 * Under strace, with every system call in the trace that tells when bytes were logged, synced or
 * sent.
 */
async function spawnTraced(
  subject: Subject,
  run: { readonly folder: string; readonly trace: string; readonly inject?: string },
): Promise<RaftNodeProcess> {
  const calls = "trace=openat,write,writev,pwrite64,pwritev,sendmsg,sendto,fsync,fdatasync";
  const inject = run.inject === undefined ? [] : ["-e", `inject=${run.inject}`];
  const node = await RaftNodeProcess.spawn({
    folder: run.folder,
    program: subject.program,
    args: [`--persist-mode=${subject.persistMode}`],
    wrapper: ["strace", "-f", "-yy", "-s", "8192", "-e", calls, ...inject, "-o", run.trace],
  });
  if (run.inject !== undefined) {
    node.expectExit();
  }
  return node;
}

/**
 * Each put answers with the value before it, so the answer to put i carries mark i - 1, and is told
 * from every other write to a socket.
 *
 * @throws Error naming the put whose answer left before its batch was durable.
 */
async function answersWaitForTheirSync(subject: Subject, valueBytes = 0): Promise<string> {
  const folder = await prepare();
  const trace = join(folder, "trace");
  const node = await spawnTraced(subject, { folder, trace });
  await lead(node);
  const connection = await node.connectClient();
  for (let i = 0; i < PUTS; i += 1) {
    const value = mark(i).padEnd(valueBytes, ".");
    const answer = await putKey(connection, { key: "k", value, withPrevious: true });
    if (answer === null) {
      throw new Error(`put ${i} failed:\n${node.logLines.join("\n")}`);
    }
  }
  connection.close();
  await node.stop("SIGTERM");
  const calls = parseStrace(readFileSync(trace, "utf8"));
  const isLarge = valueBytes >= LARGE_BYTES;
  const find = (is: (call: SystemCall) => boolean, i: number): SystemCall => {
    const found = calls.find((call) => is(call) && call.text.includes(mark(i)));
    if (found === undefined) {
      throw new Error(`the trace does not show ${mark(i)} where it must be`);
    }
    return found;
  };
  for (let i = 2; i < PUTS; i += 1) {
    const answered = find(isSocketWrite, i - 1);
    const check = (isSync: (call: SystemCall) => boolean, { after }: { after: SystemCall }): void =>
      checkSynced(calls, { i, isSync, after, answered });
    if (isLarge) {
      const written = find(isValueWrite, i);
      if (!isOwnSync(written, calls) || written.returnedAt > answered.enteredAt) {
        throw new Error(`the answer to put ${i} left the socket before its value was synced`);
      }
      // The log is written at the same time, and does not have the mark.
      check(isWalSync, { after: find(isSocketWrite, i - 2) });
    } else {
      check(isWalSync, { after: find(isWalWrite, i) });
    }
  }
  await node.removeFolder();
  return `${PUTS - 2} answers, each after the sync of its batch`;
}

function checkSynced(
  calls: readonly SystemCall[],
  put: {
    readonly i: number;
    readonly isSync: (call: SystemCall) => boolean;
    readonly after: SystemCall;
    readonly answered: SystemCall;
  },
): void {
  const { i, isSync, after, answered } = put;
  const isSynced = calls.some(
    (call) =>
      isSync(call) &&
      call.enteredAt > after.returnedAt &&
      call.returnedAt < answered.enteredAt &&
      call.result.startsWith("0"),
  );
  if (!isSynced) {
    throw new Error(
      `the answer to put ${i} left the socket before a sync of the batch that holds it`,
    );
  }
}

/** @throws Error when the node goes on, or loses what it had acknowledged. */
async function failedSyncStopsTheNode(subject: Subject): Promise<string> {
  const folder = await prepare();
  const trace = join(folder, "trace");
  const node = await spawnTraced(subject, {
    folder,
    trace,
    inject: "fdatasync:error=EIO:when=30+",
  });
  await lead(node);
  const connection = await node.connectClient();
  const acknowledged = new Map<string, string>();
  let isFailed = false;
  for (let i = 0; i < 2000 && !isFailed; i += 8) {
    const answers = await Promise.all(
      Array.from({ length: 8 }, async (_, lane) => {
        const key = `key-${i + lane}`;
        const answer = await putKey(connection, { key, value: mark(i + lane) }).catch(() => null);
        if (answer !== null) {
          acknowledged.set(key, mark(i + lane));
        }
        return answer;
      }),
    );
    isFailed = answers.includes(null);
  }
  if (!isFailed) {
    await node.stop("SIGTERM");
    throw new Error("no sync failed during 2000 puts: the node does not sync what it acknowledges");
  }
  const exit = await node.exited;
  if (exit.code !== 74) {
    throw new Error(
      `the node ended with ${exit.code ?? exit.signal}, expected 74 (storage failed):\n${node.logLines.slice(-5).join("\n")}`,
    );
  }
  const calls = parseStrace(readFileSync(trace, "utf8"));
  const broken = calls.find(
    (call) => call.name === "fdatasync" && call.result.includes("INJECTED"),
  );
  if (broken === undefined) {
    throw new Error("the trace shows no injected error");
  }
  for (const [key, value] of acknowledged) {
    const logged = calls.find((call) => isWalWrite(call) && call.text.includes(value));
    const synced = calls.some(
      (call) =>
        logged !== undefined &&
        isWalSync(call) &&
        call.enteredAt > logged.returnedAt &&
        call.result.startsWith("0"),
    );
    if (!synced) {
      throw new Error(`the write of ${key} was acknowledged, but no sync of it succeeded`);
    }
  }
  await checkAllPresent(folder, acknowledged);
  await node.removeFolder();
  return `exit 74 with a sentence; ${acknowledged.size} acknowledged, each with a sync that succeeded, all there after a restart`;
}

/** Only value files are written at a position, and the write reports the error of their sync. */
async function failedValueStopsTheNode(subject: Subject): Promise<string> {
  const folder = await prepare();
  const inject = "pwrite64,pwritev:error=EIO:when=10+";
  const node = await spawnTraced(subject, { folder, trace: join(folder, "trace"), inject });
  await lead(node);
  const connection = await node.connectClient();
  const acknowledged = new Map<string, string>();
  for (let i = 0; i < 2000; i += 1) {
    const put = { key: `key-${i}`, value: mark(i).padEnd(LARGE_BYTES, ".") };
    if ((await putKey(connection, put).catch(() => null)) === null) {
      break;
    }
    acknowledged.set(put.key, put.value);
  }
  if (acknowledged.size === 2000) {
    node.kill("SIGTERM");
  }
  const exit = await node.exited;
  if (exit.code !== 74 || !node.logLines.some((line) => line.includes(".values"))) {
    throw new Error(
      `the node ended with ${exit.code ?? exit.signal}, expected 74 and the file's name:\n${node.logLines.slice(-5).join("\n")}`,
    );
  }
  await checkAllPresent(folder, acknowledged);
  await node.removeFolder();
  return `exit 74 with a sentence; ${acknowledged.size} acknowledged, all there after a restart`;
}

async function checkAllPresent(
  folder: string,
  acknowledged: ReadonlyMap<string, string>,
): Promise<void> {
  const again = await RaftNodeProcess.spawn({ folder });
  await lead(again);
  const reader = await again.connectClient();
  for (const [key, value] of acknowledged) {
    const answer = await range(reader, { key: Buffer.from(key) });
    if (Buffer.from(answer?.kvs[0]?.value ?? []).toString() !== value) {
      throw new Error(`the acknowledged write of ${key} is lost`);
    }
  }
  reader.close();
  await again.stop("SIGTERM");
}

type Gate = readonly [RegExp, string];
const LOG_SYNCS: readonly Gate[] = [
  [/\{ sync: options\.sync \}/g, "{ sync: false }"],
  [/fdatasync\d*\(file\.descriptor, /g, "((done) => setImmediate(done, null))("],
];
const VALUE_SYNC: readonly Gate[] = [[/constants\d*\.O_DSYNC/g, "0"]];

/** The last build with some of its syncs taken out: what the tests must catch. */
function buildWithout(
  gates: readonly Gate[],
  name: string,
): { readonly program: string; remove(): void } {
  const folder = join(root, `dist-without-${name}`);
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(root, "dist"), folder, { recursive: true });
  const replaced = gates.map(() => 0);
  // The build puts modules that programs share into files with names of its own.
  for (const file of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const path = join(folder, file);
    const source = file.endsWith(".js") ? readFileSync(path, "utf8") : "";
    const found = gates.map(([gate]) => source.match(gate)?.length ?? 0);
    if (found.some((count) => count > 0)) {
      const without = gates.reduce(
        (text, [gate, nothing]) => text.replaceAll(gate, nothing),
        source,
      );
      writeFileSync(path, without);
      found.forEach((count, at) => {
        replaced[at] = (replaced[at] ?? 0) + count;
      });
    }
  }
  if (replaced.includes(0)) {
    throw new Error("a sync does not look as expected: mend its gate");
  }
  return {
    program: join(folder, "cli/raft-node.js"),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

async function mustFail(check: () => Promise<string>): Promise<string> {
  const outcome = await check().then(
    () => null,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
  if (outcome === null) {
    throw new Error("passed without a single sync: the test proves nothing");
  }
  return `fails as it must: ${outcome.split("\n")[0]}`;
}

try {
  execFileSync("strace", ["-V"], { stdio: "ignore" });
} catch (error) {
  console.error(`durability: strace is needed (Debian: apt-get install strace): ${String(error)}`);
  process.exit(78);
}
const built = join(root, "dist/cli/raft-node.js");
const mutant = buildWithout(LOG_SYNCS, "sync");
const valueMutant = buildWithout(VALUE_SYNC, "value-sync");
const cases: (readonly [string, () => Promise<string>])[] = PERSIST_MODES.flatMap((persistMode) => {
  const real = { program: built, persistMode };
  const unsynced = { program: mutant.program, persistMode };
  return [
    [
      `no answer before its fdatasync (persist mode ${persistMode})`,
      () => answersWaitForTheirSync(real),
    ],
    [
      `no answer before both syncs of a large value (persist mode ${persistMode})`,
      () => answersWaitForTheirSync(real, LARGE_BYTES),
    ],
    [
      `EIO from fdatasync stops the node (persist mode ${persistMode})`,
      () => failedSyncStopsTheNode(real),
    ],
    [
      `the order test without sync (persist mode ${persistMode})`,
      () => mustFail(() => answersWaitForTheirSync(unsynced)),
    ],
    [
      `the EIO test without sync (persist mode ${persistMode})`,
      () => mustFail(() => failedSyncStopsTheNode(unsynced)),
    ],
  ] as const;
});
cases.push([
  "the order test of large values without the sync of their file",
  () =>
    mustFail(() =>
      answersWaitForTheirSync({ program: valueMutant.program, persistMode: "worker" }, LARGE_BYTES),
    ),
]);
cases.push([
  "EIO from a value file stops the node",
  () => failedValueStopsTheNode({ program: built, persistMode: "worker" }),
]);
cases.push(["EIO from fdatasync stops a member, not its program", failedSyncStopsTheMember]);
let failed = 0;
for (const [name, run] of cases) {
  try {
    console.log(`ok    ${name}: ${await run()}`);
  } catch (error) {
    failed += 1;
    console.log(`FAIL  ${name}: ${error instanceof Error ? error.message : String(error)}`);
  }
}
mutant.remove();
valueMutant.remove();
console.log(`\n${cases.length - failed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
