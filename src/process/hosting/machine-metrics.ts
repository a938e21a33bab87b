import { Counter, Gauge, type Registry } from "prom-client";
import type { MachineStatus } from "../../api/integrity/machine-port.ts";

/**
 * Registers the metrics of a custom state machine. `status` returns null while none runs. A metric
 * is missing if it does not apply, from which `raftctl` tells the kind of state machine.
 */
export function registerMachineMetrics(
  registry: Registry,
  status: () => MachineStatus | null,
): void {
  const registers = [registry];
  const gauge = (
    name: string,
    help: string,
    read: (machine: MachineStatus) => number | undefined,
  ): void => {
    const metric: Gauge = new Gauge({
      name,
      help,
      registers,
      collect: () => {
        const machine = status();
        const value = machine === null ? undefined : read(machine);
        if (value === undefined) {
          metric.remove();
        } else {
          metric.set(value);
        }
      },
    });
  };
  gauge(
    "raft_rules_version",
    "Version of a custom state machine's rules that is in force; 0 if it has no versions",
    ({ rulesVersion }) => rulesVersion,
  );
  gauge(
    "raft_rules_known_version",
    "Newest version of a custom state machine's rules that this member's code knows",
    ({ knownRulesVersion }) => knownRulesVersion,
  );
  gauge("raft_rules_code_hash", "Hash of a custom state machine's code, as a number", (machine) =>
    Number.parseInt(machine.codeHash, 16),
  );
  gauge(
    "raft_clock_skew_seconds",
    "How far this member's clock is ahead of the time that the members of a custom state machine agree on; negative if it is behind",
    ({ clockSkewMs }) => clockSkewMs / 1000,
  );
  gauge(
    "raft_timers_pending",
    "Timers of a custom state machine that are set and have not fired yet",
    ({ timers }) => timers?.pending,
  );
  const failed: Counter = new Counter({
    name: "raft_timers_failed_total",
    help: "Timers of a custom state machine that threw an error and were dropped, since this member started",
    registers,
    collect: () => {
      const count = status()?.timers?.failed;
      failed.remove();
      if (count !== undefined) {
        failed.inc(count);
      }
    },
  });
  const region: Gauge<"time_zone" | "locale"> = new Gauge({
    name: "raft_rules_region_info",
    help: "Always 1. The labels are the time zone and the locale that a custom state machine runs with",
    labelNames: ["time_zone", "locale"],
    registers,
    collect: () => {
      const machine = status();
      region.reset();
      if (machine !== null) {
        region.set({ time_zone: machine.timeZone, locale: machine.locale }, 1);
      }
    },
  });
  const differing: Gauge<"peer" | "first"> = new Gauge({
    name: "raft_writes_differ_index",
    help: "Log index at which a custom state machine's writes differ from a peer's; missing while they are equal. The label first is false if an earlier entry may be the cause",
    labelNames: ["peer", "first"],
    registers,
    collect: () => {
      differing.reset();
      for (const { nodeId, index, isFirst } of status()?.writeDifferences ?? []) {
        differing.set({ peer: nodeId, first: String(isFirst) }, index);
      }
    },
  });
}
