import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { PREFACE } from "../http2/protocol.ts";

/** Three bytes tell the protocols apart: HTTP/2 begins with `PRI`, and no HTTP/1.1 method does. */
const DECISIVE_BYTES = 3;
/** The type of a TLS record that belongs to a handshake. No method of HTTP begins with it. */
const TLS_HANDSHAKE = 0x16;

export type FirstProtocol = "tls" | "http2" | "http1";

/**
 * Detects a connection's protocol from its first bytes. `found` must add a data listener to the
 * socket, which then receives these bytes like all later ones. For TLS, the socket is paused and
 * hands them to its next reader. Call `stop` to stop waiting.
 */
export function awaitFirstBytes(
  socket: Socket,
  found: (protocol: FirstProtocol) => void,
): { stop(): void } {
  let held: Buffer | null = null;
  const receive = (chunk: Buffer): void => {
    const bytes: Buffer = held === null ? chunk : Buffer.concat([held, chunk]);
    if (bytes[0] === TLS_HANDSHAKE) {
      socket.off("data", receive);
      socket.pause();
      socket.unshift(bytes);
      found("tls");
      return;
    }
    const compared = Math.min(bytes.length, DECISIVE_BYTES);
    const isHttp2 = bytes.subarray(0, compared).equals(PREFACE.subarray(0, compared));
    if (isHttp2 && compared < DECISIVE_BYTES) {
      held = bytes;
      return;
    }
    socket.off("data", receive);
    found(isHttp2 ? "http2" : "http1");
    socket.emit("data", bytes);
  };
  socket.on("data", receive);
  return { stop: () => void socket.off("data", receive) };
}
