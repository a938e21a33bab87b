import type { ScenarioContext } from "./scenario.ts";

/** Restarts the operator on another machine than these, which are about to be disconnected. */
export async function moveOperatorOff(
  context: ScenarioContext,
  machines: readonly string[],
): Promise<void> {
  await whileCordoned(context, machines, async () => {
    await context.operator.scale(0);
    await context.operator.scale(1);
  });
}

/** While the part runs, no machine accepts another pod. */
export async function withoutMachines(
  context: ScenarioContext,
  part: () => Promise<void>,
): Promise<void> {
  const names = (await context.kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
  await whileCordoned(context, names, part);
}

/** While the part runs, these machines accept no further pod. */
export async function whileCordoned(
  { kubernetes }: ScenarioContext,
  machines: readonly string[],
  part: () => Promise<void>,
): Promise<void> {
  await kubernetes.kubectl(["cordon", ...machines]);
  try {
    await part();
  } finally {
    await kubernetes.kubectl(["uncordon", ...machines]);
  }
}
