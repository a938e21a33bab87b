import {
  type ClusterConfig,
  ClusterConfigError,
  loadClusterConfig,
  podNamespaceOf,
} from "../operator/kube-runtime/cluster-config.ts";
import { OperatorProcess } from "../operator/operator-process.ts";
import { ClientNodeTransport } from "../operator/kube-runtime/kube-transport.ts";
import { LeaseLostError } from "../operator/kube-runtime/lease-election.ts";
import { SystemClock } from "../utils/clock.ts";
import { createCrashPointHook } from "../utils/crash-point.ts";
import { describeExhaustion } from "../utils/exhaustion.ts";
import { ListenError } from "../utils/listen.ts";
import { createLogger, type Logger } from "../utils/logger.ts";
import { errorText } from "../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "./exit-codes.ts";
import type { OperatorOptions } from "./raft-operator-options.ts";

function exitCodeOf(error: unknown): ExitCode {
  if (describeExhaustion(error) !== null) {
    return EXIT_CODE.exhausted;
  }
  if (error instanceof ClusterConfigError) {
    return EXIT_CODE.configuration;
  }
  if (error instanceof ListenError) {
    return EXIT_CODE.unavailable;
  }
  return error instanceof LeaseLostError ? EXIT_CODE.temporary : EXIT_CODE.software;
}

function createProcess(
  options: OperatorOptions,
  dependencies: { readonly cluster: ClusterConfig; readonly logger: Logger },
): OperatorProcess {
  const { cluster, logger } = dependencies;
  const clock = new SystemClock();
  return new OperatorProcess(
    {
      namespaces: options.watchNamespaces,
      defaultNodeImage: options.defaultNodeImage,
      ownImage: options.ownImage,
      defaultNodeArchitectures: options.defaultNodeArchitectures,
      tokenHosts: options.tokenHosts,
      podNamespace: podNamespaceOf(cluster.config),
      lease: options.leaderElect
        ? { namespace: options.leaseNamespace ?? cluster.namespace, name: options.leaseName }
        : null,
      listenHttp: options.listenHttp,
      metricsAuthentication: options.metricsAuthentication,
      canarySeconds: options.canarySeconds,
      rolloutsMax: options.rolloutsMax,
      workers: options.workers,
      adminDial: options.adminDial === "auto" ? "podAddress" : options.adminDial,
      resyncMs: options.resyncMs,
      reconcileTimeoutMs: options.reconcileTimeoutMs,
      drainMs: options.drainMs,
    },
    {
      transport: new ClientNodeTransport({ config: cluster.config, clock }),
      clock,
      logger,
      crashPoint: createCrashPointHook(options.crashPoint),
    },
  );
}

/** Runs the operator until SIGTERM or SIGINT. A second signal ends the process at once. */
export async function runOperator(options: OperatorOptions): Promise<ExitCode> {
  const logger = createLogger({ level: options.logLevel, name: "raft-operator" });
  const stop = new AbortController();
  const failed = new Promise<never>((_resolve, reject) => {
    const receiveSignal = (signal: NodeJS.Signals): void => {
      logger.info("signal received", { signal });
      if (stop.signal.aborted) {
        process.exit(EXIT_CODE.temporary);
      }
      stop.abort();
    };
    process.on("SIGTERM", receiveSignal);
    process.on("SIGINT", receiveSignal);
    // An uncaught exception ends the operator: it is a bug, and the state that it left behind
    // cannot be trusted.
    process.on("uncaughtException", reject);
  });
  try {
    const cluster = loadClusterConfig({ kubeconfig: options.kubeconfig ?? undefined });
    const operator = createProcess(options, { cluster, logger });
    await Promise.race([operator.run(stop.signal), failed]);
    return EXIT_CODE.ok;
  } catch (error) {
    const exitCode = exitCodeOf(error);
    logger.error("operator failed", {
      sentence: describeExhaustion(error) ?? errorText(error),
      // Log the stack trace only if the operator failed because of a bug. For other failures, such
      // as a wrong kubeconfig, the message is enough.
      ...(exitCode === EXIT_CODE.software && error instanceof Error ? { stack: error.stack } : {}),
    });
    return exitCode;
  }
}
