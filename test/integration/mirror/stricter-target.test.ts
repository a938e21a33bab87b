import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { MirrorSide } from "./mirror-stage.ts";

const etcd = findEtcd();
const ACCEPT = "--accept-stricter-target";

function refusal(pattern: RegExp): object {
  return { code: 1, stdout: expect.stringMatching(pattern) };
}

it("promotes a standby that is stricter than its primary only if that is accepted", async () => {
  const [east, west] = await Promise.all([MirrorSide.start(false), MirrorSide.start(true)]);
  await east.shared.root.put("key", "value");
  await west.shared.add({ name: "own" });
  const mirror = await west.mirror(...east.asSource);
  await mirror.shows({ reason: "Following" });

  const login = /spec.auth.mode is Require at the target, but Off.*"Off".*--accept-stricter-target/;
  expect(await west.run("promote", "--dry-run")).toMatchObject(refusal(login));
  expect(await west.run("promote", "--yes")).toMatchObject(refusal(login));
  await east.shared.root.put("key", "not fenced");

  await west.shared.users.setMode(raft.v1.AuthMode.AUTH_MODE_OFF);
  expect(await west.run("promote", "--dry-run")).toMatchObject({ code: 0 });

  await mirror.stop();
  const policy = { client: "Require", clientCertificates: "Optional", peers: "Off" } as const;
  await eventually(async () => expect(await tellPolicy(west.shared.node, policy)).toBe(true));
  const failover = ["--source-is-gone", `--cacert=${west.shared.node.folder}/tls/ca.crt`];
  expect(await west.run("promote", "--yes", ...failover)).toMatchObject(
    refusal(/: spec.tls.client.mode is Require at the target, but Allow at the source\./),
  );
  await west.promote(...failover, ACCEPT);
});

it.skipIf(etcd === null)(
  "finds out whether an etcd with TLS needs a login (needs etcd)",
  async () => {
    const [target, ca] = await Promise.all([MirrorSide.start(true), TestCa.create("etcd")]);
    const tlsFolder = join(target.folder, "etcd-tls");
    await writeCertificates(tlsFolder, { pair: await ca.issue(), trusted: [ca] });
    const source = await EtcdProcess.start(etcd?.path ?? "", join(target.folder, "etcd"), {
      tlsFolder,
    });
    onTestFinished(() => source.stop());
    const mirror = await target.mirror(
      `--from=https://${source.endpoint}`,
      "--from-secret",
      tlsFolder,
    );
    await mirror.shows({ reason: "Following" });

    for (const option of ["--dry-run", "--yes"]) {
      expect(await target.run("promote", option)).toMatchObject(refusal(/no need for a login/));
    }
    await target.promote(ACCEPT);
  },
);
