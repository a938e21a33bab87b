import { describe, expect, it, onTestFinished } from "vitest";
import { fullOnly } from "../../support/full-only.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { hasProgram, SnapshotShell } from "./snapshot-shell.ts";

/** Prints the files in a folder that are not encrypted. */
const plaintextIn = (folder: string): string =>
  `grep -rL --exclude='*.part' '^age-encryption.org/v1' ${folder} || true`;

describe("encrypted backups", () => {
  it("are restored with the key, and change nothing with a wrong or missing key", async () => {
    const shell = await SnapshotShell.withCluster();
    await shell.newKey("key");
    await shell.newKey("other");
    const saved = await shell.ok("raftctl snapshot save file --encryption-key key --json");
    expect(JSON.parse(saved)).toMatchObject({ revision: 2, encrypted: true });
    expect(await shell.ok("grep -c hunter2 file || true")).toBe("0\n");

    await shell.fails("raftctl snapshot restore file back", 78, "file is encrypted: give its key");
    const wrong = "raftctl snapshot restore file --data-dir volume --encryption-key other";
    await shell.fails(wrong, 78, "no key in other can decrypt it");
    await shell.fails("raftctl snapshot save file", 78, "not replaced by plaintext");
    await shell.fails("raftctl snapshot save key --encryption-key key", 78, "holds a private key");
    await shell.fails("raftctl snapshot save other", 78, "holds a private key");
    await shell.fails("raftctl snapshot save new --encryption-key typo", 78, "cannot be read");
    await shell.fails("raftctl snapshot save new --encryption-key ''", 64, "is empty");
    await shell.fails("RAFT_ENCRYPTION_KEY= raftctl snapshot save new", 64, "is empty");
    await shell.fails("raftctl snapshot save new --recipient ''", 78, "must be an age public key");
    await shell.ok("test ! -e volume -a ! -e default/back -a ! -e new");

    await shell.ok("raftctl snapshot restore file back --encryption-key <(cat key)");
    await shell.ok("raftctl local up back --detach --timeout=600");
    expect(await shell.ok("raftctl get secret --cluster back")).toBe("hunter2\n");
  });

  it("never continue in plaintext, and never give an older state for a wrong key", async () => {
    const shell = await SnapshotShell.withCluster();
    await shell.newKey("key");
    await shell.newKey("other");
    await shell.ok("raftctl snapshot save b/; raftctl put a 1; sleep 1");
    await shell.ok("raftctl snapshot save b/ --encryption-key key");
    const files = await shell.ok("ls b");

    await shell.fails("raftctl snapshot save b/ --keep 1", 78, "no plaintext is added");
    await shell.fails("raftctl archive b/ --keep-days 1 --buffer-dir buffer", 78, "no plaintext");
    await shell.ok("test ! -e buffer; mkdir old; cp key old/old-key");
    await shell.fails("raftctl archive b/ --encryption-key old", 78, "old");
    await shell.fails("raftctl snapshot restore b/ --data-dir v", 78, "is encrypted");
    await shell.fails(
      "raftctl snapshot restore b/ --data-dir v --encryption-key other",
      78,
      "no key",
    );
    await shell.fails("raftctl snapshot verify b/ --encryption-key other", 78, "no key");
    expect(await shell.ok("ls b")).toBe(files);

    shell.environment["RAFT_ENCRYPTION_KEY"] = "key";
    await shell.ok("raftctl snapshot verify b/");
    expect(await shell.ok("raftctl snapshot restore b/ --data-dir v")).toContain("revision 3");
    const older = await shell.ok("raftctl snapshot restore b/ --data-dir w --to-revision 2");
    expect(older).toContain("revision 2");
  });

  fullOnly?.it("can be written with public keys alone, each of which decrypts them", async () => {
    const shell = await SnapshotShell.withCluster();
    const [first, second] = [await shell.newKey("first"), await shell.newKey("second")];
    await shell.ok(`raftctl snapshot save b/ --recipient ${first} --recipient ${second}`);

    expect(await shell.ok(plaintextIn("b"))).toBe("");
    await shell.ok("raftctl snapshot verify b/ --encryption-key first");
    await shell.ok("raftctl snapshot verify b/ --encryption-key second");
    await shell.fails(`raftctl archive b/ --recipient ${first}`, 64, "public keys are not enough");
  });

  it("keep the archiver of another cluster out, although it cannot read them", async () => {
    const [shell, other] = await Promise.all([
      SnapshotShell.withCluster(),
      RaftCluster.bootstrap({}),
    ]);
    onTestFinished(() => other.close());
    await Promise.all(["key", "other", "rotated"].map((name) => shell.newKey(name)));
    const endpoint = other.node(1).addresses.client;
    const foreign = `raftctl archive b/ --encryption-key other --endpoint ${endpoint}`;
    await shell.ok("raftctl snapshot save b/ --encryption-key key; sleep 1");
    await shell.fails(foreign, 78, "give each cluster a folder of its own");

    const args = [shell.path("b/"), `--encryption-key=${shell.path("rotated")}`];
    const archive = await RunningArchive.start(shell.raftctl, args);
    await archive.until({ reason: "Archiving" });
    await archive.stop();
    await shell.ok("rm b/*.cluster");
    await shell.fails(foreign, 78, "give each cluster a folder of its own");

    await shell.ok('rm "$(ls b/changes/*.changes | tail -n 1)"');
    await shell.fails("raftctl snapshot verify b/ --encryption-key rotated", 78, "are missing");
  });

  it("follow a key rotation while the archive runs", async () => {
    const shell = await SnapshotShell.withCluster();
    await shell.ok("mkdir keys");
    await shell.newKey("keys/key");
    await shell.newKey("next");
    const args = [shell.path("b/"), `--encryption-key=${shell.path("keys")}`];
    const archive = await RunningArchive.start(shell.raftctl, args);
    await archive.until({ reason: "Archiving", revision: 2 });
    await shell.ok("raftctl put before 1");
    await archive.until({ revision: 3 });
    await shell.ok("cp keys/key keys/old-key; cp next new; mv new keys/key; raftctl put after 1");
    await archive.until({ revision: 4 });
    await archive.stop();

    expect(await shell.ok(plaintextIn("b"))).toBe("");
    const restore = "raftctl snapshot restore b/ --data-dir v --encryption-key";
    await shell.fails(`${restore} keys/old-key`, 78, ".changes is encrypted, and no key");
    await shell.fails(`${restore} next`, 78, ".snapshot is encrypted, and no key");
    expect(await shell.ok(`${restore} keys`)).toContain("revision 4");
  });

  fullOnly?.it("pass through pipes and exports", async () => {
    const shell = await SnapshotShell.withCluster();
    const recipient = await shell.newKey("key");
    shell.environment["RAFT_ENCRYPTION_KEY"] = "key";
    await shell.ok(
      "mkdir out; raftctl snapshot save - | tee out/piped | raftctl snapshot status -",
    );
    await shell.ok(`raftctl snapshot export out/piped out/etcd --recipient ${recipient}`);
    expect(await shell.ok(plaintextIn("out"))).toBe("");
    expect(await shell.ok("gzip <out/etcd | raftctl snapshot status -")).toContain("of an etcd");

    const { stderr } = await shell.run("raftctl snapshot export out/piped for-etcdutl");
    expect(stderr).toContain("for-etcdutl is not encrypted");
    await shell.ok("grep -q hunter2 for-etcdutl");
  });

  it.skipIf(!hasProgram("age"))("are exchanged with the age tool (needs age)", async () => {
    const shell = await SnapshotShell.withCluster();
    await shell.ok("age-keygen -o key; age-keygen -o offline");
    await shell.ok("head -c 300000 /dev/urandom | raftctl put large");
    await shell.ok(
      'raftctl snapshot save ours --encryption-key key --recipient "$(age-keygen -y offline)"',
    );

    await shell.ok("age -d -i key ours >plain; age -d -i offline ours | cmp - plain");
    expect(await shell.ok("raftctl snapshot status plain")).toContain("plain is complete:");

    await shell.ok("gzip <plain | age -e -i key >packed; age -e -i key plain >theirs");
    for (const file of ["theirs", "packed"]) {
      const restore = `raftctl snapshot restore ${file} --data-dir v-${file} --encryption-key key`;
      expect(await shell.ok(restore)).toContain("holds revision 3");
    }
    const armored = "age -e -a -i key plain | raftctl snapshot status - --encryption-key key";
    await shell.fails(armored, 78, "age --armor");
  });
});
