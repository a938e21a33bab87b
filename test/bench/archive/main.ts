// What a day at 100 writes a second costs. The archive's recorder turns some minutes of such writes
// into files, without waiting for the clock; they go to a real S3 server, and raftctl restores
// their last second. `npm run bench:archive -- 120` measures two hours.
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { promisify } from "node:util";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import type { SourceConnection } from "../../../src/backup/archive/change-source.ts";
import { ChangeRecorder } from "../../../src/backup/archive/change-recorder.ts";
import { timeText } from "../../../src/backup/archive/timeline.ts";
import { onePiece } from "../../../src/backup/backup-destination.ts";
import type { BackupDestination } from "../../../src/backup/backup-destination.ts";
import { openBucket } from "../../../src/backup/bucket-providers.ts";
import { baseMarkerName, snapshotName } from "../../../src/backup/snapshot-names.ts";
import type { WatchStep } from "../../../src/model/changes.ts";
import { commandOf } from "../../support/programs.ts";
import { installS3Server, S3Server } from "../../support/s3-server.ts";
import { KvDriver } from "../../support/kv-driver.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const WRITES_A_SECOND = 100;
const KEYS = 10_000;
/** Random, so they cannot be compressed. */
const VALUE_BYTES = 1024;
const START_MS = Date.parse("2026-03-10T00:00:00Z");
const CLUSTER = { clusterId: "bench", formatVersion: 2 };
const FOLDER = "day/";
const DAY_MINUTES = 1440;
const REPORT = 'process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';

function revisionStep(revision: number): WatchStep {
  const number = revision - 2;
  const key = Buffer.from(`/registry/pods/default/pod-${number % KEYS}`);
  const record = {
    createRevision: 2 + (number % KEYS),
    version: 1 + Math.floor(number / KEYS),
    lease: 0,
    value: randomBytes(VALUE_BYTES),
  };
  return { kind: "revision", revision, changes: [{ revision, key, record }] };
}

async function archive(
  destination: BackupDestination,
  minutes: number,
): Promise<{ readonly objects: number; readonly bytes: number }> {
  const stop = new AbortController();
  const chunks = new KvDriver().machine.createSnapshot({
    chunkBytesMax: 1024,
    signal: stop.signal,
  });
  const snapshot = snapshotFile({ ...CLUSTER, program: "bench", revision: 1 }, chunks);
  const base = snapshotName(START_MS - 1000, 1);
  await destination.write(`${FOLDER}${base}`, snapshot);
  const written = { objects: 0, bytes: 0 };
  let elapsedMs = 0;
  const nothing = { [Symbol.dispose]: () => undefined };
  const connection: SourceConnection = {
    ...nothing,
    observe: async () => {
      const revision = 1 + (elapsedMs * WRITES_A_SECOND) / 1000;
      return { ...CLUSTER, revision, users, hasGates: false, leases: [], uptimeMs: 0 };
    },
    leaseIds: async () => [],
    hash: async () => 1,
    watch: (first) => {
      let next = first;
      return { ...nothing, check: () => undefined, next: async () => revisionStep(next++) };
    },
  };
  const users: readonly [] = [];
  const recorder = new ChangeRecorder(
    { writer: "w", last: null, clusterIds: [], fileBytes: Infinity },
    {
      clock: {
        now: () => START_MS + elapsedMs,
        steadyMs: () => elapsedMs,
        sleep: async (delayMs) => {
          elapsedMs += delayMs;
          if (elapsedMs > minutes * 60_000) {
            stop.abort();
          }
        },
      },
      store: async (file, bytes) => {
        await destination.write(`${FOLDER}${file.name}`, onePiece(bytes));
        written.objects += 1;
        written.bytes += bytes.length;
      },
      observed: () => undefined,
      beginTimeline: () => 1,
    },
  );
  await recorder.record(connection, stop.signal);
  const marker = baseMarkerName(base, recorder.run ?? "");
  await destination.write(`${FOLDER}${marker}`, onePiece(Buffer.of()));
  return written;
}

async function restore(
  server: S3Server,
  minutes: number,
): Promise<{ readonly seconds: number; readonly cpuSeconds: number; readonly mib: number }> {
  const volume = await createTempFolder("bench-archive-");
  const [program, ...first] = commandOf("raftctl");
  const args = [
    "snapshot",
    "restore",
    `s3://backups/${FOLDER}`,
    `--data-dir=${volume}`,
    `--to-time=${timeText(START_MS + minutes * 60_000)}`,
    `--s3-endpoint=${server.endpoint}`,
  ];
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(REPORT)}`;
  const begunMs = performance.now();
  try {
    const env = { ...process.env, NODE_OPTIONS };
    const { stdout } = await promisify(execFile)(program, [...first, ...args], { env });
    const seconds = (performance.now() - begunMs) / 1000;
    if (!stdout.includes(`holds revision ${1 + minutes * 60 * WRITES_A_SECOND}:`)) {
      throw new Error(`another revision was restored: ${stdout}`);
    }
    const used = JSON.parse(stdout.trim().split("\n").at(-1) ?? "") as NodeJS.ResourceUsage;
    const cpuSeconds = (used.userCPUTime + used.systemCPUTime) / 1e6;
    return { seconds, cpuSeconds, mib: used.maxRSS / 1024 };
  } finally {
    await rm(volume, { recursive: true });
  }
}

const minutes = Number(process.argv[2] ?? 30);
const program = installS3Server();
if (program === null || !Number.isInteger(minutes) || minutes < 2) {
  throw new Error("it needs an S3 server, and a whole number of minutes from 2");
}
const server = await S3Server.start(program);
try {
  Object.assign(process.env, server.environment);
  const { endpoint } = server;
  using bucket = await openBucket("s3", {
    bucket: "backups",
    endpoint,
    credentialsFolder: null,
    tokenHosts: [],
    environment: process.env,
  });
  const { objects, bytes } = await archive(bucket, minutes);
  const [short, long] = [await restore(server, 1), await restore(server, minutes)];
  const scaled = (value: number): number => (value * DAY_MINUTES) / minutes;
  // The start of the program is paid only once.
  const slope = (from: number, to: number): number =>
    from + ((to - from) * (DAY_MINUTES - 1)) / (minutes - 1);
  const rows: readonly (readonly [string, number, number])[] = [
    ["objects, each one PUT", objects, scaled(objects - 1)],
    ["MiB", bytes / 2 ** 20, scaled(bytes / 2 ** 20)],
    ["restore: seconds", long.seconds, slope(short.seconds, long.seconds)],
    ["restore: CPU seconds", long.cpuSeconds, slope(short.cpuSeconds, long.cpuSeconds)],
  ];
  const lines = [
    `| | ${minutes} minutes, measured | a day, extrapolated |`,
    "|---|---|---|",
    ...rows.map(([name, some, day]) => `| ${name} | ${Math.round(some)} | ${Math.round(day)} |`),
    `The restore needed ${Math.round(long.mib)} MiB of memory.`,
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
} finally {
  await server.close();
}
