import { createSocket, type Socket } from "node:dgram";
import { errorCode } from "../../utils/thrown.ts";

/**
 * The sockets that reserve ports. They must stay referenced, because a socket releases its port
 * when it is garbage-collected.
 */
const held = new Map<number, Socket>();

/** Returns true if this process has reserved the port. */
export function isClaimedHere(port: number): boolean {
  return held.has(port);
}

/**
 * Reserves a TCP port for a member that this process runs, even while the member is not listening,
 * such as during its start and restarts. This process cannot listen on the port in the member's
 * place, so it binds the UDP port of the same number, which every other local cluster also tries to
 * bind. The system releases it however the process ends.
 *
 * @returns false if another process has reserved the port.
 */
export function claimPort(port: number): Promise<boolean> {
  if (held.has(port)) {
    return Promise.resolve(true);
  }
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    socket.once("error", (error) => {
      socket.close();
      // EADDRINUSE means that another process has reserved the port by binding its UDP counterpart.
      // Any other error means that UDP is unavailable. No process can reserve the port then, so it
      // counts as ours, and the first process to listen on it gets it.
      resolve(errorCode(error) !== "EADDRINUSE");
    });
    socket.bind({ port, address: "127.0.0.1", exclusive: true }, () => {
      socket.unref();
      held.set(port, socket);
      resolve(true);
    });
  });
}
