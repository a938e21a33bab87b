import { type Channel, channel } from "node:diagnostics_channel";

/**
 * Announces the size in bytes of each snapshot chunk that this process sends to a peer or receives
 * from one. Every chunk leaves several times its size as garbage, and the program that owns the
 * heap can subscribe in order to make room for it.
 */
export const SNAPSHOT_TRAFFIC: Channel = channel("raftcluster:snapshot-traffic");
