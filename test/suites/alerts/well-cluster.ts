import assert from "node:assert/strict";
import { poll } from "../../support/poll.ts";
import { EVERY_MINUTE } from "./cluster-faults.ts";
import type { EtcdMixin } from "./etcd-mixin.ts";
import type { Fault } from "./member-faults.ts";
import type { Prometheus } from "./prometheus.ts";
import { OPERATOR } from "./scene.ts";
import { type Dashboard, dashboard } from "./shipped.ts";
import type { OperatedCluster, WatchedOperator } from "./watched-operator.ts";

/** Grafana chooses it by the interval of the scrapes, which is two seconds here. */
const RATE_INTERVAL = "10s";

interface Subjects {
  readonly prometheus: Prometheus;
  /** Makes some calls, so that rates have data. */
  readonly use: () => Promise<unknown>;
}

export function isAboutTenants({ title }: Dashboard["panels"][number]): boolean {
  return title.startsWith("Top tenants");
}

/** What must hold without a fault. `mixin`: null without etcd's dashboard. */
export function wellCluster(
  operator: WatchedOperator,
  { prometheus, mixin }: { readonly prometheus: Prometheus; readonly mixin: EtcdMixin | null },
): Fault {
  return {
    name: "all is well: each query of the dashboards finds data, and no alert fires",
    run: async (scene) => {
      await using cluster = await operator.createCluster("well", {
        replicas: 3,
        backup: { ...EVERY_MINUTE, destination: { volume: { claimName: "backups" } } },
      });
      const { name } = cluster;
      await scene.follow(name, cluster);
      const subjects = { prometheus, use: () => useCluster(cluster) };
      // This cluster has no tenants, so their panels are checked in user-faults.ts.
      const panels = dashboard().panels.filter((panel) => !isAboutTenants(panel));
      await checkDashboard({ panels }, { $namespace: "default", $cluster: name }, subjects);
      if (mixin !== null) {
        await checkDashboard(mixin, { $cluster: `etcd-default-${name}` }, subjects);
      }
      await scene.expectAlerts(name);
      await scene.expectAlerts(OPERATOR);
      await scene.forget(name);
    },
  };
}

/** @throws Error naming the queries that find nothing while the cluster is used. */
export async function checkDashboard(
  { panels }: Pick<Dashboard, "panels">,
  variables: Readonly<Record<string, string>>,
  { prometheus, use }: Subjects,
): Promise<void> {
  const values = Object.entries({ ...variables, $__rate_interval: RATE_INTERVAL });
  const queries = panels.flatMap(({ title, targets }) =>
    targets.map(({ expr }) => ({
      title,
      query: values.reduce((text, [name, value]) => text.replaceAll(name, value), expr),
    })),
  );
  let empty = queries;
  await poll(
    "each query finds data",
    async () => {
      await use();
      const found = await Promise.all(
        empty.map(async ({ query }) => {
          const samples = await prometheus.query(query);
          return samples.some(({ value: [, text] }) => text !== "NaN");
        }),
      );
      empty = empty.filter((_, index) => found[index] !== true);
      return empty.length === 0;
    },
    {
      explain: () =>
        `; without data: ${empty.map(({ title, query }) => `${title}: ${query}`).join("\n")}`,
    },
  );
}

/** Writes, and a call that fails. */
async function useCluster(cluster: OperatedCluster): Promise<void> {
  using client = cluster.connect("app");
  assert.equal(await client.put("key", "value"), "OK");
  assert.notEqual(await client.put(""), "OK");
}
