import { EventEmitter, once } from "node:events";
import { type Behaviour, BEHAVIOURS, type BehaviourName } from "./behaviours.ts";
import { BusyTenant } from "./busy-tenant.ts";
import { QuietProcess } from "./quiet-process.ts";
import type { NeighbourRow } from "./report.ts";
import { type MemberSetting, Store } from "./store.ts";
import { missesOf, type RowFigures, type Variant } from "./verdict.ts";

const PREPARE_MS_MAX = 30_000;

export interface NeighbourOptions {
  readonly behaviours: readonly BehaviourName[];
  readonly variants: readonly Variant[];
  /** How long the quiet tenant is measured beside the load. Alone, it gets half of that. */
  readonly seconds: number;
}

/** Measures each row on new members, so that the leftovers of one row cannot affect the next. */
export async function measureNeighbours(
  { behaviours, variants, seconds }: NeighbourOptions,
  { progress, ...setting }: MemberSetting & { readonly progress: (line: string) => void },
): Promise<readonly NeighbourRow[]> {
  using quiet = new QuietProcess();
  const rows: NeighbourRow[] = [];
  for (const name of behaviours) {
    const behaviour = BEHAVIOURS[name];
    for (const variant of variants) {
      const startMs = performance.now();
      let store: Store | null = null;
      let outcome: Pick<NeighbourRow, "figures" | "misses">;
      try {
        store = await Store.start(variant, setting, behaviour.memory ?? "1Gi");
        const figures = await measureRow(behaviour, { store, quiet, seconds });
        outcome = { figures, misses: missesOf(figures) };
      } catch (error) {
        outcome = { figures: null, misses: [`the row could not be measured: ${String(error)}`] };
      } finally {
        await store?.stop();
      }
      rows.push({ behaviour: name, variant, ...outcome });
      const place = `${rows.length}/${behaviours.length * variants.length}`;
      const took = `${((performance.now() - startMs) / 1000).toFixed(0)} s`;
      progress(`${place} ${name}, ${variant} (${took}): ${outcome.misses.join("; ") || "met"}`);
    }
  }
  return rows;
}

async function measureRow(
  behaviour: Behaviour,
  parts: { readonly store: Store; readonly quiet: QuietProcess; readonly seconds: number },
): Promise<RowFigures> {
  const { store, quiet, seconds } = parts;
  if (behaviour.filling !== undefined) {
    await store.fill(behaviour.filling);
  }
  const busy = new BusyTenant(await store.logIn("busy"));
  const order = { access: await store.logIn("quiet"), follower: store.follower };
  const alone = await quiet.measure({ ...order, seconds: seconds / 2, newcomer: null });
  await prepare(behaviour, busy);
  const termBefore = await store.term();
  const newcomer = behaviour.hasNewcomer ? store.withoutLogin("newcomer") : null;
  const ready = new EventEmitter();
  const onReady = (): void => void ready.emit("ready");
  const loadSeconds = seconds * (behaviour.timeFactor ?? 1);
  const measuring = quiet
    .measure({ ...order, seconds: loadSeconds, newcomer }, onReady)
    .finally(() => {
      // The load lasts until the quiet tenant's last call has ended, so that a call that is stuck
      // behind the load fails instead of being rescued by its end.
      busy.stop();
    });
  const loading = Promise.race([once(ready, "ready"), measuring]).then(async () => {
    const startMs = performance.now();
    await behaviour.run(busy);
    return (performance.now() - startMs) / 1000;
  });
  // Both are awaited even if one fails, because the next row needs the quiet tenant's process.
  await Promise.allSettled([measuring, loading]);
  const [beside, busySeconds] = [await measuring, await loading];
  return {
    alone,
    beside,
    elections: (await store.term()) - termBefore,
    busyPerSecond: behaviour.unit === null ? null : busy.done / busySeconds,
    busyFailures: busy.failures,
  };
}

async function prepare(behaviour: Behaviour, busy: BusyTenant): Promise<void> {
  const timer = setTimeout(() => busy.stop(), PREPARE_MS_MAX);
  try {
    await behaviour.prepare?.(busy);
  } finally {
    clearTimeout(timer);
  }
  if (busy.isStopped) {
    throw new Error(
      `the busy tenant was not ready after ${PREPARE_MS_MAX} ms and ${busy.failures} failed calls`,
    );
  }
}
