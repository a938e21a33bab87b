import { emitWarning } from "node:process";
import { AdminToken, bearerTokenIn, type TokenSet } from "../../api/admin-token.ts";
import type { StateMachineClient } from "../../client/typed-client.ts";
import { CLUSTER_PARTY } from "../../fairness/party.ts";
import type { Leadership, RaftNode } from "../../node.ts";
import type { StateMachineDefinition } from "../../state-machine/definition/types.ts";
import { decodeJson, encodeJson } from "../../state-machine/rows/json.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import type { MemberAddress, Storage } from "../../storage/types.ts";
import { PLAINTEXT_WARNING } from "../../tls/policy.ts";
import { assertNever } from "../../utils/assert.ts";
import { SystemClock } from "../../utils/clock.ts";
import { SILENT_LOGGER } from "../../utils/logger.ts";
import { AbandonedClusters } from "../identity/abandoned-clusters.ts";
import { kindOf } from "../machines/choose-kind.ts";
import { oldHeapBytes } from "../../utils/heap-plan.ts";
import { planMemory } from "../memory/memory-plan.ts";
import { NodeProcess } from "../node-process.ts";
import { openStorage } from "../open-storage.ts";
import type { ListeningAddresses } from "../ports/listening-addresses.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { readVersion } from "../version.ts";
import { beginCluster } from "./begin-cluster.ts";
import { createEmbeddedClient, type EmbeddedClientOptions } from "./embedded-client.ts";
import { checkMemberOptions, type MemberOptions } from "./member-options.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";

const CLUSTER_ID_DEFAULT = "raftcluster";
const REQUEST_MS_MAX = 10_000;
/**
 * The admin token that embedded members use if no token file is configured. It is fixed and public,
 * so such members may communicate only over loopback.
 */
const LOCAL_TOKEN = "Bearer members-on-one-machine";
const LOCAL_TOKENS: TokenSet = { current: bearerTokenIn(LOCAL_TOKEN), others: [], retired: [] };

/**
 * A cluster member that is embedded in the calling program. It does what `raft-node` does as a
 * separate process.
 */
export class Member {
  readonly #process: NodeProcess;
  readonly #storage: Storage;
  readonly #address: string;
  readonly #ended = new AbortController();
  /** The addresses at which clients, metrics scrapers, probes and `raftctl` reach this member. */
  readonly addresses: ListeningAddresses;
  /**
   * Resolves when the member is closed. Rejects if a fatal error, such as a disk failure, has ended
   * it. The member's folder may then be used again.
   */
  readonly ended: Promise<void>;

  /**
   * @internal The declarations leave this out, because its types are those of the whole process.
   */
  constructor(parts: {
    readonly process: NodeProcess;
    readonly storage: Storage;
    readonly address: string;
    readonly addresses: ListeningAddresses;
  }) {
    this.#process = parts.process;
    this.#storage = parts.storage;
    this.#address = parts.address;
    this.addresses = parts.addresses;
    this.ended = this.#follow();
    // The member's `ended` promise rejects on a fatal error, and this empty handler keeps that from
    // being an unhandled rejection. A program that does not await `ended` learns of the failure
    // from its next call to the member.
    this.ended.catch(() => undefined);
  }

  /** The Raft node, for membership changes, status, and proposing commands as raw bytes. */
  get node(): RaftNode {
    return this.#process.running().node;
  }

  get stateMachine(): StateMachine {
    return this.#process.running().served.stateMachine;
  }

  /** This member's id and address, to be passed to `addPeer` on the leader. */
  get self(): MemberAddress {
    const { nodeId } = this.node.position();
    return { nodeId, address: this.#address, storeId: this.#storage.identity().storeId };
  }

  /**
   * Proposes a command as JSON, and resolves with its result once it is applied here.
   *
   * @throws Error with the message of the state machine if that refuses the command, and the errors
   * of `RaftNode.propose`.
   */
  async propose(
    command: unknown,
    { timeoutMs = REQUEST_MS_MAX }: { readonly timeoutMs?: number } = {},
  ): Promise<unknown> {
    const deadlineMs = performance.now() + timeoutMs;
    const { node, served } = this.#process.running();
    const { application, trials } = served;
    const proposal = encodeJson(command);
    const stamped = application?.stamp(proposal, { deadlineMs, caller: null }) ?? proposal;
    const data = stamped instanceof Promise ? await stamped : stamped;
    const refusal =
      trials && (await trials.whyNotPropose(data, { deadlineMs, party: CLUSTER_PARTY }));
    const { result } = refusal
      ? { result: { kind: "rejected", ...refusal } as const }
      : await node.propose(data, { deadlineMs });
    if (result.kind === "rejected") {
      throw Object.assign(new Error(result.message), { code: result.code });
    }
    return decodeJson(result.result)?.value;
  }

  /**
   * Sends a query as JSON. The answer includes everything that was committed before the call.
   *
   * @throws The errors of `RaftNode.read` and of the state machine.
   */
  async query(
    request: unknown = null,
    { timeoutMs = REQUEST_MS_MAX }: { readonly timeoutMs?: number } = {},
  ): Promise<unknown> {
    await this.node.read({ deadlineMs: performance.now() + timeoutMs });
    using deadline = new CallDeadline({ timeoutMs });
    const answer = await this.node.query(encodeJson(request), { signal: deadline.signal });
    return decodeJson(answer)?.value;
  }

  /**
   * Returns a client of a state machine from `defineStateMachine`, which calls this member without
   * a network. It behaves like the client from `createClient`, and is closed with the member.
   * `caller` is the name that commands and queries see, by default none.
   */
  client<Definition extends StateMachineDefinition>(
    options: EmbeddedClientOptions = {},
  ): StateMachineClient<Definition> {
    const access = {
      running: () => this.#process.running().served,
      transport: () => this.#process.running().transport,
    };
    return createEmbeddedClient(options, { access, ended: this.#ended.signal });
  }

  /**
   * Calls `listener` with the current leadership, and then after every change, including the one to
   * no leader when this member stops. Returns a function that ends the calls.
   */
  onLeadershipChange(listener: (leadership: Leadership) => void): () => void {
    return this.node.onLeadershipChange(listener);
  }

  /** Hands leadership over, answers pending requests and closes the folder. Idempotent. */
  async close(): Promise<void> {
    await this.#process.stop();
    await this.ended;
  }

  async #follow(): Promise<void> {
    const outcome = await this.#process.outcome;
    this.#ended.abort();
    switch (outcome.kind) {
      case "stopped":
        return;
      case "restarting":
        throw new Error("the member was told to restart: start it again");
      case "failed":
        if (outcome.reason !== "unanswered") {
          await this.#process.release();
          throw new Error(outcome.message);
        }
        return;
      default:
        assertNever(outcome);
    }
  }
}

/**
 * Starts a member in this process, with storage, transport, health and metrics. At the first start
 * it waits until all peers have started, and they begin a cluster together. Later starts continue
 * from the folder. A member that an existing cluster does not know waits for a leader, which gives
 * it an id and adds it as a learner.
 *
 * @throws ConfigurationError, StorageError (LOCKED if the folder is in use) or ListenError.
 */
export async function startMember(options: MemberOptions): Promise<Member> {
  const { node, peers, hasToken } = checkMemberOptions(options);
  const { address, clusterId = CLUSTER_ID_DEFAULT, logger = SILENT_LOGGER } = options;
  const clock = new SystemClock();
  const limitBytes = node.memoryLimitBytes ?? 0;
  // The heap does not count against the member's memory limit, because it belongs to the program
  // that embeds the member.
  const plan = planMemory({ limitBytes, heapLimitBytes: 0, sharedOldBytes: oldHeapBytes() });
  if (plan.kind === "limitTooSmall") {
    throw new ConfigurationError(plan.problem);
  }
  const adminToken = hasToken
    ? new AdminToken({ path: node.adminTokenFile }, { clock, logger })
    : {
        accepts: (authorization: string | null) => authorization === LOCAL_TOKEN,
        authorization: () => LOCAL_TOKEN,
        tokens: () => LOCAL_TOKENS,
      };
  const crashPoint = (): void => undefined;
  const kind = kindOf(node.stateMachine);
  const storage = await openStorage(node, { kind, memory: plan.plan, logger, crashPoint });
  // The default logger is silent, and the program's owner must still learn of trouble with TLS.
  const warn = (message: string): void =>
    options.logger === undefined
      ? emitWarning(message, "RaftClusterWarning")
      : logger.warn(message);
  const knownPeers = new Set(peers);
  const process = new NodeProcess(node, {
    knownPeers,
    hasPublicToken: !hasToken,
    kind,
    storage,
    adminToken,
    abandoned: new AbandonedClusters(
      { adminTokenFile: null, dataDir: node.dataDir },
      { clock, logger },
    ),
    memory: plan.plan,
    memoryLimitBytes: () => limitBytes,
    clock,
    logger,
    version: readVersion(),
    crashPoint,
  });
  const member = new Member({ process, storage, address, addresses: await process.start() });
  try {
    const identity = storage.identity();
    if (identity.kind === "unassigned") {
      const { storeId } = identity;
      const signal = options.signal ?? new AbortController().signal;
      const self = { clusterId, address, storeId, peers };
      await beginCluster(self, {
        process,
        knownPeers,
        warn,
        authorization: () => adminToken.authorization(),
        signal,
        logger,
      });
    } else if (identity.clusterId !== clusterId) {
      throw new ConfigurationError(
        `the folder ${options.folder} belongs to cluster ${identity.clusterId}, not to ${clusterId}`,
      );
    }
    // This call is made only for its check: it throws if the node has refused to start because its
    // data folder is a copy of another member's.
    process.running();
    if (process.tls.isPlaintextByDefault) {
      warn(PLAINTEXT_WARNING);
    }
    const outgoing = process.tls.outgoing();
    if (outgoing.kind === "impossible") {
      warn(
        `this member cannot reach its peers, because ${outgoing.reason}; give it a tls-dir with valid files, or set peer-tls=Off to return to plaintext`,
      );
    }
    return member;
  } catch (error) {
    await member.close().catch(() => undefined);
    throw error;
  }
}
