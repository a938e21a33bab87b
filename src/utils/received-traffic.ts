import { type Channel, channel } from "node:diagnostics_channel";
import { KIB } from "./byte-units.ts";

/** Small reads are too frequent to announce, and their garbage grows slowly. */
const ANNOUNCED_BYTES_MIN: number = 16 * KIB;

/**
 * Announces the size in bytes of each large read from a socket. Hundreds of sockets can deliver
 * more than a small member has left before any timer runs, so the program that owns the heap
 * subscribes in order to collect their garbage in time.
 */
export const RECEIVED_TRAFFIC: Channel = channel("raftcluster:received-traffic");

export function announceReceived(bytes: number): void {
  if (bytes >= ANNOUNCED_BYTES_MIN) {
    RECEIVED_TRAFFIC.publish(bytes);
  }
}
