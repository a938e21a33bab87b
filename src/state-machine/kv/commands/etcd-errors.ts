/** These messages are exactly etcd's (rpctypes), because etcd's clients compare them. */
export const EMPTY_KEY = "etcdserver: key is not provided";
export const VALUE_PROVIDED = "etcdserver: value is provided";
export const LEASE_PROVIDED = "etcdserver: lease is provided";
export const TOO_MANY_OPERATIONS = "etcdserver: too many operations in txn request";
export const DUPLICATE_KEY = "etcdserver: duplicate key given in txn request";
export const KEY_NOT_FOUND = "etcdserver: key not found";
export const LEASE_NOT_FOUND = "etcdserver: requested lease not found";
export const LEASE_EXISTS = "etcdserver: lease already exists";
export const COMPACTED_REVISION = "etcdserver: mvcc: required revision has been compacted";
export const FUTURE_REVISION = "etcdserver: mvcc: required revision is a future revision";
