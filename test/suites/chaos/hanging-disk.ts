import { spawn } from "node:child_process";
import { type Fault, pause } from "./faults.ts";

const HANG_MS = 10_000;

const SYNCS = "fsync,fdatasync";

export interface Disturbance {
  release(): Promise<void>;
}

/**
 * Each sync of the process takes until the disk is released. Null where this machine lets nobody
 * trace a process: it needs Linux and strace.
 */
export async function hangDisk(pid: number): Promise<Disturbance | null> {
  return await delayCalls(pid, { delaysMs: { [SYNCS]: 600_000 }, files: [] });
}

/** Each write to the files, and each sync of them, takes this much longer. Null as above. */
export async function slowDisk(
  pid: number,
  disk: { readonly writeMs: number; readonly syncMs: number; readonly files: readonly string[] },
): Promise<Disturbance | null> {
  const { writeMs, syncMs, files } = disk;
  return await delayCalls(pid, { delaysMs: { write: writeMs, [SYNCS]: syncMs }, files });
}

async function delayCalls(
  pid: number,
  options: {
    readonly delaysMs: Readonly<Record<string, number>>;
    /** Empty for all. */
    readonly files: readonly string[];
  },
): Promise<Disturbance | null> {
  const { delaysMs, files } = options;
  const filters = [
    `trace=${Object.keys(delaysMs).join()}`,
    ...Object.entries(delaysMs).map(([calls, ms]) => `inject=${calls}:delay_enter=${ms}ms`),
  ];
  const strace = spawn(
    "strace",
    [
      "-f",
      "-p",
      String(pid),
      ...filters.flatMap((filter) => ["-e", filter]),
      ...files.flatMap((file) => ["-P", file]),
    ],
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  const ended = new Promise<void>((resolve) => {
    strace.once("error", () => resolve());
    strace.once("close", () => resolve());
  });
  const isAttached = await new Promise<boolean>((resolve) => {
    strace.stderr.on("data", (text: Buffer) => {
      if (text.includes("attached")) {
        resolve(true);
      }
    });
    ended.then(
      () => resolve(false),
      () => resolve(false),
    );
  });
  if (!isAttached) {
    return null;
  }
  return {
    release: async () => {
      strace.kill("SIGTERM");
      await ended;
    },
  };
}

/** The disk of one member, of the leader half of the time, takes nothing for ten seconds. */
export const DISK_HANGS: Fault = {
  name: "disk hangs",
  weight: 4,
  run: async ({ cluster, random, signal }) => {
    const leader = random(2) === 0 ? await cluster.findLeader() : null;
    const place = leader?.place ?? random(cluster.places.length);
    const pid = cluster.processId(place);
    const disk = pid === null ? null : await hangDisk(pid);
    if (disk === null) {
      return null;
    }
    await pause(HANG_MS, signal);
    await disk.release();
    return `the disk of ${leader === null ? "" : "the leader at "}place ${place} hung for ${HANG_MS} ms`;
  },
};
