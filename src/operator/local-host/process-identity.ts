import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { errorCode } from "../../utils/thrown.ts";

/** Identifies a process by more than its pid, which the system soon reuses. */
export interface ProcessIdentity {
  readonly pid: number;
  /**
   * The process's start time as the operating system prints it. It is only compared, never parsed.
   */
  readonly startTime: string;
}

/**
 * Returns the identity of the process with this pid, or null if there is none or it is a zombie.
 */
export function identify(pid: number): ProcessIdentity | null {
  const startTime = process.platform === "linux" ? linuxStartTime(pid) : psStartTime(pid);
  return startTime === null ? null : { pid, startTime };
}

export function isRunning(identity: ProcessIdentity): boolean {
  return identify(identity.pid)?.startTime === identity.startTime;
}

/** Sends a signal to exactly this process; returns false if it is gone. */
export function signalProcess(identity: ProcessIdentity, signal: "SIGTERM" | "SIGKILL"): boolean {
  if (!isRunning(identity)) {
    return false;
  }
  try {
    return process.kill(identity.pid, signal);
  } catch (error) {
    if (errorCode(error) === "ESRCH") {
      return false;
    }
    throw error;
  }
}

/** Processes that have exactly this argument on their command line. */
export function findByArgument(argument: string): readonly ProcessIdentity[] {
  const pids = process.platform === "linux" ? linuxPidsWith(argument) : psPidsWith(argument);
  return pids
    .filter((pid) => pid !== process.pid)
    .flatMap((pid) => {
      const identity = identify(pid);
      return identity === null ? [] : [identity];
    });
}

/**
 * Returns a process's start time as the boot id plus the clock ticks since boot, or null if the
 * process is gone. The boot id is needed because another process can have the same pid and ticks
 * after a reboot.
 */
function linuxStartTime(pid: number): string | null {
  const stat = readOrNull(`/proc/${pid}/stat`);
  if (stat === null) {
    return null;
  }
  // A line of /proc/PID/stat has the program name in parentheses as its second field. That name may
  // contain spaces and parentheses, so the other fields are counted from the last ")".
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [state] = fields;
  const ticks = fields[19];
  if (ticks === undefined || state === "Z" || state === "X") {
    return null;
  }
  const boot = readOrNull("/proc/sys/kernel/random/boot_id")?.trim() ?? "";
  return `${boot}/${ticks}`;
}

function linuxPidsWith(argument: string): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .filter((name) => {
      const line = readOrNull(`/proc/${name}/cmdline`) ?? "";
      return line.split("\0").includes(argument);
    })
    .map(Number);
}

/** Reads a file in /proc, or returns null if its process has exited or may not be inspected. */
function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const code = errorCode(error);
    if (code === "ENOENT" || code === "ESRCH" || code === "EACCES") {
      return null;
    }
    throw error;
  }
}

function psStartTime(pid: number): string | null {
  const line = ps(["-o", "stat=,lstart=", "-p", String(pid)]).trim();
  return line === "" || line.startsWith("Z") ? null : line.replace(/^\S+\s+/, "");
}

function psPidsWith(argument: string): readonly number[] {
  return ps(["-axww", "-o", "pid=,command="])
    .split("\n")
    .filter((line) => ` ${line} `.includes(` ${argument} `))
    .map((line) => Number(line.trim().split(/\s/)[0]));
}

/**
 * Runs `ps` and returns its output. Exit status 1 only means that no process matches, so it gives
 * an empty text.
 */
function ps(args: readonly string[]): string {
  try {
    return execFileSync("ps", args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  } catch (error) {
    if (typeof error === "object" && error !== null && "status" in error && error.status === 1) {
      return "";
    }
    throw error;
  }
}
