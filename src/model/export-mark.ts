/**
 * An etcd that is restored from an export can have the cluster id of the etcd that a mirror has
 * fenced, and even the same keys. The export therefore marks itself in etcd's auth revision, which
 * survives the restore, can be read through the API, and means nothing to clients.
 */

/** etcd raises its auth revision by one for each change of a user, so it never gets this high. */
const MARK = 2 ** 50;

/** Returns the auth revision for an export of the keys at the given revision. */
export function markedAuthRevision(revision: number): number {
  return MARK + revision;
}

/**
 * Returns the revision of the export that an etcd was restored from, plus the number of changes to
 * its users since, or null if it was not restored from an export.
 */
export function exportedRevisionOf(authRevision: number): number | null {
  return authRevision >= MARK ? authRevision - MARK : null;
}
