import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkMembersCanRun } from "../shell/members-check.ts";
import { AdminClient } from "../../../operator/admin/admin-client.ts";
import { LocalOperator } from "../../../operator/local-operator.ts";
import { clusterFolder } from "../../../operator/local-host/local-host.ts";
import { signalProcess } from "../../../operator/local-host/process-identity.ts";
import { SILENT_LOGGER } from "../../../utils/logger.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { worded } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { LinesDemoDisplay, LiveDemoDisplay } from "./demo-display.ts";
import type { DemoDisplay } from "./demo-display.ts";
import { DEMO_KEY, DemoTour } from "./demo-tour.ts";
import type { DemoResult } from "./demo-tour.ts";
import { nodeEnvironment } from "../shell/node-command.ts";

const STOP_GRACE_MS = 5000;
const PAUSE_MS = 4000;

/**
 * Runs three nodes under writes, scales them to five and back, kills the leader and reads
 * everything back. Exit code 1 if an acknowledged write is missing or a step takes too long; then
 * the folder with the nodes' logs is kept, and its name is printed.
 */
export async function demo(context: CommandContext): Promise<ExitCode> {
  const { terminal, signal, clock } = context;
  await checkMembersCanRun();
  const root = await mkdtemp(join(tmpdir(), "raftctl-demo-"));
  const stop = new AbortController();
  const walking = AbortSignal.any([signal, stop.signal]);
  const json = context.command.flags.has("json");
  const display = makeDisplay(context, json);
  const tour = new DemoTour(
    { root, signal: walking, pauseMs: terminal.screen === null || json ? 0 : PAUSE_MS },
    { clock, display },
  );
  const operator = makeOperator(context, { root, display });
  using _guard = endWithProcess(tour, root);
  let running: Promise<unknown> = Promise.resolve();
  let isKept = false;
  try {
    await tour.begin();
    running = operator.run(walking);
    await Promise.race([tour.walk(), failEarly(running)]);
    await running;
    await tour.end();
    display[Symbol.dispose]();
    tellResult(context, tour.result(), json);
    return EXIT_CODE.ok;
  } catch (error) {
    tour.fail();
    display[Symbol.dispose]();
    if (signal.aborted) {
      throw new CliError("the demo was stopped, with all its processes", EXIT_CODE.interrupted, {
        cause: error,
      });
    }
    isKept = true;
    const logs = join(clusterFolder(root, DEMO_KEY), "logs");
    terminal.note(`the demo failed; its nodes' logs are kept in ${logs}`);
    if (json) {
      const problem = errorText(worded(error));
      terminal.out(JSON.stringify({ ok: false, problem, folder: root, ...tour.result() }));
    }
    throw error;
  } finally {
    stop.abort(new Error("the demo is over"));
    await tour.stopWriters();
    await Promise.allSettled([running]);
    if (!isKept) {
      await rm(root, { recursive: true, force: true });
    }
  }
}

function makeDisplay({ terminal }: CommandContext, json: boolean): DemoDisplay {
  return terminal.screen === null || json
    ? new LinesDemoDisplay({
        print: (line) => (json ? terminal.note(line) : terminal.out(line)),
      })
    : new LiveDemoDisplay({ screen: terminal.screen });
}

function makeOperator(
  { clock, nodeCommand, environment }: CommandContext,
  { root, display }: { readonly root: string; readonly display: DemoDisplay },
): LocalOperator {
  return new LocalOperator(
    {
      root,
      key: DEMO_KEY,
      nodeCommand,
      nodeEnvironment: nodeEnvironment(environment),
      stopGraceMs: STOP_GRACE_MS,
    },
    {
      admin: new AdminClient(),
      clock,
      logger: SILENT_LOGGER,
      now: Date.now,
      event: ({ message }) => display.event(message.replaceAll(`${root}/`, "")),
    },
  );
}

function tellResult({ terminal }: CommandContext, result: DemoResult, json: boolean): void {
  if (json) {
    terminal.out(JSON.stringify({ ok: true, ...result }));
    return;
  }
  const { acknowledged, longestGapMs, repeated, seconds } = result;
  terminal.out("");
  terminal.out(
    `Nothing was lost: ${acknowledged} of ${acknowledged} acknowledged writes read back.`,
  );
  terminal.out(
    `The longest gap between two was ${longestGapMs} ms; ${repeated} were repeated. ${seconds.toFixed(1)} seconds.`,
  );
}

/**
 * Turns the promise of the demo's running operator (`ended`) into one that rejects if the operator
 * fails, and never resolves. In a `Promise.race` with the demo's steps, it therefore wins only on a
 * failure.
 */
function failEarly(ended: Promise<unknown>): Promise<never> {
  return new Promise((_resolve, reject) => {
    ended.catch(reject);
  });
}

/**
 * Kills the demo's nodes and removes its folder if the process exits abruptly, after a second
 * Ctrl-C or a closed pipe.
 */
function endWithProcess(tour: DemoTour, root: string): Disposable {
  const end = (): void => {
    for (const process of tour.processes) {
      signalProcess(process, "SIGKILL");
    }
    rmSync(root, { recursive: true, force: true });
  };
  process.once("exit", end);
  return { [Symbol.dispose]: () => process.off("exit", end) };
}
