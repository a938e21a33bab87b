import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { Readable } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { decryptStream, encryptStream } from "../../../src/backup/encryption/age-stream.ts";

it("blames FIPS mode for the missing cipher, and neither the key nor the file", async () => {
  const spy = vi.spyOn(crypto, "getFips").mockReturnValue(1);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  const key = { kind: "file key", fileKey: new Uint8Array(16) } as const;

  for (const stream of [
    decryptStream("backup", Readable.from([]), key),
    encryptStream(Readable.from([]), { recipients: [], onFileKey: () => undefined }),
  ]) {
    await expect(stream.next()).rejects.toThrow("does not offer in FIPS mode");
  }
});
