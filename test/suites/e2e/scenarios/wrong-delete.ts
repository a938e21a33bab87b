import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { CLUSTER_ID_ANNOTATION, retainedSecretNames } from "../../../../src/operator/crd/names.ts";
import { isDeepStrictEqual } from "node:util";
import { textAt } from "../../../../src/utils/json.ts";
import { decodeSecret, type SecretTexts } from "../../../support/secret-client.ts";
import { backUpToVolume } from "../backups.ts";
import {
  type ClusterRef,
  deleteCluster,
  messageWith,
  patchSpec,
  raftCluster,
  scale,
  waitReady,
} from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { putWith, secretOf } from "../user-secrets.ts";
import { Writer } from "../writer.ts";

const WAIT_MAX_MS = 300_000;
const SPEC = {
  replicas: 3,
  deletionProtection: true,
  tls: { client: { mode: "Require" } },
  auth: { mode: "Require" },
};
const SINGLE = { ...SPEC, replicas: 1, deletionProtection: false };

export const WRONG_DELETE: Scenario = {
  name: "a wrong kubectl delete: refused, or undone for the old clients",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("wrong-delete"), name: "demo" };
    const { namespace } = cluster;
    const secret = await step("a protected cluster with a user", async () => {
      await kubernetes.apply(raftCluster(cluster, { ...SPEC, replicas: 4 }));
      await kubernetes.apply({
        apiVersion: "raft.crabmq.io/v1alpha1",
        kind: "RaftUser",
        metadata: { namespace, name: "app" },
        spec: { clusterName: "demo", access: "Root" },
      });
      await waitReady(context, cluster, WAIT_MAX_MS);
      await messageWith(context, cluster, { type: "DeletionProtected", text: "refuses" });
      return secretOf(context, "app", namespace);
    });
    const writer = await Writer.start(context, cluster, { secretName: "app" });

    await step("every deletion is refused, also without an operator", () =>
      checkRefusals(context, cluster),
    );
    await step("the operator still scales in", async () => {
      await scale(context, cluster, 3);
      await waitReady(context, cluster, WAIT_MAX_MS);
      const claim = await kubernetes.get("pvc", { namespace, name: "data-demo-3" });
      check(claim?.metadata.deletionTimestamp !== undefined || claim === null, "the claim stays");
    });
    await step("lifted, deleted and applied again: the old certificates work", async () => {
      await recreate(context, cluster);
      await writer.acknowledges(50, WAIT_MAX_MS);
      await expectAccepted(context, cluster, secret);
      await writer.stop();
    });
    await step("its backup is restored: the old certificates work", async () => {
      await backUpToVolume(context, cluster, "last");
      await startOver(context, cluster, { bootstrap: { restore: { backupName: "last" } } });
      await expectAccepted(context, cluster, secret);
    });
    await step("an empty cluster of the same name gets new credentials", async () => {
      const before = await credentialsOf(context, cluster);
      await startOver(context, cluster, {});
      const after = await credentialsOf(context, cluster);
      check(!after.some((one) => before.includes(one)), "a credential was used again");
      const answer = await putWith(context, cluster, { secret, key: "app/old" });
      check(answer !== "OK", "the old certificate still works");
    });
  },
};

async function checkRefusals(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes, operator } = context;
  const { namespace, name } = cluster;
  const secrets = retainedSecretNames(name).map((secret) => `secret/${secret}`);
  await operator.scale(0);
  try {
    for (const what of ["raft/demo", "pvc/data-demo-1", `namespace/${namespace}`, ...secrets]) {
      const { code, stderr } = await kubernetes.try(["delete", what, `--namespace=${namespace}`]);
      check(code !== 0 && stderr.includes("spec.deletionProtection"), `${what}: ${stderr}`);
    }
  } finally {
    await operator.scale(2);
  }
}

/** Deletes in the foreground, as Argo CD does, which removes every owned object at once. */
async function recreate(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const { namespace, name } = cluster;
  const identityOf = ({ status }: RaftCluster): unknown => [status?.clusterID, status?.compaction];
  const first = await waitReady(context, cluster);
  const before = await credentialsOf(context, cluster);
  await patchSpec(context, cluster, { deletionProtection: false });
  const where = `--namespace=${namespace}`;
  await kubernetes.kubectl(["delete", "raft", name, where, "--cascade=foreground"]);
  for (const secretName of retainedSecretNames(name)) {
    const found = await kubernetes.get("secret", { namespace, name: secretName });
    const id = textAt(found, "metadata", "annotations", CLUSTER_ID_ANNOTATION);
    check(id === first.status?.clusterID, `${secretName} records the cluster ${id}`);
  }
  await kubernetes.apply(raftCluster(cluster, SPEC));
  const second = await waitReady(context, cluster, WAIT_MAX_MS);
  check(
    first.status?.compaction !== undefined &&
      isDeepStrictEqual(identityOf(first), identityOf(second)),
    `the id and the history limits are now ${JSON.stringify(identityOf(second))}`,
  );
  check(isDeepStrictEqual(await credentialsOf(context, cluster), before), "a credential is new");
}

/** Deletes the cluster and its volumes, and creates one with a single member. */
async function startOver(
  context: ScenarioContext,
  cluster: ClusterRef,
  spec: Readonly<Record<string, unknown>>,
): Promise<void> {
  const { kubernetes } = context;
  await patchSpec(context, cluster, { deletionProtection: false });
  await deleteCluster(context, cluster);
  const selector = `--selector=raft.crabmq.io/cluster=${cluster.name}`;
  await kubernetes.kubectl(["delete", "pvc", selector, `--namespace=${cluster.namespace}`]);
  await kubernetes.apply(raftCluster(cluster, { ...SINGLE, ...spec }));
  await waitReady(context, cluster, WAIT_MAX_MS);
}

async function expectAccepted(
  context: ScenarioContext,
  cluster: ClusterRef,
  secret: SecretTexts,
): Promise<void> {
  await waitFor("a write with an old certificate", 60_000, async () => {
    const answer = await putWith(context, cluster, { secret, key: "app/old" });
    check(answer === "OK", answer);
    return true;
  });
}

/** Returns the admin token and the certificates of both CAs. */
function credentialsOf(context: ScenarioContext, cluster: ClusterRef): Promise<readonly string[]> {
  return Promise.all(
    retainedSecretNames(cluster.name).map(async (name) => {
      const texts = await textsOf(context, cluster, name);
      const credential = texts["token"] ?? texts["tls.crt"] ?? "";
      check(credential !== "", `the Secret ${name} is empty`);
      return credential;
    }),
  );
}

async function textsOf(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  name: string,
): Promise<SecretTexts> {
  const secret = await kubernetes.get("secret", { namespace, name });
  check(secret !== null, `the Secret ${name} does not exist`);
  return decodeSecret(secret);
}
