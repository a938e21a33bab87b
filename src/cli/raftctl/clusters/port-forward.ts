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
 * @param failed gets a sentence for each connection that fails, and whether it was forbidden.
 * @returns `host:port`.
 */
export async function forwardPort(
  target: ForwardTarget,
  dependencies: {
    readonly config: KubeConfig;
    readonly failed: (sentence: string, isForbidden: boolean) => void;
  },
): Promise<string> {
  const { failed } = dependencies;
  const forward = new PortForward(dependencies.config);
  const server = createServer((socket) => {
    connect(socket, target, { forward, failed }).catch((error: unknown) => {
      socket.destroy();
      failed(sentenceOf(error, target), IS_FORBIDDEN.test(textOf(error)));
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
  }: {
    readonly forward: PortForward;
    readonly failed: (sentence: string, isForbidden: boolean) => void;
  },
): Promise<void> {
  // Socket errors can be ignored: a "close" event follows, which ends the WebSocket too.
  socket.on("error", () => undefined);
  const problems = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      // The API server reports the errors of a port-forward on a separate stream. It opens that
      // stream with an empty message, which is not an error.
      if (chunk.length > 0) {
        failed(`${podName} port ${port}: ${chunk.toString().trim()}`, false);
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

const IS_FORBIDDEN = /\b(401|403)\b/;

function textOf(error: unknown): string {
  // An ErrorEvent of a WebSocket is not an Error.
  return error instanceof Error ? errorText(error) : String(Reflect.get(Object(error), "message"));
}

function sentenceOf(error: unknown, { namespace, podName, port }: ForwardTarget): string {
  const text = textOf(error);
  if (/\b404\b/.test(text)) {
    return `there is no pod ${podName}`;
  }
  return IS_FORBIDDEN.test(text)
    ? `you may not connect to ${podName}: ask for the right to get and create pods/portforward in namespace ${namespace}`
    : `cannot connect to port ${port} of ${podName}: ${text}`;
}
