import { Buffer } from "node:buffer";
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:http2";
import { Registry } from "prom-client";
import { CallMetrics } from "../../../src/grpc/call-metrics.ts";
import { GrpcFront } from "../../../src/grpc/grpc-front.ts";
import { messagePrefix } from "../../../src/grpc/grpc-wire.ts";
import { PEER_WINDOWS } from "../../../src/process/ports/ports.ts";
import { GrpcAnswerReader } from "../../../src/transport/grpc-answer-reader.ts";
import { Http2Dialer } from "../../../src/transport/http2-dialer.ts";
import type { PeerDialer } from "../../../src/transport/peer-dialer.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { totalBytes } from "../../../src/utils/bytes.ts";

/** Of messages on one stream, each of which is answered. */
export interface PeerLoad {
  readonly bytes: number;
  readonly atOnce: number;
  readonly calls: number;
}

const NODE_HTTP2: PeerDialer = {
  open: ({ address, method }, listener) => {
    const session = connect(`http://${address}`, { settings: { enablePush: false } });
    const stream = session.request(
      {
        ":method": "POST",
        ":path": `/raft.v1.Transport/${method}`,
        "content-type": "application/grpc",
        te: "trailers",
      },
      { endStream: false },
    );
    const answers = new GrpcAnswerReader({ answerBytesMax: 64 * 1024 });
    stream.on("data", (bytes: Buffer) => {
      for (const answer of answers.read(bytes)) {
        listener.answered(answer);
      }
    });
    return {
      remoteHost: null,
      write: (pieces, written) => {
        const prefix = messagePrefix({ byteLength: totalBytes(pieces) });
        stream.write(Buffer.concat([prefix, ...pieces]), () => written());
      },
      end: () => stream.end(),
      cancel: () => session.destroy(),
    };
  },
};

/** Clients of a member's stream to a peer. */
export const PEER_CLIENTS: Readonly<Record<string, () => PeerDialer>> = {
  ours: () => new Http2Dialer({ authorization: () => "" }),
  "node:http2": () => NODE_HTTP2,
};

/** Answers every message of the clients, and returns its port. */
export async function startPeer(): Promise<number> {
  const front = new GrpcFront(
    {
      port: "peer",
      address: { host: "127.0.0.1", port: 0 },
      requestBytesMax: 1024 * 1024,
      requestTimeoutMs: 60_000,
      connectionsMax: 10,
      connectionStreamsMax: 100,
      windows: PEER_WINDOWS,
    },
    {
      services: [
        {
          name: "raft.v1.Transport",
          methods: [
            {
              kind: "stream",
              name: "Messages",
              call: async function* (messages) {
                for await (const message of messages) {
                  yield message.subarray(0, 2);
                }
              },
            },
          ],
        },
      ],
      extensions: [],
      clock: new SystemClock(),
      stopping: new AbortController().signal,
      metrics: new CallMetrics({ registry: new Registry() }),
      logger: SILENT_LOGGER,
    },
  );
  return (await front.start()).port;
}

/** In a process of its own: sends what its parent asks for, and reports its CPU time. */
export function runPeerClient(dialer: PeerDialer, port: number): void {
  let answered = (): void => undefined;
  const call = dialer.open(
    { address: `127.0.0.1:${port}`, method: "Messages" },
    {
      answered: () => answered(),
      ended: (error) => {
        throw error ?? new Error("the server ended the stream");
      },
    },
  );
  process.on("message", ({ bytes, atOnce, calls }: PeerLoad) => {
    const message = Buffer.alloc(bytes, "x");
    const before = process.cpuUsage();
    let [unsent, unanswered] = [calls, calls];
    const send = (): void => {
      if (unsent > 0) {
        unsent -= 1;
        call.write([message], () => undefined);
      }
    };
    answered = () => {
      unanswered -= 1;
      if (unanswered === 0) {
        const { user, system } = process.cpuUsage(before);
        process.send?.((user + system) / calls);
      }
      send();
    };
    for (let at = 0; at < atOnce; at += 1) {
      send();
    }
  });
  process.send?.("ready");
}

/** In microseconds a message. */
export async function measurePeer(client: ChildProcess, load: PeerLoad): Promise<number> {
  client.send(load);
  const [us] = (await once(client, "message")) as [number];
  return us;
}

export async function startPeerClient(
  program: string,
  { name, port }: { readonly name: string; readonly port: number },
): Promise<ChildProcess> {
  const client = fork(program, ["client", name, String(port)]);
  await once(client, "message");
  return client;
}
