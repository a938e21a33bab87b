import { WAIT_MAX_MS } from "../../support/patience.ts";
import type { RaftCluster } from "../../../src/operator/crd/api-types.ts";
import { CLIENT_PORT, clientServiceName, podName } from "../../../src/operator/crd/names.ts";
import { conditionOf, isPodReady, isReady, type PodObject, waitFor } from "./kubernetes.ts";
import { appName, type LoginChoice, loginOf } from "./logins.ts";
import { check, type ScenarioContext } from "./scenario.ts";

export interface ClusterRef {
  readonly namespace: string;
  readonly name: string;
}

/** A resource as users write it. Unless `spec` says otherwise, it requires a login and TLS. */
export function raftCluster(
  cluster: ClusterRef,
  spec: Readonly<Record<string, unknown>> = {},
): unknown {
  return {
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name: cluster.name, namespace: cluster.namespace },
    spec: { replicas: 1, storage: { size: "1Gi" }, ...spec },
  };
}

/** Runs `kubectl wait --for=condition=Ready`, as users do, and returns the resource. */
export async function waitReady(
  context: ScenarioContext,
  cluster: ClusterRef,
  timeoutMs: number = WAIT_MAX_MS,
): Promise<RaftCluster> {
  // The assertion keeps the type wide, because the compiler does not see the callback assign it.
  let seen = null as RaftCluster | null;
  try {
    return await waitFor(`${cluster.name} to be Ready`, timeoutMs, async () => {
      seen = await context.kubernetes.raftCluster(cluster);
      return seen !== null && isReady(seen) ? seen : null;
    });
  } catch (error) {
    const ready = seen === null ? null : conditionOf(seen, "Ready");
    throw new Error(
      `${cluster.namespace}/${cluster.name} is not Ready: ${ready?.reason ?? "no condition"}: ${ready?.message ?? ""}`,
      { cause: error },
    );
  }
}

/** Waits until the resource is as `isThere` wants it. A timeout reports the condition Ready. */
export function untilCluster(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
  what: string,
  isThere: (seen: RaftCluster) => boolean,
): Promise<RaftCluster> {
  return waitFor(what, 300_000, async () => {
    const seen = await kubernetes.raftCluster(cluster);
    check(seen !== null, "the cluster is gone");
    check(isThere(seen), conditionOf(seen, "Ready")?.message ?? "no status");
    return seen;
  });
}

/** Waits until the message of a condition has this text, and returns the message. */
export function messageWith(
  context: ScenarioContext,
  cluster: ClusterRef,
  wanted: { readonly type: string; readonly text: string },
): Promise<string> {
  return waitFor(`${wanted.type} to speak of a ${wanted.text}`, 90_000, async () => {
    const seen = await context.kubernetes.raftCluster(cluster);
    const message = seen === null ? null : conditionOf(seen, wanted.type)?.message;
    return message?.includes(wanted.text) === true ? message : null;
  });
}

/** Changes the size as users do. */
export async function scale(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
  replicas: number,
): Promise<void> {
  await kubernetes.kubectl([
    "scale",
    "raftcluster",
    cluster.name,
    "--namespace",
    cluster.namespace,
    `--replicas=${replicas}`,
  ]);
}

/** Changes fields of the spec as users do. */
export async function patchSpec(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  spec: Readonly<Record<string, unknown>>,
): Promise<void> {
  const patch = JSON.stringify({ spec });
  const where = ["raftcluster", name, "--namespace", namespace];
  await kubernetes.kubectl(["patch", ...where, "--type=merge", "--patch", patch]);
}

/** Deletes member 0's pod and waits until its replacement is ready. */
export async function replacePod(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const where = { namespace: cluster.namespace, name: podName(cluster.name, 0) };
  const before = await context.kubernetes.get<PodObject>("pod", where);
  check(before !== null, `no pod ${where.name} to delete`);
  await context.kubernetes.kubectl(["delete", "pod", where.name, "--namespace", where.namespace]);
  await waitFor(`a new ${where.name} to be ready`, WAIT_MAX_MS, async () => {
    const pod = await context.kubernetes.get<PodObject>("pod", where);
    return pod?.metadata.uid !== before.metadata.uid && isPodReady(pod) ? pod : null;
  });
}

interface EtcdctlOptions extends LoginChoice {
  /** The default is the client Service. */
  readonly hosts?: readonly string[];
  readonly mayFail?: boolean;
  readonly timeoutMs?: number;
}

/** Runs etcdctl in its own pod, which mounts the Secret of its user, and returns its output. */
export async function etcdctl(
  context: ScenarioContext,
  cluster: ClusterRef,
  args: readonly string[],
  options: EtcdctlOptions = {},
): Promise<string> {
  const { hosts = [clientServiceName(cluster.name)], secretName, ...limits } = options;
  const login = await loginOf(context, cluster, options);
  const hasTls = "ca.crt" in login;
  const endpoints = hosts.map((host) => `${hasTls ? "https" : "http"}://${host}:${CLIENT_PORT}`);
  return runInPod(context, {
    ...limits,
    ...(hasTls ? { secretName: secretName ?? appName(cluster) } : {}),
    namespace: cluster.namespace,
    name: "etcdctl",
    image: context.images.etcdctl,
    command: [
      "etcdctl",
      `--endpoints=${endpoints.join(",")}`,
      ...(hasTls ? ["--cacert=/secret/ca.crt"] : []),
      ...("tls.crt" in login ? ["--cert=/secret/tls.crt", "--key=/secret/tls.key"] : []),
      ...("password" in login ? [`--user=${login["username"]}:${login["password"]}`] : []),
      "--command-timeout=10s",
      ...args,
    ],
  });
}

/**
 * Runs a program once in a restricted pod, as users of the cluster do. Returns its output if it
 * succeeds, or however it ends with `mayFail`.
 */
export async function runInPod(
  { kubernetes }: ScenarioContext,
  program: {
    readonly namespace: string;
    readonly name: string;
    readonly image: string;
    readonly command: readonly string[];
    readonly mayFail?: boolean;
    readonly timeoutMs?: number;
    /** A Secret whose content is in `/secret`. */
    readonly secretName?: string;
  },
): Promise<string> {
  const { namespace, name, image, command, mayFail = false, timeoutMs = WAIT_MAX_MS } = program;
  const { secretName } = program;
  const pod = `${name}-${crypto.randomUUID().slice(0, 8)}`;
  const where = { namespace, name: pod };
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: where,
    spec: {
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 65532,
        seccompProfile: { type: "RuntimeDefault" },
      },
      volumes: secretName === undefined ? [] : [{ name: "secret", secret: { secretName } }],
      containers: [
        {
          name,
          image,
          imagePullPolicy: "IfNotPresent",
          command,
          volumeMounts: secretName === undefined ? [] : [{ name: "secret", mountPath: "/secret" }],
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ["ALL"] },
          },
        },
      ],
    },
  });
  try {
    const done = await waitFor(command.join(" "), timeoutMs, async () => {
      const found = await kubernetes.get<PodObject>("pod", where);
      const { phase } = found?.status ?? {};
      return phase === "Succeeded" || phase === "Failed" ? phase : null;
    });
    const output = await kubernetes.kubectl(["logs", pod, "--namespace", namespace]);
    check(done === "Succeeded" || mayFail, `${command.join(" ")} failed: ${output.trim()}`);
    return output.trim();
  } finally {
    await kubernetes.try([
      "delete",
      "pod",
      pod,
      "--namespace",
      namespace,
      "--wait=false",
      "--grace-period=0",
    ]);
  }
}

export async function put(
  context: ScenarioContext,
  cluster: ClusterRef,
  pair: { readonly key: string; readonly value: string },
  login: LoginChoice = {},
): Promise<void> {
  const answer = await etcdctl(context, cluster, ["put", pair.key, pair.value], login);
  check(answer === "OK", `etcdctl put answered ${JSON.stringify(answer)}, not OK`);
}

export async function expectValue(
  context: ScenarioContext,
  cluster: ClusterRef,
  pair: { readonly key: string; readonly value: string },
  login: LoginChoice = {},
): Promise<void> {
  const answer = await etcdctl(context, cluster, ["get", "--print-value-only", pair.key], login);
  check(
    answer === pair.value,
    `etcdctl get ${pair.key} gave ${JSON.stringify(answer)}, not ${JSON.stringify(pair.value)}`,
  );
}

/** Deletes the resource and waits until it is gone. */
export async function deleteCluster(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
): Promise<void> {
  await kubernetes.kubectl([
    "delete",
    "raftcluster",
    cluster.name,
    "--namespace",
    cluster.namespace,
    "--timeout=120s",
  ]);
}
