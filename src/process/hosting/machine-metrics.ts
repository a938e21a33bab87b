import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { MachineStatus } from "../../api/integrity/machine-port.ts";

/**
 * Registers the metrics of a custom state machine. `status` returns null while none runs. A metric
 * is missing if it does not apply, from which `raftctl` tells the kind of state machine.
 */
export function registerMachineMetrics(
  registry: Registry,
  status: () => MachineStatus | null,
): void {
  const metrics = new MetricSet(registry);
  const of = (read: (machine: MachineStatus) => number) => (): number | null => {
    const machine = status();
    return machine === null ? null : read(machine);
  };
  metrics.readGauge(
    "raft_rules_version",
    "Version of a custom state machine's rules that is in force; 0 if it has no versions",
    () => status()?.rulesVersion,
  );
  metrics.readGauge(
    "raft_rules_known_version",
    "Newest version of a custom state machine's rules that this member's code knows",
    () => status()?.knownRulesVersion,
  );
  metrics.readGauge(
    "raft_rules_allowed_version",
    "Newest version in this member's code that maxRulesVersion allows; 0 if it allows the known one",
    () => status()?.allowedRulesVersion,
  );
  metrics.readGauge(
    "raft_rules_awaits_rollout",
    "1 while a new version of the rules waits for the operator to complete its rollout",
    of(({ awaitsRollout }) => Number(awaitsRollout)),
  );
  metrics.readGauge(
    "raft_rules_code_hash",
    "Hash of a custom state machine's code, as a number",
    of(({ codeHash }) => Number.parseInt(codeHash, 16)),
  );
  metrics.readGauge(
    "raft_clock_skew_seconds",
    "How far this member's clock is ahead of the time that the members of a custom state machine agree on; negative if it is behind",
    of(({ clockSkewMs }) => clockSkewMs / 1000),
  );
  metrics.readGauge(
    "raft_timers_pending",
    "Timers of a custom state machine that are set and have not fired yet",
    () => status()?.timers?.pending,
  );
  metrics.readCounter(
    "raft_timers_failed_total",
    "Timers of a custom state machine that threw an error, since this member started",
    () => status()?.timers?.failed,
  );
  metrics.readGauge(
    "raft_timers_kept",
    "Failed timers of a custom state machine that are kept until they are retried or discarded",
    () => status()?.timers?.kept,
  );
  metrics.readGauge(
    "raft_machine_index_rows",
    "Rows that the build of a definition's index has read. The label state is building, ready or failed",
    {
      labels: ["index", "state"],
      read: () =>
        (status()?.indexes ?? []).map(({ name, state, rows }) => [{ index: name, state }, rows]),
    },
  );
  metrics.readGauge(
    "raft_rules_region_info",
    "Always 1. The labels are the time zone and the locale that a custom state machine runs with",
    {
      labels: ["time_zone", "locale"],
      read: () => {
        const machine = status();
        return machine === null
          ? []
          : [[{ time_zone: machine.timeZone, locale: machine.locale }, 1]];
      },
    },
  );
  metrics.readGauge(
    "raft_writes_differ_index",
    "Log index at which a custom state machine's writes differ from a peer's; missing while they are equal. The label first is false if an earlier entry may be the cause",
    {
      labels: ["peer", "first"],
      read: () =>
        (status()?.writeDifferences ?? []).map(({ nodeId, index, isFirst }) => [
          { peer: nodeId, first: String(isFirst) },
          index,
        ]),
    },
  );
}
