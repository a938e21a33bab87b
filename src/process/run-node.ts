import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { RECEIVED_TRAFFIC } from "../utils/received-traffic.ts";
import { BeatClock } from "./beat-clock.ts";
import { PLAINTEXT_WARNING } from "../tls/policy.ts";
import { type Clock, SystemClock } from "../utils/clock.ts";
import { isLateUse } from "../state-machine/rows/late-use.ts";
import { finishLogs } from "../utils/log-output.ts";
import { type Logger, createLogger } from "../utils/logger.ts";
import { NATIVE_CHECKSUMS } from "../utils/native-checksums.ts";
import { AdminToken } from "../api/admin-token.ts";
import { createCrashPointHook } from "../utils/crash-point.ts";
import { AbandonedClusters } from "./identity/abandoned-clusters.ts";
import { startWithSmallHeap, limitGarbage } from "./memory/heap-growth.ts";
import { optimizeEarly } from "./early-optimization.ts";
import { anonymousBytes, keepHeadroom } from "./memory/headroom.ts";
import { hasHeapFlag, heapFlags, restartWithHeap, startAgain } from "./memory/heap-restart.ts";
import { isSmallNode, type MemoryPlan, memoryLimit, planMemory } from "./memory/memory-plan.ts";
import type { NodeProcess } from "./node-process.ts";
import { openOnceUnlocked, openStorage } from "./open-storage.ts";
import type { NodeProcessOptions } from "./options.ts";
import { ConfigurationError, type ProcessOutcome, failedOutcome } from "./process-outcome.ts";
import { writeTerminationMessage } from "./termination-message.ts";
import { readVersion } from "./version.ts";

/** A member that no operator has called within this time is taken to run without one. */
const OPERATOR_WAIT_MS = 5000;

function readMemoryLimit(options: NodeProcessOptions): number {
  return memoryLimit({
    optionBytes: options.memoryLimitBytes,
    constrainedBytes: process.constrainedMemory(),
    totalBytes: totalmem(),
  });
}

/**
 * Divides this process's memory limit among the heap, caches and read responses. If the heap limit
 * does not suit the memory limit, the process restarts itself with another heap, and this function
 * does not return.
 */
function readMemoryPlan(options: NodeProcessOptions, logger: Logger): MemoryPlan {
  const result = planMemory({
    limitBytes: readMemoryLimit(options),
    heapLimitBytes: getHeapStatistics().heap_size_limit,
  });
  if (result.kind === "limitTooSmall") {
    throw new ConfigurationError(result.problem);
  }
  if (result.kind === "plan") {
    return result.plan;
  }
  const { kind, oldSpaceMib, plan } = result;
  // A member without a limit of its own shares the machine, and a heap that the user chose stays.
  if (kind === "heapTooLarge" || (plan.limitBytes < totalmem() && !hasHeapFlag(process))) {
    restartWithHeap({ oldSpaceMib, isSmall: isSmallNode(plan) }, process);
  }
  if (kind === "heapTooLarge") {
    logger.warn("the heap may outgrow the memory limit", {
      memory: plan,
      advice: `start with NODE_OPTIONS="${heapFlags(oldSpaceMib).join(" ")}", or with Node.js 22.15 or newer`,
    });
  }
  return plan;
}

/**
 * Runs one node in this process until a signal or a fatal error ends it. The first SIGTERM or
 * SIGINT stops it gracefully, a second one at once. The caller must exit the process with the
 * result, because nothing may keep running after it.
 */
export async function runNode(options: NodeProcessOptions): Promise<ProcessOutcome> {
  startWithSmallHeap();
  optimizeEarly();
  const logger = createLogger({ level: options.logLevel, name: "raft-node" });
  let node: NodeProcess | null = null;
  let signals = 0;
  const ended = new Promise<ProcessOutcome>((resolve) => {
    const receiveSignal = (signal: NodeJS.Signals): void => {
      signals += 1;
      logger.info("signal received", { signal });
      if (signals > 1 || node === null) {
        resolve({
          kind: "failed",
          reason: "unanswered",
          message: `${signal} ended the node at once: ${node === null ? "it was still starting" : "it was the second signal"}`,
        });
      } else {
        node.stop().catch((error: unknown) => resolve(failedOutcome(error)));
      }
    };
    process.on("SIGTERM", receiveSignal);
    process.on("SIGINT", receiveSignal);
    process.on("uncaughtException", (error) => {
      if (isLateUse(error)) {
        logger.error("a callback of the state machine has failed", { error });
        return;
      }
      // Any other is a bug and leaves a state that cannot be trusted, so the node ends.
      logger.error("uncaught exception", { error });
      resolve(failedOutcome(error));
    });
    startNode(options, logger).then(
      (started) => {
        node = started;
        started.outcome.then(resolve, (error: unknown) => resolve(failedOutcome(error)));
      },
      (error: unknown) => resolve(failedOutcome(error)),
    );
  });
  const outcome = await ended;
  if (outcome.kind === "failed") {
    logger.error("node failed", { reason: outcome.reason, sentence: outcome.message });
    writeTerminationMessage(outcome.message, { logger });
    return outcome;
  }
  logger.info("stopped");
  // If the node has shut down in order to restart, the process now starts itself again, unless
  // SIGTERM or SIGINT has arrived meanwhile and asked it to stop for good.
  if (outcome.kind === "restarting" && signals === 0) {
    finishLogs();
    startAgain(process);
  }
  return outcome;
}

async function startNode(options: NodeProcessOptions, logger: Logger): Promise<NodeProcess> {
  const clock = new BeatClock(new SystemClock());
  const version = readVersion();
  const crashPoint = createCrashPointHook(options.crashPoint);
  // The memory limit is divided up first, because that may restart the process with a smaller heap.
  // The rest of the program is loaded only afterwards.
  const memory = readMemoryPlan(options, logger);
  let lastIndex = (): number => 0;
  const { shrink } = limitGarbage(memory, { clock, lastIndex: () => lastIndex() });
  const headroom = keepHeadroom(memory, {
    clock,
    usedBytes: anonymousBytes,
    collect: shrink,
    logger,
  });
  RECEIVED_TRAFFIC.subscribe((bytes) => headroom.received(Number(bytes)));
  const { NodeProcess } = await import("./node-process.ts");
  const { kindOf } = await import("./machines/choose-kind.ts");
  const kind = kindOf(options.stateMachine);
  await kind.load();
  const adminToken = new AdminToken({ path: options.adminTokenFile }, { clock, logger });
  const { IntegrityNotes } = await import("./integrity/integrity-notes.ts");
  const open = () => openStorage(options, { kind, memory, logger, crashPoint });
  // Outside a pod, a second process on the same folder is a mistake, and is reported at once.
  const isPod = Boolean(process.env["KUBERNETES_SERVICE_HOST"]);
  const [opened] = await Promise.allSettled([
    isPod ? openOnceUnlocked(open, { clock, logger }) : open(),
  ]);
  // The notes are read only now, because the predecessor may have written them until it stopped.
  const notes = new IntegrityNotes(options, { logger });
  const openError: unknown = opened.status === "rejected" ? opened.reason : null;
  const storage =
    opened.status === "fulfilled"
      ? opened.value
      : await import("./integrity/unopened-store.ts").then(({ standInForDamaged }) =>
          standInForDamaged(openError, notes),
        );
  crashPoint("after-open");
  lastIndex = () => storage.lastIndex();
  const identity = storage.identity();
  logger.info("opened", { version, dataDir: options.dataDir, identity, memory });
  if (NATIVE_CHECKSUMS.kind === "missing") {
    const { reason } = NATIVE_CHECKSUMS;
    logger.warn("checksums are slower, because @node-rs/crc32 cannot be loaded", { reason });
  }
  const token = (): string => adminToken.authorization().replace(/^Bearer /, "");
  const node = new NodeProcess(options, {
    kind,
    applyWatch: await kind.watchCommands(options, { storage, token, logger }),
    // The audit log is written whatever the log level is.
    auditLogger:
      options.logLevel === "info" ? logger : createLogger({ level: "info", name: "raft-node" }),
    storage,
    openError,
    notes,
    adminToken,
    abandoned: new AbandonedClusters(options, { clock, logger }),
    memory,
    memoryLimitBytes: () => readMemoryLimit(options),
    clock,
    logger,
    version,
    crashPoint,
  });
  const addresses = await node.start();
  logger.info("listening", { ...addresses });
  warnOfPlaintext(node, { clock, logger });
  return node;
}

/** Warns once, when the node is in a cluster. An operator reports plaintext in its own status. */
function warnOfPlaintext(
  node: NodeProcess,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): void {
  const timer = clock.every(OPERATOR_WAIT_MS, () => {
    if (!node.tls.isPlaintextByDefault && !node.tls.isUndecided) {
      timer[Symbol.dispose]();
    } else if (node.tls.isPlaintextByDefault && node.runsWithoutOperator) {
      timer[Symbol.dispose]();
      logger.warn(PLAINTEXT_WARNING);
    }
  });
}
