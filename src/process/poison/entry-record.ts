import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { MIB } from "../../utils/byte-units.ts";
import { integerAt, textAt } from "../../utils/json.ts";

/** The messages of the log records from which `raftctl failed-command` reads. */
export const ENTRY_MESSAGE = "the command that stopped this member, for raftctl failed-command";
export const APPLIED_MESSAGE = "the command that stopped this member has now been applied";
/** Only this much of an entry is logged, so that the record fits into one of Kubernetes' logs. */
const ENTRY_BYTES_MAX = 4 * MIB;
const CIPHER = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * A log entry in a member's log output, which is all that can be read of a pod that keeps crashing.
 * The data is encrypted with the admin token, because more people may read logs than commands.
 */
export interface EntryRecord {
  readonly index: number;
  readonly term: number;
  /** The size of the whole entry, which may be more than is recorded. */
  readonly bytes: number;
  /** What happened when the command was applied. */
  readonly failure: string;
  readonly sealed: string;
}

export function sealEntry(data: Uint8Array, token: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOf(token), nonce);
  const packed = gzipSync(data.subarray(0, ENTRY_BYTES_MAX));
  const body = Buffer.concat([cipher.update(packed), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString("base64");
}

/** @throws Error if the entry was sealed with another token, or is damaged. */
export function unsealEntry(sealed: string, token: string): Buffer {
  const bytes = Buffer.from(sealed, "base64");
  const decipher = createDecipheriv(CIPHER, keyOf(token), bytes.subarray(0, NONCE_BYTES), {
    authTagLength: TAG_BYTES,
  });
  decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
  const body = bytes.subarray(NONCE_BYTES + TAG_BYTES);
  const packed = Buffer.concat([decipher.update(body), decipher.final()]);
  return gunzipSync(packed, { maxOutputLength: ENTRY_BYTES_MAX });
}

/** Returns the last entry in a member's log output, unless the member has applied it since. */
export function findEntryRecord(log: string): EntryRecord | null {
  for (const line of log.split("\n").reverse()) {
    if (line.includes(`"msg":"${APPLIED_MESSAGE}"`)) {
      return null;
    }
    const record = line.includes(`"msg":"${ENTRY_MESSAGE}"`) ? parseRecord(line) : null;
    if (record !== null) {
      return record;
    }
  }
  return null;
}

/** Returns null for a line that is cut off, as the first one of a log's tail may be. */
function parseRecord(line: string): EntryRecord | null {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
  return {
    index: integerAt(value, "index") ?? 0,
    term: integerAt(value, "term") ?? 0,
    bytes: integerAt(value, "bytes") ?? 0,
    failure: textAt(value, "failure") ?? "",
    sealed: textAt(value, "sealed") ?? "",
  };
}

function keyOf(token: string): Buffer {
  return Buffer.from(hkdfSync("sha256", token, "", "raftcluster failed command", 32));
}
