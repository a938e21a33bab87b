import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { createWarningLogger } from "../../../../src/process/member/warning-logger.ts";

it("emits errors with their fields, and limits the repetitions of each message", async () => {
  const emitted: string[] = [];
  const listener = (warning: Error): void =>
    void emitted.push(`${warning.message} ${Reflect.get(warning, "detail")}`);
  process.on("warning", listener);
  onTestFinished(() => void process.off("warning", listener));
  let endWindow = (): void => undefined;
  const after = (_delayMs: number, callback: () => void): Disposable => {
    endWindow = callback;
    return { [Symbol.dispose]: () => undefined };
  };
  const logger = createWarningLogger({ at: 1 }, { after }).child({ nodeId: 2 });

  logger.warn("a trifle");
  for (let timer = 0; timer < 1000; timer += 1) {
    logger.error("failed", { timer });
  }
  logger.error("differs");
  endWindow();
  logger.error("failed");
  await nextIteration();

  expect(emitted).toEqual([
    ...[0, 1, 2].map((timer) => `failed { at: 1, nodeId: 2, timer: ${timer} }`),
    "differs { at: 1, nodeId: 2 }",
    "997 more errors were left out: pass a logger to see all { at: 1 }",
    "failed { at: 1, nodeId: 2 }",
  ]);
});
