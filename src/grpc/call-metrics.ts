import type { Registry } from "prom-client";
import { MetricSet } from "../utils/metric-set.ts";
import type { RpcShape } from "./rpc.ts";
import { type RpcCode, rpcCodeName } from "./rpc-error.ts";

const PROTOCOLS = ["plaintext", "tls"] as const;

/** Identifies a gRPC method on one port, for the labels of its metrics. */
interface MethodName {
  readonly port: string;
  readonly service: string;
  readonly method: string;
  readonly shape: RpcShape;
}

/**
 * Counts the calls of one method. The counts are plain numbers because they change with every call;
 * they are copied into Prometheus metrics only when those are scraped.
 */
export class MethodCalls {
  readonly name: MethodName;
  readonly #observe: (seconds: number) => void;
  started = 0;
  readonly ended: Map<RpcCode, number> = new Map();

  constructor(name: MethodName, observe: (seconds: number) => void) {
    this.name = name;
    this.#observe = observe;
  }

  /**
   * Records that a call has ended. `seconds` is its duration, or null for a stream, whose duration
   * only depends on its client.
   */
  end(code: RpcCode, seconds: number | null): void {
    this.ended.set(code, (this.ended.get(code) ?? 0) + 1);
    if (seconds !== null) {
      this.#observe(seconds);
    }
  }
}

/** Counts the bytes of all messages on one port, without their framing and compression. */
export interface MessageTraffic {
  receivedBytes: number;
  sentBytes: number;
}

/** The metrics of calls and connections, over all gRPC ports of a process. */
export class CallMetrics {
  readonly #methods = new Map<string, MethodCalls>();
  readonly #traffic = new Map<string, MessageTraffic>();
  /** For each server of a port, a function that counts the calls that have no response yet. */
  readonly #inFlight = new Map<string, readonly (() => number)[]>();
  readonly #connections = new Map<string, (protocol: "plaintext" | "tls") => number>();
  readonly #set = new MetricSet();
  readonly handled = this.#set.readCounter(
    "grpc_server_handled_total",
    "Calls answered, by service, method and status code",
    {
      labels: ["grpc_service", "grpc_method", "grpc_code"],
      read: () =>
        [...this.#methods.values()].flatMap(({ name, ended }) =>
          [...ended].map(
            ([code, count]) =>
              [{ ...labelsOf(name), grpc_code: rpcCodeName(code) }, count] as const,
          ),
        ),
    },
  );
  readonly #seconds = this.#set.batched(
    "grpc_server_handling_seconds",
    "Time from a request's arrival to its answer, unary calls only",
    {
      labels: ["grpc_service", "grpc_method"],
      buckets: [0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5],
    },
  );
  readonly inFlight = this.#set.readGauge(
    "grpc_server_in_flight",
    "Calls that are in progress, by port",
    {
      labels: ["port"],
      read: () =>
        [...this.#inFlight].map(([port, counts]) => [
          { port },
          counts.reduce((sum, count) => sum + count(), 0),
        ]),
    },
  );
  readonly connections = this.#set.readGauge(
    "grpc_server_connections",
    "Open connections, by port and protocol: plaintext or tls",
    {
      labels: ["port", "protocol"],
      read: () =>
        [...this.#connections].flatMap(([port, count]) =>
          PROTOCOLS.map((protocol) => [{ port, protocol }, count(protocol)] as const),
        ),
    },
  );
  readonly connectionsRefused = this.#set.counter(
    "grpc_server_connections_refused_total",
    "Connections that were closed because they exceeded the limit or sent no request in time",
    ["port"],
  );

  constructor(dependencies: { readonly registry: Registry }) {
    this.#set.addTo(dependencies.registry);
  }

  /** Registers a function that counts a port's running calls. It is called on each scrape. */
  observeInFlight(port: string, count: () => number): void {
    this.#inFlight.set(port, [...(this.#inFlight.get(port) ?? []), count]);
  }

  /** Registers a function that counts a port's open connections. It is called on each scrape. */
  observeConnections(port: string, count: (protocol: "plaintext" | "tls") => number): void {
    this.#connections.set(port, count);
  }

  /** Returns the counters of a method. A port that is opened again gets the same object. */
  methodCalls(name: MethodName): MethodCalls {
    const key = `${name.port} ${name.service}/${name.method}`;
    let calls = this.#methods.get(key);
    if (calls === undefined) {
      calls = new MethodCalls(name, this.#seconds.observer(labelsOf(name)));
      this.#methods.set(key, calls);
    }
    return calls;
  }

  /** Returns true if the port serves `method`, which is given as `PACKAGE.SERVICE/METHOD`. */
  isServed(port: string, method: string): boolean {
    return this.#methods.has(`${port} ${method}`);
  }

  methodsOf(port: string): readonly MethodCalls[] {
    return [...this.#methods.values()].filter(({ name }) => name.port === port);
  }

  /** Returns the byte counters of a port. Every call for that port returns the same object. */
  trafficOf(port: string): MessageTraffic {
    let traffic = this.#traffic.get(port);
    if (traffic === undefined) {
      traffic = { receivedBytes: 0, sentBytes: 0 };
      this.#traffic.set(port, traffic);
    }
    return traffic;
  }
}

function labelsOf({ service, method }: MethodName) {
  return { grpc_service: service, grpc_method: method };
}
