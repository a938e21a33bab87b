import { createSocket, type Socket } from "node:dgram";
import { errorCode } from "../../utils/thrown.ts";

/** Referenced, because a socket releases its port when it is garbage-collected. */
const held = new Map<number, Socket>();

/**
 * Keeps a port for the members that this process runs, also while none of them listens there: at
 * their start and at each restart. Another program cannot listen on it for them, so this process
 * takes the UDP port of the same number, which every other local cluster tries to take too. The
 * system releases it when the process ends, however it ends.
 *
 * @returns false if another process keeps it.
 */
export function holdPort(port: number): Promise<boolean> {
  if (held.has(port)) {
    return Promise.resolve(true);
  }
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    socket.once("error", (error) => {
      socket.close();
      // Without UDP no process can hold a port, and the first one to listen gets it.
      resolve(errorCode(error) !== "EADDRINUSE");
    });
    socket.bind({ port, address: "127.0.0.1", exclusive: true }, () => {
      socket.unref();
      held.set(port, socket);
      resolve(true);
    });
  });
}
