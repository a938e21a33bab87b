import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect as connectTls } from "node:tls";

const ANSWER_MS = 2000;

/**
 * Returns whether the member at this IP address refuses plaintext. A member does that by closing
 * the connection, as it also does when it restarts. The difference is that it still accepts TLS,
 * both before and afterwards.
 */
export async function refusesPlaintext(host: string, port: number): Promise<boolean> {
  return (
    (await acceptsTls(host, port)) &&
    (await closesPlaintext(host, port)) &&
    (await acceptsTls(host, port))
  );
}

async function acceptsTls(host: string, port: number): Promise<boolean> {
  // Nothing is sent, so it does not matter whose certificate this is.
  const socket = connectTls({ host, port, ALPNProtocols: ["h2"], rejectUnauthorized: false });
  const signal = AbortSignal.timeout(ANSWER_MS);
  const [handshake] = await Promise.allSettled([once(socket, "secureConnect", { signal })]);
  socket.destroy();
  return handshake.status === "fulfilled";
}

/** A member that is merely too slow to respond has not closed the connection. */
function closesPlaintext(host: string, port: number): Promise<boolean> {
  const session = connectHttp2(`http://${host.includes(":") ? `[${host}]` : host}:${port}`);
  return new Promise<boolean>((resolve) => {
    setTimeout(() => resolve(false), ANSWER_MS).unref();
    session.on("remoteSettings", () => resolve(false));
    session.on("error", () => resolve(true));
    session.on("close", () => resolve(true));
  }).finally(() => session.destroy());
}
