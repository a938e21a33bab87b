/**
 * A backup sends this header to ask for the member's clock. The response then has a trailer of the
 * same name, in Unix milliseconds. etcd and old members send no such trailer, and their
 * backups must still be saved.
 */
export const TIME_HEADER = "raft-time-ms";
