import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { PLAINTEXT_WARNING } from "../../tls/policy.ts";
import { SystemClock } from "../../utils/clock.ts";
import { oldHeapBytes } from "../../utils/heap-plan.ts";
import type { Logger } from "../../utils/logger.ts";
import { AbandonedClusters } from "../identity/abandoned-clusters.ts";
import { kindOf } from "../machines/choose-kind.ts";
import { planMemory } from "../memory/memory-plan.ts";
import { NodeProcess } from "../node-process.ts";
import { openStorage } from "../open-storage.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { readVersion } from "../version.ts";
import { findCluster } from "./begin-cluster.ts";
import { enrol } from "./enrolment.ts";
import { Founder } from "./founder.ts";
import { MemberEndedError } from "./member-ended-error.ts";
import { checkMemberOptions, type MemberOptions } from "./member-options.ts";
import { memberToken } from "./member-token.ts";
import { Member } from "./member.ts";
import { becomeVoter, storeWish } from "./own-changes.ts";
import { createWarningLogger } from "./warning-logger.ts";

/**
 * Starts a member in this process, with storage, transport, health and metrics. At the first start
 * it waits until all peers have started, and they begin a cluster together. Later starts continue
 * from the folder. A member that an existing cluster does not know waits for a leader, which adds
 * it as a learner, and becomes a voter once it has caught up.
 *
 * @throws ConfigurationError, StorageError (LOCKED if the folder is in use), ListenError, or
 * MemberEndedError if the folder's member can never serve again.
 */
export async function startMember(options: MemberOptions): Promise<Member> {
  const { node, hasToken } = checkMemberOptions(options);
  const { dataDir } = node;
  const clock = new SystemClock();
  const { address, voter, logger = createWarningLogger({ address }, clock) } = options;
  const limitBytes = node.memoryLimitBytes ?? 0;
  // The heap does not count against the member's memory limit, because it belongs to the program
  // that embeds the member.
  const plan = planMemory({ limitBytes, heapLimitBytes: 0, sharedOldBytes: oldHeapBytes() });
  if (plan.kind === "limitTooSmall") {
    throw new ConfigurationError(plan.problem);
  }
  const adminTokenFile = hasToken ? node.adminTokenFile : null;
  const adminToken = memberToken(adminTokenFile, { clock, logger });
  const crashPoint = (): void => undefined;
  const kind = kindOf(node.stateMachine);
  const storage = await openStorage(node, { kind, memory: plan.plan, logger, crashPoint });
  const founder = new Founder(options, storage);
  const process = new NodeProcess(node, {
    founder,
    hasPublicToken: !hasToken,
    kind,
    storage,
    adminToken,
    abandoned: new AbandonedClusters({ adminTokenFile, dataDir }, { clock, logger }),
    memory: plan.plan,
    memoryLimitBytes: () => limitBytes,
    clock,
    logger,
    version: readVersion(),
    crashPoint,
  });
  const authorization = (): string => adminToken.authorization();
  const call = () => ({ authorization: authorization(), security: process.tls.outgoing() });
  const lifetime = new AbortController();
  const addresses = await process.start();
  const member = new Member({ process, storage, address, addresses, call, lifetime, logger });
  try {
    await findCluster(founder, {
      found: (request, initial) => process.found(request, initial).catch(throwAsConfiguration),
      join: (request) => process.join(request),
      enrol: async (enrolPlan, enrolCall) => {
        const wantsVote = await storeWish(dataDir, voter ?? true);
        const self = { address, storeId: founder.storeId, wantsVote };
        return await enrol(self, enrolPlan, { ...enrolCall, logger });
      },
      storage,
      tls: process.tls,
      authorization,
      signal: options.signal,
      logger,
    });
    const { cause } = process.retirement;
    if (cause !== null) {
      throw new MemberEndedError(cause.sentence, cause.code);
    }
    reportTls(process, logger);
    if (await storeWish(dataDir, voter)) {
      const { signal } = lifetime;
      becomeVoter({ node: member.node, call }, { dataDir, signal, logger }).catch((err: unknown) =>
        logger.warn("this member's wish for a vote could not be deleted", { err }),
      );
    }
    return member;
  } catch (error) {
    await member.close().catch(() => undefined);
    throw error;
  }
}

/** The process refuses a backup that does not fit as it would refuse the admin call Bootstrap. */
function throwAsConfiguration(error: unknown): never {
  throw error instanceof RpcError && error.code === RPC_CODE.FAILED_PRECONDITION
    ? new ConfigurationError(error.message, { cause: error })
    : error;
}

function reportTls({ tls }: NodeProcess, logger: Logger): void {
  if (tls.isPlaintextByDefault) {
    logger.error(PLAINTEXT_WARNING);
  }
  const outgoing = tls.outgoing();
  if (outgoing.kind === "impossible") {
    logger.error(
      `this member cannot reach its peers, because ${outgoing.reason}; give it a tls-dir with valid files, or set peer-tls=Off to return to plaintext`,
    );
  }
}
