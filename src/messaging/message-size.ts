import type { Message } from "../raft/index.ts";

/**
 * The approximate memory of a message or entry object without its payload. It is used for the
 * memory limits of message queues, which need no more precision.
 */
const OVERHEAD_BYTES = 128;

/** Approximate memory of a waiting message. */
export function messageBytes(message: Message): number {
  switch (message.type) {
    case "append":
    case "propose": {
      let bytes = OVERHEAD_BYTES;
      for (const entry of message.entries) {
        bytes += OVERHEAD_BYTES + entry.data.length + entry.context.length;
      }
      return bytes;
    }
    case "snapshot":
      return OVERHEAD_BYTES + message.snapshot.data.length;
    case "heartbeat":
    case "heartbeatResponse":
    case "readIndex":
    case "readIndexResponse":
      return OVERHEAD_BYTES + message.context.length;
    default:
      return OVERHEAD_BYTES;
  }
}
