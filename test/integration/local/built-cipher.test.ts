import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import * as unchanged from "age-encryption";
import { beforeAll, describe, expect, it } from "vitest";
import { joinPieces } from "../../../src/backup/backup-destination.ts";
import { serveSnapshot } from "../../support/fake-kv-server.ts";
import { largeSnapshot } from "../../support/large-snapshot.ts";
import { builtLibrary } from "../../support/programs.ts";
import { SnapshotShell } from "./snapshot-shell.ts";

type Library = Pick<typeof unchanged, "Encrypter" | "Decrypter">;

const CHUNK_BYTES = 64 * 1024;
const TAG_BYTES = 16;
const SEALED_BYTES = CHUNK_BYTES + TAG_BYTES;
const SIZES = [0, 1, ...[1, 2].flatMap((n) => [-1, 0, 1].map((more) => n * CHUNK_BYTES + more))];

const identity = await unchanged.generateIdentity();
let bundle: URL;
let built: Library;

beforeAll(async () => {
  bundle = new URL("backup/encryption/age-library.js", builtLibrary());
  built = await import(bundle.href);
});

async function encrypt(library: Library, plaintext: Uint8Array, key = identity): Promise<Buffer> {
  const encrypter = new library.Encrypter();
  encrypter.addRecipient(await unchanged.identityToRecipient(key));
  return Buffer.from(await encrypter.encrypt(plaintext));
}

async function decrypt(library: Library, file: Uint8Array, key = identity): Promise<Buffer> {
  const decrypter = new library.Decrypter();
  decrypter.addIdentity(key);
  return Buffer.from(await decrypter.decrypt(file));
}

async function expectBothWays(plaintext: Buffer, key: string): Promise<void> {
  for (const [writer, reader] of [
    [built, unchanged],
    [unchanged, built],
  ] as const) {
    const read = await decrypt(reader, await encrypt(writer, plaintext, key), key);
    expect(read.equals(plaintext)).toBe(true);
  }
}

describe("the age library in the built package", () => {
  it("has the cipher of Node.js, and the licences of what it contains", async () => {
    const code = await readFile(bundle, "utf8");
    const licences = await readFile(new URL("age-library.licenses.txt", bundle), "utf8");

    expect(code).toContain("// src/backup/encryption/node-chacha.ts");
    expect(code).not.toContain("node_modules/@noble/ciphers/chacha.js");
    expect(licences).toMatch(/^age-encryption .*: BSD-3-Clause\n\nCopyright/m);
  });

  it.each(SIZES)("and the unchanged one read each other's files of %i bytes", async (size) => {
    await expectBothWays(randomBytes(size), identity);
  });

  it("and the unchanged one read each other's files with a post-quantum key", async () => {
    await expectBothWays(randomBytes(100), await unchanged.generateHybridIdentity());
  });

  it("refuses another key, and files that are changed, cut off, extended or reordered", async () => {
    const file = await encrypt(built, randomBytes(3 * CHUNK_BYTES));
    const start = file.length - 3 * SEALED_BYTES;
    const chunk = (at: number): Buffer =>
      file.subarray(start + at * SEALED_BYTES, start + (at + 1) * SEALED_BYTES);
    const flipped = (at: number): Buffer => Buffer.from(file).fill(~file.readUInt8(at), at, at + 1);
    const cuts = [1, TAG_BYTES, SEALED_BYTES - 1, SEALED_BYTES, 2 * SEALED_BYTES, 3 * SEALED_BYTES];

    for (const damaged of [
      ...[start - 1, start, start + CHUNK_BYTES, file.length - 1].map(flipped),
      ...cuts.map((bytes) => file.subarray(0, -bytes)),
      Buffer.concat([file, Buffer.of(0)]),
      Buffer.concat([file.subarray(0, start), chunk(1), chunk(0), chunk(2)]),
    ]) {
      await expect(decrypt(built, damaged)).rejects.toThrow("invalid authentication tag");
    }
    const other = await unchanged.generateIdentity();
    await expect(decrypt(built, file, other)).rejects.toThrow("no identity matched");
  });

  it("lets raftctl exchange backups with the unchanged one", async () => {
    const shell = await SnapshotShell.create();
    const snapshot = await joinPieces(largeSnapshot(1));
    const theirs = await encrypt(unchanged, snapshot);
    await writeFile(shell.path("key"), identity);
    await writeFile(shell.path("theirs"), theirs);
    await writeFile(shell.path("cut"), theirs.subarray(0, -1));
    const endpoint = await serveSnapshot(() => largeSnapshot(1));

    await shell.ok(`raftctl snapshot save ours --endpoint ${endpoint} --encryption-key key
      raftctl snapshot restore theirs --data-dir whole --encryption-key key`);

    const read = await decrypt(unchanged, await readFile(shell.path("ours")));
    expect(read.equals(snapshot)).toBe(true);
    const restore = "raftctl snapshot restore cut --data-dir half --encryption-key key";
    await shell.fails(restore, 78, "cut is damaged or cut off: it cannot be decrypted");
    await shell.ok("test ! -e half");
  });
});
