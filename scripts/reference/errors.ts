import type { RPC_CODE } from "../../src/grpc/rpc-error.ts";

export interface ErrorText {
  /** The exact message, with an ellipsis for a part that varies or is left out. */
  readonly text: string;
  /** The gRPC status code, or the field of a watch response that carries the text. */
  readonly code: keyof typeof RPC_CODE | "cancel_reason";
  readonly meaning: string;
  readonly retry: string;
  /** Set if a write that fails in this way may still take effect. */
  readonly mayBeApplied?: true;
}

/** The errors of the etcd API, by the heading of their topic. */
export const ERRORS: Readonly<Record<string, readonly ErrorText[]>> = {
  "Leaders, timeouts and failed members": [
    {
      text: "etcdserver: no answer in time, the request may still be carried out",
      code: "UNKNOWN",
      meaning:
        "The write may have reached the log, but the member did not learn its result in time.",
      retry: "Only if [a second attempt is harmless](#when-the-outcome-is-unknown).",
      mayBeApplied: true,
    },
    {
      text: "etcdserver: no answer in time, the request was not carried out",
      code: "UNAVAILABLE",
      meaning: "The deadline passed before the request could be carried out.",
      retry: "Yes, at any member.",
    },
    {
      text: "etcdserver: no leader",
      code: "UNAVAILABLE",
      meaning: "This member knows no leader.",
      retry: "Yes, preferably at another member.",
    },
    {
      text: "there is no connection available",
      code: "UNAVAILABLE",
      meaning:
        "This member knows a leader, but [cannot serve](../operating/troubleshooting.md#a-member-cannot-serve). Its log and `raftctl status` name the cause.",
      retry: "Yes, at another member. etcd's Go client does that by itself after this text.",
    },
    {
      text: "etcdserver: this member cannot serve, so use another one: …",
      code: "UNAVAILABLE",
      meaning: "The member has ended a watch or a lease stream, and names the cause.",
      retry: "Resume the stream at another member.",
    },
    {
      text: "etcdserver: leader changed",
      code: "UNAVAILABLE",
      meaning: "The request was dropped during a change of leader.",
      retry: "Yes, at any member.",
    },
    {
      text: "etcdserver: server stopped",
      code: "UNAVAILABLE",
      meaning: "This member is shutting down.",
      retry: "Yes, at another member.",
    },
    {
      text: "etcdserver: this member is receiving the cluster's state and has none to serve: use another one",
      code: "UNAVAILABLE",
      meaning: "This member is waiting for a snapshot from the leader.",
      retry: "Yes, at another member.",
    },
    {
      text: "etcdserver: request cancelled",
      code: "CANCELLED",
      meaning: "The client cancelled the request before it reached the log.",
      retry: "Yes, if it is still needed.",
    },
    {
      text: "the node failed at this request; its log says why",
      code: "INTERNAL",
      meaning: "The member met an unexpected error.",
      retry: "At another member, if a second attempt is harmless.",
      mayBeApplied: true,
    },
  ],
  Limits: [
    {
      text: "etcdserver: too many requests",
      code: "RESOURCE_EXHAUSTED",
      meaning:
        "A queue of the member is full, or the user has exceeded its call rate or its [fair share](tenants.md#fair-sharing).",
      retry: "Yes, with backoff.",
    },
    {
      text: "etcdserver: mvcc: database space exceeded",
      code: "RESOURCE_EXHAUSTED",
      meaning:
        "Either [a volume is nearly full](../operating/full-volumes.md#free-some-space), or the tenant has reached [its storage limit](tenants.md#a-tenant-has-reached-its-limit).",
      retry: "After space has been freed.",
    },
    {
      text: "no more of this member's memory for clients is left…",
      code: "RESOURCE_EXHAUSTED",
      meaning:
        "The member's [memory for clients](../reference/limits.md#memory-for-clients), or the user's share of it, is used up. A new stream fails with `UNAVAILABLE` instead.",
      retry: "Yes, with backoff, or at another member.",
    },
    {
      text: "the requests of all clients take more than … bytes: try again later",
      code: "RESOURCE_EXHAUSTED",
      meaning: "The member's memory for requests is used up.",
      retry: "Yes, with backoff.",
    },
    {
      text: "etcdserver: too many streams: this user may have … at each member",
      code: "RESOURCE_EXHAUSTED",
      meaning: "The user has too many gRPC streams open.",
      retry: "After closing other streams.",
    },
    {
      text: "a tenant may have … leases, and this one has that many: revoke some, or let more keys share a lease",
      code: "RESOURCE_EXHAUSTED",
      meaning: "The tenant has used its share of the cluster's leases.",
      retry: "After other leases have ended.",
    },
    {
      text: "etcdserver: request is too large",
      code: "INVALID_ARGUMENT",
      meaning:
        "The request exceeds the node option `--request-bytes-max`, which is 1.5 MiB by default.",
      retry: "No.",
    },
    {
      text: "etcdserver: too many operations in txn request",
      code: "INVALID_ARGUMENT",
      meaning: "The transaction exceeds [the limit](../reference/limits.md#keys-and-values).",
      retry: "No.",
    },
  ],
  "Keys, revisions and leases": [
    {
      text: "etcdserver: mvcc: required revision has been compacted",
      code: "OUT_OF_RANGE",
      meaning:
        "[Compaction](../operating/full-volumes.md#automatic-compaction) has removed that revision.",
      retry: "Read again at the current revision.",
    },
    {
      text: "etcdserver: the history is compacted, and the leader will remove its rows later: …",
      code: "UNKNOWN",
      meaning: "A `Compact` with `physical` has taken effect, but its space is not free yet.",
      retry: "No. The space is freed without another call.",
      mayBeApplied: true,
    },
    {
      text: "etcdserver: mvcc: required revision is a future revision",
      code: "OUT_OF_RANGE",
      meaning: "The revision is higher than the member's current one.",
      retry: "Read again at the current revision.",
    },
    {
      text: "etcdserver: requested lease not found",
      code: "NOT_FOUND",
      meaning: "The lease never existed, or it has ended and its keys were deleted.",
      retry: "With a new lease.",
    },
    {
      text: "etcdserver: key not found",
      code: "INVALID_ARGUMENT",
      meaning:
        "A put with `ignore_value` or `ignore_lease` names a missing key, or an operation of a transaction is empty.",
      retry: "No.",
    },
    {
      text: "etcdserver: value is provided",
      code: "INVALID_ARGUMENT",
      meaning: "A put has both a value and `ignore_value`.",
      retry: "No.",
    },
    {
      text: "etcdserver: lease is provided",
      code: "INVALID_ARGUMENT",
      meaning: "A put has both a lease and `ignore_lease`.",
      retry: "No.",
    },
  ],
  "Closed clusters and unreadable data": [
    {
      text: "etcdserver: rpc not supported for learner",
      code: "FAILED_PRECONDITION",
      meaning:
        "A mirror or a tenant restore has [closed the cluster or the tenant](../operating/troubleshooting.md#a-cluster-is-closed). No learner is involved: this text makes etcd's clients try their next endpoint.",
      retry: "At the cluster on the other side of the mirror, or after the tenant restore.",
    },
    {
      text: "etcdserver: this request would read a damaged value for which no good copy was found: raftctl status lists the damaged keys and says what to do",
      code: "FAILED_PRECONDITION",
      meaning:
        "The write would compare or return [a value that is lost](../operating/damage.md#no-good-copy).",
      retry: "Without reading that value, for example without `prev_kv`.",
    },
  ],
  Authentication: [
    {
      text: "etcdserver: user name is empty",
      code: "INVALID_ARGUMENT",
      meaning:
        "The cluster requires authentication, and the client sent no credentials. `UserAdd` also returns this for an empty name.",
      retry: "After [logging in](users.md#logging-in).",
    },
    {
      text: "etcdserver: invalid auth token",
      code: "UNAUTHENTICATED",
      meaning:
        "The login token is no longer valid, for example because it has expired or the password was changed.",
      retry: "After [logging in again](#logging-in-again).",
    },
    {
      text: "etcdserver: revision of auth store is old",
      code: "INVALID_ARGUMENT",
      meaning: "The login became invalid while the request was in progress.",
      retry: "After [logging in again](#logging-in-again).",
    },
    {
      text: "etcdserver: the client's certificate has been revoked",
      code: "UNAUTHENTICATED",
      meaning: "The user's credentials have been replaced.",
      retry: "On a new connection, [with the new certificate](#revoked-certificates).",
    },
    {
      text: "etcdserver: a client certificate cannot log in a user that has both the role root and a password. …",
      code: "UNAUTHENTICATED",
      meaning:
        "Such a user [must use its password](users.md#root-users-with-a-password-and-a-certificate).",
      retry: "With the password.",
    },
    {
      text: "etcdserver: users have been enabled since the call began",
      code: "UNAVAILABLE",
      meaning: "Authentication was turned on during the call.",
      retry: "Yes, with credentials.",
    },
  ],
  Watches: [
    {
      text: "etcdserver: too many watches: this user may have … at each member",
      code: "cancel_reason",
      meaning: "The user has reached [its limit](tenants.md#limits).",
      retry: "After closing other watches.",
    },
    {
      text: "etcdserver: too many watches for the memory of this node",
      code: "cancel_reason",
      meaning:
        "The member has no memory left for this user's watches. The text continues with advice.",
      retry: "Later, or at another member.",
    },
    {
      text: "etcdserver: …: use fewer watches, or another member",
      code: "UNAVAILABLE",
      meaning: "The member ended the stream to make room for another user.",
      retry: "Yes, preferably at another member.",
    },
    {
      text: "etcdserver: the keys have been replaced by a copy",
      code: "UNAVAILABLE",
      meaning: "A mirror or a tenant restore has replaced the keys.",
      retry: "Read the keys again, and start a new watch.",
    },
    {
      text: "etcdserver: the events of revision … exceed … MiB: read the keys again, or watch with the option fragment",
      code: "cancel_reason",
      meaning:
        "One revision is [too large for a response](../guarantees.md#a-very-large-revision-ends-a-watch). Most libraries report this as a compaction.",
      retry: "Read the keys again, and start a new watch.",
    },
    {
      text: "etcdserver: watch_id must be an integer from -9007199254740991 to 9007199254740991",
      code: "cancel_reason",
      meaning: "The client chose an id outside this range.",
      retry: "With another id.",
    },
  ],
  "Locks and elections": [
    {
      text: "etcdserver: too many requests: waiting for this lock or election needs more of this member's … (… of … bytes are in use, … of them by …): try again later, or use another member",
      code: "RESOURCE_EXHAUSTED",
      meaning:
        "The member has [no memory for another waiting call](../reference/limits.md#watches).",
      retry: "Later, or at another member.",
    },
    {
      text: "etcdserver: …: wait with fewer calls, or use another member",
      code: "UNAVAILABLE",
      meaning:
        "The user's waiting calls held more than its [fair share](tenants.md#fair-sharing) of the memory, and another user needed it.",
      retry: "With fewer calls, or at another member.",
    },
    {
      text: "mutex: session is expired",
      code: "UNKNOWN",
      meaning:
        "The lease ended or the lock's key was deleted while the client was waiting. The client does not hold the lock.",
      retry: "With a new lease.",
    },
    {
      text: "election: session is expired",
      code: "UNKNOWN",
      meaning:
        "The lease ended or the candidate's key was deleted during the campaign. The client was not elected.",
      retry: "With a new lease.",
    },
    {
      text: "election: no leader",
      code: "UNKNOWN",
      meaning: "The election has no candidate. This is not about the Raft leader.",
      retry: "Later.",
    },
    {
      text: "election: not leader",
      code: "UNKNOWN",
      meaning: "The caller of `Proclaim` no longer leads the election.",
      retry: "After a new campaign.",
    },
  ],
  Administration: [
    {
      text: "etcdserver: not leader",
      code: "FAILED_PRECONDITION",
      meaning: "`MoveLeader` was sent to a follower.",
      retry: "At the leader, which `etcdctl` finds if it has all endpoints.",
    },
    {
      text: "etcdserver: bad leader transferee",
      code: "FAILED_PRECONDITION",
      meaning: "The target of `MoveLeader` is not a voter.",
      retry: "No.",
    },
    {
      text: "etcdserver: invalid downgrade target version",
      code: "INVALID_ARGUMENT",
      meaning:
        "etcd's `Downgrade` call accepts no version. [Downgrades](../operating/upgrading.md#downgrade) work differently here.",
      retry: "No.",
    },
    {
      text: "etcdserver: invalid auth management",
      code: "INVALID_ARGUMENT",
      meaning:
        "The change would remove the user `root` or its role while authentication is on, or would grant an empty key range.",
      retry: "No.",
    },
  ],
};

/**
 * The errors that the manual leaves out, because etcd has the same text, the text says what is
 * wrong, and the request had no effect. The tests check them like the others, and fail for an
 * error of the server that is in neither list.
 */
export const SELF_EXPLANATORY_ETCD_ERRORS: readonly Pick<ErrorText, "text" | "code">[] = [
  { text: "etcdserver: lease already exists", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: too large lease TTL", code: "OUT_OF_RANGE" },
  { text: "etcdserver: key is not provided", code: "INVALID_ARGUMENT" },
  { text: "etcdserver: duplicate key given in txn request", code: "INVALID_ARGUMENT" },
  { text: "etcdserver: invalid sort option", code: "INVALID_ARGUMENT" },
  {
    text: "etcdserver: authentication failed, invalid user ID or password",
    code: "INVALID_ARGUMENT",
  },
  { text: "etcdserver: permission denied", code: "PERMISSION_DENIED" },
  { text: "etcdserver: authentication is not enabled", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: wrong downgrade target version format", code: "INVALID_ARGUMENT" },
  { text: "etcdserver: root user does not exist", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: root user does not have root role", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: user name already exists", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: user name not found", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: role name already exists", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: role name not found", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: role name is empty", code: "INVALID_ARGUMENT" },
  { text: "etcdserver: role is not granted to the user", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: permission is not granted to the role", code: "FAILED_PRECONDITION" },
  { text: "etcdserver: permission not given", code: "INVALID_ARGUMENT" },
  { text: "mvcc: watcher range is empty", code: "cancel_reason" },
  { text: "mvcc: duplicate watch ID provided on the WatchStream", code: "cancel_reason" },
];
