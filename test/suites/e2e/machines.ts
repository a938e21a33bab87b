import type { ScenarioContext } from "./scenario.ts";

/** Restarts the operator on another machine than these, which are about to be disconnected. */
export async function moveOperatorOff(
  { kubernetes, operator }: ScenarioContext,
  machines: readonly string[],
): Promise<void> {
  await kubernetes.kubectl(["cordon", ...machines]);
  try {
    await operator.scale(0);
    await operator.scale(1);
  } finally {
    await kubernetes.kubectl(["uncordon", ...machines]);
  }
}
