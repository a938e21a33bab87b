import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { integerAt, listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { trueConditionOf } from "../../../../src/operator/kube-runtime/kube-object.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import type { Calendar } from "./calendar.ts";
import type { KubeApi } from "./kube-api.ts";
import type { Job as StoredJob } from "../../../../src/operator/kube-runtime/kube-types.ts";

/** How a pod ended. `message` is what it has left for the operator. */
export interface PodEnd {
  readonly exitCode: number;
  readonly message: string;
}

/** What the pod of a Job does in the moment in which it is done. */
export type JobProgram = (job: FakeObject) => PodEnd | Promise<PodEnd>;

export interface JobsOptions {
  /** By the component in a Job's labels. */
  readonly programs: Readonly<Record<string, JobProgram>>;
}

/** After these, another attempt would end the same way: see the policy in each Job. */
const FINAL_EXIT_CODES: readonly number[] = [EXIT_CODE.usage, EXIT_CODE.configuration];
/** After its end, a Job with a time to live is kept so long. No run lasts the day it asks for. */
const KEPT_TICKS = 60;
const FAILED: PodEnd = { exitCode: EXIT_CODE.failure, message: "raftctl: the connection was lost" };

/**
 * The Job controller, the garbage collector and the kubelets that run the pods of Jobs. A pod takes
 * its time, and then succeeds, fails, or is lost together with its machine: before it has done
 * anything, or after it has done everything.
 */
export class Jobs {
  readonly #options: JobsOptions;
  readonly #kube: KubeApi;
  readonly #api: ApiServer;
  readonly #simulation: Simulation;
  readonly #calendar: Calendar;
  readonly #random: Random;
  readonly #tickUs: number;
  #phase: "faults" | "held" | "settling" = "faults";

  constructor(
    options: JobsOptions,
    dependencies: {
      readonly kube: KubeApi;
      readonly api: ApiServer;
      readonly simulation: Simulation;
      readonly calendar: Calendar;
    },
  ) {
    this.#options = options;
    this.#kube = dependencies.kube;
    this.#api = dependencies.api;
    this.#simulation = dependencies.simulation;
    this.#calendar = dependencies.calendar;
    this.#random = dependencies.simulation.world.random("jobs");
    this.#tickUs = dependencies.simulation.options.tickMs * 1000;
  }

  start(): void {
    const gone = new Set<string>();
    this.#kube.objects.onEvent(({ type, plural, object }) => {
      const uid = textAt(listAt(object, "metadata", "ownerReferences")[0], "uid") ?? "";
      if (type !== "DELETED" && gone.has(uid)) {
        // Its request was on the way when the owner went.
        this.#simulation.world.schedule(this.#tickUs, () => this.#kube.collect(uid));
      }
      if (type === "ADDED" && plural === "jobs") {
        this.#begin(object);
      } else if (type === "DELETED") {
        this.#kube.collect(object.metadata.uid);
      }
    });
    let owner: string | null = null;
    this.#api.watch(() => {
      const uid = this.#api.state.cluster?.metadata.uid ?? null;
      if (owner !== null && owner !== uid) {
        gone.add(owner);
        this.#kube.collect(owner);
      }
      owner = uid;
    });
  }

  /** No pod gets on until `goOn`. */
  hold(): void {
    this.#phase = "held";
  }

  /** Nothing is lost any more. */
  goOn(): void {
    this.#phase = "settling";
  }

  #begin(job: FakeObject): void {
    const { world } = this.#simulation;
    this.#tell(`${job.metadata.name} is made`);
    const seconds = integerAt(job, "spec", "activeDeadlineSeconds");
    if (seconds !== null) {
      world.schedule(this.#calendar.toUs(seconds * 1000), () => {
        if (this.#isOpen(job)) {
          this.#kube.collect(job.metadata.uid);
          this.#fail(job, "DeadlineExceeded", "Job was active longer than specified deadline");
        }
      });
    }
    this.#attempt(job, 1);
  }

  #attempt(job: FakeObject, number: number): void {
    this.#after(2, () => {
      if (!this.#isOpen(job)) {
        return;
      }
      const name = `${job.metadata.name}-${number}`;
      const labels = valueAt(job, "spec", "template", "metadata", "labels");
      this.#kube.create("pods", {
        metadata: {
          name,
          labels: { ...(labels as object), "batch.kubernetes.io/job-name": job.metadata.name },
          ownerReferences: [{ kind: "Job", uid: job.metadata.uid }],
        },
      });
      this.#after(5, () => {
        if (this.#isOpen(job)) {
          this.#run(job, { name, number }).catch((error: unknown) => {
            this.#simulation.world.violate("job-runs", `${name} failed: ${String(error)}`);
          });
        }
      });
    });
  }

  async #run(
    job: FakeObject,
    pod: { readonly name: string; readonly number: number },
  ): Promise<void> {
    const fate =
      this.#phase === "settling"
        ? "ends"
        : this.#random.weighted([
            [6, "ends" as const],
            [1, "fails" as const],
            [1, "isLostBefore" as const],
            [1, "isLostAfter" as const],
            [1, "isForgotten" as const],
          ]);
    const isRun = fate !== "fails" && fate !== "isLostBefore";
    const end = isRun ? await this.#program(job)(job) : FAILED;
    this.#tell(`${pod.name} ${fate} with ${end.exitCode}: ${end.message}`);
    const isLost = fate === "isLostBefore" || fate === "isLostAfter";
    if (isLost || fate === "isForgotten") {
      this.#kube.remove("pods", pod.name);
    } else {
      const containerStatuses = [{ name: "node", state: { terminated: end } }];
      this.#kube.change("pods", pod.name, (old) => ({ ...old, status: { containerStatuses } }));
    }
    if (end.exitCode === 0 && !isLost) {
      this.#end(job, [{ type: "Complete", status: "True" }]);
    } else if (!isLost && FINAL_EXIT_CODES.includes(end.exitCode)) {
      this.#fail(job, "PodFailurePolicy", `the pod exited with ${end.exitCode}`);
    } else if (pod.number > (integerAt(job, "spec", "backoffLimit") ?? 0)) {
      this.#fail(job, "BackoffLimitExceeded", "Job has reached the specified backoff limit");
    } else {
      this.#attempt(job, pod.number + 1);
    }
  }

  #program(job: FakeObject): JobProgram {
    const labels = valueAt(job, "spec", "template", "metadata", "labels");
    const program = this.#options.programs[textAt(labels, "app.kubernetes.io/component") ?? ""];
    if (program === undefined) {
      throw new Error(`no program is known for ${job.metadata.name}`);
    }
    return program;
  }

  #fail(job: FakeObject, reason: string, message: string): void {
    this.#end(job, [
      { type: "FailureTarget", status: "True", reason, message },
      { type: "Failed", status: "True", reason, message },
    ]);
  }

  #end(job: FakeObject, conditions: readonly object[]): void {
    const { name } = job.metadata;
    this.#kube.change("jobs", name, (old) => ({ ...old, status: { conditions } }));
    if (integerAt(job, "spec", "ttlSecondsAfterFinished") !== null) {
      this.#simulation.world.schedule(KEPT_TICKS * this.#tickUs, () => {
        this.#kube.remove("jobs", name);
      });
    }
  }

  /** It exists and has not ended. */
  #isOpen({ metadata }: FakeObject): boolean {
    const found = this.#kube.list("jobs").find((job) => job.metadata.uid === metadata.uid);
    return (
      found !== undefined &&
      trueConditionOf(found as unknown as StoredJob, "Complete") === undefined &&
      trueConditionOf(found as unknown as StoredJob, "Failed") === undefined
    );
  }

  /** `ticks`: on average. */
  #after(ticks: number, run: () => void): void {
    const { world } = this.#simulation;
    const whenAllowed = (): void => {
      if (this.#phase === "held") {
        world.schedule(10 * this.#tickUs, whenAllowed);
      } else {
        run();
      }
    };
    world.schedule(this.#random.exponential(ticks * this.#tickUs), whenAllowed);
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text: `Job ${text}` });
  }
}
