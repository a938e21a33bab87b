/**
 * The meter loads this module into each member before the member's own code. It counts what the
 * main thread does between two requests on a Unix socket.
 * The first request stops the member's time.
 */
import type { HeapProfiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { GCProfiler, getHeapStatistics, promiseHooks } from "node:v8";
import { isMainThread } from "node:worker_threads";

/** The totals of one measurement, by name. */
export type Totals = Readonly<Record<string, number>>;
export type Instrument = "bytes" | "promises" | "functions";
type Stop = () => Totals | Promise<Totals>;

const INSTRUMENTS: Readonly<Record<Instrument, () => Stop | Promise<Stop>>> = {
  /** Everything that was allocated on the heap is either still there or has been collected. */
  bytes() {
    const collections = new GCProfiler();
    collections.start();
    const before = getHeapStatistics().used_heap_size;
    return () => {
      let bytes = getHeapStatistics().used_heap_size - before;
      for (const { beforeGC, afterGC } of collections.stop().statistics) {
        bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
      }
      return { bytes };
    };
  },

  /** Counts each `await` and `then` that resumes. The hook itself makes V8 allocate more. */
  promises() {
    let promises = 0;
    const unhook = promiseHooks.onBefore(() => {
      promises += 1;
    });
    return () => {
      unhook();
      return { promises };
    };
  },

  /** Samples the allocated bytes by function. An inlined function counts towards its caller. */
  async functions() {
    const session = new Session();
    session.connect();
    const sampling = {
      samplingInterval: 2048,
      includeObjectsCollectedByMajorGC: true,
      includeObjectsCollectedByMinorGC: true,
    };
    await session.post("HeapProfiler.startSampling", sampling);
    return async () => {
      const { profile } = await session.post("HeapProfiler.stopSampling");
      session.disconnect();
      const totals: Record<string, number> = {};
      const add = (node: HeapProfiler.SamplingHeapProfileNode, caller: string): void => {
        const { functionName, url, lineNumber } = node.callFrame;
        // What Node.js and V8 allocate is charged to our function that has called them.
        const isNamed = url.startsWith("file:") || !caller.includes("file:");
        const name = isNamed ? `${functionName} ${url}:${lineNumber + 1}` : caller;
        totals[name] = (totals[name] ?? 0) + node.selfSize;
        for (const child of node.children) {
          add(child, name);
        }
      };
      add(profile.head, "");
      return totals;
    };
  },
};

/**
 * Returns a function that stops this thread's clock and timers for good. Periodic work then adds
 * nothing to the counts, however slow the machine is.
 */
function controlTime(): () => void {
  let isStopped = false;
  for (const name of ["setTimeout", "setInterval"] as const) {
    const start = globalThis[name];
    const startUnlessStopped = (
      run: (...args: unknown[]) => void,
      ms: number,
      ...args: unknown[]
    ): NodeJS.Timeout => {
      const timer: NodeJS.Timeout = start(
        () => (isStopped ? clearTimeout(timer) : run(...args)),
        ms,
      );
      return timer;
    };
    Object.assign(globalThis, { [name]: startUnlessStopped });
  }
  return () => {
    const nowMs = performance.now();
    performance.now = (): number => nowMs;
    isStopped = true;
  };
}

/** The first line names an instrument and starts it. The second line asks for its totals. */
async function serve(socket: Socket): Promise<void> {
  let stop: Stop | null = null;
  for await (const line of createInterface(socket)) {
    if (stop === null) {
      stop = await INSTRUMENTS[line as Instrument]();
      socket.write("\n");
    } else {
      socket.end(JSON.stringify(await stop()));
    }
  }
}

if (isMainThread) {
  createServer((socket) => void serve(socket))
    .once("connection", controlTime())
    .listen(fileURLToPath(new URL(`${process.pid}`, import.meta.url)))
    .unref();
}
