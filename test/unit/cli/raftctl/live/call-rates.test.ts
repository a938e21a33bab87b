import { Registry } from "prom-client";
import { expect, it } from "vitest";
import { CallRates } from "../../../../../src/cli/raftctl/live/call-rates.ts";
import { callsOfGauges } from "../../../../../src/cli/raftctl/status/definition-gauges.ts";
import { parseGauges } from "../../../../../src/cli/raftctl/status/node-gauges.ts";
import type { NodeMachine } from "../../../../../src/operator/admin/node-machine.ts";
import { MachineCallMetrics } from "../../../../../src/process/hosting/call-metrics.ts";
import type { CallWatch } from "../../../../../src/state-machine/row-inspection.ts";
import { driverIn } from "../../../state-machine/rows/checked-drivers.ts";

const NAME = 'a "b"} c';

/** Returns a member's counter, and what raftctl reads from its metrics. */
async function member(pod: string) {
  const registry = new Registry();
  const { administration } = (await driverIn("refuse", { commands: { [NAME]: () => 1 } }))
    .inspection;
  let watch: CallWatch | undefined;
  new MachineCallMetrics({ registry }).observe(
    { ...administration!, observe: (given) => void (watch = given) },
    { onLeadershipChange: () => () => undefined },
  );
  return {
    count: (outcome: string, seconds: number) =>
      watch?.called({ kind: "command", name: NAME, outcome, seconds }),
    read: async () => {
      const calls = callsOfGauges(parseGauges(await registry.metrics()));
      return { pod, machine: { calls } as NodeMachine };
    },
  };
}

it("sums the calls of all members from their metrics, and ignores a restart", async () => {
  const [one, other, restarted] = [await member("a"), await member("b"), await member("b")];
  const rates = new CallRates();
  other.count("ok", 9);
  const first = rates.add([await one.read(), await other.read()], 0);
  one.count("ok", 0.001);
  one.count("invalid", 0.002);
  other.count("bug", 0.003);
  const second = rates.add([await one.read(), await other.read()], 1000);
  const third = rates.add([await one.read(), await restarted.read()], 2000);

  expect(first).toMatchObject([{ kind: "command", name: NAME, perSecond: null }]);
  expect(second).toMatchObject([
    { perSecond: 3, refusedPerSecond: 1, failedPerSecond: 1, meanMs: expect.closeTo(2) },
  ]);
  expect(third).toMatchObject([{ perSecond: 1.5 }]);
});
