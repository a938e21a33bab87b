import { OPERATOR_CRASH_POINTS } from "../operator/reconcile/crash-points.ts";
import { OptionReader, type OptionSpec } from "../process/option-reader.ts";
import type { CrashPoint } from "../utils/crash-point.ts";
import type { HostPort } from "../utils/host-port.ts";
import type { LogLevel } from "../utils/logger.ts";

/** The validated options from the command line and the environment. */
export interface OperatorOptions {
  /**
   * The path of the kubeconfig. If null, KUBECONFIG, ~/.kube/config or the pod's ServiceAccount is
   * used.
   */
  readonly kubeconfig: string | null;
  /** The namespaces that the operator works in. An empty list means all namespaces. */
  readonly watchNamespaces: readonly string[];
  readonly defaultNodeImage: string;
  /**
   * The CPU architectures that the default image runs on, as in the label `kubernetes.io/arch` of
   * Kubernetes nodes.
   */
  readonly defaultNodeArchitectures: readonly string[];
  readonly leaderElect: boolean;
  /** The namespace of the Lease for leader election. Null means the operator's own namespace. */
  readonly leaseNamespace: string | null;
  readonly leaseName: string;
  readonly listenHttp: HostPort;
  readonly metricsAuthentication: boolean;
  readonly workers: number;
  readonly adminDial: "auto" | "podName" | "podAddress";
  readonly resyncMs: number;
  readonly reconcileTimeoutMs: number;
  readonly drainMs: number;
  readonly logLevel: LogLevel;
  /**
   * For crash tests: the process kills itself the nth time that it passes this point in the code.
   */
  readonly crashPoint: CrashPoint | null;
}

export type OperatorCommand =
  | { readonly kind: "run"; readonly options: OperatorOptions }
  | { readonly kind: "help" }
  | { readonly kind: "version" }
  | { readonly kind: "listCrashPoints" }
  | { readonly kind: "invalid"; readonly problems: readonly string[] };

const SPECS: Readonly<Record<string, OptionSpec>> = {
  "default-node-image": {
    placeholder: "IMAGE",
    default: null,
    help: "image for clusters without spec.image; each cluster keeps the first one that it got",
  },
  "default-node-architectures": {
    placeholder: "NAME,NAME...",
    default: "amd64",
    help: "architectures that this image runs on, as in the label kubernetes.io/arch of Kubernetes nodes; an image of this project records its own",
  },
  "watch-namespaces": {
    placeholder: "NAME,NAME...",
    default: "",
    help: "namespaces to work in; default: all",
  },
  "lease-name": {
    placeholder: "NAME",
    default: "raft-operator",
    help: "name of the Lease for leader election",
  },
  "lease-namespace": {
    placeholder: "NAME",
    default: "",
    help: "namespace of the Lease; default: the operator's own",
  },
  "leader-elect": {
    placeholder: "true|false",
    default: "true",
    help: "work only while holding the Lease; use false only if no other operator can run",
  },
  "listen-http": {
    placeholder: "HOST:PORT",
    default: "[::]:8080",
    help: "/healthz, /readyz, /metrics; port 0 picks a free one",
  },
  "metrics-authentication": {
    placeholder: "true|false",
    default: "false",
    help: "serve /metrics only with a token that the API server allows to get it",
  },
  workers: { placeholder: "N", default: "4", help: "clusters reconciled at the same time" },
  "admin-dial": {
    placeholder: "auto|pod-name|pod-address",
    default: "auto",
    help: "how to connect to nodes; auto: by address, because a DNS name may be outdated",
  },
  "resync-seconds": {
    placeholder: "N",
    default: "300",
    help: "interval for reconciling every cluster, even without a change",
  },
  "reconcile-timeout-seconds": {
    placeholder: "N",
    default: "600",
    help: "time limit for reconciling one cluster once; slow webhooks delay each of its writes",
  },
  "drain-seconds": {
    placeholder: "N",
    default: "20",
    help: "time for running reconciles to finish after SIGTERM",
  },
  kubeconfig: {
    placeholder: "FILE",
    default: "",
    help: "kubeconfig to use; default: KUBECONFIG, ~/.kube/config, or the pod's ServiceAccount",
  },
  "log-level": {
    placeholder: "LEVEL",
    default: "info",
    help: "debug, info, warn or error",
  },
};

const FLAGS: Readonly<Record<string, string>> = {
  help: "print this text",
  version: "print the version",
  "list-crash-points": "print the crash points for RAFT_CRASH_AT",
};

const LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const SUBDOMAIN = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
const DIALS = { auto: "auto", "pod-name": "podName", "pod-address": "podAddress" } as const;

export function operatorOptionsHelp(): string {
  const line = (usage: string, help: string): string => `  ${usage.padEnd(44)} ${help}`;
  return [
    "raft-operator: runs the clusters that RaftCluster resources describe",
    "",
    "Options (each is also an environment variable: --log-level is RAFT_LOG_LEVEL):",
    ...Object.entries(SPECS).map(([name, spec]) =>
      line(
        `--${name}=${spec.placeholder}`,
        spec.default === null
          ? `${spec.help} (required)`
          : `${spec.help}${spec.default === "" ? "" : ` (default ${spec.default})`}`,
      ),
    ),
    ...Object.entries(FLAGS).map(([name, help]) => line(`--${name}`, help)),
  ].join("\n");
}

/**
 * Parses the operator's arguments and environment variables. It never throws and starts nothing:
 * each problem is returned as one sentence.
 */
export function parseOperatorOptions(input: {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}): OperatorCommand {
  const reader = new OptionReader({ specs: SPECS, flags: Object.keys(FLAGS) }, input);
  if (reader.flag("help")) {
    return { kind: "help" };
  }
  if (reader.flag("version")) {
    return { kind: "version" };
  }
  if (reader.flag("list-crash-points")) {
    return { kind: "listCrashPoints" };
  }
  const options: OperatorOptions = {
    kubeconfig: reader.text("kubeconfig", { required: false }),
    watchNamespaces: readNamespaces(reader),
    defaultNodeImage: readImage(reader),
    defaultNodeArchitectures: readArchitectures(reader),
    leaderElect: reader.choice("leader-elect", ["true", "false"]) === "true",
    leaseNamespace: readName(reader, "lease-namespace", LABEL),
    leaseName: readName(reader, "lease-name", SUBDOMAIN) ?? "",
    listenHttp: reader.hostPort("listen-http", { portMin: 0 }),
    metricsAuthentication: reader.choice("metrics-authentication", ["true", "false"]) === "true",
    workers: reader.integer("workers", { min: 1, max: 64 }),
    adminDial: DIALS[reader.choice("admin-dial", ["auto", "pod-name", "pod-address"])],
    resyncMs: 1000 * reader.integer("resync-seconds", { min: 1, max: 86_400 }),
    reconcileTimeoutMs: 1000 * reader.integer("reconcile-timeout-seconds", { min: 5, max: 3_600 }),
    drainMs: 1000 * reader.integer("drain-seconds", { min: 0, max: 600 }),
    logLevel: reader.choice("log-level", ["debug", "info", "warn", "error"]),
    crashPoint: reader.crashPoint(OPERATOR_CRASH_POINTS),
  };
  return reader.problems.length === 0
    ? { kind: "run", options }
    : { kind: "invalid", problems: reader.problems };
}

function readImage(reader: OptionReader): string {
  const image = reader.text("default-node-image", { required: true }) ?? "";
  if (/\s/.test(image)) {
    reader.problems.push(
      `--default-node-image must be an image reference without white space, found ${JSON.stringify(image)}`,
    );
  }
  return image;
}

function readArchitectures(reader: OptionReader): readonly string[] {
  const text = reader.text("default-node-architectures", { required: true }) ?? "";
  const names = text.split(",").map((name) => name.trim());
  const wrong = names.find((name) => !/^[a-z0-9]+$/.test(name));
  if (wrong !== undefined) {
    reader.problems.push(
      `--default-node-architectures must be names such as amd64 and arm64, separated by commas, found ${JSON.stringify(wrong)}`,
    );
  }
  return [...new Set(names)];
}

function readNamespaces(reader: OptionReader): readonly string[] {
  const text = reader.text("watch-namespaces", { required: false });
  const names = text === null ? [] : text.split(",").map((name) => name.trim());
  for (const [position, name] of names.entries()) {
    if (!LABEL.test(name)) {
      reader.problems.push(
        `--watch-namespaces must be names of namespaces (lower-case letters, digits, inner dashes, at most 63), separated by commas, found ${JSON.stringify(name)}`,
      );
    } else if (names.indexOf(name) !== position) {
      reader.problems.push(`--watch-namespaces names ${JSON.stringify(name)} more than once`);
    }
  }
  return names;
}

function readName(reader: OptionReader, option: string, pattern: RegExp): string | null {
  const name = reader.text(option, { required: false });
  if (name !== null && !pattern.test(name)) {
    reader.problems.push(
      `--${option} must be a Kubernetes name (lower-case letters, digits, inner dashes), found ${JSON.stringify(name)}`,
    );
  }
  return name;
}
