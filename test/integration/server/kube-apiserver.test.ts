import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { buildBackupJob } from "../../../src/operator/backup/backup-job.ts";
import { toRaftBackup } from "../../../src/operator/backup/raft-backup.ts";
import { toRaftCluster } from "../../../src/operator/kubernetes-host/raft-cluster.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { newFolder, startNode } from "../../support/test-members.ts";

const { ClientMode, ClientCertificates, PeerMode } = raft.v1.TlsPolicy;

const apiServer = findKubeApiServer() ?? "";
const hasApiServer = existsSync(apiServer);

/** A node whose clients must use TLS. */
async function startTlsNode(
  authority: TestCa,
  clientCertificates: raft.v1.TlsPolicy.ClientCertificates,
  clients: TestCa = authority,
): Promise<RaftNodeProcess> {
  const folder = await newFolder();
  const tlsDir = join(folder, "tls");
  await writeCertificates(tlsDir, {
    pair: await authority.issue(),
    trusted: [authority],
    clientAuthorities: [clients],
  });
  const node = await startNode({
    folder,
    peerAddress: "127.0.0.1:2380",
    args: [`--tls-dir=${tlsDir}`],
  });
  await node.bootstrap();
  const tlsPolicy = {
    client: ClientMode.CLIENT_REQUIRE,
    clientCertificates,
    peers: PeerMode.PEERS_OFF,
  };
  const status = raft.v1.StatusRequest.encode({ tlsPolicy }).finish();
  await eventually(async () => {
    const answer = await node.admin("Status", status, (bytes) =>
      raft.v1.StatusResponse.decode(bytes),
    );
    expect({ ...answer?.tls?.policy, ready: answer?.ready }).toEqual({ ...tlsPolicy, ready: true });
  });
  return node;
}

/** Starts it, and returns how to call it. */
async function startApiServer(
  path: string,
  {
    node,
    authority,
    pair,
  }: {
    readonly node: RaftNodeProcess;
    readonly authority: TestCa;
    /** Its certificate as a client; null if it has none. */
    readonly pair: KeyPair | null;
  },
): Promise<KubeApiServer["call"]> {
  const own = pair === null ? {} : { "tls.crt": pair.certificate, "tls.key": pair.key };
  const files = { "ca.crt": authority.certificate, ...own };
  const server = await KubeApiServer.start(path, { address: node.addresses.client, files });
  onTestFinished(() => server[Symbol.asyncDispose]());
  return (...request) => server.call(...request);
}

it.skipIf(!hasApiServer).each([
  ["with a client certificate", true],
  ["without one", false],
])(
  "a kube-apiserver stores its objects by TLS, %s (needs kube-apiserver)",
  async (_how, hasCertificate) => {
    const authority = await TestCa.create("cluster");
    const { CERTIFICATES_NONE, CERTIFICATES_REQUIRE } = ClientCertificates;
    const demanded = hasCertificate ? CERTIFICATES_REQUIRE : CERTIFICATES_NONE;
    const node = await startTlsNode(authority, demanded);
    const pair = hasCertificate ? await authority.issue() : null;
    const call = await startApiServer(apiServer, { node, authority, pair });
    const map = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "stored" },
      data: { where: "in a RaftCluster" },
    };

    const url = "/api/v1/namespaces/default/configmaps";
    await eventually(async () =>
      expect(await call("POST", url, map)).toMatchObject({ status: 201 }),
    );
    const read = await call("GET", `${url}/stored`);

    expect(JSON.parse(read.body)).toMatchObject({ data: map.data });
  },
);

fullOnly?.it.skipIf(!hasApiServer)(
  "a kube-apiserver goes on in each mode, as a user (needs kube-apiserver)",
  async () => {
    const [authority, clients] = [await TestCa.create("cluster"), await TestCa.create("users")];
    const node = await startTlsNode(authority, ClientCertificates.CERTIFICATES_NONE, clients);
    node.tls = tlsOptions(authority, await authority.issue());
    const connection = await node.connectClient();
    const { AuthRoleAddRequest, AuthUserAddRequest, AuthUserGrantRoleRequest } = etcdserverpb;
    const options = { noPassword: true };
    for (const [method, bytes] of [
      ["RoleAdd", AuthRoleAddRequest.encode({ name: "root" })],
      ...["root", "kube-apiserver"].flatMap((name) => [
        ["UserAdd", AuthUserAddRequest.encode({ name, options })] as const,
        ["UserGrantRole", AuthUserGrantRoleRequest.encode({ user: name, role: "root" })] as const,
      ]),
    ] as const) {
      const { message } = await connection.unary(`/etcdserverpb.Auth/${method}`, bytes.finish());
      expect(message).not.toBeNull();
    }
    connection.close();
    const pair = await clients.issueTo("kube-apiserver");
    const call = await startApiServer(apiServer, { node, authority, pair });
    const { AUTH_MODE_ALLOW, AUTH_MODE_REQUIRE, AUTH_MODE_OFF } = raft.v1.AuthMode;

    const url = "/api/v1/namespaces/default/configmaps";
    for (const mode of [AUTH_MODE_ALLOW, AUTH_MODE_REQUIRE, AUTH_MODE_OFF]) {
      const request = raft.v1.SetAuthModeRequest.encode({ mode, command: "patch it" }).finish();
      expect(await node.admin("SetAuthMode", request, () => true)).toBe(true);
      const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: `mode-${mode}` } };
      await eventually(async () =>
        expect(await call("POST", url, map)).toMatchObject({ status: 201 }),
      );
      expect(await call("GET", url)).toMatchObject({ status: 200 });
    }
    expect((await node.status()).auth?.lastAnonymousCall ?? null).toBeNull();
  },
);

it.skipIf(!hasApiServer)(
  "a kube-apiserver accepts the definition of backups, and the Job of one (needs kube-apiserver)",
  async () => {
    const authority = await TestCa.create("cluster");
    const node = await startTlsNode(authority, ClientCertificates.CERTIFICATES_REQUIRE);
    const pair = await authority.issue();
    const call = await startApiServer(apiServer, { node, authority, pair });
    const definition = parse(readFileSync("crds/raftbackups.raft.crabmq.io.yaml", "utf8"));
    const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    expect(await call("POST", definitions, definition)).toMatchObject({ status: 201 });
    const url = "/apis/raft.crabmq.io/v1alpha1/namespaces/default/raftbackups";
    const backup = (name: string, destination: object): object => ({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftBackup",
      metadata: { name },
      spec: { clusterName: "demo", destination },
    });
    const volume = { claimName: "backups", path: "a" };
    const s3 = { bucket: "b", credentialsSecretName: "keys", authoritySecretName: "ca" };

    await eventually(async () =>
      expect(await call("POST", url, backup("volume", { volume }))).toMatchObject({ status: 201 }),
    );
    expect(await call("POST", url, backup("s3", { s3 }))).toMatchObject({ status: 201 });
    const azure = { account: "acme", container: "etcd-backups" };
    const gcs = { bucket: "acme.backups" };
    expect(await call("POST", url, backup("azure", { azure }))).toMatchObject({ status: 201 });
    expect(await call("POST", url, backup("gcs", { gcs }))).toMatchObject({ status: 201 });
    for (const [wrong, why] of [
      [{ azure: { ...azure, account: "evil.test/" } }, "must be the name of a storage account"],
      [{ azure: { ...azure, container: "a/b" } }, "give a folder in it as prefix"],
      [{ azure: { ...azure, endpoint: "https://a.test/?sig=s" } }, "put a SAS token into the"],
      [{ gcs: { bucket: "gs://b" } }, "must be the name of a bucket"],
      [{ gcs: { ...gcs, endpoint: "https://me:word@a.test" } }, "without a user or a query"],
      [{ azure, gcs }, "must have exactly one of"],
    ] as const) {
      expect(await call("POST", url, backup("wrong", wrong))).toMatchObject({
        status: 422,
        body: expect.stringContaining(why) as string,
      });
    }
    expect(await call("POST", url, backup("both", { s3, volume }))).toMatchObject({
      status: 422,
      body: expect.stringContaining("must have exactly one of s3, azure, gcs and volume") as string,
    });

    const cluster = toRaftCluster({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftCluster",
      ...raftCluster("demo"),
      metadata: {
        name: "demo",
        namespace: "default",
        uid: "1",
        resourceVersion: "1",
        generation: 1,
      },
    });
    for (const [name, destination] of Object.entries({ volume: { volume }, s3: { s3 } })) {
      const created = toRaftBackup(JSON.parse((await call("GET", `${url}/${name}`)).body));
      const facts = { settings: { destination }, image: "node:1", clusterID: "id" };
      const job = buildBackupJob(created, cluster, facts);
      const jobs = "/apis/batch/v1/namespaces/default/jobs?fieldValidation=Strict";
      expect(await call("POST", jobs, job)).toMatchObject({ status: 201 });
    }
  },
);

it.skipIf(!hasApiServer)(
  "a kube-apiserver refuses a wrong RaftUser with a sentence (needs kube-apiserver)",
  async () => {
    const authority = await TestCa.create("cluster");
    const node = await startTlsNode(authority, ClientCertificates.CERTIFICATES_NONE);
    const call = await startApiServer(apiServer, { node, authority, pair: null });
    for (const plural of ["raftclusters", "raftusers"]) {
      const definition = parse(readFileSync(`crds/${plural}.raft.crabmq.io.yaml`, "utf8"), {
        maxAliasCount: -1,
      });
      const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
      expect(await call("POST", definitions, definition)).toMatchObject({ status: 201 });
    }
    const url = "/apis/raft.crabmq.io/v1alpha1/namespaces/default/raftusers";
    const user = (spec: object, metadata: object = { generateName: "u" }): object => ({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftUser",
      metadata,
      spec: { clusterName: "demo", ...spec },
    });
    const ranges = (range: object): object => ({ access: "Ranges", ranges: [range] });
    const password = { authentication: { type: "Password" } };
    await eventually(async () =>
      expect(await call("POST", url, user({}, { name: "plain" }))).toMatchObject({ status: 201 }),
    );

    for (const spec of [
      {
        limits: { storage: "2Gi", watches: 1 },
        secret: { copies: { "etcd-client.crt": "tls.crt" } },
      },
      { access: "Root", secret: { authorityKey: true, copies: { key: "ca.key" } } },
      { ...ranges({ key: "a", end: "b" }), ...password, secret: { copies: { PW: "password" } } },
    ]) {
      expect(await call("POST", url, user(spec))).toMatchObject({ status: 201 });
    }
    for (const [spec, says] of [
      [{ access: "Ranges" }, "spec.ranges is required"],
      [ranges({ prefix: "a", key: "a" }), "either prefix or key"],
      [ranges({ key: "b", end: "a" }), "a key that comes before it"],
      [{ ...ranges({ key: "a" }), limits: { storage: "1Gi" } }, "storage needs spec.access Tenant"],
      [{ access: "Root", limits: { watches: 1 } }, "which has no limits"],
      [{ access: "Root", retentionPolicy: { whenDeleted: "Delete" } }, "Delete needs spec.access"],
      [{ limits: { storage: "2GB" } }, "must be a quantity from 1Ki"],
      [{ secret: { authorityKey: true } }, "authorityKey needs spec.access Root"],
      [{ secret: { copies: { key: "ca.key" } } }, "must copy keys that the Secret has"],
      [{ secret: { copies: { "ca.crt": "tls.crt" } } }, "must not replace a key"],
      [{ secret: { copies: { "a/b": "tls.crt" } } }, "must have keys of letters"],
      [{ authentication: { passwordSecretName: "a" } }, "only allowed with the type Password"],
    ] as const) {
      expect((await call("POST", url, user(spec))).body).toContain(says);
    }
    const { metadata } = JSON.parse((await call("GET", `${url}/plain`)).body) as {
      metadata: object;
    };
    for (const spec of [{ access: "Root" }, { clusterNamespace: "other" }, password]) {
      const { body } = await call("PUT", `${url}/plain`, user(spec, metadata));
      expect(body).toContain("cannot be changed: create another RaftUser");
    }
  },
);
