import { execFile, spawn } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { findEtcd, findEtcdutl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { latin1 } from "../../support/user-client.ts";
import { MirrorSide, startEtcd } from "./mirror-stage.ts";

const program = findEtcd()?.path ?? "";
const etcdutl = findEtcdutl();

async function setup() {
  const [source, target] = await Promise.all([startEtcd(program), MirrorSide.start(false)]);
  await source.client.put("key", "value");
  return { ...source, target };
}

async function following(target: MirrorSide, ...args: readonly string[]) {
  const mirror = await target.mirror("--from", ...args);
  await mirror.shows({ reason: "Following" });
  return mirror;
}

async function untilPlanHas({ shared }: MirrorSide, text: string): Promise<void> {
  const codecs = [raft.v1.DescribeSpaceRequest, raft.v1.DescribeSpaceResponse] as const;
  await eventually(async () => {
    const facts = await shared.root.call("raft.v1.Spaces/Describe", codecs, {});
    expect(JSON.stringify(facts)).toContain(text);
  });
}

describe.skipIf(program === "")("a mirror of an etcd and its promotion (needs etcd)", () => {
  it("says that Ctrl-C cancels it, and fences nothing once its command is killed", async () => {
    const { endpoint, client, target } = await setup();
    const mirror = await following(target, endpoint);
    mirror.child.kill("SIGSTOP");
    const interrupted = target.start(["promote", "--yes"]);
    await untilPlanHas(target, "requested");
    interrupted.child.kill("SIGINT");
    expect(await interrupted.finished).toMatchObject({
      code: 130,
      stderr: expect.stringMatching(/cancelling.*--cancel/),
    });

    const killed = target.start(["promote", "--yes"]);
    await untilPlanHas(target, "requested");
    killed.child.kill("SIGKILL");
    await killed.finished;
    mirror.child.kill("SIGCONT");
    await untilPlanHas(target, "the request has expired");
    await client.put("key", "still writable");
  });

  it("fails over from a source that responds only if the loss is accepted", async () => {
    const { endpoint, client, target } = await setup();
    const mirror = await following(target, endpoint);
    expect(await target.run("promote", "--accept-data-loss")).toMatchObject({ code: 64 });
    expect(await target.run("promote", "--source-is-gone", "--yes")).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/still reaches the source.*--accept-data-loss/),
    });

    const forced = await target.run("promote", "--source-is-gone", "--accept-data-loss", "--yes");
    expect(forced).toMatchObject({ code: 0, stderr: expect.stringContaining("is NOT gone") });
    await mirror.shows({ message: "the target is open, and the source is fenced" });
    await expect(client.put("late", "")).rejects.toThrow("corrupt cluster");
  });

  it.skipIf(etcdutl === null)(
    "does not fence an etcd that is restored from an export",
    async () => {
      const { etcd, endpoint, client, target } = await setup();
      const mirror = await following(target, endpoint);
      await target.promote();
      await etcd.kill();
      const [saved, exported] = [join(target.folder, "saved"), join(target.folder, "exported")];
      expect(await target.run("snapshot", "save", saved)).toMatchObject({ code: 0 });
      expect(await target.raftctl.succeed("snapshot", "export", saved, exported)).toContain(
        "an etcd",
      );
      await rm(etcd.folder, { recursive: true });
      const restore = ["snapshot", "restore", exported, ...etcd.identityAmong([etcd])];
      await promisify(execFile)(etcdutl ?? "", restore);
      etcd.launch([etcd], "--unsafe-no-fsync", "--log-level=error");

      await mirror.shows({ isHealthy: true, message: expect.stringContaining("from an export") });
      await eventually(() => client.put("back", "at the etcd"));
    },
  );

  it("is refused for a source behind etcd grpc-proxy, whichever members that lists", async () => {
    const { endpoint, target } = await setup();
    for (const advertised of ["127.0.0.1:1", ""]) {
      const address = await freeAddress();
      const options = [`--listen-addr=${address}`, `--advertise-client-url=${advertised}`];
      const proxy = spawn(program, ["grpc-proxy", "start", `--endpoints=${endpoint}`, ...options], {
        cwd: target.folder,
        stdio: "ignore",
      });
      onTestFinished(() => void proxy.kill("SIGKILL"));
      const mirror = await following(target, address);
      await mirror.shows({ message: expect.stringContaining(`proxy at ${address}`) });
      for (const args of [[], ["--clients-stopped"]]) {
        expect(await target.run("promote", "--dry-run", ...args)).toMatchObject({
          code: 1,
          stdout: expect.stringContaining("through etcd grpc-proxy"),
        });
      }
      await mirror.stop();
    }
  });

  it("is refused for an etcd that another mirror has fenced", async () => {
    const [{ endpoint, target }, other] = await Promise.all([setup(), MirrorSide.start(false)]);
    const [second] = await Promise.all([following(other, endpoint), following(target, endpoint)]);
    await target.promote();

    await second.shows({ reason: "SourceClosed" });
    for (const args of [[], ["--clients-stopped"]]) {
      expect(await other.run("promote", "--dry-run", ...args)).toMatchObject({
        code: 1,
        stdout: expect.stringContaining("another mirror has fenced"),
      });
    }
  });

  it("is refused if only the source requires a login, unless that is accepted", async () => {
    const { endpoint, client, target } = await setup();
    const auth = (method: string, request: { finish(): Uint8Array }) =>
      client.exchange(`etcdserverpb.Auth/${method}`, request.finish());
    await auth("UserAdd", pb.AuthUserAddRequest.encode({ name: "root", password: "secret" }));
    await auth("UserGrantRole", pb.AuthUserGrantRoleRequest.encode({ user: "root", role: "root" }));
    await auth("AuthEnable", pb.AuthEnableRequest.encode({}));
    await following(target, endpoint, "--from-login=root:secret");

    for (const option of ["--dry-run", "--yes"]) {
      const { code, stdout } = await target.run("promote", option);
      expect(code).toBe(1);
      expect(stdout).toMatch(
        /the source requires a login.*run: .* promote .*--accept-weaker-target\n/,
      );
    }
    await target.promote("--accept-weaker-target");
  });

  fullOnly?.it("keeps a lease at the target while its client renews it at etcd", async () => {
    const { endpoint, client, target } = await setup();
    await following(target, endpoint);
    const grant = [pb.LeaseGrantRequest, pb.LeaseGrantResponse] as const;
    const renew = (ID: number) =>
      client.exchange(
        "etcdserverpb.Lease/LeaseKeepAlive",
        pb.LeaseKeepAliveRequest.encode({ ID }).finish(),
      );
    const renewed = new Set([1, 2]);
    const renewAll = () => Promise.all([...renewed].map(renew));
    // The lease that is not renewed lasts longer, so it ends after the other one would have.
    await client.call("etcdserverpb.Lease/LeaseGrant", grant, { ID: 1, TTL: 15 });
    await client.call("etcdserverpb.Lease/LeaseGrant", grant, { ID: 2, TTL: 18 });
    const renewing = setInterval(() => void Promise.allSettled([renewAll()]), 500);
    onTestFinished(() => clearInterval(renewing));
    await target.promote();
    renewed.delete(2);

    const moved = target.shared.connect();
    await eventually(async () => expect(await moved.leases()).not.toContain("2"));
    expect(await moved.leases()).toEqual(["1"]);
  });

  fullOnly?.it("compares all keys instead of making etcd fragment a large deletion", async () => {
    const { endpoint, client, target } = await setup();
    for (let group = 0; group < 100; group += 1) {
      const success = Array.from({ length: 120 }, (_, at) => ({
        requestPut: { key: latin1(`many/${group}/${at}/`.padEnd(1500, "x")) },
      }));
      await client.txn({ success });
    }
    const mirror = await following(target, endpoint);
    const { header } = await client.delete("many/", "many0");

    await mirror.shows({ reason: "Following", position: header?.revision });
    expect(await mirror.stop()).toContain("change too many keys at once");
  });
});
