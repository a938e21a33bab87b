import { expect, it } from "vitest";
import {
  type BackupWish,
  chooseBackup,
} from "../../../../../src/cli/raftctl/restore/choose-backup.ts";
import type { RaftBackup } from "../../../../../src/operator/backup/raft-backup.ts";
import type { RaftCluster } from "../../../../../src/operator/crd/api-types.ts";
import { FakeWorld, makeSpec } from "../../../operator/reconcile/fake-world.ts";

const destination = { s3: { bucket: "b", credentialsSecretName: "keys" } };
const [OLD, NEW] = ["default/demo/old/", "default/demo/new/"];
const backup = { schedule: "@daily", destination, keep: 1, suspend: false };
const CLUSTER: RaftCluster = {
  ...new FakeWorld(makeSpec({ backup })).current(),
  status: {
    clusterID: "new",
    archive: { folder: `s3://b/${NEW}`, recoverableFrom: "2026-03-10T12:00:00Z" },
    earlierArchives: [{ folder: `s3://b/${OLD}`, recoverableFrom: "2026-03-01T00:00:00Z" }],
  },
};
const NIGHTLY: RaftBackup = {
  apiVersion: "raft.crabmq.io/v1alpha1",
  kind: "RaftBackup",
  metadata: { name: "nightly", namespace: "default", uid: "1", resourceVersion: "1" },
  spec: { clusterName: "demo", destination, timeoutSeconds: 60, encryption: { secretName: "k" } },
  status: { phase: "Complete", completedAt: "2026-03-09", location: `s3://b/${OLD}1.snapshot` },
};

function choose(wish: Partial<BackupWish>, cluster: RaftCluster = CLUSTER): object {
  const usual = { from: undefined, timeline: undefined, skipHashCheck: false };
  return chooseBackup(cluster, [NIGHTLY], { ...usual, target: { kind: "newest" }, ...wish });
}

function at(time: string): BackupWish["target"] {
  return { kind: "time", timeMs: Date.parse(time) };
}

it("takes the archive by default, and the newest RaftBackup if there is none", () => {
  expect(choose({})).toEqual({ source: destination, path: NEW });
  expect(choose({}, { ...CLUSTER, status: { clusterID: "new" } })).toEqual({
    source: destination,
    path: `${OLD}1.snapshot`,
    encryption: { secretName: "k" },
  });
});

it("finds a time in the archive of the cluster that ran then", () => {
  expect(choose({ target: at("2026-03-10T13:00:00Z") })).toMatchObject({ path: NEW });
  expect(choose({ target: at("2026-03-10T11:00:00Z") })).toMatchObject({
    path: OLD,
    toTime: "2026-03-10T11:00:00Z",
  });
});

it("reads a path with the settings of its folder", () => {
  expect(choose({ from: "s3://b/default/demo/old" })).toEqual({
    source: destination,
    path: OLD,
    encryption: { secretName: "k" },
  });
});

it("reads a RaftBackup with the settings that it has used, and not with the cluster's", () => {
  const cluster = {
    ...CLUSTER,
    spec: makeSpec({ backup: { ...backup, encryption: { secretName: "new" } } }),
  };
  const { encryption: _key, ...plain } = NIGHTLY.spec;
  const used = { destination, encryption: { secretName: "k" } };
  const manual = {
    spec: { clusterName: "demo", timeoutSeconds: 60 },
    status: { ...NIGHTLY.status, ...used },
  };
  const wish = {
    from: "nightly",
    timeline: undefined,
    skipHashCheck: false,
    target: { kind: "newest" },
  } as const;
  const file = { source: destination, path: `${OLD}1.snapshot` };

  expect(chooseBackup(cluster, [{ ...NIGHTLY, spec: plain }], wish)).toEqual(file);
  expect(chooseBackup(cluster, [{ ...NIGHTLY, ...manual }], wish)).toEqual({
    ...file,
    encryption: used.encryption,
  });
});

it("says what is wrong with a backup that cannot be used", () => {
  expect(() => choose({ from: "other" })).toThrow("the RaftBackup other does not exist");
  expect(() => choose({ from: "s3://unknown/x/" })).toThrow("how to reach s3://unknown/x/");
  expect(() => choose({ from: "nightly", target: at("2026-03-09T00:00:00Z") })).toThrow(
    "--to-time needs the folder of a continuous backup",
  );
});

it("prefers the cluster's own destination to a newer RaftBackup that points elsewhere", () => {
  const elsewhere: RaftBackup = {
    ...NIGHTLY,
    spec: { ...NIGHTLY.spec, destination: { s3: { bucket: "other" } } },
    status: {
      phase: "Complete",
      completedAt: "2026-03-10",
      location: `s3://other/${NEW}2.snapshot`,
    },
  };
  const wish = {
    from: undefined,
    timeline: undefined,
    skipHashCheck: false,
    target: { kind: "newest" },
  } as const;
  const pathOf = (backups: readonly RaftBackup[], status: object = {}): string | undefined =>
    chooseBackup({ ...CLUSTER, status: { clusterID: "new", ...status } }, backups, wish).path;

  expect(pathOf([NIGHTLY, elsewhere])).toBe(`${OLD}1.snapshot`);
  expect(pathOf([elsewhere], { backup: { lastSuccessTime: "2026-03-09" } })).toBe(NEW);
  expect(pathOf([elsewhere])).toBe(`${NEW}2.snapshot`);
});
