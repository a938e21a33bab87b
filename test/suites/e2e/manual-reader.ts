import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import { type ClusterRef, put, waitReady } from "./clients.ts";
import { runManual } from "./manual-shell.ts";
import { zonalCluster } from "./placement.ts";
import type { ScenarioContext } from "./scenario.ts";

export const GREETING = { key: "greeting", value: "hello" } as const;

/** Somebody who follows the manual, with a cluster, a namespace and an empty folder. */
export interface Reader {
  readonly context: ScenarioContext;
  /** Three members that hold `GREETING`. */
  readonly demo: ClusterRef;
  /** Returns what the commands print. */
  readonly run: (script: string) => Promise<string>;
}

/** `folder` is that of `inManualFolder`. */
export async function asReader(
  context: ScenarioContext,
  {
    folder,
    suffix,
    spec,
  }: { readonly folder: string; readonly suffix: string; readonly spec?: object },
  read: (reader: Reader) => Promise<void>,
): Promise<void> {
  const namespace = await context.createNamespace(suffix);
  const demo = { namespace, name: "demo" };
  const cwd = await mkdtemp(join(folder, suffix));
  await context.step(`three members with a value, in ${namespace}`, async () => {
    await context.kubernetes.apply(zonalCluster(context, demo, { replicas: 3, ...spec }));
    await waitReady(context, demo, 300_000);
    await put(context, demo, GREETING);
  });
  const run = (script: string): Promise<string> =>
    runManual(context, { script, folder, namespace, cwd });
  await read({ context, demo, run });
}
