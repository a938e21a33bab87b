import { OPERATOR_CRASH_POINTS } from "../operator/reconcile/crash-points.ts";
import { OptionReader } from "../process/option-reader.ts";
import {
  anyText,
  type DeclareOption,
  type GivenOption,
  hostPort,
  integer,
  oneOf,
  optional,
  type Parser,
  specsOf,
  trueOrFalse,
} from "../process/option-rows.ts";
import type { CrashPoint } from "../utils/crash-point.ts";

/** The validated options from the command line and the environment. */
export interface OperatorOptions extends ReturnType<typeof declareOptions> {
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

const LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const SUBDOMAIN = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
const HOST = /^(?:[a-z0-9][-a-z0-9.]*|\[[0-9a-f:]+\])(?::\d{1,5})?$/i;
const DIALS = { auto: "auto", "pod-name": "podName", "pod-address": "podAddress" } as const;

function declareOptions(option: DeclareOption) {
  return {
    defaultNodeImage: option({
      name: "default-node-image",
      placeholder: "IMAGE",
      default: null,
      help: "image for clusters without spec.image; each cluster keeps the first one that it got",
      parse: image,
    }),
    ownImage: option({
      name: "own-image",
      placeholder: "IMAGE",
      default: "",
      help: "the operator's image, for Jobs that need its raftctl; default: --default-node-image",
      parse: optional(image),
    }),
    defaultNodeArchitectures: option({
      name: "default-node-architectures",
      placeholder: "NAME,NAME...",
      default: "amd64",
      help: "architectures that this image runs on, as in the label kubernetes.io/arch of Kubernetes nodes; an image of this project records its own",
      parse: architectures,
    }),
    watchNamespaces: option({
      name: "watch-namespaces",
      placeholder: "NAME,NAME...",
      default: "",
      help: "namespaces to work in; default: all",
      parse: namespaces,
    }),
    tokenHosts: option({
      name: "token-hosts",
      placeholder: "HOST,HOST...",
      default: "",
      help: "hosts beside Azure's and Google's own to which backup pods may send their tokens",
      parse: hosts,
    }),
    leaseName: option({
      name: "lease-name",
      placeholder: "NAME",
      default: "raft-operator",
      help: "name of the Lease for leader election",
      parse: kubernetesName(SUBDOMAIN),
    }),
    leaseNamespace: option({
      name: "lease-namespace",
      placeholder: "NAME",
      default: "",
      help: "namespace of the Lease; default: the operator's own",
      parse: optional(kubernetesName(LABEL)),
    }),
    leaderElect: option({
      name: "leader-elect",
      placeholder: "true|false",
      default: "true",
      help: "work only while holding the Lease; use false only if no other operator can run",
      parse: trueOrFalse,
    }),
    listenHttp: option({
      name: "listen-http",
      placeholder: "HOST:PORT",
      default: "[::]:8080",
      help: "/healthz, /readyz, /metrics; port 0 picks a free one",
      parse: hostPort({ portMin: 0 }),
    }),
    metricsAuthentication: option({
      name: "metrics-authentication",
      placeholder: "true|false",
      default: "false",
      help: "serve /metrics only with a token that the API server allows to get it",
      parse: trueOrFalse,
    }),
    canarySeconds: option({
      name: "canary-seconds",
      placeholder: "N",
      default: "120",
      help: "default of spec.rollout.canarySeconds: how long one member tests a new pod template",
      parse: integer({ min: 0, max: 3600 }),
    }),
    rolloutsMax: option({
      name: "rollouts-max",
      placeholder: "N",
      default: "20",
      help: "most clusters that roll out one image at the same time",
      parse: integer({ min: 1, max: 1000 }),
    }),
    workers: option({
      name: "workers",
      placeholder: "N",
      default: "4",
      help: "clusters reconciled at the same time",
      parse: integer({ min: 1, max: 64 }),
    }),
    adminDial: option({
      name: "admin-dial",
      placeholder: "auto|pod-name|pod-address",
      default: "auto",
      help: "how to connect to nodes; auto: by address, because a DNS name may be outdated",
      parse: (given) => DIALS[oneOf("auto", "pod-name", "pod-address")(given)],
    }),
    resyncMs: option({
      name: "resync-seconds",
      placeholder: "N",
      default: "300",
      help: "interval for reconciling every cluster, even without a change",
      parse: integer({ min: 1, max: 86_400, unit: 1000 }),
    }),
    reconcileTimeoutMs: option({
      name: "reconcile-timeout-seconds",
      placeholder: "N",
      default: "600",
      help: "time limit for reconciling one cluster once; slow webhooks delay each of its writes",
      parse: integer({ min: 5, max: 3600, unit: 1000 }),
    }),
    drainMs: option({
      name: "drain-seconds",
      placeholder: "N",
      default: "20",
      help: "time for running reconciles to finish after SIGTERM",
      parse: integer({ min: 0, max: 600, unit: 1000 }),
    }),
    kubeconfig: option({
      name: "kubeconfig",
      placeholder: "FILE",
      default: "",
      help: "kubeconfig to use; default: KUBECONFIG, ~/.kube/config, or the pod's ServiceAccount",
      parse: optional(anyText),
    }),
    logLevel: option({
      name: "log-level",
      placeholder: "LEVEL",
      default: "info",
      help: "debug, info, warn or error",
      parse: oneOf("debug", "info", "warn", "error"),
    }),
  } as const;
}

const SPECS = specsOf(declareOptions);

const FLAGS: Readonly<Record<string, string>> = {
  help: "print this text",
  version: "print the version",
  "list-crash-points": "print the crash points for RAFT_CRASH_AT",
};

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
    ...declareOptions(reader.option),
    crashPoint: reader.crashPoint(OPERATOR_CRASH_POINTS),
  };
  return reader.problems.length === 0
    ? { kind: "run", options }
    : { kind: "invalid", problems: reader.problems };
}

function image(given: GivenOption): string {
  const text = anyText(given);
  if (/\s/.test(text)) {
    given.problem(
      `--${given.name} must be an image reference without white space, found ${JSON.stringify(text)}`,
    );
  }
  return text;
}

function architectures(given: GivenOption): readonly string[] {
  const text = anyText(given);
  const names = text.split(",").map((name) => name.trim());
  const wrong = names.find((name) => !/^[a-z0-9]+$/.test(name));
  if (wrong !== undefined) {
    given.problem(
      `--default-node-architectures must be names such as amd64 and arm64, separated by commas, found ${JSON.stringify(wrong)}`,
    );
  }
  return [...new Set(names)];
}

function namespaces(given: GivenOption): readonly string[] {
  const { text } = given;
  const names = text === null ? [] : text.split(",").map((name) => name.trim());
  for (const [position, name] of names.entries()) {
    if (!LABEL.test(name)) {
      given.problem(
        `--watch-namespaces must be names of namespaces (lower-case letters, digits, inner dashes, at most 63), separated by commas, found ${JSON.stringify(name)}`,
      );
    } else if (names.indexOf(name) !== position) {
      given.problem(`--watch-namespaces names ${JSON.stringify(name)} more than once`);
    }
  }
  return names;
}

function hosts(given: GivenOption): readonly string[] {
  const names = given.text?.split(",").map((name) => name.trim()) ?? [];
  const wrong = names.find((name) => !HOST.test(name));
  if (wrong !== undefined) {
    given.problem(
      `--token-hosts must be hosts such as storage.example.com or 10.0.0.5:8443, separated by commas, found ${JSON.stringify(wrong)}`,
    );
  }
  return names;
}

function kubernetesName(pattern: RegExp): Parser<string> {
  return (given) => {
    const name = anyText(given);
    if (!pattern.test(name)) {
      given.problem(
        `--${given.name} must be a Kubernetes name (lower-case letters, digits, inner dashes), found ${JSON.stringify(name)}`,
      );
    }
    return name;
  };
}
