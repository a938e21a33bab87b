import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import type { Fault } from "./member-faults.ts";
import { OPERATOR } from "./scene.ts";
import { CLOSED, type WatchedOperator } from "./watched-operator.ts";

export function faultsOfOperator(operator: WatchedOperator): readonly Fault[] {
  const { server } = operator;
  return [
    {
      name: "the operator loses its rights in a namespace",
      run: async (scene) => {
        server.fail(({ path }) => path.includes(`/${CLOSED}/`), { kind: "status", status: 403 });
        server.closeWatches();
        await scene.expectAlerts(OPERATOR, { ours: ["RaftOperatorForbidden"] });
        server.heal();
        await scene.expectAlerts(OPERATOR);
      },
    },
    {
      name: "the operator cannot list a kind",
      run: async (scene) => {
        server.serve("statefulsets", false);
        server.closeWatches();
        await scene.expectAlerts(OPERATOR, { ours: ["RaftOperatorNotReady"] });
        server.serve("statefulsets", true);
        await scene.expectAlerts(OPERATOR);
      },
    },
    {
      name: "the operator fails to reconcile a cluster",
      run: async (scene) => {
        server.fail(({ path }) => path.endsWith("/raftclusters/broken"), {
          kind: "status",
          status: 422,
        });
        server.create("raftclusters", raftCluster("broken"));
        let replicas = 1;
        const sustain = async (): Promise<void> => {
          // The operator's own pauses get longer than what a test can wait for.
          replicas = 4 - replicas;
          server.change("raftclusters", "broken", { spec: { replicas } });
        };
        await scene.expectAlerts(OPERATOR, { ours: ["RaftOperatorFailing"], sustain });
        server.remove("raftclusters", "broken");
        server.heal();
        await scene.expectAlerts(OPERATOR);
      },
    },
    {
      name: "the operator is killed",
      run: async (scene) => {
        await operator.kill();
        await scene.expectAlerts(OPERATOR, { ours: ["RaftOperatorDown"] });
      },
    },
  ];
}
