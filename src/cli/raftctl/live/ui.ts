import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { createDeferred } from "../../../utils/deferred.ts";
import { ListenError } from "../../../utils/listen.ts";
import { toError } from "../../../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { integerOption } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { LiveServer } from "./live-server.ts";
import type { LiveSource } from "./live-state.ts";
import { localSource } from "./local-source.ts";
import { openBrowser, openerOf } from "./open-browser.ts";
import { readPageFiles } from "./page-files.ts";
import { createQuestions } from "./questions.ts";
import { resultLine } from "../shell/result.ts";

const TOKEN_BYTES = 24;

/** Runs `raftctl ui`, which serves a web page with the cluster's live state until Ctrl-C. */
export async function ui(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, environment, signal } = context;
  const port = integerOption(command, "port");
  const files = await readPageFiles();
  const source = await sourceOf(context);
  const bug = createDeferred<never>();
  const failed = (error: unknown): void => bug.reject(toError(error));
  const server = new LiveServer(
    { port, token: randomBytes(TOKEN_BYTES).toString("base64url") },
    { files, questions: createQuestions(context, { source, failed }), failed },
  );
  const address = await started(server);
  let deleteRedirect: (() => Promise<void>) | undefined;
  try {
    terminal.out(resultLine(context, address, { url: address }));
    terminal.note("the dashboard is at this address until Ctrl-C");
    const opener = openerOf(process.platform, environment);
    const isWanted = terminal.outputIsTerminal === true && !command.flags.has("no-open");
    if (isWanted && opener !== null) {
      deleteRedirect = await openBrowser(address, {
        opener,
        parent: tmpdir(),
        failed: ({ message }) =>
          terminal.note(`no browser was opened, so paste the address into one: ${message}`),
      });
    }
    await Promise.race([signal.aborted || once(signal, "abort"), bug.promise]);
  } finally {
    await server.close();
    await deleteRedirect?.();
  }
  return EXIT_CODE.ok;
}

async function sourceOf(context: CommandContext): Promise<LiveSource> {
  if (!isInKubernetes(context)) {
    return await localSource(context);
  }
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { kubernetesSource } = await import("./kubernetes-source.ts");
  return await kubernetesSource(context);
}

async function started(server: LiveServer): Promise<string> {
  try {
    return await server.start();
  } catch (error) {
    throw error instanceof ListenError
      ? new CliError(`${error.message}: choose another one with --port`, EXIT_CODE.unavailable, {
          cause: error,
        })
      : error;
  }
}
