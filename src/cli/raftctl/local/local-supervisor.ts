import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { join } from "node:path";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { clusterFolder, logFolder } from "../../../operator/local-host/local-host.ts";
import { diskProblem } from "../../../operator/local-host/disk-space.ts";
import { lastWords, logEnd } from "../../../operator/local-host/last-words.ts";
import { openLog } from "../../../operator/local-host/log-file.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { CommandContext } from "../shell/context.ts";
import { raftctlCommand } from "../shell/node-command.ts";

/** Those with which a command reports that it has not succeeded. */
const EXIT_CODES = Object.values(EXIT_CODE).filter((code) => code !== EXIT_CODE.ok);

export interface Supervisor {
  readonly pid: number;
  readonly logFile: string;
  /** Resolves if the supervisor ends while this program is waiting for the cluster. */
  readonly ended: Promise<SupervisorEnd>;
}

export interface SupervisorEnd {
  /** A sentence with the reason. */
  readonly problem: string;
  readonly exitCode: ExitCode;
}

/**
 * The log of a program that runs a cluster in the background, with what it would print to a
 * terminal.
 */
export function supervisorLog(root: string, key: ClusterKey): string {
  return join(logFolder(clusterFolder(root, key)), "raftctl.log");
}

/**
 * Starts `local up NAME` in its own session, so that it survives the end of this program and of its
 * terminal.
 */
export function startSupervisor(
  { environment }: Pick<CommandContext, "environment">,
  { root, key }: { readonly root: string; readonly key: ClusterKey },
): Supervisor {
  const logFile = supervisorLog(root, key);
  const log = openLog(logFile);
  const from = logEnd(logFile);
  const [program, ...first] = raftctlCommand();
  const namespace = key.namespace === "default" ? [] : ["--namespace", key.namespace];
  const place = ["--dir", root, ...namespace];
  try {
    const child = spawn(program, [...first, "local", "up", key.name, ...place], {
      detached: true,
      // If the working folder were deleted, no process could be started any more.
      cwd: clusterFolder(root, key),
      stdio: ["ignore", log, log],
      env: { ...environment },
    });
    child.unref();
    const ended = new Promise<SupervisorEnd>((resolve) => {
      child.once("error", ({ message }) =>
        resolve({ problem: `it cannot be started: ${message}`, exitCode: EXIT_CODE.failure }),
      );
      child.once("exit", (code, signal) => {
        const words =
          lastWords(logFile, from)?.replace(/^raftctl: /, "") ??
          diskProblem(clusterFolder(root, key)) ??
          `it ended with ${signal ?? `code ${code}`}`;
        resolve({
          problem: `${key.name} is not running: ${words} (see ${logFile})`,
          exitCode: EXIT_CODES.find((known) => known === code) ?? EXIT_CODE.failure,
        });
      });
    });
    return { pid: child.pid ?? 0, logFile, ended };
  } finally {
    closeSync(log);
  }
}
