import type { Registry } from "prom-client";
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
import { CliError } from "./cli-error.ts";
import { type Command, usage } from "./command-line.ts";
import type { Terminal } from "./terminal.ts";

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
export async function serveStatusPages(
  address: HostPort | null,
  dependencies: {
    readonly status: () => object;
    readonly updateMetrics: () => void;
    readonly registry: Registry;
    readonly terminal: Pick<Terminal, "note">;
  },
): Promise<(AsyncDisposable & { readonly address: string }) | null> {
  if (address === null) {
    return null;
  }
  const { status, updateMetrics, registry, terminal } = dependencies;
  const pageOf = async (path: string): Promise<Page> => {
    switch (path) {
      case "/healthz":
        return textPage(200, "ok");
      case "/status": {
        const body = `${JSON.stringify(status())}\n`;
        return { status: 200, contentType: "application/json", body };
      }
      case "/metrics":
        updateMetrics();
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
