/**
 * `npx tsx test/suites/http2/cpu.ts`: CPU time by our HTTP/2 and by the libraries, of a unary call
 * in the process that serves it, and of a message to a peer in the process that sends it. They
 * alternate. Other work on the machine changes the times, so compare the ratios.
 */
import { Buffer } from "node:buffer";
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { type ClientHttp2Session, connect, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { Registry } from "prom-client";
import { CallMetrics } from "../../../src/grpc/call-metrics.ts";
import { GrpcFront } from "../../../src/grpc/grpc-front.ts";
import { messagePrefix } from "../../../src/grpc/grpc-wire.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { median } from "../../bench/cluster/statistics.ts";
import {
  measurePeer,
  PEER_CLIENTS,
  runPeerClient,
  startPeer,
  startPeerClient,
} from "./peer-cpu.ts";

const PATH = "/test.Service/Echo";
const MESSAGE = Buffer.alloc(300, "x");
const REQUEST = Buffer.concat([messagePrefix(MESSAGE), MESSAGE]);
const ROUNDS = 7;
const SERVER_LOADS = [
  { atOnce: 1, calls: 400 },
  { atOnce: 64, calls: 3000 },
] as const;
const PEER_LOADS = [
  { bytes: 300, atOnce: 1, calls: 2000 },
  { bytes: 300, atOnce: 8, calls: 8000 },
  { bytes: 16_384, atOnce: 2, calls: 3000 },
] as const;

/** Each answers every request with its bytes, and returns its port. */
const SERVERS: Readonly<Record<string, () => Promise<number>>> = {
  ours: async () => {
    const front = new GrpcFront(
      {
        port: "client",
        address: { host: "127.0.0.1", port: 0 },
        requestBytesMax: 1024 * 1024,
        requestTimeoutMs: 60_000,
        connectionsMax: 10,
        connectionStreamsMax: 100,
      },
      {
        services: [
          {
            name: "test.Service",
            methods: [{ kind: "unary", name: "Echo", call: async (request) => request }],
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
  },
  "node:http2": async () => {
    const server = createServer();
    server.on("stream", (stream) => {
      const pieces: Buffer[] = [];
      stream.on("data", (piece: Buffer) => pieces.push(piece));
      stream.on("end", () => {
        stream.respond(
          { ":status": 200, "content-type": "application/grpc" },
          { waitForTrailers: true },
        );
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
        stream.end(Buffer.concat(pieces));
      });
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return (server.address() as AddressInfo).port;
  },
  "grpc-js": async () => {
    const server = new Server();
    const pass = (bytes: Buffer): Buffer => bytes;
    server.register(
      PATH,
      (call: { request: Buffer }, answer: (error: null, bytes: Buffer) => void) =>
        answer(null, call.request),
      pass,
      pass,
      "unary",
    );
    return await new Promise((resolve, reject) => {
      server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) =>
        error === null ? resolve(port) : reject(error),
      );
    });
  },
};

async function serve(name: string): Promise<void> {
  const start = SERVERS[name] ?? startPeer;
  const port = await start();
  process.on("message", () => process.send?.(process.cpuUsage()));
  process.send?.(port);
}

async function startServer(name: string): Promise<{ server: ChildProcess; port: number }> {
  const server = fork(import.meta.filename, ["server", name]);
  const [port] = (await once(server, "message")) as [number];
  return { server, port };
}

async function cpuUs(server: ChildProcess): Promise<number> {
  server.send("usage");
  const [usage] = (await once(server, "message")) as [NodeJS.CpuUsage];
  return usage.user + usage.system;
}

async function call(session: ClientHttp2Session): Promise<void> {
  const stream = session.request({
    ":method": "POST",
    ":path": PATH,
    "content-type": "application/grpc",
    te: "trailers",
  });
  let bytes = 0;
  stream.on("data", (piece: Buffer) => {
    bytes += piece.length;
  });
  stream.end(REQUEST);
  await once(stream, "close");
  if (bytes !== REQUEST.length) {
    throw new Error(`a call was answered with ${bytes} bytes instead of ${REQUEST.length}`);
  }
}

/** In microseconds a call. */
async function measureServer(
  { server, session }: { readonly server: ChildProcess; readonly session: ClientHttp2Session },
  { atOnce, calls }: { readonly atOnce: number; readonly calls: number },
): Promise<number> {
  const before = await cpuUs(server);
  let left = calls;
  const callSerially = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await call(session);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, callSerially));
  return ((await cpuUs(server)) - before) / calls;
}

/** `measures`: the time of one call, by the name of the implementation. */
async function compare(
  title: string,
  measures: ReadonlyMap<string, () => Promise<number>>,
): Promise<void> {
  const found = new Map([...measures.keys()].map((name): [string, number[]] => [name, []]));
  // The first round warms up.
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [name, measure] of measures) {
      const us = await measure();
      if (round > 0) {
        found.get(name)?.push(us);
      }
    }
  }
  const ours = found.get("ours") ?? [];
  for (const [name, times] of found) {
    const ratio = median(times.map((us, round) => us / (ours[round] ?? Number.NaN)));
    process.stdout.write(
      `${title}, ${name}: ${median(times).toFixed(1)} us, ${ratio.toFixed(2)} times ours\n`,
    );
  }
}

async function compareServers(): Promise<void> {
  const subjects = new Map<string, { server: ChildProcess; session: ClientHttp2Session }>();
  for (const name of Object.keys(SERVERS)) {
    const { server, port } = await startServer(name);
    subjects.set(name, { server, session: connect(`http://127.0.0.1:${port}`) });
  }
  for (const load of SERVER_LOADS) {
    const measures = [...subjects].map(([name, subject]): [string, () => Promise<number>] => [
      name,
      () => measureServer(subject, load),
    ]);
    await compare(`a call served, ${load.atOnce} at once`, new Map(measures));
  }
  for (const { server, session } of subjects.values()) {
    session.close();
    server.disconnect();
  }
}

async function comparePeerClients(): Promise<void> {
  const { server, port } = await startServer("peer");
  const clients = new Map<string, ChildProcess>();
  for (const name of Object.keys(PEER_CLIENTS)) {
    clients.set(name, await startPeerClient(import.meta.filename, { name, port }));
  }
  for (const load of PEER_LOADS) {
    const measures = [...clients].map(([name, client]): [string, () => Promise<number>] => [
      name,
      () => measurePeer(client, load),
    ]);
    const title = `a message of ${load.bytes} bytes to a peer, ${load.atOnce} at once`;
    await compare(title, new Map(measures));
  }
  for (const child of [...clients.values(), server]) {
    child.disconnect();
  }
}

const [role, name = "", port] = process.argv.slice(2);
process.on("disconnect", () => process.exit());
if (role === "server") {
  await serve(name);
} else if (role === "client") {
  const createDialer = PEER_CLIENTS[name];
  if (createDialer === undefined) {
    throw new Error(`there is no client ${name}`);
  }
  runPeerClient(createDialer(), Number(port));
} else {
  await compareServers();
  await comparePeerClients();
}
