import { beforeEach, describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import type { FakeWorld } from "./fake-world.ts";
import { planAuthMode } from "../../../../src/operator/verdicts/auth-mode.ts";
import { createCredentials } from "../../../../src/tls/certificate-folder.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { observe, settle, startCluster } from "./scaling-world.ts";

const MINUTE_MS = 60_000;

describe("whether clients must be users", () => {
  let world: FakeWorld;

  beforeEach(async () => {
    world = await startCluster(3);
    world.auth = { mode: "Off", isManaged: false };
  });

  async function declare(auth: RaftClusterSpec["auth"]): Promise<void> {
    const { cluster } = world;
    const { auth: _before, ...spec } = cluster!.spec;
    world.cluster = { ...cluster!, spec: { ...spec, ...(auth && { auth }) } };
    await settle(world);
  }
  const told = () => world.writes.filter((write) => write.startsWith("setAuthMode"));
  const called = (atMs: number, address: string) => {
    const lastAnonymousCall = { atMs, method: "etcdserverpb.KV/Put", address };
    world.auth = { ...world.auth!, lastAnonymousCall };
  };

  it("stays as the clients want it while the spec does not say", async () => {
    world.auth = { mode: "Require", isManaged: false };
    await settle(world);

    expect([told(), world.condition("Authenticated")]).toEqual([[], "True/UsersRequired"]);
    expect(world.current().status?.auth).toEqual({ mode: "Require" });
  });

  it("warns of the users that a default storage limit does not apply to", async () => {
    const defaultLimits = { storageBytes: 1024, watches: 0, callsPerSecond: 0 };
    const report = async (count: number, names: readonly string[]): Promise<void> => {
      world.auth = { ...world.auth!, defaultLimits, unlimitedUsers: { count, names } };
      await declare({ defaultLimits: { storage: "1Ki" } });
    };

    await report(0, []);
    expect(world.condition("StorageLimited")).toBe("True/AllUsersLimited");
    await report(3, ["a", "b"]);
    expect(world.message("StorageLimited")).toMatch(/1Ki.*only to tenants.*: a, b, and 1 more$/);
    expect(world.events).toContainEqual(
      expect.objectContaining({ type: "Warning", reason: "UsersWithoutStorageLimit" }),
    );

    await declare(undefined);
    expect(world.condition("StorageLimited")).toBe("absent");
  });

  it("comes with default limits, which end when the spec has none", async () => {
    const none = { storageBytes: 0, watches: 0, callsPerSecond: 0 };
    const defaultLimits = { storage: "1.5Ki", watches: 7 };
    await declare({ mode: "Require" });
    world.authProblem = "the volume is full";
    await declare({ mode: "Require", defaultLimits });
    expect(world.message("Authenticated")).toMatch(/^spec.auth.defaultLimits .*is full/);

    world.authProblem = null;
    await settle(world);
    expect(world.auth?.defaultLimits).toEqual({ ...none, storageBytes: 1536, watches: 7 });
    expect(world.condition("Authenticated")).toBe("True/UsersRequired");

    await declare(undefined);
    expect(world.auth?.defaultLimits).toEqual(none);
    expect(world.writes.filter((write) => write === "setDefaultLimits")).toHaveLength(2);
  });

  it("is changed once for each change of the spec, and back", async () => {
    const seen: string[] = [];
    for (const mode of ["Off", "Allow", "Require", "Off"] as const) {
      await declare({ mode });
      expect(world.current().status?.auth).toEqual({ mode });
      seen.push(world.condition("Authenticated"));
    }
    expect(seen).toEqual([
      "False/UsersNotChecked",
      "False/AnonymousAllowed",
      "True/UsersRequired",
      "False/UsersNotChecked",
    ]);
    await declare(undefined);

    expect(world.auth).toMatchObject({ mode: "Off", isManaged: false });
    expect(told().map((write) => write.split(" ")[1])).toEqual([
      "Off",
      "Allow",
      "Require",
      "Off",
      "null",
    ]);
  });

  it("names the last client without a user, at most every five minutes", async () => {
    const startMs = Date.parse("2026-01-01T12:00:00Z");
    await declare({ mode: "Allow" });
    called(startMs, "10.0.0.7:5000");
    await settle(world);

    const text =
      "clients without a user may do everything: 10.0.0.7:5000 called etcdserverpb.KV/Put without a user at 2026-01-01T12:00:00Z";
    expect(world.condition("Authenticated")).toBe("False/AnonymousClients");
    expect(world.message("Authenticated")).toBe(text);
    expect(world.events).toContainEqual(
      expect.objectContaining({ type: "Warning", reason: "AnonymousClients" }),
    );
    called(startMs + 4 * MINUTE_MS, "10.0.0.8:5000");
    await settle(world);
    expect(world.message("Authenticated")).toBe(text);
    called(startMs + 5 * MINUTE_MS, "10.0.0.8:5000");
    await settle(world);
    expect(world.current().status?.auth?.lastAnonymousCall?.address).toBe("10.0.0.8:5000");
  });

  it("stays if the cluster refuses, while everything else goes on", async () => {
    world.authProblem = "root user does not exist";
    await declare({ mode: "Require" });
    expect(world.condition("Authenticated")).toBe("False/AuthModeRefused");
    expect(world.message("Authenticated")).toContain("root user does not exist");

    world.setReplicas(5);
    await settle(world);
    expect(world.theRaft().voters).toHaveLength(5);

    world.authProblem = null;
    await settle(world);
    expect(world.condition("Authenticated")).toBe("True/UsersRequired");
  });

  it("is not Require before every member knows the CAs that users' certificates need", async () => {
    const { spec, ...resource } = world.current();
    const known = { policy: INITIAL_POLICY, certificate: "leaf", trusted: [], problem: null };
    const planned = async (mode: "Allow" | "Require", clientAuthorities: readonly string[]) => {
      const seen = await observe(world, world);
      const pods = seen.pods.map(({ pod, report }) => {
        const tls = { ...known, clientAuthorities, trustsIntermediates: true };
        return report.kind === "answered"
          ? { pod, report: { ...report, status: { ...report.status, tls } } }
          : { pod, report };
      });
      const cluster = { ...resource, spec: { ...spec, auth: { mode } } };
      return planAuthMode({ ...seen, cluster, pods, certificates });
    };
    const ca = await TestCa.create("users");
    const certificates = createCredentials({
      ...(await ca.issue()),
      trusted: ca.certificate,
      clientAuthorities: ca.certificate,
    });

    expect(await planned("Require", [])).toEqual({
      kind: "wait",
      why: "demo-0 has not loaded the client CAs yet",
    });
    expect(await planned("Allow", [])).toMatchObject({ kind: "set", mode: "Allow" });
    const authorities = [...certificates.clientFingerprints];
    expect(await planned("Require", authorities)).toMatchObject({ kind: "set", mode: "Require" });
  });

  it("does not change with an election, or while nobody answers", async () => {
    await declare({ mode: "Require" });
    for (const volume of world.volumes.values()) {
      volume.leads = false;
    }
    world.theRaft().leaderId = null;
    await settle(world);
    expect(world.condition("Authenticated")).toBe("True/UsersRequired");

    for (const ordinal of [0, 1, 2]) {
      world.silent.add(ordinal);
    }
    await settle(world);
    expect([world.condition("Authenticated"), world.condition("Ready")]).toEqual([
      "True/UsersRequired",
      expect.stringContaining("False"),
    ]);
  });

  it("is left alone while the cluster is paused", async () => {
    world.cluster = { ...world.current(), spec: { ...world.current().spec, paused: true } };
    await declare({ mode: "Allow" });

    expect(told()).toEqual([]);
  });
});
