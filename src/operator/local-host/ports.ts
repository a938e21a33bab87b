import { createServer } from "node:net";
import { HostError } from "../crd/host-error.ts";
import { errorCode } from "../../utils/thrown.ts";
import { claimPort, isClaimedHere } from "./port-claim.ts";

/**
 * The loopback ports of one member of a local cluster. They are chosen once and recorded, because
 * members know each other by them.
 */
export interface PortSet {
  readonly client: number;
  readonly peer: number;
  readonly http: number;
  readonly admin: number;
  /**
   * The member's original client port. It is only set if another program has taken that port, so
   * that the member had to move to another. The member returns to it at the cluster's next start if
   * it is free again.
   */
  readonly clientBefore?: number;
}

export interface PortRequest {
  /** Ports that are reserved by other members or clusters, in use or not. */
  readonly taken: ReadonlySet<number>;
  /**
   * The port on which the new member should serve clients if it is free, or null for any free port.
   */
  readonly client: number | null;
}

/**
 * The range of the members' ports. It is below the system's range for outgoing connections, one of
 * which could take a node's port while the node restarts.
 */
const FIRST = 20_000;
const LAST = 29_999;
const COUNT = LAST - FIRST + 1;
/**
 * The search for a free port begins one port further after this time, and so passes through the
 * range in about seven minutes. A cluster in another folder has no reservation while it is stopped.
 * A random choice could take its ports during a restart, but this one has moved on by then.
 */
const NEXT_PORT_MS = 40;

/**
 * Chooses and reserves four free ports for a new member.
 *
 * @throws HostError UNAVAILABLE if no free ports are found.
 */
export async function choosePorts({ taken, client }: PortRequest): Promise<PortSet> {
  const chosen = new Set<number>();
  if (client !== null && !taken.has(client) && (await take(client))) {
    chosen.add(client);
  }
  while (chosen.size < 4) {
    chosen.add(await chooseFreePort(new Set([...taken, ...chosen])));
  }
  const [first = 0, peer = 0, http = 0, admin = 0] = [...chosen];
  return { client: first, peer, http, admin };
}

/**
 * Returns a member's ports after replacing those that are no longer free. If another program uses
 * the client, HTTP or admin port, a new one is chosen. The peer port never changes, because the
 * other members know it. With `mayReturn`, a member that had to change its client port earlier gets
 * the original one back if it is free. Returns the same object if nothing changes.
 *
 * @throws HostError UNAVAILABLE if no free ports are found.
 */
export async function freePorts(
  ports: PortSet,
  options: { readonly taken: ReadonlySet<number>; readonly mayReturn: boolean },
): Promise<PortSet> {
  const { clientBefore, ...rest } = ports;
  if (clientBefore !== undefined && options.mayReturn && (await take(clientBefore))) {
    return freePorts({ ...rest, client: clientBefore }, { ...options, mayReturn: false });
  }
  const taken = new Set([...options.taken, ...Object.values(ports)]);
  await claimPort(ports.peer);
  let free = ports;
  for (const name of ["client", "http", "admin"] as const) {
    if (!(await take(ports[name]))) {
      const port = await chooseFreePort(taken);
      taken.add(port);
      const before = name === "client" ? { clientBefore: clientBefore ?? ports.client } : {};
      free = { ...free, [name]: port, ...before };
    }
  }
  return free;
}

async function chooseFreePort(taken: ReadonlySet<number>): Promise<number> {
  const start = Math.floor(Date.now() / NEXT_PORT_MS);
  for (let tries = 0; tries < COUNT; tries += 1) {
    const port = FIRST + ((start + tries) % COUNT);
    if (!taken.has(port) && !isClaimedHere(port) && (await take(port))) {
      return port;
    }
  }
  throw new HostError(`no free port from ${FIRST} to ${LAST} on 127.0.0.1`, {
    code: "UNAVAILABLE",
    retryAfterMs: null,
  });
}

/**
 * Reserves a port, and returns whether a member may use it from now on. It reserves first, because
 * `isFree` listens for a moment, which could make another cluster's member fail to start.
 */
async function take(port: number): Promise<boolean> {
  return (await claimPort(port)) && (await isFree(port));
}

/** True if a node could listen on this port of 127.0.0.1 now. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", (error) => {
      const code = errorCode(error);
      if (code === "EADDRINUSE" || code === "EACCES") {
        resolve(false);
      } else {
        reject(error);
      }
    });
    server.listen({ port, host: "127.0.0.1", exclusive: true }, () => {
      server.close(() => resolve(true));
    });
  });
}
