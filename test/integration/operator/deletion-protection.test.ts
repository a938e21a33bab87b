import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeClient } from "../../../src/operator/kube-runtime/kube-client.ts";
import {
  RAFT_CLUSTERS,
  SECRETS as SECRET_KIND,
  VOLUME_CLAIMS,
} from "../../../src/operator/kube-runtime/kube-kinds.ts";
import {
  allowDeletion,
  checkProtection,
} from "../../../src/operator/kubernetes-host/deletion-protection.ts";
import { restoreSnapshot } from "../../../src/operator/backup/restore-snapshot.ts";
import {
  createMembersCa,
  keepCertificates,
} from "../../../src/operator/cluster-certificates/certificate-keeper.ts";
import { CLUSTER_ID_ANNOTATION, retainedSecretNames } from "../../../src/operator/crd/names.ts";
import { KubernetesHost } from "../../../src/operator/kubernetes-host/kubernetes-host.ts";
import { toRaftCluster } from "../../../src/operator/kubernetes-host/raft-cluster.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { listAt, textAt } from "../../../src/utils/json.ts";
import { eventually } from "../../support/eventually.ts";
import type { KubeApiServer } from "../../support/kube-apiserver.ts";
import { documentsOf, PROGRAM, startRealApi } from "./real-api.ts";

const SIGNAL = new AbortController().signal;
const NAMESPACE = "/api/v1/namespaces/data";
const CLAIMS = `${NAMESPACE}/persistentvolumeclaims`;
const SECRETS = `${NAMESPACE}/secrets`;
const CLUSTERS = "/apis/raft.crabmq.io/v1alpha1/namespaces/data/raftclusters";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const OWNED = [
  "/apis/apps/v1/namespaces/data/statefulsets/kept",
  "/apis/policy/v1/namespaces/data/poddisruptionbudgets/kept",
  `${NAMESPACE}/services/kept-peers`,
  `${NAMESPACE}/services/kept-client`,
  `${NAMESPACE}/serviceaccounts/kept-node`,
];
const DEMO = { kind: RAFT_CLUSTERS, namespace: "data", name: "demo" };

const cleanups: (() => Promise<void>)[] = [];
let server: KubeApiServer;
let client: KubeClient;

async function create(path: string, object: object): Promise<string> {
  const answer = await server.call("POST", path, object);
  expect(answer).toMatchObject({ status: 201 });
  return textAt(JSON.parse(answer.body), "metadata", "uid") ?? "";
}

function createCluster(name: string, spec: object): Promise<string> {
  const type = { apiVersion: "raft.crabmq.io/v1alpha1", kind: "RaftCluster" };
  return eventually(() => create(CLUSTERS, { ...type, metadata: { name }, spec }));
}

function createClaim(name: string, volumeName: string): Promise<string> {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return create(CLAIMS, { metadata: { name }, spec: { ...spec, volumeName } });
}

async function check(): Promise<string | undefined> {
  const cluster = toRaftCluster((await client.get(DEMO, SIGNAL))!);
  const question = { cluster, memory: { protection: null } };
  return (await checkProtection(question, { client, nowMs: 0 }, SIGNAL))?.kind;
}

/** Returns those of the objects whose deletion is refused. It deletes nothing. */
async function refused(paths: readonly string[]): Promise<readonly string[]> {
  const answers = await Promise.all(paths.map((one) => server.call("DELETE", `${one}?dryRun=All`)));
  for (const { status, body } of answers.filter((answer) => answer.status !== 200)) {
    expect([status, body]).toEqual([403, expect.stringContaining("kubectl patch raft demo")]);
  }
  return paths.filter((_path, at) => answers[at]?.status !== 200);
}

const claims = (...ends: readonly (number | string)[]): readonly string[] =>
  ends.map((end) => `${CLAIMS}/data-demo-${end}`);

// The tests continue one another, because an API server takes long to start.
describe.skipIf(!existsSync(PROGRAM))("deletion protection (needs kube-apiserver)", () => {
  const PROTECTED_SECRETS = ["demo-admin-token", "demo-authority", "demo-users"];
  const SECRET_NAMES = [...PROTECTED_SECRETS, "demo-tls", "other-authority"];
  const SECRET_PATHS = SECRET_NAMES.map((name) => `${SECRETS}/${name}`);
  const ALL = [NAMESPACE, CLAIMS, ...claims(0, 1, 2, 3, "copy"), ...SECRET_PATHS];
  const uids: string[] = [];

  beforeAll(async () => {
    ({ server, client } = await startRealApi(cleanups));
    // The gate also runs this file with the oldest promised API server, which must accept them all.
    for (const definition of documentsOf("manifests/crds.yaml")) {
      await create(DEFINITIONS, definition);
    }
    await create("/api/v1/namespaces", { metadata: { name: "data" } });
    await createCluster("demo", { deletionProtection: true });
    await createCluster("other", {});
    for (const end of [0, 1, 2, 3, "copy"]) {
      uids.push(await createClaim(`data-demo-${end}`, `volume-${end}`));
    }
    for (const name of SECRET_NAMES) {
      await create(SECRETS, { metadata: { name } });
    }
  });
  afterAll(async () => {
    for (const cleanUp of cleanups) {
      await cleanUp();
    }
  });

  it("is reported as enforced only once the policy is installed", async () => {
    expect(await check()).toBe("notEnforced");
    expect((await client.get(DEMO, SIGNAL))?.metadata.annotations).toBeUndefined();

    for (const object of documentsOf("manifests/admission-policies.yaml")) {
      const plural = `${object.kind.toLowerCase()}s`.replace(/ys$/, "ies");
      await create(`/apis/admissionregistration.k8s.io/v1/${plural}`, object);
    }

    await eventually(async () => expect(await check()).toBe("enforced"));
  });

  it("covers the cluster, its namespace, its claims and its CAs, and nothing else", async () => {
    expect(await refused([`${CLUSTERS}/demo`, `${CLUSTERS}/other`, CLUSTERS, ...ALL])).toEqual([
      `${CLUSTERS}/demo`,
      CLUSTERS,
      NAMESPACE,
      CLAIMS,
      ...claims(0, 1, 2, 3),
      ...SECRET_PATHS.slice(0, PROTECTED_SECRETS.length),
    ]);
    expect(await refused(["/api/v1/namespaces/kube-node-lease"])).toEqual([]);
  });

  it("leaves out a claim that has no volume, whose StorageClass may be mistyped", async () => {
    await createClaim("data-demo-5", "");

    expect(await refused(claims(5))).toEqual([]);
  });

  it("leaves out abandoned claims, and those of learners and removed members", async () => {
    await createClaim("data-demo-4", "volume-4");
    const members = [0, 1, 2, 4].map((ordinal) => ({
      nodeID: `${ordinal + 1}`,
      podName: `demo-${ordinal}`,
      ordinal,
      address: "address",
      role: ordinal === 4 ? "Learner" : "Voter",
      ready: true,
      storeID: "store",
    }));
    const volumes = [
      { name: "data-demo-0", uid: uids[0], ordinal: 0 },
      { name: "data-demo-1", uid: "of-an-earlier-claim", ordinal: 1 },
    ];
    const status = { members, abandoned: { clusterIDs: ["old"], volumes } };
    await client.replaceStatus(DEMO, { ...(await client.get(DEMO, SIGNAL))!, status }, SIGNAL);

    await eventually(async () =>
      expect(await refused(claims(0, 1, 2, 3, 4))).toEqual(claims(1, 2)),
    );
  });

  it("lets the operator delete exactly the claim that it has marked", async () => {
    for (const name of ["data-demo-1", "data-demo-2", "data-demo-9"]) {
      const ref = { kind: VOLUME_CLAIMS, namespace: "data", name };
      await allowDeletion(client, { ref, uid: uids[2]! }, SIGNAL);
    }

    expect(await refused(claims(1, 2))).toEqual(claims(1));
  });

  it("protects the cluster itself while the API server ignores the policy with parameters", async () => {
    const name = "deletion-protection.raft.crabmq.io";
    const bindings = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings";
    await server.call("DELETE", `${bindings}/${name}`);
    await eventually(async () => expect(await refused([NAMESPACE])).toEqual([]));

    expect(await refused([`${CLUSTERS}/demo`, `${CLUSTERS}/other`])).toEqual([`${CLUSTERS}/demo`]);

    const binding = documentsOf("manifests/admission-policies.yaml").find(
      (one) => one.kind.endsWith("Binding") && textAt(one, "metadata", "name") === name,
    );
    await create(bindings, binding!);
    await eventually(async () => expect(await refused([NAMESPACE])).toEqual([NAMESPACE]));
  });

  it("is lifted by the spec alone", async () => {
    await client.mergePatch(DEMO, { spec: { deletionProtection: false } }, SIGNAL);

    expect(await refused([`${CLUSTERS}/demo`])).toEqual([]);
    await eventually(async () => expect(await refused(ALL)).toEqual([]));
  });

  it("lets the operator retain Secrets, and replace them for another cluster", async () => {
    const key = { namespace: "data", name: "kept" };
    const host = new KubernetesHost(
      { adminDial: "podName", operatorNamespace: null },
      {
        client,
        events: { record: () => undefined },
        clock: new SystemClock(),
        unixMs: Date.now,
        newToken: randomUUID,
        hasSeen: () => false,
        restoreSnapshot,
      },
    );
    const observe = async () => (await host.observe(key, SIGNAL))!;
    const reconcile = async (): Promise<void> => {
      const { cluster, workload } = await observe();
      const members = { host: null, needsRoot: null, reports: [] };
      const dependencies = { store: host.certificates, nowMs: Date.now() };
      await keepCertificates({ cluster, members }, dependencies, SIGNAL);
      const observed = { observedSize: workload?.size ?? null, observedVersion: null };
      await host.ensure(
        cluster,
        { size: 1, image: "node:1", minAvailable: 1, ...observed },
        SIGNAL,
      );
    };
    const read = () =>
      Promise.all(
        retainedSecretNames("kept").map(async (name) => {
          const secret = await client.get({ kind: SECRET_KIND, namespace: "data", name }, SIGNAL);
          return {
            credential: textAt(secret, "data", "token") ?? textAt(secret, "data", "tls.crt"),
            id: textAt(secret, "metadata", "annotations", CLUSTER_ID_ANNOTATION),
            owners: listAt(secret, "metadata", "ownerReferences").length,
          };
        }),
      );
    const auth = { mode: "Require" };
    await createCluster("kept", { auth, storage: { retentionPolicy: { whenDeleted: "Delete" } } });
    await reconcile();
    await host.writeStatus((await observe()).cluster, { clusterID: "first" }, SIGNAL);
    expect(await read()).toMatchObject([1, 1, 1].map((owners) => ({ owners, id: "first" })));

    const storage = { retentionPolicy: { whenDeleted: "Retain" } };
    await client.mergePatch({ kind: RAFT_CLUSTERS, ...key }, { spec: { storage } }, SIGNAL);
    await reconcile();
    const { cluster } = await observe();
    await host.certificates.writeCa(cluster, await createMembersCa(cluster, Date.now()), SIGNAL);
    const before = await read();
    expect(before).toMatchObject([0, 0, 0].map((owners) => ({ owners, id: "first" })));

    // No garbage collector runs here.
    await server.call("DELETE", `${CLUSTERS}/kept`);
    await server.call("DELETE", `${SECRETS}/kept-tls`);
    for (const path of OWNED) {
      await server.call("DELETE", path);
    }
    await createCluster("kept", { auth });
    await expect(reconcile()).rejects.toThrow("generated anew");
    await reconcile();

    const old = before.map(({ credential }) => credential);
    const after = await read();
    expect(after.filter(({ credential }) => !credential || old.includes(credential))).toEqual([]);
    expect(after).toMatchObject([0, 0, 0].map((owners) => ({ owners, id: null })));
  });

  it("does not stop the deletion of the CRD, and refuses nothing without it", async () => {
    await client.mergePatch(DEMO, { spec: { deletionProtection: true } }, SIGNAL);
    await eventually(async () => expect(await refused([NAMESPACE])).toEqual([NAMESPACE]));
    const definition = `${DEFINITIONS}/raftclusters.raft.crabmq.io`;

    expect(await server.call("DELETE", definition)).toMatchObject({ status: 200 });

    await eventually(async () => expect((await server.call("GET", definition)).status).toBe(404));
    await eventually(async () => expect(await refused(ALL)).toEqual([]));
  });

  it("works again once the CRD is back", async () => {
    await create(DEFINITIONS, documentsOf("crds/raftclusters.raft.crabmq.io.yaml")[0]!);
    await createCluster("demo", { deletionProtection: true });

    await eventually(async () => expect(await check()).toBe("enforced"));
    expect(await refused(claims(1))).toEqual(claims(1));
  });
});
