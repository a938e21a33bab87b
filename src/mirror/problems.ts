/** The reasons why a mirror cannot work, with what each means and what to do about it. */
export const MIRROR_PROBLEMS = {
  SourceUnreachable:
    "No endpoint of the source responds, or the TLS handshake fails. Check the endpoints, the certificates and the network policies.",
  SourceRefused:
    "The source rejects the mirror's credentials or requests. Give the mirror the credentials of a root user, and check the name of the source's tenant.",
  SourceUnsupported:
    "The source's watches may lose events. Upgrade it to etcd 3.5.18 or newer, or to raftcluster 0.7.0 or newer. A custom state machine cannot be a source.",
  SourceEmpty: "The source has no key with the prefix. Correct the prefix.",
  SourceHasTenants:
    "One tenant would get the data of all tenants of the source. Name the tenant to move in `spec.source.tenant` or with `--from-tenant`.",
  SourceChanged:
    "The source is not the cluster, tenant or prefix that the target was copied from, or it has been restored, recovered or set back. Check the source's settings. The target may have the only copy of the newer writes, so save a snapshot of it, or promote it. Only if you do not need the target's data, delete it with `reopen --discard`.",
  SourceClosed:
    "The source is closed to its own clients. Wait for its restore to finish. If another mirror has fenced it, mirror the cluster that serves the clients.",
  SourceCompacted:
    "The source compacts its history faster than the mirror can read its changes. Let the source keep more history, or give the mirror a faster link.",
  SourceWritten:
    "The source has writes that the promoted target lacks, or it has been set back and may have such writes. Move its remaining clients to the target, and copy the missing changes by hand.",
  TargetUnreachable: "The target does not respond or has no leader. Check the target's status.",
  TargetRefused:
    "The target rejects the mirror's requests. Create the tenant if it is missing, and let the mirror log in as root.",
  TargetUnsupported:
    "A member of the target is down or runs a release before 0.7.0. Upgrade the cluster, and start all members.",
  TargetNotEmpty:
    "The target has keys of its own. Use a new, empty cluster or tenant. A target may only have keys if you reverse a mirror after a planned promotion, and the former source has stayed closed since.",
  TargetBusy:
    "Another mirror or a restore has closed the target. Finish that work, or give it up with `reopen --discard`.",
  TargetTooSmall:
    "The data and its history do not fit into the target. Grow its volumes, or raise the limit that the message names. If the history takes the space, run `raftctl kv compact` at the target, and keep less of it with `spec.compaction`.",
  TargetLessProtected:
    "The source requires users and the target does not. Give the target the same `spec.auth.mode`.",
  PromotionLost:
    "This mirror was promoted, so it never copies again, but the target's volumes are older than that promotion, or a later mirror has taken over. Bring back newer volumes or restore a newer backup, and then delete this mirror.",
  ScratchFailed:
    "The mirror cannot write its temporary files. Give it scratch space for twice the source's data.",
} as const;

export type ProblemReason = keyof typeof MIRROR_PROBLEMS;

/** A failure that the mirror reports, and after which it tries again. */
export class MirrorProblem extends Error {
  readonly reason: ProblemReason;

  constructor(reason: ProblemReason, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "MirrorProblem";
    this.reason = reason;
  }
}

/** Somebody else has changed the keyspace, so the sender must read its state again. */
export class Overtaken extends Error {
  constructor() {
    super("another program has changed the key space meanwhile");
    this.name = "Overtaken";
  }
}

export function hasReason(error: unknown, reason: ProblemReason): error is MirrorProblem {
  return error instanceof MirrorProblem && error.reason === reason;
}
