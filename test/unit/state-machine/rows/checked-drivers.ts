import { defineStateMachine } from "../../../../src/state-machine/definition/define.ts";
import type { CheckMode } from "../../../../src/state-machine/rows/checks.ts";
import { RowsDriver } from "./rows-driver.ts";

export const T0 = 1_900_000_000_000;
export const MODES: readonly CheckMode[] = ["off", "warn", "refuse"];

/**
 * Returns a cluster of 0.5.0, one that has since switched to format version 18, or a new one. Its
 * definition has the version 2, and version 1 is in force.
 */
export async function driverIn(
  mode: CheckMode,
  parts: Partial<Parameters<typeof defineStateMachine>[0]>,
): Promise<RowsDriver> {
  const driver = new RowsDriver(
    defineStateMachine({ version: 2, oldestVersion: 1, commands: {}, queries: {}, ...parts }),
  );
  await (mode === "refuse" ? driver.checkedAt(T0) : driver.at(T0)).switchTo(1);
  return mode === "warn" ? await driver.checkedAt(T0).switchTo(1) : driver;
}

export async function call(driver: RowsDriver, command: string, input?: unknown): Promise<unknown> {
  const [result] = await driver.apply({ command, input });
  return result;
}

export function warningsOf({ logged }: RowsDriver): string {
  return logged.map(({ sentence }) => String(sentence)).join("\n");
}
