import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FINALIZER } from "../../src/operator/crd/api-types.ts";
import type { RaftClusterSpec } from "../../src/operator/crd/api-types.ts";
import type { ClusterKey } from "../../src/operator/crd/names.ts";
import type { Host, HostObservation } from "../../src/operator/facts/host.ts";
import { poll } from "../support/poll.ts";
import { TestCa } from "../support/test-certificates.ts";

/**
 * One host under test, with an empty place for one cluster, and what a person does to the resource
 * beside it.
 */
export interface HostSubject {
  readonly host: Host;
  readonly key: ClusterKey;
  /** An image that its pods can run. */
  readonly image: string;
  /** Creates the resource with the defaults. */
  createResource(): Promise<void>;
  changeSpec(changes: Partial<RaftClusterSpec>): Promise<void>;
  requestDeletion(): Promise<void>;
  /** Puts files where the spec can name them as a Secret. */
  createSecret(name: string, files: Readonly<Record<string, string>>): Promise<void>;
  /** Kills the process of a pod, as a crash does. */
  killProcess(ordinal: number): Promise<void>;
  close(): Promise<void>;
}

/** What every Host promises. `makeSubject` gives a new, empty place each time. */
export function describeHost(name: string, makeSubject: () => Promise<HostSubject>): void {
  describe(`${name} as a Host`, () => {
    const signal = new AbortController().signal;
    let subject: HostSubject;

    beforeEach(async () => {
      subject = await makeSubject();
    });
    afterEach(async () => {
      await subject.close();
    });

    const observe = async (): Promise<HostObservation> => {
      const observation = await subject.host.observe(subject.key, signal);
      if (observation === null) {
        throw new Error("the resource does not exist");
      }
      return observation;
    };

    /** Returns the first observation that satisfies `isSo`. Hosts act in their own time. */
    const until = async (
      what: string,
      isSo: (observation: HostObservation) => boolean,
    ): Promise<HostObservation> => {
      let last: HostObservation | null = null;
      const ask = async (): Promise<HostObservation | null> => {
        last = await observe();
        return isSo(last) ? last : null;
      };
      return await poll(what, ask, { explain: () => `; last: ${JSON.stringify(last, null, 1)}` });
    };

    const allRun =
      (size: number) =>
      ({ pods }: HostObservation): boolean =>
        pods.length === size && pods.every((pod) => pod.running && !pod.terminating);

    const ensure = async (size: number): Promise<HostObservation> => {
      const { cluster, workload } = await observe();
      const observedSize = workload?.size ?? null;
      const request = {
        size,
        image: subject.image,
        minAvailable: 1,
        observedSize,
        observedVersion: null,
      };
      await subject.host.ensure(cluster, request, signal);
      return until(`${size} pods running`, allRun(size));
    };

    const finalize = async (): Promise<void> => {
      await subject.host.addFinalizer((await observe()).cluster, signal);
    };

    it("has nothing where there is no resource", async () => {
      expect(await subject.host.observe(subject.key, signal)).toBeNull();
    });

    it("has neither workload nor pods nor volumes nor a token before the first ensure", async () => {
      await subject.createResource();

      const { workload, pods, volumes, cluster } = await observe();

      expect([workload, pods, volumes]).toEqual([null, [], []]);
      expect((await subject.host.sharedFiles(cluster, signal)).adminToken).toBeNull();
    });

    it("makes a pod and a volume of each ordinal below the size", async () => {
      await subject.createResource();

      const { workload, pods, volumes } = await ensure(2);

      expect(workload).toMatchObject({ size: 2, image: subject.image, upToDate: true });
      expect(new Set(pods.map(({ ordinal }) => ordinal))).toEqual(new Set([0, 1]));
      expect(new Set(volumes.map(({ ordinal }) => ordinal))).toEqual(new Set([0, 1]));
      expect(pods.every((pod) => pod.upToDate && pod.problem === null)).toBe(true);
      expect(new Set(pods.map(({ adminAddress }) => adminAddress)).size).toBe(2);
    });

    it("changes nothing when it ensures what is there", async () => {
      await subject.createResource();
      const before = await ensure(1);
      const token = (await subject.host.sharedFiles(before.cluster, signal)).adminToken;

      const after = await ensure(1);

      expect(token).toMatch(/.{32}/);
      expect((await subject.host.sharedFiles(after.cluster, signal)).adminToken).toBe(token);
      expect(after.pods[0]?.uid).toBe(before.pods[0]?.uid);
      expect(after.volumes).toEqual(before.volumes);
      expect(after.pods[0]?.peerAddress).toBe(before.pods[0]?.peerAddress);
    });

    it("runs a killed process again on the same volume", async () => {
      await subject.createResource();
      const before = await ensure(1);

      await subject.killProcess(0);

      const after = await until("restarted", ({ pods }) =>
        pods.some((pod) => pod.running && pod.restarts > 0),
      );
      expect(after.volumes).toEqual(before.volumes);
    });

    it.each([false, true])(
      "replaces a pod of this uid only, on the same volume, evicted: %s",
      async (evict) => {
        await subject.createResource();
        const before = await ensure(1);
        const uid = before.pods[0]!.uid;
        const remove = (pod: string): Promise<void> =>
          subject.host.deletePod(before.cluster, { ordinal: 0, uid: pod, evict }, signal);

        await remove("other");
        expect((await ensure(1)).pods[0]?.uid).toBe(uid);

        await remove(uid);
        const after = await until(
          "replaced",
          (seen) => allRun(1)(seen) && seen.pods[0]?.uid !== uid,
        );
        expect(after.volumes).toEqual(before.volumes);
        await remove(uid);
        expect((await ensure(1)).pods[0]?.uid).toBe(after.pods[0]?.uid);
      },
    );

    it("tells a pod that is behind the spec, until it is replaced", async () => {
      await subject.createResource();
      await ensure(1);
      await subject.changeSpec({ logLevel: "debug" });
      expect((await observe()).workload?.upToDate).toBe(false);

      const behind = await ensure(1);
      expect(behind.workload?.upToDate).toBe(true);
      expect(behind.pods[0]).toMatchObject({ upToDate: false, outdatedBy: "spec" });

      const { uid } = behind.pods[0]!;
      await subject.host.deletePod(behind.cluster, { ordinal: 0, uid, evict: false }, signal);
      const after = await until("replaced", (seen) => allRun(1)(seen) && seen.pods[0]?.uid !== uid);
      expect(after.pods[0]?.upToDate).toBe(true);
    });

    it("keeps volumes when the workload goes, and uses them again", async () => {
      await subject.createResource();
      const before = await ensure(2);

      await subject.host.deleteWorkload(before.cluster, signal);
      const without = await until("without pods", ({ pods }) => pods.length === 0);
      expect(without.workload).toBeNull();
      expect(without.volumes).toEqual(before.volumes);
      await subject.host.deleteWorkload(before.cluster, signal);

      expect((await ensure(2)).volumes).toEqual(before.volumes);
    });

    it("takes away the pods from the size on, and neither another pod nor any volume", async () => {
      await subject.createResource();
      const before = await ensure(3);

      const after = await ensure(1);

      expect(after.pods.map(({ uid }) => uid)).toEqual([before.pods[0]?.uid]);
      expect(after.volumes).toEqual(before.volumes);
    });

    it("makes a pod of an ordinal anew on the volume that was kept, at the same peer address", async () => {
      await subject.createResource();
      const before = await ensure(2);
      await ensure(1);

      const after = await ensure(2);

      expect(after.volumes).toEqual(before.volumes);
      expect(after.pods[1]?.uid).not.toBe(before.pods[1]?.uid);
      expect(after.pods[1]?.peerAddress).toBe(before.pods[1]?.peerAddress);
    });

    it("gives a fresh volume to an ordinal whose volume was deleted", async () => {
      await subject.createResource();
      const { cluster, volumes } = await ensure(2);
      await ensure(1);
      const { uid } = volumes[1]!;
      await subject.host.deleteVolume(cluster, { ordinal: 1, uid }, signal);
      await until("without the volume", (seen) => seen.volumes.length === 1);

      const after = await ensure(2);

      expect(after.volumes[0]).toEqual(volumes[0]);
      expect(after.volumes[1]?.uid).not.toBe(uid);
    });

    it("discards a volume that is in use, and starts another pod on a fresh one", async () => {
      await subject.createResource();
      const { cluster, volumes, pods } = await ensure(2);
      const request = { ordinal: 0, uid: volumes[0]!.uid, podUid: pods[0]!.uid };

      await subject.host.discardVolume(cluster, request, signal);

      const after = await until(
        "on a fresh volume",
        (seen) =>
          allRun(2)(seen) && seen.volumes.length === 2 && seen.volumes[0]?.uid !== request.uid,
      );
      const podUids = after.pods.map(({ uid }) => uid);
      expect(podUids).not.toContain(request.podUid);
      expect(podUids).toContain(pods[1]?.uid);
      expect(after.volumes[1]).toEqual(volumes[1]);
      await subject.host.discardVolume(cluster, request, signal);
      expect((await ensure(2)).volumes).toEqual(after.volumes);
    });

    it("does not scale a workload that has another size by now", async () => {
      await subject.createResource();
      const stale = await ensure(1);
      const before = await ensure(3);
      const request = {
        size: 2,
        image: subject.image,
        minAvailable: 1,
        observedSize: 1,
        observedVersion: null,
      };

      await expect(subject.host.ensure(stale.cluster, request, signal)).rejects.toMatchObject({
        code: "CONFLICT",
      });

      const after = await observe();
      expect(after.workload?.size).toBe(3);
      expect(after.pods.map(({ uid }) => uid)).toEqual(before.pods.map(({ uid }) => uid));
    });

    it("deletes a volume of this uid only", async () => {
      await subject.createResource();
      const { cluster, volumes } = await ensure(1);
      await subject.host.deleteWorkload(cluster, signal);
      await until("without pods", ({ pods }) => pods.length === 0);

      await subject.host.deleteVolume(cluster, { ordinal: 0, uid: "other" }, signal);
      expect((await observe()).volumes).toEqual(volumes);

      const { uid } = volumes[0]!;
      await subject.host.deleteVolume(cluster, { ordinal: 0, uid }, signal);
      await until("without volumes", (seen) => seen.volumes.length === 0);
      await subject.host.deleteVolume(cluster, { ordinal: 0, uid }, signal);
    });

    it("writes the status of exactly the version it was computed from", async () => {
      await subject.createResource();
      const { cluster } = await observe();

      const stored = await subject.host.writeStatus(cluster, { clusterID: "one" }, signal);

      expect(stored.status?.clusterID).toBe("one");
      expect(stored.metadata.generation).toBe(cluster.metadata.generation);
      await expect(
        subject.host.writeStatus(cluster, { clusterID: "two" }, signal),
      ).rejects.toMatchObject({ code: "CONFLICT" });
      expect((await observe()).cluster.status?.clusterID).toBe("one");
    });

    it("drops what the next status does not have", async () => {
      await subject.createResource();
      const { cluster } = await observe();
      const stored = await subject.host.writeStatus(
        cluster,
        { clusterID: "one", image: "a" },
        signal,
      );

      await subject.host.writeStatus(stored, { clusterID: "one" }, signal);

      expect((await observe()).cluster.status?.image).toBeUndefined();
    });

    it("keeps a resource with a finalizer until that is removed", async () => {
      await subject.createResource();
      await finalize();
      await finalize();
      expect((await observe()).cluster.metadata.finalizers).toEqual([FINALIZER]);

      await subject.requestDeletion();
      const { cluster } = await observe();
      expect(cluster.metadata.deletionTimestamp).toBeDefined();

      await subject.host.removeFinalizer(cluster, signal);
      expect(await subject.host.observe(subject.key, signal)).toBeNull();
    });

    it("replaces each pod once, with a folder for certificates, when the cluster gets them", async () => {
      await subject.createResource();
      const { cluster } = await ensure(1);
      await subject.host.writeStatus(cluster, { tls: {} }, signal);
      expect((await observe()).workload?.upToDate).toBe(false);

      const { workload, pods } = await ensure(1);

      expect(workload).toMatchObject({ upToDate: true, hasCertificates: true });
      expect(pods[0]).toMatchObject({ upToDate: false, outdatedBy: "spec" });
    });

    it("keeps what nodes load and the authority apart, and replaces them as a whole", async () => {
      await subject.createResource();
      const { certificates } = subject.host;
      const { cluster } = await observe();
      expect(await certificates.read(cluster, signal)).toBeNull();
      expect(await certificates.readCa(cluster, signal)).toBeNull();
      const authority = await TestCa.create("cluster");
      const trusted = authority.certificate;
      const first = { ...(await authority.issue()), trusted, clientAuthorities: null };
      const second = { ...(await authority.issue()), trusted, clientAuthorities: trusted };
      const signer = await authority.issue();

      await certificates.writeCa(cluster, signer, signal);
      await certificates.write(cluster, first, signal);
      expect(await certificates.read(cluster, signal)).toMatchObject(first);
      await certificates.write(cluster, second, signal);

      expect(await certificates.read(cluster, signal)).toMatchObject(second);
      expect(await certificates.readCa(cluster, signal)).toEqual(signer);
    });

    it("keeps certificates for clients, each by its name", async () => {
      await subject.createResource();
      const { certificates } = subject.host;
      const { cluster } = await observe();
      const authority = await TestCa.create("clients");
      const files = { ...(await authority.issue()), trusted: authority.certificate };
      expect(await certificates.readOwn(cluster, "demo-user-app", signal)).toBeNull();

      await certificates.writeOwn(cluster, { name: "demo-user-app", files }, signal);

      expect(await certificates.readOwn(cluster, "demo-user-app", signal)).toMatchObject(files);
      expect(await certificates.readOwn(cluster, "demo-users", signal)).toBeNull();
    });

    it("keeps the record of issued names when the users' CA is replaced", async () => {
      await subject.createResource();
      const { certificates } = subject.host;
      const { cluster } = await observe();
      const replaceCa = async (): Promise<void> => {
        const authority = await TestCa.create("clients");
        const files = { ...(await authority.issue()), trusted: authority.certificate };
        await certificates.writeOwn(cluster, { name: "demo-users", files }, signal);
      };
      await replaceCa();
      expect(await certificates.readIssuedNames(cluster, signal)).toBe("");

      await certificates.writeIssuedNames(cluster, '{"issued":["app"]}', signal);
      await replaceCa();

      expect(await certificates.readIssuedNames(cluster, signal)).toBe('{"issued":["app"]}');
    });

    it("reads a Secret of the user", async () => {
      await subject.createResource();
      await subject.createSecret("people", { "ca.crt": "their authorities" });
      const { cluster } = await observe();

      const files = await subject.host.certificates.readUserSecret(cluster, "people", signal);

      expect(files).toEqual({ "ca.crt": "their authorities" });
    });

    it("counts a changed spec as a new generation", async () => {
      await subject.createResource();
      const before = (await observe()).cluster.metadata.generation;

      await subject.changeSpec({ paused: true });

      const { metadata, spec } = (await observe()).cluster;
      expect([metadata.generation, spec.paused]).toEqual([before + 1, true]);
    });
  });
}
