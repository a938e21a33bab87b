import { EXIT_CODE } from "../../../src/cli/exit-codes.ts";
import { CLUSTER_LABEL, CONTAINER_NAME } from "../../../src/operator/crd/names.ts";
import type { Pod } from "../../../src/operator/kube-runtime/kube-types.ts";
import { KubectlWatch } from "./kubectl-watch.ts";
import type { Kubernetes } from "./kubernetes.ts";

/** The exit codes with which Kubernetes reports SIGKILL and SIGTERM. */
export const KILLED = 137;
const TERMINATED = 143;
const STOPPED_CODES: readonly number[] = [
  EXIT_CODE.temporary,
  EXIT_CODE.interrupted,
  KILLED,
  TERMINATED,
];
const STACK_TRACE = /^\s+at .*:\d+:\d+\)?$/m;

/** `raftctl` is the program of backups, restores, archivers and mirrors. */
type Program = "member" | "operator" | "raftctl";

/** The end of a container that ran one of our programs. */
export interface Exit {
  readonly program: Program;
  readonly pod: string;
  readonly containerId: string;
  readonly code: number;
  readonly reason: string;
  readonly message: string;
  readonly isPodDeleted: boolean;
  readonly isJob: boolean;
}

export type ExpectedExit = Pick<Exit, "program" | "code"> &
  Partial<Pick<Exit, "containerId" | "reason">>;

/** Returns the exits of our programs that a pod's status records. */
export function exitsOf(pod: Pod): readonly Exit[] {
  const { metadata, spec, status } = pod;
  return (status?.containerStatuses ?? []).flatMap(({ name, state, lastState }) => {
    const program = programOf(pod, name);
    return [lastState?.terminated, state?.terminated].flatMap((ended) =>
      // The kubelet makes up an exit, without an id, for a container that it cannot find.
      program === null || ended?.containerID === undefined
        ? []
        : {
            program,
            pod: `${metadata.namespace}/${metadata.name}`,
            containerId: ended.containerID,
            code: ended.exitCode,
            reason: ended.reason ?? "",
            message: ended.message ?? "",
            isPodDeleted: metadata.deletionTimestamp !== undefined,
            isJob: spec?.restartPolicy === "Never",
          },
    );
  });
}

function programOf({ metadata, spec }: Pod, container: string): Program | null {
  const { command = [] } = spec?.containers.find(({ name }) => name === container) ?? {};
  if (command.includes("raft-operator")) {
    return "operator";
  }
  if (command.includes("raftctl")) {
    return "raftctl";
  }
  return container === CONTAINER_NAME && CLUSTER_LABEL in (metadata.labels ?? {}) ? "member" : null;
}

/** Whether an exit is neither one that the scenario expects nor an orderly one. */
export function isCrash(exit: Exit, expected: readonly ExpectedExit[]): boolean {
  const matches = expected.filter(
    ({ program, code, containerId = exit.containerId, reason = exit.reason }) =>
      program === exit.program &&
      code === exit.code &&
      containerId === exit.containerId &&
      reason === exit.reason,
  );
  // Running out of memory has the exit code of SIGKILL, so an expected kill must not cover it.
  return exit.reason === "OOMKilled"
    ? !matches.some(({ reason }) => reason !== undefined)
    : matches.length === 0 && !isOrderly(exit);
}

function isOrderly({ program, code, reason, message, isPodDeleted, isJob }: Exit): boolean {
  const isStopped = isPodDeleted && (STOPPED_CODES.includes(code) || reason === "StartError");
  // An operator gives way when it cannot renew its Lease, which a busy machine can cause.
  const hasLostLease = program === "operator" && code === EXIT_CODE.temporary;
  // A Job reports a refusal, such as that of a missing bucket, with its exit code.
  const isRefusal =
    isJob &&
    code <= EXIT_CODE.configuration &&
    code !== EXIT_CODE.software &&
    !STACK_TRACE.test(message);
  return code === EXIT_CODE.ok || isStopped || hasLostLease || isRefusal;
}

/** Notices the crashes of our programs, which Kubernetes hides by restarting their containers. */
export class ExitWatch implements Disposable {
  readonly #kubernetes: Kubernetes;
  readonly #watch: KubectlWatch;
  readonly #seen = new Set<string>();
  #expected: ExpectedExit[] = [];
  /** The pods that an earlier scenario has left behind keep its expectations, by their uids. */
  readonly #leftovers = new Map<string | undefined, readonly ExpectedExit[]>();
  #crashes: Exit[] = [];

  constructor(kubernetes: Kubernetes) {
    this.#kubernetes = kubernetes;
    const query = { args: ["pods", "--all-namespaces"], template: "{@}" };
    this.#watch = new KubectlWatch(kubernetes, query, (line) => this.#see(JSON.parse(line) as Pod));
  }

  /** Allows such exits from now until the scenario ends. */
  expect(exit: ExpectedExit): void {
    this.#expected.push(exit);
  }

  /** @throws Error that describes the crashes since the last check, if there were any. */
  check(): void {
    const lines = this.#crashes.map(({ program, pod, code, reason, message }) =>
      `the ${program} in ${pod} has crashed with exit code ${code} (${reason}) ${message}`.trim(),
    );
    this.#crashes = [];
    if (lines.length > 0) {
      throw new Error(lines.join("\n   "));
    }
  }

  /**
   * Like `check`, but also reads what the watch has not delivered yet, and ends the expectations of
   * the scenario that has used these namespaces.
   */
  async endScenario(namespaces: readonly string[]): Promise<void> {
    try {
      for (const pod of await this.#kubernetes.list<Pod>("pods", {})) {
        this.#see(pod);
        if (
          pod.metadata.deletionTimestamp !== undefined ||
          namespaces.includes(pod.metadata.namespace ?? "")
        ) {
          this.#leftovers.set(pod.metadata.uid, this.#expectedOf(pod));
        }
      }
    } finally {
      this.#expected = [];
    }
    this.check();
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }

  #expectedOf({ metadata }: Pod): readonly ExpectedExit[] {
    return this.#leftovers.get(metadata.uid) ?? this.#expected;
  }

  #see(pod: Pod): void {
    for (const exit of exitsOf(pod)) {
      if (!this.#seen.has(exit.containerId) && isCrash(exit, this.#expectedOf(pod))) {
        this.#crashes.push(exit);
      }
      this.#seen.add(exit.containerId);
    }
  }
}
