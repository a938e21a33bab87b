import { HostError } from "../../../operator/crd/host-error.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { UsageReader } from "../top/usage-reader.ts";
import { type UsagePage, usageTables } from "../top/usage-tables.ts";

const ROWS_MAX = 10;
const SECONDS = 2;

/** Returns a function that measures the usage for the live page. All its tabs share one reading. */
export function usagePage(context: CommandContext): () => Promise<UsagePage> {
  const { signal } = context;
  const reader = new UsageReader(context);
  let running: Promise<UsagePage> | null = null;
  const read = async (): Promise<UsagePage> => {
    try {
      const view = await reader.read({ seconds: SECONDS, tenant: "", sort: null, signal });
      return { tables: usageTables(view, ROWS_MAX), problems: view.problems };
    } catch (error) {
      if (error instanceof CliError || error instanceof HostError || signal.aborted) {
        return { tables: [], problems: [error instanceof Error ? error.message : "stopped"] };
      }
      throw error;
    } finally {
      running = null;
    }
  };
  return () => (running ??= read());
}
