import { createServer, type Socket } from "node:net";
import { Writable } from "node:stream";
import { type KubeConfig, PortForward } from "../../../operator/kube-runtime/client-node.ts";
import { errorText } from "../../../utils/thrown.ts";

export interface ForwardTarget {
  readonly namespace: string;
  readonly podName: string;
  readonly port: number;
}

/**
 * Listens on a free loopback port, and forwards each connection to the pod through the API server,
 * with the user's own permissions. Nothing is sent before a client connects. The listener stays
 * open until the process exits, but does not keep the process alive.
 *
 * @param failed gets a sentence for each connection that fails.
 * @returns `host:port`.
 */
export async function forwardPort(
  target: ForwardTarget,
  dependencies: { readonly config: KubeConfig; readonly failed: (sentence: string) => void },
): Promise<string> {
  const { failed } = dependencies;
  const forward = new PortForward(dependencies.config);
  const server = createServer((socket) => {
    connect(socket, target, { forward, failed }).catch((error: unknown) => {
      socket.destroy();
      failed(sentenceOf(error, target));
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen({ host: "127.0.0.1", port: 0 }, resolve);
  });
  server.unref();
  const address = server.address();
  return `127.0.0.1:${address === null || typeof address === "string" ? 0 : address.port}`;
}

async function connect(
  socket: Socket,
  { namespace, podName, port }: ForwardTarget,
  {
    forward,
    failed,
  }: { readonly forward: PortForward; readonly failed: (sentence: string) => void },
): Promise<void> {
  // Socket errors can be ignored: a "close" event follows, which ends the WebSocket too.
  socket.on("error", () => undefined);
  const problems = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      // The API server reports the errors of a port-forward on a separate stream. It opens that
      // stream with an empty message, which is not an error.
      if (chunk.length > 0) {
        failed(`${podName} port ${port}: ${chunk.toString().trim()}`);
        socket.destroy();
      }
      done();
    },
  });
  const webSocket = await forward.portForward(namespace, podName, [port], socket, problems, socket);
  if (typeof webSocket === "function") {
    throw new TypeError("a forward that is not repeated has one WebSocket");
  }
  webSocket.addEventListener("close", () => socket.end());
  socket.once("close", () => webSocket.terminate());
  if (socket.destroyed) {
    webSocket.terminate();
  }
}

function sentenceOf(error: unknown, { namespace, podName, port }: ForwardTarget): string {
  // An ErrorEvent of a WebSocket is not an Error.
  const text =
    error instanceof Error ? errorText(error) : String(Reflect.get(Object(error), "message"));
  if (/\b404\b/.test(text)) {
    return `there is no pod ${podName}`;
  }
  return /\b(401|403)\b/.test(text)
    ? `you may not connect to ${podName}: ask for the right to get and create pods/portforward in namespace ${namespace}`
    : `cannot connect to port ${port} of ${podName}: ${text}`;
}
