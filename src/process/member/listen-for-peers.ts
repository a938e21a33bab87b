import { Registry } from "prom-client";
import { applySteps } from "../../api/pipeline/apply-steps.ts";
import { requireToken } from "../../api/pipeline/authenticate.ts";
import { createPeerService } from "../../api/services/peer-service.ts";
import { createDescribingService } from "../../api/services/volumes-service.ts";
import { CallMetrics } from "../../grpc/call-metrics.ts";
import { GrpcFront } from "../../grpc/grpc-front.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { DEFAULT_RAFT_NODE_OPTIONS, type RaftNodeOptions } from "../../node.ts";
import { DEFAULT_RAFT_CONFIG } from "../../raft/index.ts";
import type { Storage } from "../../storage/types.ts";
import { NodeTls } from "../../tls/node-tls.ts";
import type { GrpcTransport } from "../../transport/grpc-transport.ts";
import { TransportMetrics } from "../../transport/transport-metrics.ts";
import type { Transport } from "../../transport/types.ts";
import { assert } from "../../utils/assert.ts";
import { SystemClock } from "../../utils/clock.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { whyCopied } from "../identity/copied-volume.ts";
import { createTransport } from "../peer-transport.ts";
import { memberHosts } from "../ports/member-hosts.ts";
import { PEER_PORT_LIMITS } from "../ports/ports.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { findCluster } from "./begin-cluster.ts";
import { Founder } from "./founder.ts";
import { memberToken, peerProblems } from "./member-token.ts";
import { createWarningLogger } from "./warning-logger.ts";

/** These are far more than the members of any cluster need. */
const PORT_LIMITS = { requestTimeoutMs: 10_000, connectionsMax: 256, connectionStreamsMax: 100 };

export interface ListenOptions {
  /** The `host:port` at which the other nodes reach this one. It must stay the same. */
  readonly address: string;
  /** The addresses of all first nodes, or of some nodes of the cluster to join. */
  readonly peers: readonly string[];
  /** The node's open storage. A new one is assigned to the cluster that is founded or joined. */
  readonly storage: Storage;
  /** The file with the token that all nodes share. It is required outside loopback. */
  readonly tokenFile?: string;
  /** The folder with `tls.crt`, `tls.key` and `ca.crt`. With it, this node sends only TLS. */
  readonly tlsDir?: string;
  /** The `host:port` to listen on, if that is not `address`. */
  readonly listen?: string;
  /** The options of the `RaftNode`, if it does not have the default timers and limits. */
  readonly raftOptions?: Pick<RaftNodeOptions, "tickMs" | "raft" | "limits">;
  /** Receives the transport's log messages. By default, errors become process warnings. */
  readonly logger?: Logger;
  /** Aborting this signal ends the wait for the peers at the node's first start. */
  readonly signal?: AbortSignal;
}

/** The ids and the transport with which to create a `RaftNode`. */
export interface PeerNetwork {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The `RaftNode` closes it, and with it the port. */
  readonly transport: Transport;
}

/**
 * Opens the peer port of a plain `RaftNode`, and returns the transport that embedded members use.
 * At the first start it waits for its peers, and founds a cluster with them. If they already have
 * one, the node gets the next free id, with which the leader's `addPeer` can add it.
 *
 * @throws ConfigurationError or ListenError.
 */
export async function listenForPeers(options: ListenOptions): Promise<PeerNetwork> {
  const { address, storage, tokenFile = null, tlsDir = null, listen = address, signal } = options;
  await checkListenOptions(options);
  const clock = new SystemClock();
  const { logger = createWarningLogger({ address }, clock) } = options;
  const token = memberToken(tokenFile, { clock, logger });
  const founder = new Founder(options, storage);
  let transport: GrpcTransport | null = null;
  const others = () => [...founder.knownPeers, ...(transport?.peerAddresses ?? [])];
  const own = { advertisePeerAddress: address };
  const tls = new NodeTls(
    { certificateDir: tlsDir, dataDir: null, peerMode: tlsDir === null ? "Off" : "Prefer" },
    { clock, logger, memberHosts: () => memberHosts(own, storage, others()) },
  );
  const outgoing = tls.outgoing();
  if (outgoing.kind === "impossible") {
    throw new ConfigurationError(`tlsDir is ${tlsDir}: ${outgoing.reason}`);
  }
  const access = {
    transport: (): GrpcTransport => {
      if (transport === null) {
        throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is starting");
      }
      return transport;
    },
  };
  const volume = () => ({ identity: storage.identity(), book: storage.memberBook() });
  const services = [
    createPeerService({ access, founder }),
    createDescribingService(founder, volume),
  ];
  const registry = new Registry();
  const metrics = new CallMetrics({ registry });
  const stopping = new AbortController();
  const hostPort = parseHostPort(listen);
  assert(hostPort !== null, "the addresses were checked");
  const front = new GrpcFront(
    { port: "peer", address: hostPort, ...PORT_LIMITS, ...PEER_PORT_LIMITS },
    {
      services: services.map((service) => applySteps(service, [requireToken(token)])),
      extensions: [],
      entrance: tls.entranceOf({ port: "peer" }, { onRefused: () => undefined }),
      stopping: stopping.signal,
      clock,
      metrics,
      logger,
    },
  );
  const closePort = (): void => {
    stopping.abort();
    front.close();
  };
  const authorization = (): string => token.authorization();
  try {
    await front.start();
    await findCluster(founder, {
      found: ({ clusterId, nodeId }, initial) => storage.assign({ clusterId, nodeId, initial }),
      join: ({ clusterId, nodeId }) => storage.assign({ clusterId, nodeId, initial: null }),
      // If two nodes take the same id, the leader's addPeer accepts only one of them.
      enrol: async ({ highestNodeId }) => highestNodeId + 1,
      storage,
      tls,
      authorization,
      signal,
      logger,
    });
    const identity = storage.identity();
    assert(identity.kind === "assigned", "the storage has founded or joined a cluster");
    const { tickMs, raft, limits } = options.raftOptions ?? DEFAULT_RAFT_NODE_OPTIONS;
    transport = createTransport(
      {
        ...own,
        identity,
        tickMs,
        electionTicks: raft.electionTicks ?? DEFAULT_RAFT_CONFIG.electionTicks,
        limits: { requestBytesMax: limits.proposalBytesMax },
      },
      {
        storage,
        transportMetrics: new TransportMetrics({ registry }),
        authorization,
        accepts: (header) => token.accepts(header),
        security: () => tls.outgoing(),
        closed: closePort,
        clock,
        logger,
      },
    );
    return { clusterId: identity.clusterId, nodeId: identity.nodeId, transport };
  } catch (error) {
    closePort();
    throw error;
  }
}

/** @throws ConfigurationError that lists all problems. */
async function checkListenOptions(options: ListenOptions): Promise<void> {
  const { address, storage, listen = address } = options;
  const missingToken = options.tokenFile === undefined ? "tokenFile" : null;
  const problems = new Set([
    ...peerProblems(options, missingToken),
    ...peerProblems({ address: listen, peers: [] }, missingToken),
  ]);
  const identity = storage.identity();
  if (storage.isFilled?.() === true) {
    problems.add("the storage holds a restored backup, with which only startMember can begin");
  } else if (identity.kind === "assigned") {
    const volume = { ...identity, book: storage.memberBook(), volumeMayMove: false };
    if (
      (await whyCopied({ ...volume, advertisePeerAddress: address }, async () => null)) !== null
    ) {
      problems.add(
        `the cluster knows the storage of node ${identity.nodeId} under another address than ${address}: start it under its own address, or add a node with a new storage`,
      );
    }
  }
  if (problems.size > 0) {
    throw new ConfigurationError([...problems].join("; "));
  }
}
