import type { Gauge, Registry } from "prom-client";
import { MetricSet, type Series } from "../../utils/metric-set.ts";
import { prefixOf } from "../../state-machine/kv/auth/managed-users.ts";
import type { MetricsIds } from "./metrics-ids.ts";
import { UserMeters, type UserMetersDependencies, type UserReading } from "./user-meters.ts";

/**
 * Creates the per-user usage counters of a process, and registers metrics with each user's usage
 * and limits.
 */
export function reportedMeters(
  dependencies: UserMetersDependencies & {
    readonly registry: Registry;
    readonly metricsIds: MetricsIds;
  },
): UserMeters {
  const meters = new UserMeters(dependencies);
  const { registry, machine, metricsIds } = dependencies;
  registerMeters(registry, {
    read: () =>
      meters.read().map((user) => ({ ...user, name: metricsIds.ofUser(user.name) ?? user.name })),
  });
  registerRetained(registry, machine, metricsIds);
  return meters;
}

/** Registers the size of the data that deleted tenants have left behind. */
export function registerRetained(
  registry: Registry,
  running: UserMetersDependencies["machine"],
  metricsIds: Pick<MetricsIds, "ofTenant">,
): Gauge {
  return new MetricSet(registry).readGauge(
    "raft_tenant_retained_bytes",
    "Bytes that a deleted tenant has left behind, including history. `raftctl tenant delete` removes them. The label is the tenant's id, or else its key prefix.",
    {
      labels: ["prefix"],
      read: () => {
        const machine = running();
        if (machine === null) {
          return [];
        }
        const { users, tenants } = machine.auth.state;
        const live = new Set([...users.values()].map(prefixOf));
        return [...tenants.keys()]
          .filter((prefix) => !live.has(prefix))
          .map((prefix) => [
            { prefix: metricsIds.ofTenant(prefix) ?? prefix },
            machine.storedBytes(prefix),
          ]);
      },
    },
  );
}

export function registerMeters(registry: Registry, meters: Pick<UserMeters, "read">): void {
  const metrics = new MetricSet(registry);
  const perUser = (read: (user: UserReading) => number | null): Series<"user"> => ({
    labels: ["user"],
    read: () => meters.read().map((user) => [{ user: user.name }, read(user)]),
  });
  metrics.readGauge(
    "raft_user_stored_bytes",
    "Bytes of a tenant's keys and values, including history.",
    perUser(({ storedBytes }) => storedBytes),
  );
  metrics.readGauge(
    "raft_user_stored_bytes_limit",
    "Bytes that a tenant may store. Missing without a limit.",
    perUser(({ meter }) => meter.limits.storageBytes || null),
  );
  metrics.readGauge(
    "raft_user_keys",
    "Keys that a tenant stores.",
    perUser(({ keys }) => keys),
  );
  metrics.readGauge(
    "raft_user_connections",
    "Open connections of a user.",
    perUser(({ connections }) => connections),
  );
  metrics.readCounter(
    "raft_user_held_back_calls_total",
    "Calls of a user that a limit or a shared budget has delayed by 10 ms or more, or refused.",
    {
      labels: ["user", "outcome"],
      read: () =>
        meters
          .read()
          .flatMap(({ name: user, meter }) =>
            Object.entries(meter.heldBack).map(
              ([outcome, count]) => [{ user, outcome }, count] as const,
            ),
          ),
    },
  );
  metrics.readGauge(
    "raft_user_watches",
    "Open watches of a user.",
    perUser(({ meter }) => meter.watches),
  );
  metrics.readGauge(
    "raft_user_watches_limit",
    "Watches that a user may have open at each member. Missing without a limit.",
    perUser(({ meter }) => meter.limits.watches || null),
  );
  metrics.readGauge(
    "raft_user_calls_per_second_limit",
    "Calls per second that a user may make at each member. Missing without a limit.",
    perUser(({ meter }) => meter.limits.callsPerSecond || null),
  );
  metrics.readCounter(
    "raft_user_calls_total",
    "Calls of a user. Every 4 KiB of requests and responses counts as one more call.",
    perUser(({ meter }) => meter.calls.calls),
  );
  metrics.readCounter(
    "raft_user_work_total",
    "Units of work that a user has caused. One call, 4 KiB of data and 25 database rows each count as one unit.",
    perUser(({ meter }) => meter.work.total),
  );
  metrics.readCounter(
    "raft_user_delayed_seconds_total",
    "Time that the calls of a user have waited because of its limit.",
    perUser(({ meter }) => meter.calls.delayedMs / 1000),
  );
  metrics.readCounter(
    "raft_user_refusals_total",
    "Requests of a user that were refused because of a limit: storage, watches or calls.",
    {
      labels: ["user", "limit"],
      read: () =>
        meters
          .read()
          .flatMap(({ name: user, meter }) =>
            Object.entries({ ...meter.refusals, calls: meter.calls.refusals }).map(
              ([limit, count]) => [{ user, limit }, count] as const,
            ),
          ),
    },
  );
}
