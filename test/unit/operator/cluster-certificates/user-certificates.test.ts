import { X509Certificate } from "node:crypto";
import { beforeEach, describe, expect, it } from "vitest";
import type { CertificateFiles } from "../../../../src/operator/cluster-certificates/inspect.ts";
import type { MemberReport } from "../../../../src/operator/cluster-certificates/plan-certificates.ts";
import {
  keepUserCertificates,
  keepUsersCa,
  type UserCertificateState,
} from "../../../../src/operator/cluster-certificates/user-certificates.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { isRevoked, type RevokedName } from "../../../../src/tls/revoked-names.ts";
import { MemoryCertificates } from "../../../support/memory-certificates.ts";
import { existingCluster, sampleCluster } from "../crd/sample-cluster.ts";
import { findRefusal } from "./handshake.ts";
import { authority, DAY_MS, leafOf, NOW_MS } from "./pairs.ts";

const { signal } = new AbortController();
const YEAR_MS = 365 * DAY_MS;
const SETTLED = { problem: null, waitingFor: null, revoked: [] };

const fingerprints = (pem: string) => readCertificates(pem).map(({ fingerprint }) => fingerprint);

describe("the certificates of users", () => {
  let store: MemoryCertificates;
  let nowMs: number;
  let users: string[];
  let trusted: string;
  let inForce: readonly RevokedName[];
  let otherSiteSecretName: string | null;

  beforeEach(async () => {
    store = new MemoryCertificates();
    nowMs = NOW_MS;
    users = ["app"];
    inForce = [];
    otherSiteSecretName = null;
    trusted = (await authority()).certificate;
  });

  const clusterNow = () =>
    sampleCluster({
      auth: { certificates: users },
      ...(otherSiteSecretName !== null && {
        tls: { client: { certificates: "None", otherSiteSecretName } },
      }),
    });
  const keepCa = () => keepUsersCa(clusterNow(), { store, nowMs }, signal);
  /** The members have read `known`, by default every CA of users. */
  const keep = async (known?: string): Promise<UserCertificateState> => {
    const ca = await keepCa();
    const report: MemberReport = {
      name: "demo-0",
      leaf: "any",
      trusted: [],
      clientAuthorities: fingerprints(known ?? ca!.trusted),
    };
    const members = { trusted, reports: [report], revoked: inForce };
    return keepUserCertificates(clusterNow(), members, { store, nowMs }, signal);
  };
  const secret = (user: string): CertificateFiles => store.own.get(`demo-user-${user}`)!;

  it("name the user, and are good for clients alone", async () => {
    expect(await keep()).toEqual(SETTLED);

    const { subject, keyUsage } = new X509Certificate(secret("app").certificate);
    expect([subject, keyUsage]).toEqual(["CN=app", ["1.3.6.1.5.5.7.3.2"]]);
    const members = await authority();
    const member = { ...(await leafOf(members)), trusted: members.certificate };
    const user = { ...secret("app"), trusted: members.certificate };
    const port = { ...member, trusted: store.own.get("demo-users")!.trusted };
    expect(await findRefusal({ server: port, client: user })).toBeNull();
    expect(await findRefusal({ server: member, client: user })).toBe("server");
  });

  it("wait until every member that answers has read their CA", async () => {
    expect(await keep("")).toEqual({
      ...SETTLED,
      waitingFor: "demo-0 has not yet loaded the CA that signs user certificates",
    });
    expect(secret("app")).toBeUndefined();

    await keep();
    expect(secret("app").trusted).toBe(trusted);
  });

  it("are renewed in time, and follow the CA of the members at once", async () => {
    await keep();
    const first = secret("app");
    trusted += (await authority()).certificate;
    await keep("");
    expect(secret("app")).toEqual({ ...first, trusted });

    nowMs += 50 * DAY_MS;
    await keep();
    expect(secret("app").certificate).toBe(first.certificate);
    nowMs += 11 * DAY_MS;
    await keep();
    expect(secret("app").certificate).not.toBe(first.certificate);
  });

  it("stay valid when their CA is replaced", async () => {
    const first = await keepCa();
    nowMs += 8 * YEAR_MS + DAY_MS;
    const next = await keepCa();

    expect(next!.certificate).not.toBe(first!.certificate);
    expect(fingerprints(next!.trusted)).toEqual([
      ...fingerprints(next!.certificate),
      ...fingerprints(first!.certificate),
    ]);
    nowMs += 2 * YEAR_MS;
    expect(await keepCa()).toMatchObject({ trusted: next!.trusted });
  });

  it("come back after somebody has deleted or damaged them", async () => {
    await keep();
    store.own.delete("demo-user-app");
    await keep();
    expect(secret("app")).toBeDefined();

    store.own.set("demo-user-app", { ...secret("app"), key: "damaged" });
    await keep();
    expect(secret("app").key).toContain("PRIVATE KEY");
  });

  it("do not wait for the one whose Secret belongs to somebody else", async () => {
    users = ["theirs", "app"];
    const readOwn = store.readOwn.bind(store);
    store.readOwn = (cluster, name) =>
      name === "demo-user-theirs"
        ? Promise.reject(new HostError("it is not ours", { code: "INVALID", what: name }))
        : readOwn(cluster, name);

    expect(await keep()).toEqual({ ...SETTLED, problem: "it is not ours" });
    expect(secret("app")).toBeDefined();
  });

  const isRefused = ({ certificate }: CertificateFiles, { revoked = [] }: UserCertificateState) =>
    readCertificates(certificate).some((leaf) =>
      isRevoked({ ...leaf, name: leaf.subject.slice("CN=".length) }, revoked),
    );

  it("are revoked with their name, and stay so however fast it returns", async () => {
    const earlier: CertificateFiles[] = [];
    for (let round = 0; round < 3; round += 1) {
      users = ["app", "kept"];
      const listed = await keep();
      expect(isRefused(secret("app"), listed)).toBe(false);
      expect(earlier.filter((files) => !isRefused(files, listed))).toEqual([]);
      earlier.push(secret("app"));

      users = ["kept"];
      const removed = await keep();
      expect(earlier.filter((files) => !isRefused(files, removed))).toEqual([]);
      expect(isRefused(secret("kept"), removed)).toBe(false);
      expect(secret("app").key).toBe("");
    }
  });

  it("stay revoked until they expire, even if the record is lost", async () => {
    await keep();
    const first = secret("app");
    users = [];
    inForce = (await keep()).revoked ?? [];
    store.issuedNames = "damaged";
    await keep();
    inForce = [];

    nowMs += 90 * DAY_MS;
    expect(isRefused(first, await keep())).toBe(true);
    nowMs += DAY_MS;
    expect(await keep()).toEqual(SETTLED);
  });

  it("are revoked at a site that has a copy of the record", async () => {
    await keep();
    const first = secret("app");
    users = [];
    await keep();
    const copy = { "issued-names.json": store.issuedNames };
    store = new MemoryCertificates();
    otherSiteSecretName = "other-site";
    store.userSecrets.set(otherSiteSecretName, copy);
    const members = { trusted, reports: [], revoked: [] };
    const withoutCa = await keepUserCertificates(clusterNow(), members, { store, nowMs }, signal);
    expect(isRefused(first, withoutCa)).toBe(true);
    await keep();
    store.userSecrets.clear();

    expect(isRefused(first, await keep())).toBe(true);
  });

  it("are not issued before their name is recorded", async () => {
    store.writeIssuedNames = () =>
      Promise.reject(new HostError("no", { code: "FORBIDDEN", what: "demo-users" }));

    expect((await keep()).problem).toContain("cannot be recorded");
    expect(secret("app")).toBeUndefined();
  });

  it("are not issued for a new name while the record is full", async () => {
    await keep();
    const [beforeSeconds, untilSeconds] = [1, Math.floor(nowMs / 1000) + 60];
    inForce = Array.from({ length: 255 }, (_, at) => ({
      name: `old-${at}`,
      beforeSeconds,
      untilSeconds,
    }));
    users = ["app", "new", "old-0"];

    expect((await keep()).problem).toMatch(
      /^no certificate is issued for new, because at most 256/,
    );
    expect([secret("new"), secret("old-0")]).toEqual([undefined, expect.anything()]);
  });

  it("do not exist in an open cluster before the spec mentions users, but outlive that", async () => {
    const without = existingCluster();
    expect(await keepUsersCa(without, { store, nowMs }, signal)).toBeNull();
    const ca = await keepCa();

    expect(await keepUsersCa(without, { store, nowMs }, signal)).toMatchObject({
      certificate: ca!.certificate,
    });
  });
});
