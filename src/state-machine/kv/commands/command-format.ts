import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_COMPACTION,
  FORMAT_VERSION_COMPARES,
  FORMAT_VERSION_COUNTED_KEYS,
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_LARGE_RANGES,
  FORMAT_VERSION_LARGE_TXNS,
  FORMAT_VERSION_LEASES,
  FORMAT_VERSION_KEYSPACES,
  FORMAT_VERSION_TENANTS,
  FORMAT_VERSION_USERS,
} from "../../../model/format-versions.ts";
import { undecodable } from "../../bytes.ts";
import { StateMachineError } from "../../errors.ts";

/** Command format 1 has put, deleteRange and range. */
export const KV_FORMAT_FIRST = 1;
/** Command format 2 adds transactions. */
export const KV_FORMAT_TXN = 2;
/**
 * Command format 3 adds the commands compact and sweep (which removes compacted rows from disk).
 */
export const KV_FORMAT_COMPACTION = 3;
/** Command format 4 adds the lease commands, and puts and compares with any lease id. */
export const KV_FORMAT_LEASES = 4;
/**
 * Command format 5 adds transactions in which keys that are only counted, not read, do not count
 * against the limit on how many keys a transaction may read.
 */
export const KV_FORMAT_COUNTED_KEYS = 5;
/** Command format 6 adds the deletion of a range with any number of keys. */
export const KV_FORMAT_LARGE_RANGES = 6;
/**
 * Command format 7 adds transactions with higher limits on the number of operations and the size of
 * the result.
 */
export const KV_FORMAT_LARGE_TXNS = 7;
/** Command format 8 adds changes of users and roles, and commands on behalf of a user. */
export const KV_FORMAT_USERS = 8;
/**
 * Command format 9 adds managed users (declared outside the cluster), leases that belong to a
 * tenant, and deleting a tenant.
 */
export const KV_FORMAT_TENANTS = 9;
/**
 * Command format 10 adds transactions whose range compares were prepared before proposing, compares
 * that order lease ids as a tenant sees them, and short sweeps.
 */
export const KV_FORMAT_COMPARES = 10;
/** Command format 11 adds the commands that close, fill and open a keyspace. */
export const KV_FORMAT_KEYSPACES = 11;
/** Command format 12 adds lease checkpoints. */
export const KV_FORMAT_CHECKPOINTS = 12;

/**
 * The newest format of commands and results that this code reads. Every command uses the lowest
 * format that can express it, so that members of different versions can work together. A new type
 * or field needs a new format, which is proposed only when all members support it
 * (`formatVersionOf`). No released version reads only format 1, so format 2 needs no such
 * agreement.
 */
const KV_COMMAND_FORMAT: number = KV_FORMAT_CHECKPOINTS;

/** The cluster-wide format version that each command format after the second needs. */
const FORMAT_VERSIONS_NEEDED = new Map([
  [KV_FORMAT_COMPACTION, FORMAT_VERSION_COMPACTION],
  [KV_FORMAT_LEASES, FORMAT_VERSION_LEASES],
  [KV_FORMAT_COUNTED_KEYS, FORMAT_VERSION_COUNTED_KEYS],
  [KV_FORMAT_LARGE_RANGES, FORMAT_VERSION_LARGE_RANGES],
  [KV_FORMAT_LARGE_TXNS, FORMAT_VERSION_LARGE_TXNS],
  [KV_FORMAT_USERS, FORMAT_VERSION_USERS],
  [KV_FORMAT_TENANTS, FORMAT_VERSION_TENANTS],
  [KV_FORMAT_COMPARES, FORMAT_VERSION_COMPARES],
  [KV_FORMAT_KEYSPACES, FORMAT_VERSION_KEYSPACES],
  [KV_FORMAT_CHECKPOINTS, FORMAT_VERSION_CHECKPOINTS],
]);

/**
 * Maps a command's encoding format to the cluster-wide format version that all members must support
 * before such a command may be appended to the Raft log. An unknown format counts as the newest.
 */
export function formatVersionOf(format: number): number {
  return FORMAT_VERSIONS_NEEDED.get(Math.min(format, KV_COMMAND_FORMAT)) ?? FORMAT_VERSION_FIRST;
}

/** @throws StateMachineError NEWER_FORMAT; UNDECODABLE for 0, which no version has ever written. */
export function checkFormat(found: number, what: string): void {
  if (found > KV_COMMAND_FORMAT) {
    throw new StateMachineError(
      `${what} has format version ${found}, but this node understands up to ${KV_COMMAND_FORMAT}: upgrade it to the version of the member that wrote it`,
      { code: "NEWER_FORMAT", found, supported: KV_COMMAND_FORMAT },
    );
  }
  if (found === 0) {
    throw undecodable(`${what} has format version 0, the lowest is 1`);
  }
}
