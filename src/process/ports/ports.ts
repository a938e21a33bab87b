import type { Registry } from "prom-client";
import type { Clock } from "../../utils/clock.ts";
import { type HostPort, formatHostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import {
  planConnections,
  planOtherConnections,
  readOpenFilesMax,
} from "../../utils/connection-limit.ts";
import { OpenFilesWatch, WATCHED_FILES_MAX } from "../../utils/open-files.ts";
import type { ClientMemory } from "../../grpc/client-memory.ts";
import type { ConnectionSharesDependencies } from "../../grpc/connection-shares.ts";
import { GrpcFront, type GrpcFrontOptions } from "../../grpc/grpc-front.ts";
import type { HttpService } from "../../grpc/http/http-exchange.ts";
import type { ReceiveWindows } from "../../grpc/http2/frame-receiver.ts";
import type { RetiredTokens } from "../../grpc/retired-credentials.ts";
import type { Revocations } from "../../grpc/revoked-connections.ts";
import type { Entrance, EntranceOptions } from "../../tls/entrance.ts";
import type { NodeTls } from "../../tls/node-tls.ts";
import type { ClientPlan } from "../memory/client-plan.ts";
import { ClientPort } from "./client-port.ts";
import { HttpServer } from "./http-server.ts";
import type { NodeProcessOptions } from "../options.ts";
import type { TokenHolder } from "../../api/auth/callers.ts";
import type { CallStep } from "../../api/pipeline/call-step.ts";
import { applySteps } from "../../api/pipeline/apply-steps.ts";
import { GrpcHealth } from "../../api/services/grpc-health.ts";
import { type HealthAccess, probeChecks } from "../../api/gateway/health.ts";
import type { PortServices } from "../../api/services/port-services.ts";
import { reflectionServices } from "../../api/services/reflection.ts";
import type { ReadinessResult } from "../../api/process-control.ts";
import type { CallMetrics } from "../../grpc/call-metrics.ts";
import type { ListeningAddresses } from "./listening-addresses.ts";

export interface PortsDependencies {
  readonly services: PortServices;
  /** The pipeline of gRPC's health and reflection services. */
  readonly healthSteps: readonly CallStep[];
  /** Handles the requests on the client port that are not gRPC. */
  readonly clientHttp: HttpService;
  /** What the health endpoints need to inspect the node and to authenticate their callers. */
  readonly health: HealthAccess & TokenHolder;
  readonly readiness: () => ReadinessResult;
  readonly version: string;
  /** Returns the part of the member's status that needs no login. */
  readonly status: () => object;
  readonly registry: Registry;
  /** The node's metrics plus those with etcd's names. */
  readonly etcdRegistry: Registry;
  readonly metrics: CallMetrics;
  /** Called once no more calls can arrive. */
  readonly onClosed: () => void;
  /** What the client port needs to share its connections and memory among users. */
  readonly sharing: ConnectionSharesDependencies;
  readonly revocations: Revocations;
  readonly retiredTokens: RetiredTokens;
  readonly tls: Pick<NodeTls, "entranceOf">;
  /**
   * The memory limit for clients' unanswered requests. Clients' streaming calls have a separate
   * limit of the same size.
   */
  readonly clientRequestsBytesMax: number;
  readonly clientPlan: ClientPlan;
  readonly clients: ClientMemory;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The size limit of one message from a peer. The largest such message carries a single log entry,
 * which is at most as large as the highest `--request-bytes-max` that any member may be configured
 * with.
 */
const PEER_REQUEST_BYTES_MAX = 72 * 1024 * 1024;
/**
 * The memory for requests from peers. It is generous, because peers are authenticated, and a member
 * must never wait for memory to follow its leader.
 */
const PEER_REQUESTS_BYTES_MAX: number = 4 * PEER_REQUEST_BYTES_MAX;
/**
 * The HTTP/2 flow control windows of the peer port. They are large, because a peer uses one stream
 * on each connection, and a stream carries only one window per round trip. That is safe because
 * peers are authenticated.
 */
export const PEER_WINDOWS: ReceiveWindows = {
  streamBytes: 4 * 1024 * 1024,
  connectionBytes: 8 * 1024 * 1024,
};

export const PEER_PORT_LIMITS: Pick<
  GrpcFrontOptions,
  "requestBytesMax" | "requestsBytesMax" | "windows"
> = {
  requestBytesMax: PEER_REQUEST_BYTES_MAX,
  requestsBytesMax: PEER_REQUESTS_BYTES_MAX,
  windows: PEER_WINDOWS,
};

/** Besides the client port, there are the ports for peers, administration and probes. */
const OTHER_PORTS_COUNT = 3;

/**
 * Owns all listening ports of a node. They are opened together, except the client port, which opens
 * only once the node can serve clients.
 */
export class Ports {
  readonly #dependencies: PortsDependencies;
  readonly #client: ClientPort;
  readonly #admin: GrpcFront;
  readonly #peer: GrpcFront;
  readonly #http: HttpServer;
  readonly #health: GrpcHealth;
  readonly #openFiles: OpenFilesWatch | undefined;
  readonly #stopping = new AbortController();
  #isServing = false;

  constructor(options: NodeProcessOptions, dependencies: PortsDependencies) {
    this.#dependencies = dependencies;
    const names = dependencies.services.client.map((service) => service.name);
    this.#health = new GrpcHealth(["", ...names]);
    const { metrics, clientPlan, clients, sharing, revocations } = dependencies;
    const openFilesMax = readOpenFilesMax();
    const facts = { openFilesMax, configuredMax: options.limits.connectionsMax };
    const clientConnectionsMax = planConnections(facts, clientPlan);
    const connectionsMax = planOtherConnections(facts);
    const openFiles =
      openFilesMax === null || openFilesMax > WATCHED_FILES_MAX
        ? undefined
        : new OpenFilesWatch(
            { openFilesMax, otherConnectionsMax: OTHER_PORTS_COUNT * connectionsMax },
            dependencies,
          );
    this.#openFiles = openFiles;
    const entranceOf = (guarded: EntranceOptions): Entrance => {
      const { port } = guarded;
      const entrance = dependencies.tls.entranceOf(guarded, {
        onRefused: () => metrics.connectionsRefused.inc({ port }),
      });
      metrics.observeConnections(port, (protocol) => entrance.countOf(protocol));
      return entrance;
    };
    const entrances = {
      client: entranceOf({
        port: "client",
        connectionsMax: clientPlan.tlsConnectionsMax,
      }),
      admin: entranceOf({ port: "admin" }),
      peer: entranceOf({ port: "peer" }),
    };
    const { requestBytesMax } = options.limits;
    const limits = {
      client: { requestBytesMax, requestsBytesMax: dependencies.clientRequestsBytesMax },
      admin: { requestBytesMax },
      peer: PEER_PORT_LIMITS,
    };
    const front = (
      port: "client" | "admin" | "peer",
      address: HostPort,
      stopping = this.#stopping.signal,
    ): GrpcFront =>
      new GrpcFront(
        {
          port,
          address,
          ...limits[port],
          requestTimeoutMs: options.requestTimeoutMs,
          connectionsMax: port === "client" ? clientConnectionsMax : connectionsMax,
          connectionStreamsMax: options.limits.connectionStreamsMax,
        },
        {
          services: dependencies.services[port],
          ...(port === "client"
            ? { http: dependencies.clientHttp, sharing, clients, revocations }
            : {}),
          entrance: entrances[port],
          retiredTokens: dependencies.retiredTokens,
          openFiles,
          extensions:
            port === "client"
              ? [this.#health.service, ...reflectionServices(names)].map((service) =>
                  applySteps(service, dependencies.healthSteps),
                )
              : [],
          clock: dependencies.clock,
          stopping,
          metrics: dependencies.metrics,
          logger: dependencies.logger,
        },
      );
    this.#client = new ClientPort(
      { address: options.listen.client, drainMaxMs: options.shutdownGraceMs },
      {
        createFront: ({ address, stopping }) => front("client", address, stopping),
        clock: dependencies.clock,
        logger: dependencies.logger,
      },
    );
    this.#admin = front("admin", options.listen.admin);
    this.#peer = front("peer", options.listen.peer);
    this.#http = new HttpServer(
      { address: options.listen.http, connectionsMax },
      {
        registry: dependencies.registry,
        etcdRegistry: dependencies.etcdRegistry,
        health: dependencies.health,
        checks: probeChecks(dependencies.health, dependencies.readiness),
        version: () => ({ version: dependencies.version, node: process.version }),
        status: dependencies.status,
        openFiles,
        clock: dependencies.clock,
        logger: dependencies.logger,
      },
    );
  }

  /**
   * Opens all ports except the client port, which is only reserved.
   *
   * @throws ListenError. `close` then closes the ports that were already open.
   */
  async open(): Promise<ListeningAddresses> {
    const http = await this.#http.start();
    const admin = await this.#admin.start();
    const peer = await this.#peer.start();
    const client = await this.#client.reserve();
    return {
      client: formatHostPort(client),
      http: formatHostPort(http),
      admin: formatHostPort(admin),
      peer: formatHostPort(peer),
    };
  }

  /**
   * Opens the client port, so that clients can connect.
   * @throws ListenError if another program has taken the port since it was reserved.
   */
  async admitClients(): Promise<void> {
    await this.#client.open();
  }

  /**
   * Closes the client port, which may be opened again later. Resolves when all clients are gone.
   */
  async refuseClients(): Promise<void> {
    await this.#client.close();
  }

  /** Asks the clients to reconnect while `isRefusing`. The client port stays open. */
  moveClientsOn(isRefusing: boolean): void {
    this.#client.moveClientsOn(isRefusing);
  }

  /** Updates the health service, for clients that watch it. */
  publishReadiness(): ReadinessResult {
    const result = this.#dependencies.readiness();
    if (result.ready !== this.#isServing) {
      this.#isServing = result.ready;
      this.#health.setServing(result.ready);
    }
    return result;
  }

  /**
   * Stops accepting client and admin calls, and resolves when all accepted calls are answered.
   * Metrics and probes stay available, and so does the peer port, which is needed to finish the
   * calls.
   */
  async drain(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#client.drain(), this.#admin.drain()]);
  }

  /** Closes the gRPC ports and their connections at once, so that nothing more is sent. */
  cut(): void {
    this.#stopping.abort();
    this.#client.cut();
    this.#admin.close();
    this.#peer.close();
  }

  async close(): Promise<void> {
    this.cut();
    this.#openFiles?.[Symbol.dispose]();
    this.#dependencies.onClosed();
    await this.#http.close();
  }
}
