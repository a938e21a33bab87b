import { randomBytes } from "node:crypto";
import { mkdir, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { joinPieces, onePiece } from "../../../src/backup/backup-destination.ts";
import { BackupError } from "../../../src/backup/backup-error.ts";
import { BackupEncryption } from "../../../src/backup/encryption/backup-encryption.ts";
import { EncryptedDestination } from "../../../src/backup/encryption/encrypted-destination.ts";
import { isKeyFile, readKeys } from "../../../src/backup/encryption/key-files.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const CHUNK_BYTES = 64 * 1024;
const IDENTITY = await generateIdentity();
const RECIPIENT = await identityToRecipient(IDENTITY);

let root: string;

beforeEach(async () => {
  root = await createTempFolder("encryption-");
});
afterEach(async () => {
  await rm(root, { recursive: true, force: true });
});

async function file(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(root, name), content);
  return join(root, name);
}

async function destination(keyPath: string | null): Promise<EncryptedDestination> {
  const encryption = await BackupEncryption.open({ keyPath, recipients: [] });
  return new EncryptedDestination(new FolderDestination(join(root, "b")), {
    encryption,
    folder: "",
  });
}

describe("a key file", () => {
  it.each([
    ["no line end", IDENTITY],
    ["comments and CRLF", `# created: today\r\n# public key: ${RECIPIENT}\r\n${IDENTITY}\r\n\r\n`],
    ["a byte order mark and spaces", `\uFEFF  ${IDENTITY} \t\n`],
    ["a comment after the key", `${IDENTITY} # production\n`],
    ["the message of age-keygen", `Public key: ${RECIPIENT}\n${IDENTITY}\n`],
    ["UTF-16", Buffer.from(`\uFEFF# a\r\n${IDENTITY}\r\n`, "utf16le")],
    ["big-endian UTF-16", Buffer.from(`\uFEFF${IDENTITY}\r\n`, "utf16le").swap16()],
  ])("may have %s", async (_what, content) => {
    expect(await readKeys(await file("key", content))).toMatchObject({
      identities: [IDENTITY],
      recipients: [RECIPIENT],
    });
    // This keeps a snapshot from replacing the file.
    expect(isKeyFile(Buffer.from(content))).toBe(true);
  });

  it.each([
    ["nothing", "# empty\n", "contains no age identity"],
    ["a public key", RECIPIENT, "is a public key"],
    ["a key that is cut off", `\n${IDENTITY.slice(0, -1)}`, "line 2 of"],
    ["base64", btoa(`# a comment\n${IDENTITY}\n`), "base64 -d"],
    ["too many bytes", "#".repeat(2 ** 20 + 1), "is not a key file"],
  ])("is refused with %s, without quoting a secret", async (_what, content, message) => {
    const reading = readKeys(await file("key", content));
    await expect(reading).rejects.toThrow(message);
    await expect(reading).rejects.not.toThrow(IDENTITY.slice(16, 40));
  });

  it.each([
    ["as it is", IDENTITY],
    ["in lower case", IDENTITY.toLowerCase()],
    ["in base64", btoa(`# a comment\n${IDENTITY}\n`)],
  ])("is not confused with the key itself %s, which is never printed", async (_how, key) => {
    await expect(readKeys(key)).rejects.toThrow(
      /^the encryption key must be given as the path[^1]*$/,
    );
    const opening = BackupEncryption.open({ keyPath: null, recipients: [key] });
    await expect(opening).rejects.toThrow(/^--recipient is a private key[^1]*$/);
  });
});

describe("a folder of keys", () => {
  it("encrypts to key and recipients, and uses other entries only to decrypt", async () => {
    const [old, offline] = [await generateIdentity(), await generateIdentity()];
    const entries = {
      key: IDENTITY,
      "old-key": old,
      recipients: `# in the safe\r\n${await identityToRecipient(offline)}\r\n`,
      README: "Ask the platform team.",
    };
    await mkdir(join(root, "..data"));
    for (const [name, content] of Object.entries(entries)) {
      await file(`..data/${name}`, content);
      await symlink(`..data/${name}`, join(root, name));
    }

    expect(await readKeys(root)).toMatchObject({
      identities: [IDENTITY, old],
      recipients: [RECIPIENT, await identityToRecipient(offline)],
    });
  });

  it("writes nothing if the entry named key is missing", async () => {
    await file("key.txt", IDENTITY);
    const writing = (await destination(root)).write("a", onePiece(Buffer.from("a")));

    await expect(writing).rejects.toThrow('no entry named "key"');
    expect(await readdir(root)).toEqual(["key.txt"]);
  });
});

describe("an encrypted destination", () => {
  it.each([0, 1, CHUNK_BYTES, 5 * CHUNK_BYTES + 1])("returns the same %i bytes", async (length) => {
    const key = await file("key", IDENTITY);
    const content = randomBytes(length);
    await (await destination(key)).write("a", onePiece(content));

    expect((await joinPieces((await destination(key)).read("a"))).equals(content)).toBe(true);
  });

  it("tells damage from a wrong or missing key", async () => {
    const key = await file("key", IDENTITY);
    await (await destination(key)).write("a", onePiece(randomBytes(3 * CHUNK_BYTES)));
    const read = async (keyPath: string | null): Promise<Buffer> =>
      await joinPieces((await destination(keyPath)).read("a"));
    for (const wrong of [null, await file("other", await generateIdentity())]) {
      await expect(read(wrong)).rejects.toMatchObject({ code: "NO_KEY" });
    }

    const whole = await readFile(join(root, "b/a"));
    const changed = Buffer.from(whole).fill(0, 100_000, 100_008);
    const cuts = [30, 170, -1, -(CHUNK_BYTES + 16)].map((end) => whole.subarray(0, end));
    for (const damaged of [changed, Buffer.concat([whole, Buffer.of(0)]), ...cuts]) {
      await file("b/a", damaged);
      await expect(read(key)).rejects.toMatchObject({ code: "DAMAGED" });
    }
  });

  it("does not take a failed download for damage, and reads ahead only a little", async () => {
    const key = await file("key", IDENTITY);
    await (await destination(key)).write("a", onePiece(Buffer.alloc(100 * CHUNK_BYTES)));
    const whole = await readFile(join(root, "b/a"));
    const failure = new BackupError("UNAVAILABLE", "no answer");
    let sent = 0;
    async function* download(): AsyncGenerator<Uint8Array, void, void> {
      for (; sent < 50; sent += 1) {
        yield whole.subarray(sent * CHUNK_BYTES, (sent + 1) * CHUNK_BYTES);
      }
      throw failure;
    }
    const encryption = await BackupEncryption.open({ keyPath: key, recipients: [] });
    const pieces = encryption.decrypt("a", download());

    await pieces.next();
    await new Promise(setImmediate);
    expect(sent).toBeLessThan(20);
    await expect(joinPieces(pieces)).rejects.toBe(failure);
  });

  it("writes nothing once its key file has gone", async () => {
    const key = await file("key", IDENTITY);
    const opened = await destination(key);
    await rm(key);

    await expect(opened.write("a", onePiece(Buffer.of(1)))).rejects.toThrow("cannot be read");
    expect(await readdir(root)).toEqual([]);
  });

  it("adds no plaintext after encrypted changes, even if the newest snapshot is plain", async () => {
    const content = (): AsyncIterable<Uint8Array> => onePiece(Buffer.from("a"));
    await (await destination(null)).write("20260310T030000Z-5.snapshot", content());
    const changes = "changes/0000000000000006-0000000000000007-20260310T030005.000Z-ab.changes";
    await (await destination(await file("key", IDENTITY))).write(changes, content());

    const writing = (await destination(null)).write("20260311T030000Z-9.snapshot", content());
    await expect(writing).rejects.toThrow("no plaintext is added");
  });
});
