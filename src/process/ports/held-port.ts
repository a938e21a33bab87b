import { type Socket, connect, createServer } from "node:net";
import type { HostPort } from "../../utils/host-port.ts";
import { listen } from "../../utils/listen.ts";
import type { Logger } from "../../utils/logger.ts";

const LOOPBACK = "127.0.0.1";

/**
 * Finds out whether a server could listen on an address. Port 0 becomes a free one.
 *
 * @throws ListenError
 */
export async function probePort(request: {
  readonly purpose: string;
  readonly address: HostPort;
}): Promise<HostPort> {
  const server = createServer((socket) => socket.destroy());
  const address = await listen(server, request);
  await new Promise((resolve) => {
    server.close(resolve);
  });
  return address;
}

/**
 * Keeps the system from assigning a port to another program while no server listens there. Clients
 * are refused. A program that asks for this very port still gets it.
 *
 * The port is connected to itself for that. A server can listen on it all the same.
 */
export function holdPort(port: number, { logger }: { readonly logger: Logger }): Disposable {
  const socket: Socket = connect({
    host: LOOPBACK,
    port,
    localAddress: LOOPBACK,
    localPort: port,
  });
  socket.unref();
  socket.on("error", (error) => logger.debug("port not held", { port, error }));
  return { [Symbol.dispose]: () => void socket.resetAndDestroy() };
}
