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

/** While the part runs, no machine accepts another pod. */
export async function withoutMachines(
  { kubernetes }: ScenarioContext,
  part: () => Promise<void>,
): Promise<void> {
  const names = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
  await kubernetes.kubectl(["cordon", ...names]);
  try {
    await part();
  } finally {
    await kubernetes.kubectl(["uncordon", ...names]);
  }
}
