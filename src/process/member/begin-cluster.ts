import { describeVolume } from "../../api/admin/describe-volume.ts";
import type { MemberAccess } from "../../api/member-channel.ts";
import { initialClusterState } from "../../node.ts";
import type { Storage } from "../../storage/types.ts";
import type { NodeTls } from "../../tls/node-tls.ts";
import { assertNever } from "../../utils/assert.ts";
import { isLoopback, parseHostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { pause } from "../../utils/pause.ts";
import { errorText } from "../../utils/thrown.ts";
import type { NodeProcess } from "../node-process.ts";
import { ConfigurationError } from "../process-outcome.ts";
import type { Founder } from "./founder.ts";
import { type FoundingPlan, planFounding } from "./founding-plan.ts";
import { needsPlaintext, type PeerAnswer, surveyPeer } from "./peer-survey.ts";

const ASK_AGAIN_MS = 100;
/** Peers that start together miss each other a few times, which is not worth a report. */
const ROUNDS_BEFORE_REPORT = 50;
/**
 * How long a founder listens for members of an earlier cluster. They dial a missing member at least
 * every two seconds, and a dial to a machine that was down takes up to two more.
 */
const LISTEN_MS = 5000;
const LISTEN_ON_LOOPBACK_MS = 2500;

export type EnrolPlan = Extract<FoundingPlan, { readonly kind: "enrol" }>;

interface BeginDependencies extends Pick<NodeProcess, "found" | "join"> {
  readonly storage: Pick<Storage, "identity" | "memberBook">;
  readonly tls: Pick<NodeTls, "outgoing" | "isUndecided" | "decide">;
  /** Returns a node id in a cluster that does not know this member, or null to ask again. */
  readonly enrol: (plan: EnrolPlan, call: MemberAccess) => Promise<number | null>;
  readonly authorization: () => string;
  readonly signal?: AbortSignal | undefined;
  readonly logger: Logger;
}

/**
 * Makes sure that the volume belongs to a cluster. A new volume founds one or joins one, and any
 * other is checked against the options. The peer port must be open.
 *
 * @throws ConfigurationError, or the reason of the signal.
 */
export async function findCluster(self: Founder, dependencies: BeginDependencies): Promise<void> {
  const { storage, logger } = dependencies;
  const identity = storage.identity();
  if (identity.kind === "unassigned") {
    await beginCluster(self, dependencies);
  } else if (self.clusterId !== null && identity.clusterId !== self.clusterId) {
    throw new ConfigurationError(
      `the folder of ${self.address} belongs to cluster ${identity.clusterId}, not to ${self.clusterId}: if it is the right folder, as after a recovery, remove the option clusterId`,
    );
  } else if (self.peers.length === 0 && storage.memberBook().members.length > 1) {
    logger.error(
      `${self.address} could begin a second cluster if it lost its folder: name the other members in its peers`,
    );
  }
}

/** Polls the peers until it is clear whether to found a cluster or to join one, and does so. */
async function beginCluster(self: Founder, dependencies: BeginDependencies): Promise<void> {
  const { tls, authorization, logger, signal = new AbortController().signal } = dependencies;
  const { address, peers, founders, storeId, isRestored } = self;
  const own = { address, peers, founders, storeId, isRestored, clusterId: self.clusterId };
  const call = (): MemberAccess => ({
    authorization: authorization(),
    security: tls.outgoing(),
    signal,
  });
  const ask = async (peer: string): Promise<PeerAnswer> =>
    tls.isUndecided
      ? await surveyPeer(peer, call())
      : { ...(await describeVolume(peer, call())), sendsPlaintext: false };
  // Counting rounds instead of time keeps a pause of this process from using up the wait.
  const listeningRounds = listenMs(self) / ASK_AGAIN_MS;
  let roundsWithProblem = 0;
  for (let round = 1; ; round += 1) {
    const { wasDialled } = self;
    const answers = new Map<string, PeerAnswer>();
    const failed = (peer: string, err: unknown): void => {
      logger.info("a peer does not answer yet", { peer, err });
      if (round === ROUNDS_BEFORE_REPORT && tls.outgoing().kind !== "plaintext") {
        logger.error(
          `${address} cannot reach ${peer} by TLS yet. If that peer runs, check the certificates in the tls-dir of both: ${errorText(err)}`,
        );
      }
    };
    await Promise.all(
      peers.map((peer) =>
        ask(peer).then(
          (answer) => answers.set(peer, answer),
          (err: unknown) => failed(peer, err),
        ),
      ),
    );
    signal.throwIfAborted();
    const hasListened = round > listeningRounds;
    const plan = planFounding({ ...own, wasDialled, hasListened }, answers);
    if (plan.kind !== "wait" && plan.kind !== "refuse") {
      await tls.decide(needsPlaintext([...answers.values()]) ? "Off" : "Prefer");
    }
    switch (plan.kind) {
      case "found":
        return await dependencies.found(
          { clusterId: plan.clusterId, storeId, nodeId: plan.nodeId },
          initialClusterState(...plan.members),
        );
      case "join":
        return await dependencies.join({ clusterId: plan.clusterId, storeId, nodeId: plan.nodeId });
      case "enrol": {
        for (const member of plan.addresses) {
          self.knownPeers.add(member);
        }
        const nodeId = await dependencies.enrol(plan, call());
        if (nodeId !== null) {
          return await dependencies.join({ clusterId: plan.clusterId, storeId, nodeId });
        }
        break;
      }
      case "refuse":
        throw new ConfigurationError(plan.reason);
      case "wait":
        if (plan.problem !== undefined && (roundsWithProblem += 1) === ROUNDS_BEFORE_REPORT) {
          logger.error(plan.problem);
        }
        break;
      default:
        assertNever(plan);
    }
    await pause(ASK_AGAIN_MS, signal);
  }
}

/** Several founders on one machine are usually a test or a demo, which should start at once. */
function listenMs({ address, peers }: Founder): number {
  if (!isLoopback(parseHostPort(address)?.host ?? "")) {
    return LISTEN_MS;
  }
  return peers.length === 0 ? LISTEN_ON_LOOPBACK_MS : 0;
}
