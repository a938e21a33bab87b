/**
 * Everything that a member writes or sends and older programs do not know has a format version:
 * entries of the log, messages to peers, records on disk. It is used once every member has said
 * that it knows it (docs/reference/formats.md); until then a downgrade to an older release is
 * possible.
 *
 * | version | what came with it |
 * |---|---|
 * | 1 | everything of the first release |
 * | 2 | compaction of the key-value store; a member book that says which version is in use |
 * | 3 | a volume whose applied state was given up |
 * | 4 | leases of the key-value store |
 * | 5 | transactions that pay only for the keys that they read |
 * | 6 | deletions of ranges with any number of keys |
 * | 7 | rows of the key-value store that store each value once |
 * | 8 | transactions with higher limits |
 * | 11 | users and roles |
 * | 12 | large values in files of their own |
 * | 13 | managed users, tenants and their leases, limits of users |
 * | 14 | prepared compares, tenants' lease compares with < and >, and short sweeps |
 * | 15 | closing, filling and opening keyspaces; revisions that are not consecutive |
 * | 16 | checkpoints of long leases |
 * | 17 | custom state machines: stamps with the time and the caller, timers, idempotency keys |
 * | 18 | custom state machines: checks of values and sizes, sessions that have an owner |
 * | 19 | custom state machines: a command reads a changed index as it is stored |
 * | 20 | custom state machines: guards of Node.js's clocks and crypto, late timers, cut messages |
 */
export const FORMAT_VERSION_FIRST = 1;
export const FORMAT_VERSION_COMPACTION = 2;
export const FORMAT_VERSION_LEASES = 4;
export const FORMAT_VERSION_COUNTED_KEYS = 5;
export const FORMAT_VERSION_LARGE_RANGES = 6;
export const FORMAT_VERSION_VALUES_ONCE = 7;
export const FORMAT_VERSION_LARGE_TXNS = 8;
export const FORMAT_VERSION_USERS = 11;
export const FORMAT_VERSION_VALUE_FILES = 12;
export const FORMAT_VERSION_TENANTS = 13;
export const FORMAT_VERSION_COMPARES = 14;
export const FORMAT_VERSION_KEYSPACES = 15;
export const FORMAT_VERSION_CHECKPOINTS = 16;
export const FORMAT_VERSION_STAMPS = 17;
export const FORMAT_VERSION_CHECKS = 18;
export const FORMAT_VERSION_STORED_INDEXES = 19;
export const FORMAT_VERSION_GUARDS = 20;

/**
 * Every member must support this format version, which is the newest one of release 0.7.0. The
 * versions up to it are therefore always usable. Stored data can still have any lower version.
 */
export const PEER_FORMAT_MIN = 19;

/**
 * Returns the highest format that the owner's limit allows, where 0 means none. A limit below that
 * of the peers could only serve a downgrade to a release that is not accepted as a peer.
 */
export function formatAllowedBy(limit: number): number {
  return Math.max(PEER_FORMAT_MIN, limit || Infinity);
}

/** Returns true if only a cluster with the key-value store can use this format version. */
export function isKvFormat(used: number): boolean {
  return used >= FORMAT_VERSION_VALUE_FILES && used < FORMAT_VERSION_STAMPS;
}

/** The format versions that this program supports, and reports in its status. */
export const FORMAT_VERSIONS: { readonly min: number; readonly max: number } = {
  min: FORMAT_VERSION_FIRST,
  max: FORMAT_VERSION_GUARDS,
};
