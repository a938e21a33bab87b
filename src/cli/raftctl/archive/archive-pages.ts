import type { Registry } from "prom-client";
import type { ArchiveFolder } from "../../../backup/archive/archive-index.ts";
import type { ArchiveMetrics } from "../../../backup/archive/archive-metrics.ts";
import type { Archiver, ArchiveState } from "../../../backup/archive/archiver.ts";
import { timelineText } from "../../../backup/archive/timeline.ts";
import { formatHostPort, type HostPort, parseHostPort } from "../../../utils/host-port.ts";
import { listen, ListenError } from "../../../utils/listen.ts";
import {
  closePageServer,
  createPageServer,
  type Page,
  textPage,
} from "../../../utils/page-server.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, usage } from "../shell/command-line.ts";
import type { Terminal } from "../shell/terminal.ts";

/**
 * The most restorable time periods, or gaps between them, that the `/status` HTTP endpoint lists.
 * They are copied into the status of a RaftCluster, which must stay small.
 */
const PERIODS_MAX = 20;

/** Returns the address given with `--listen`, or null without that option. @throws CliError */
export function listenAddress(command: Command): HostPort | null {
  const text = command.values.get("listen");
  if (text === undefined) {
    return null;
  }
  const address = parseHostPort(text.startsWith(":") ? `[::]${text}` : text);
  if (address === null) {
    throw usage(`--listen must be HOST:PORT or :PORT, found ${JSON.stringify(text)}`);
  }
  return address;
}

/** Serves `/status`, `/metrics` and `/healthz`. @throws CliError */
export async function serveArchivePages(
  address: HostPort | null,
  dependencies: {
    readonly archiver: Pick<Archiver, "state">;
    readonly folder: ArchiveFolder;
    readonly metrics: ArchiveMetrics;
    readonly registry: Registry;
    readonly terminal: Pick<Terminal, "note">;
  },
): Promise<(AsyncDisposable & { readonly address: string }) | null> {
  if (address === null) {
    return null;
  }
  const { archiver, folder, metrics, registry, terminal } = dependencies;
  const startedMs = Date.now();
  const pageOf = async (path: string): Promise<Page> => {
    switch (path) {
      case "/healthz":
        return textPage(200, "ok");
      case "/status": {
        const body = `${JSON.stringify(statusOf(archiver.state(), folder))}\n`;
        return { status: 200, contentType: "application/json", body };
      }
      case "/metrics":
        metrics.set(archiver.state(), { nowMs: Date.now(), startedMs });
        return { status: 200, contentType: registry.contentType, body: await registry.metrics() };
      default:
        return textPage(404, "the pages are /status, /metrics and /healthz");
    }
  };
  const server = createPageServer(pageOf, (error, url) =>
    terminal.note(`${url} cannot be served: ${errorText(error)}`),
  );
  try {
    const bound = await listen(server, { purpose: "the status and the metrics", address });
    return { address: formatHostPort(bound), [Symbol.asyncDispose]: () => closePageServer(server) };
  } catch (error) {
    throw error instanceof ListenError
      ? new CliError(error.message, EXIT_CODE.configuration, { cause: error })
      : error;
  }
}

/**
 * Builds the JSON document that the archiver (the continuous backup process) serves at `/status`.
 */
export function statusOf(state: ArchiveState, { destination, key }: ArchiveFolder): object {
  const { reason, message, revision, clusterRevision, bufferedBytes, oldestKept } = state;
  const { periods, byRevisionOnly, gaps } = timelineText(state);
  return {
    folder: destination.locationOf(key),
    recoverableFrom: periods.map(({ from }) => from).sort()[0] ?? null,
    recoverableUntil: periods.at(-1)?.until ?? null,
    revision,
    clusterRevision,
    bufferedBytes,
    reason,
    message,
    periods: periods.slice(-PERIODS_MAX),
    byRevisionOnly: byRevisionOnly.slice(-PERIODS_MAX),
    gaps: gaps.slice(-PERIODS_MAX),
    oldestKept: oldestKept === null ? null : destination.locationOf(`${key}${oldestKept}`),
  };
}
