import { setTimeout as sleep } from "node:timers/promises";
import { describeVolume, type VolumeCall } from "../../api/admin/describe-volume.ts";
import { initialClusterState } from "../../node.ts";
import { assertNever } from "../../utils/assert.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import type { NodeProcess } from "../node-process.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { enrol } from "./enrolment.ts";
import { planFounding } from "./founding-plan.ts";
import { needsPlaintext, type PeerAnswer, surveyPeer } from "./peer-survey.ts";

const ASK_AGAIN_MS = 100;
/** Peers that start together miss each other a few times, which is not worth a warning. */
const ROUNDS_BEFORE_WARNING = 50;

interface BeginDependencies {
  readonly process: Pick<NodeProcess, "tls" | "found" | "join">;
  /** The addresses whose certificates count as those of members. Newly found members are added. */
  readonly knownPeers: Set<string>;
  readonly authorization: () => string;
  readonly signal: AbortSignal;
  readonly logger: Logger;
  readonly warn: (message: string) => void;
}

/**
 * Polls the peers until it is clear whether to found a cluster or to join one, and then does so.
 */
export async function beginCluster(
  self: Parameters<typeof planFounding>[0],
  dependencies: BeginDependencies,
): Promise<void> {
  const { process, knownPeers, authorization, signal, logger, warn } = dependencies;
  const { clusterId, storeId, peers } = self;
  const { tls } = process;
  const call = (): VolumeCall => ({
    authorization: authorization(),
    security: tls.outgoing(),
    signal,
  });
  const ask = async (peer: string): Promise<PeerAnswer> =>
    tls.isUndecided
      ? await surveyPeer(peer, call())
      : { ...(await describeVolume(peer, call())), sendsPlaintext: false };
  for (let round = 1; ; round += 1) {
    const answers = new Map<string, PeerAnswer>();
    const failed = (peer: string, err: unknown): void => {
      logger.info("a peer does not answer yet", { peer, err });
      if (round === ROUNDS_BEFORE_WARNING && tls.outgoing().kind !== "plaintext") {
        warn(
          `${self.address} cannot reach ${peer} by TLS yet. If that peer runs, check the certificates in the tls-dir of both: ${errorText(err)}`,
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
    const plan = planFounding(self, answers);
    if (plan.kind !== "wait" && plan.kind !== "refuse") {
      await tls.decide(needsPlaintext([...answers.values()]) ? "Off" : "Prefer");
    }
    switch (plan.kind) {
      case "found":
        return await process.found(
          { clusterId, storeId, nodeId: plan.nodeId },
          initialClusterState(...plan.members),
        );
      case "join":
        return await process.join({ clusterId, storeId, nodeId: plan.nodeId });
      case "enrol": {
        for (const address of plan.addresses) {
          knownPeers.add(address);
        }
        const nodeId = await enrol(self, plan, { ...call(), logger });
        if (nodeId !== null) {
          return await process.join({ clusterId, storeId, nodeId });
        }
        break;
      }
      case "refuse":
        throw new ConfigurationError(plan.reason);
      case "wait":
        break;
      default:
        assertNever(plan);
    }
    await sleep(ASK_AGAIN_MS, undefined, { signal });
  }
}
