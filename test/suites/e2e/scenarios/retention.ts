import { claimName, selectorText } from "../../../../src/operator/crd/names.ts";
import {
  type ClusterRef,
  deleteCluster,
  etcdctl,
  expectValue,
  put,
  raftCluster,
  waitReady,
} from "../clients.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { ANONYMOUS, appName, loginOf } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAIR = { key: "kept", value: "over deletion" };
const RETAINED = [
  "secret/kept-admin-token",
  "secret/kept-authority",
  "secret/kept-users",
  "raftuser.raft.crabmq.io/kept-app",
];

/**
 * A cluster of the same name adopts retained volumes, with their user and their modes. With the
 * policy Delete, the volumes and the user are gone.
 */
export const RETENTION: Scenario = {
  name: "volumes: retained and adopted, or deleted",
  run: async (context) => {
    const namespace = await context.createNamespace("volumes");
    await retainAndAdopt(context, namespace);
    await deleteVolume(context, namespace);
    await deleteNamespace(context);
  },
};

async function retainAndAdopt(context: ScenarioContext, namespace: string): Promise<void> {
  const { kubernetes, step } = context;
  const cluster = { namespace, name: "kept" };

  const { clusterID, login } = await step(
    "a cluster with a value, deleted with Retain",
    async () => {
      await kubernetes.apply(raftCluster(cluster));
      const { status } = await waitReady(context, cluster);
      await put(context, cluster, PAIR);
      const before = { clusterID: status?.clusterID, login: await loginOf(context, cluster) };
      await deleteCluster(context, cluster);
      return before;
    },
  );

  await step(
    "its claim, its CAs, its token and its user stay, and its other objects go",
    async () => {
      const claim = await kubernetes.get("pvc", { namespace, name: claimName(cluster.name, 0) });
      check(claim !== null && claim.metadata.deletionTimestamp === undefined, "the claim is gone");
      await waitFor("the other objects to go", 60_000, async () => {
        const left = await kubernetes.kubectl([
          "get",
          "statefulset,service,secret,poddisruptionbudget,raftuser",
          "--namespace",
          namespace,
          "--selector",
          `raft.crabmq.io/cluster=${cluster.name}`,
          "-o",
          "name",
        ]);
        check(left.trim() === RETAINED.join("\n"), `these are left: ${left}`);
        return true;
      });
      check("tls.key" in (await loginOf(context, cluster)), "the user's Secret is gone");
    },
  );

  await step("applied again: the same cluster, the value is there", async () => {
    await kubernetes.apply(raftCluster(cluster));
    const { status } = await waitReady(context, cluster);
    check(
      status?.clusterID === clusterID,
      `clusterID was ${clusterID ?? "?"} and is ${status?.clusterID ?? "?"}: not adopted`,
    );
    await expectValue(context, cluster, PAIR);
  });

  await step("it still requires a login and TLS, and the user has the same key", async () => {
    await checkModes(context, cluster);
    const { "tls.key": key } = await loginOf(context, cluster);
    check(key === login["tls.key"], `${appName(cluster)} has other credentials`);
  });
}

async function checkModes(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const ready = await waitReady(context, cluster);
  const { auth, tls } = ready.status ?? {};
  const modes = [auth?.mode, tls?.policy?.client].join(" and ");
  check(modes === "Require and Require", `the modes of authentication and client TLS are ${modes}`);
  check(conditionOf(ready, "Authenticated")?.status === "True", "Authenticated is not True");
  const read = ["--command-timeout=3s", "get", PAIR.key];
  const answer = await etcdctl(context, cluster, read, { ...ANONYMOUS, mayFail: true });
  check(answer.includes("deadline exceeded"), `a plaintext client got ${answer}`);
}

async function deleteVolume(context: ScenarioContext, namespace: string): Promise<void> {
  const { kubernetes, step } = context;
  const cluster = { namespace, name: "gone" };
  const spec = { storage: { size: "1Gi", retentionPolicy: { whenDeleted: "Delete" } } };

  await step(
    "deleted with whenDeleted: Delete: the claim, the Secrets and the user go",
    async () => {
      await kubernetes.apply(raftCluster(cluster, spec));
      await waitReady(context, cluster);
      await deleteCluster(context, cluster);
      await waitFor("the claim to go", 60_000, async () =>
        (await kubernetes.get("pvc", { namespace, name: claimName(cluster.name, 0) })) === null
          ? true
          : null,
      );
      await waitFor("the Secrets to go", 60_000, async () => {
        const selector = selectorText(cluster.name);
        return (await kubernetes.list("secrets", { namespace, selector })).length === 0 || null;
      });
      for (const kind of ["raftuser", "secret"]) {
        const where = { namespace, name: appName(cluster) };
        await waitFor(`the ${kind} ${where.name} to go`, 60_000, async () => {
          return (await kubernetes.get(kind, where)) === null || null;
        });
      }
    },
  );
}

async function deleteNamespace(context: ScenarioContext): Promise<void> {
  const { kubernetes, step } = context;
  const namespace = await context.createNamespace("whole");

  await step("a namespace deleted with a cluster in it goes", async () => {
    const cluster = { namespace, name: "inside" };
    await kubernetes.apply(raftCluster(cluster));
    await waitReady(context, cluster);
    await kubernetes.kubectl(["delete", "namespace", namespace, "--timeout=120s"]);
  });
}
