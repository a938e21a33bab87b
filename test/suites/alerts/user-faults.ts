import type { UserLimits } from "../../../src/operator/crd/user-limits.ts";
import { AdminClient } from "../../../src/operator/admin/admin-client.ts";
import { UserAdminClient } from "../../../src/operator/admin/user-admin.ts";
import { PATIENT_NODE, WAIT_MAX_MS } from "../../support/patience.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { SecretClient } from "../../support/secret-client.ts";
import { WatchClient } from "../../support/watch-client.ts";
import type { Fault } from "./member-faults.ts";
import { dashboard } from "./shipped.ts";
import { checkDashboard, isAboutTenants } from "./well-cluster.ts";
import type { WatchedOperator } from "./watched-operator.ts";

const NO_LIMITS = { storageBytes: 0, watches: 0, callsPerSecond: 0 };
const LOGIN = { username: "team/a", password: "secret" };

export const USER_LIMITS: Fault = {
  name: "a tenant reaches each of its limits",
  run: async (scene) => {
    const name = "shared";
    const cluster = await RaftCluster.bootstrap({ args: [PATIENT_NODE] });
    try {
      const { addresses, token } = cluster.node(1);
      const target = { address: addresses.admin, token };
      const options = { deadlineMs: WAIT_MAX_MS, signal: new AbortController().signal };
      const limit = (limits: Partial<UserLimits>): Promise<void> => {
        const user = {
          name: LOGIN.username,
          access: "Tenant",
          keyPrefix: "tenants/team/a/",
          ranges: [],
          limits: { ...NO_LIMITS, ...limits },
          password: LOGIN.password,
          validFromMs: 0,
          command: "edit it",
        } as const;
        return new UserAdminClient().putUser(target, { user, previousUntilMs: 0 }, options);
      };
      await limit({ storageBytes: 100_000 });
      await new AdminClient().setAuthMode(target, { mode: "Require", command: "patch" }, options);
      await scene.follow(name, cluster);
      using client = new SecretClient(addresses.client, LOGIN);

      await client.put("large", "x".repeat(90_000));
      await scene.expectAlerts(name, { ours: ["RaftUserNearStorageLimit"] });
      await checkDashboard(
        { panels: dashboard().panels.filter(isAboutTenants) },
        { $namespace: "default", $cluster: name },
        { prometheus: scene.prometheus, use: () => client.keys() },
      );

      await limit({ watches: 1 });
      const watch = WatchClient.connect(addresses.client, { headers: await client.headers() });
      watch.create({ key: "large" });
      await scene.expectAlerts(name, { ours: ["RaftUserNearWatchLimit"] });
      await watch.leave();

      await limit({ callsPerSecond: 5 });
      const stop = new AbortController();
      const calling = (async () => {
        while (!stop.signal.aborted) {
          await Promise.all([client.put("a"), client.put("b")]);
        }
      })();
      await scene
        .expectAlerts(name, { ours: ["RaftUserNearCallLimit"] })
        .finally(() => stop.abort());
      await calling;

      await limit({});
      await scene.expectAlerts(name);
    } finally {
      await scene.forget(name);
      await cluster.close();
    }
  },
};

export function userWithoutCluster({ server }: WatchedOperator): Fault {
  return {
    name: "a RaftUser names a cluster that does not exist",
    run: async (scene) => {
      const clusterName = "misspelled";
      server.create("raftusers", {
        metadata: { name: "lost" },
        spec: {
          clusterName,
          access: "Tenant",
          authentication: { type: "Certificate", generation: 1 },
          retentionPolicy: { whenDeleted: "Retain" },
        },
      });
      await scene.expectAlerts(clusterName, { ours: ["RaftUserNotReady"] });
      server.remove("raftusers", "lost");
      await scene.expectAlerts(clusterName);
    },
  };
}
