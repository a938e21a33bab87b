/** Sources that need credentials, and a source that is too old. */
import assert from "node:assert/strict";
import { writeFiles } from "../../../support/kube-apiserver.ts";
import { UserClient } from "../../../support/user-client.ts";
import { createCertificates } from "../certificates.ts";
import { EtcdStore } from "../etcd-store.ts";
import { RaftStore } from "../raft-store.ts";
import { fill } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import type { Scene } from "../scene.ts";
import { promoteUnderWrites } from "../writers.ts";

const PASSWORD = "pass:word";
/** The targets of these scenarios need no login. */
const OPEN_TARGET = ["--accept-weaker-target"];

/** The Secret is corrected step by step, while the mirror keeps running. */
export async function clientCertificates(scene: Scene, version?: string): Promise<void> {
  const certificates = await createCertificates(scene);
  const source = await EtcdStore.start(scene, { size: 1, version, certificates });
  const { files } = certificates.root;
  const { mirror, target, secret } = await protect(scene, source, { "ca.crt": files["ca.crt"]! });
  await mirror.until({ reason: "SourceUnreachable" });
  await writeFiles(secret, (await certificates.issueTo("stranger")).files);
  await mirror.until({ reason: "SourceRefused" });
  await writeFiles(secret, files);
  await promoteUnderWrites(scene, { source, target, mirror, args: OPEN_TARGET });
}

export async function password(scene: Scene, version?: string): Promise<void> {
  const etcd = await EtcdStore.start(scene, { size: 3, version, args: ["--bcrypt-cost=4"] });
  const wrong = { username: "root", password: "wrong" };
  const { mirror, target, secret } = await protect(scene, etcd, wrong);
  await mirror.until({ reason: "SourceRefused" });
  await writeFiles(secret, { password: PASSWORD });
  await mirror.catchUp();

  // This makes etcd forget all tokens, so the mirror must log in again.
  await etcd.etcdctl(`--user=root:${PASSWORD}`, "auth", "disable");
  await etcd.etcdctl("auth", "enable");
  const login = { headers: { token: await etcd.client.authenticate("root", PASSWORD) } };
  const client = new UserClient(etcd.client.address, login);
  scene.defer(() => client.close());
  const source = { addresses: etcd.addresses, login, client };
  await promoteUnderWrites(scene, { source, target, mirror, args: OPEN_TARGET });

  // A new process must be able to log in to the fenced source, or it could not guard the fence.
  await mirror.kill();
  mirror.start();
  await mirror.until({
    reason: "Promoted",
    message: "the target is open, and the source is fenced",
  });
}

export async function tooOld(scene: Scene, version: string): Promise<void> {
  const source = await EtcdStore.start(scene, { size: 1, version });
  const target = await RaftStore.start(scene, { name: "new", size: 1 });
  await fill(source.client, "key/", 10);
  const mirror = new RunningMirror(scene, { from: source.urls, target });
  const { message } = await mirror.until({ reason: "SourceUnsupported" });
  assert.ok(message.includes(version), message);
  assert.deepEqual(await target.client.list(), []);
}

/** Turns on the source's authentication, and starts a mirror whose Secret has these files. */
async function protect(
  scene: Scene,
  source: EtcdStore,
  files: Readonly<Record<string, string>>,
): Promise<{
  readonly mirror: RunningMirror;
  readonly target: RaftStore;
  readonly secret: string;
}> {
  await fill(source.client, "key/", 100);
  await source.etcdctl("user", "add", "root", `--new-user-password=${PASSWORD}`);
  await source.etcdctl("auth", "enable");
  const target = await RaftStore.start(scene, { name: "new", size: 1 });
  const secret = await scene.newFolder("secret");
  await writeFiles(secret, files);
  const args = [`--from-secret=${secret}`];
  return { mirror: new RunningMirror(scene, { from: source.urls, target, args }), target, secret };
}
