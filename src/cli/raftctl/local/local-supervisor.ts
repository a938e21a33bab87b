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

/** The exit codes that mean failure. */
const EXIT_CODES = Object.values(EXIT_CODE).filter((code) => code !== EXIT_CODE.ok);

export interface Supervisor {
  readonly pid: number;
  readonly logFile: string;
  /**
   * Resolves if the background process that runs the cluster exits while this command is still
   * waiting for the cluster.
   */
  readonly ended: Promise<SupervisorEnd>;
}

export interface SupervisorEnd {
  /** A sentence that says why the background process that ran the cluster has exited. */
  readonly problem: string;
  readonly exitCode: ExitCode;
}

/**
 * Returns the path of the log file of a `raftctl local up` process that runs in the background. The
 * file gets what the process would otherwise print to the terminal.
 */
export function supervisorLog(root: string, key: ClusterKey): string {
  return join(logFolder(clusterFolder(root, key)), "raftctl.log");
}

/**
 * Starts `raftctl local up NAME` as a detached process in its own session, so that it keeps running
 * after this process exits and its terminal is closed.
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
  // The command that starts this process has already checked the module's indexes.
  const up = ["local", "up", key.name, "--accept-changed-indexes"];
  try {
    const child = spawn(program, [...first, ...up, ...place], {
      detached: true,
      // The background process that supervises the cluster runs in the cluster's folder. The user's
      // working directory might be deleted later, and then that process could not start any node.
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
