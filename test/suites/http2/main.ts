import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Registry } from "prom-client";
import { GrpcFront } from "../../../src/grpc/grpc-front.ts";
import type { HttpService } from "../../../src/grpc/http/http-exchange.ts";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import type { RpcMethod } from "../../../src/grpc/rpc.ts";
import { CallMetrics } from "../../../src/grpc/call-metrics.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { whyNoGoModule } from "../../support/go-module.ts";

const MODULE = resolve(import.meta.dirname, "go");
const H2SPEC = "github.com/summerwind/h2spec/cmd/h2spec";
const ECHO: readonly RpcMethod[] = [
  { kind: "unary", name: "Echo", call: async (request) => request },
  { kind: "stream", name: "Stream", call: (requests) => requests },
];

/**
 * All of h2spec but the invalid preface, which is HTTP/1.1 for a port that serves that, too.
 */
const SECTIONS = ["generic", "http2/4", "http2/5", "http2/6", "http2/7", "http2/8", "hpack"];

/** For requests that are not gRPC, which most of h2spec's are. */
const echo: HttpService = async (exchange) => {
  exchange.begin({ status: 200, fields: { "content-type": "text/plain" } });
  await exchange.write("echo: ");
  try {
    for await (const piece of exchange.readBody()) {
      await exchange.write(Buffer.from(piece).toString("latin1"));
    }
  } catch (error) {
    // The client may leave. Any other error is a bug, for which the whole connection is closed.
    if (!(error instanceof RpcError) || error.code !== RPC_CODE.CANCELLED) {
      throw error;
    }
  }
  exchange.end();
};

/** With `http` like the client port, without it like the others. */
async function startFront(
  http: HttpService | null,
): Promise<GrpcFront & { readonly boundPort: number }> {
  const front = new GrpcFront(
    {
      port: "client",
      address: { host: "127.0.0.1", port: 0 },
      requestBytesMax: 3 * 1024 * 1024,
      requestTimeoutMs: 60_000,
      connectionsMax: 1000,
      connectionStreamsMax: 1000,
    },
    {
      services: [{ name: "test.Service", methods: ECHO }],
      extensions: [],
      ...(http === null ? {} : { http }),
      clock: new SystemClock(),
      stopping: new AbortController().signal,
      metrics: new CallMetrics({ registry: new Registry() }),
      logger: SILENT_LOGGER,
    },
  );
  const { port } = await front.start();
  return Object.assign(front, { boundPort: port });
}

/** The program's exit code; what it says is shown. */
async function run(program: string, args: readonly string[]): Promise<number> {
  const child = spawn(program, args, { stdio: "inherit" });
  const [code] = await once(child, "exit");
  return typeof code === "number" ? code : 1;
}

/**
 * The fronts that a node serves with, before h2spec (RFC 9113 and 7541, test by test) and before
 * grpc-go's client. Exit code 1 when either finds a fault; 0 with a warning where there is no Go.
 */
async function main(): Promise<number> {
  const missing = whyNoGoModule(MODULE);
  if (missing !== null) {
    process.stderr.write(`SKIPPED: HTTP/2 was not tried, as ${missing}\n`);
    return 0;
  }
  const folder = mkdtempSync(join(tmpdir(), "raft-http2-"));
  const fronts = [await startFront(null), await startFront(echo)] as const;
  try {
    const build = (name: string, what: string): string => {
      const program = join(folder, name);
      execFileSync("go", ["build", "-o", program, what], { cwd: MODULE, stdio: "inherit" });
      return program;
    };
    const spec = build("h2spec", H2SPEC);
    const client = build("client", ".");
    const codes: number[] = [];
    for (const [at, { boundPort }] of fronts.entries()) {
      const options = ["--port", String(boundPort), "--strict", "--timeout", "5"];
      codes.push(await run(spec, [...options, ...(at === 0 ? [] : SECTIONS)]));
      codes.push(await run(client, [`127.0.0.1:${boundPort}`]));
    }
    return codes.every((code) => code === 0) ? 0 : 1;
  } finally {
    for (const front of fronts) {
      front.close();
    }
    rmSync(folder, { recursive: true, force: true });
  }
}

process.exitCode = await main();
