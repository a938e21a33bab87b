import { type Socket, connect, createServer } from "node:net";
import type { HostPort } from "../../utils/host-port.ts";
import { listen } from "../../utils/listen.ts";
import type { Logger } from "../../utils/logger.ts";

const LOOPBACK = "127.0.0.1";

/**
 * Checks that a server could listen on an address, and returns it. Port 0 is replaced by a free
 * port.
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
 * Keeps the operating system from assigning a port to another program while no server listens on
 * it. Clients are refused, and a program that asks for exactly this port still gets it.
 *
 * This works by connecting the port to itself, which does not keep a server from listening on it.
 */
export function claimPort(port: number, { logger }: { readonly logger: Logger }): Disposable {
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
