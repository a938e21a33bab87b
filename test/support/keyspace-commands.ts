/** Builds commands for tests of keyspaces. */
import { Buffer } from "node:buffer";
import {
  type CloseKeyspace,
  type CopiedChange,
  type CopiedRecord,
  type CopyToKeyspace,
  NO_CONTENTS,
  type OpenKeyspace,
} from "../../src/model/keyspaces.ts";
import { NO_LIMITS } from "../../src/state-machine/kv/commands/managed-change.ts";
import type {
  KvCommand,
  KvDeleteLargeRangeCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../../src/state-machine/kv/commands/operations.ts";
import { prefixBounds } from "../../src/state-machine/kv/rows/key-bounds.ts";
import {
  type StoredProgress,
  storedProgress,
} from "../../src/state-machine/kv/rows/keyspace-rows.ts";
import { ALL, type KvDriver } from "./kv-driver.ts";

export function declareTenant(prefix: string, secret: number): KvCommand {
  const declaration = {
    access: { kind: "tenant", prefix },
    limits: NO_LIMITS,
    acceptsCertificates: true,
    notBeforeSeconds: 0,
    revocation: "",
    command: "kubectl edit",
  } as const;
  const user = { name: prefix.slice(0, -1), hash: null, overlapUntilSeconds: 0, secret };
  return { type: "auth", change: { type: "putUser", declaration, ...user } };
}

export function txnOf(...success: readonly KvTxnOperation[]): KvTxnCommand {
  return { type: "txn", compares: [], success, failure: [] };
}

export function rangeOfPrefix(prefix: string): typeof ALL {
  return prefix === ""
    ? ALL
    : { key: Buffer.from(prefix), rangeEnd: Buffer.from(prefixBounds(prefix).end) };
}

/** Returns a deletion whose changes are only written by later sweeps. */
export function largeDeletion(kv: KvDriver, prefix: string): KvDeleteLargeRangeCommand {
  const range = rangeOfPrefix(prefix);
  const counted = { revision: kv.machine.revision(), keys: kv.shown(range).length };
  return { type: "deleteLargeRange", ...range, counted };
}

/** Returns the copy of a put, or of a deletion if the value is null. */
export function copied(
  revision: number,
  key: string,
  value: string | null,
  fields: Partial<CopiedRecord> = {},
): CopiedChange {
  const head = { createRevision: revision, version: 1, lease: 0, ...fields };
  const record = value === null ? null : { ...head, value: Buffer.from(value) };
  return { revision, key: Buffer.from(key), record };
}

/** Builds the entries that fit the current attempt and step of one keyspace. */
export class NextEntries {
  readonly #kv: KvDriver;
  readonly #keyspace: string;

  constructor(kv: KvDriver, keyspace: string) {
    this.#kv = kv;
    this.#keyspace = keyspace;
  }

  get progress(): StoredProgress {
    return storedProgress(this.#kv.store.inner.view(), this.#keyspace);
  }

  close(fields: Partial<CloseKeyspace> = {}): CloseKeyspace {
    const usual = { state: "target", copiesUsers: false, plan: "" } as const;
    return { type: "closeSpace", ...this.#place(), ...usual, ...fields };
  }

  copy(fields: Partial<CopyToKeyspace> = {}): CopyToKeyspace {
    const usual = { ...NO_CONTENTS, step: this.progress.step, note: "" };
    return { type: "copyToSpace", ...this.#place(), ...usual, ...fields };
  }

  open(fields: Partial<OpenKeyspace> = {}): OpenKeyspace {
    const usual = { step: this.progress.step, revision: 0, hidesHistory: false, plan: "" };
    return { type: "openSpace", ...this.#place(), ...usual, ...fields };
  }

  #place(): Pick<OpenKeyspace, "space" | "attempt"> {
    const keyspace = this.#keyspace;
    return { space: keyspace, attempt: this.#kv.machine.auth.state.gateOf(keyspace).attempt };
  }
}
