import { cp, mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import type { StoredCertificates } from "../../../../src/operator/cluster-certificates/certificate-store.ts";
import { LocalCertificates } from "../../../../src/operator/local-host/local-certificates.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import { makeFolder } from "./support.ts";

const CLUSTER = sampleCluster({ tls: { secretName: "mine" } });

describe("the certificates of a local cluster", () => {
  let folder: string;
  let store: LocalCertificates;
  let files: StoredCertificates;

  beforeEach(async () => {
    folder = await makeFolder();
    store = new LocalCertificates({ folder });
    const authority = await TestCa.create("cluster");
    const pair = await authority.issue();
    files = { ...pair, trusted: authority.certificate, clientAuthorities: null };
  });

  it("can be read by this user only, and leave nothing of earlier ones", async () => {
    await store.write(CLUSTER, { ...files, clientAuthorities: files.trusted });
    await store.write(CLUSTER, files);
    expect(await store.read()).toMatchObject(files);
    await store.writeCa(CLUSTER, files);

    const names = await readdir(folder);
    expect(names.filter((name) => name.includes("tls"))).toHaveLength(2);
    for (const path of ["tls/tls.key", "tls/tls.crt", "tls/ca.crt", "authority/tls.key"]) {
      expect((await stat(join(folder, path))).mode & 0o777, path).toBe(0o600);
    }
    expect((await stat(join(folder, "tls/"))).mode & 0o777).toBe(0o700);
  });

  it("are replaced in a copy of the folder that has no links", async () => {
    await store.write(CLUSTER, files);
    const copy = await makeFolder();
    await cp(folder, copy, { recursive: true, dereference: true });
    const copied = new LocalCertificates({ folder: copy });
    expect(await copied.read()).toMatchObject(files);

    await copied.write(CLUSTER, { ...files, clientAuthorities: files.trusted });

    expect(await copied.read()).toMatchObject({ clientAuthorities: files.trusted });
    expect(await readdir(copy)).toHaveLength(2);
  });

  it("count as missing when somebody has damaged or mixed them", async () => {
    const other = await (await TestCa.create("cluster")).issue();
    await store.write(CLUSTER, files);
    await store.writeCa(CLUSTER, files);

    await writeFile(join(folder, "tls/tls.key"), other.key);
    await writeFile(join(folder, "authority/tls.crt"), "nothing");

    expect([await store.read(), await store.readCa()]).toEqual([null, null]);
  });

  it("come from a folder that the user is told of", async () => {
    const path = join(folder, "secrets/mine");
    await expect(store.readUserSecret(CLUSTER, "mine")).rejects.toThrow(
      `spec.tls names the Secret mine, which is a folder for a local cluster: put tls.crt, tls.key, ca.crt into ${path}`,
    );
    await mkdir(path, { recursive: true });
    await writeFile(join(path, "tls.crt"), files.certificate);
    await writeFile(join(path, "ca.crt"), files.trusted);
    await expect(store.readUserSecret(CLUSTER, "mine")).rejects.toThrow(`put tls.key into ${path}`);

    await writeFile(join(path, "tls.key"), files.key);

    expect(await store.readUserSecret(CLUSTER, "mine")).toMatchObject({ "tls.key": files.key });
  });

  it.each(["../other", "..", "a/b", "", "/etc"])("are in no folder %j", async (name) => {
    await expect(store.readUserSecret(CLUSTER, name)).rejects.toThrow("cannot be the name");
  });

  it("that cannot be read are a problem with the file's name", async () => {
    await mkdir(join(folder, "secrets/mine/tls.crt"), { recursive: true });

    await expect(store.readUserSecret(CLUSTER, "mine")).rejects.toMatchObject({
      name: "HostError",
      message: expect.stringContaining("secrets/mine/tls.crt cannot be read: EISDIR"),
    });
  });
});
