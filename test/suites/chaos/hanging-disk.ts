import { spawn } from "node:child_process";
import { drawVictim, type Fault, type FaultContext, pause } from "./faults.ts";

const DISTURBED_MS = 10_000;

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

/** The disk of one member takes nothing for ten seconds. */
export const DISK_HANGS: Fault = {
  name: "disk hangs",
  weight: 4,
  run: (context) => disturbDisk(context, { disturb: hangDisk, text: "hung" }),
};

/** Each sync of one member takes up to a second, which can be longer than an election timeout. */
export const DISK_IS_SLOW: Fault = {
  name: "slow disk",
  weight: 4,
  run: (context) => {
    const syncMs = 100 + context.random(900);
    return disturbDisk(context, {
      disturb: (pid) => slowDisk(pid, { writeMs: 0, syncMs, files: [] }),
      text: `took ${syncMs} ms for each sync`,
    });
  },
};

async function disturbDisk(
  context: FaultContext,
  fault: { readonly disturb: (pid: number) => Promise<Disturbance | null>; readonly text: string },
): Promise<string | null> {
  const { place, name } = await drawVictim(context);
  const pid = context.cluster.processId(place);
  const disk = pid === null ? null : await fault.disturb(pid);
  if (disk === null) {
    return null;
  }
  await pause(DISTURBED_MS, context.signal);
  await disk.release();
  return `for ${DISTURBED_MS} ms, the disk of ${name} ${fault.text}`;
}
