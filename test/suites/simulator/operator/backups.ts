import type { BackupDestination } from "../../../../src/backup/backup-destination.ts";
import { pruneFolder } from "../../../../src/backup/retention.ts";
import { snapshotName } from "../../../../src/backup/snapshot-names.ts";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { backupJobName } from "../../../../src/operator/crd/names.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import { BackupChecks } from "./backup-checks.ts";
import type { Calendar } from "./calendar.ts";
import type { PodEnd } from "./jobs.ts";
import type { KubeApi } from "./kube-api.ts";
import type { OperatorOptions } from "./operator-options.ts";

const DESTINATION = { volume: { claimName: "backups" } };
const MOUNT = "/backup/";

/**
 * People who ask for backups, by a schedule and by hand, and sometimes delete a Job; and the
 * program that saves a snapshot, with the real retention.
 */
export class Backups {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  readonly #kube: KubeApi;
  readonly #calendar: Calendar;
  readonly #random: Random;
  readonly #tickUs: number;
  readonly #checks: BackupChecks;
  readonly #saved = new Set<string>();
  /** Also those that retention has deleted. */
  readonly #everSaved = new Set<string>();
  #mayDeleteJobs = false;
  #isCalm = false;
  #count = 0;

  constructor(dependencies: {
    readonly simulation: Simulation;
    readonly api: ApiServer;
    readonly kube: KubeApi;
    readonly calendar: Calendar;
  }) {
    const { simulation, kube } = dependencies;
    this.#simulation = simulation;
    this.#api = dependencies.api;
    this.#kube = kube;
    this.#calendar = dependencies.calendar;
    this.#random = simulation.world.random("backups");
    this.#tickUs = simulation.options.tickMs * 1000;
    const isIn = (keys: ReadonlySet<string>) => (location: string) =>
      [...keys].some((key) => key === location || isFolderOf(location, key));
    this.#checks = new BackupChecks({
      world: simulation.world,
      kube,
      isSaved: isIn(this.#saved),
      wasSaved: isIn(this.#everSaved),
    });
  }

  /** `backupMeanTicks`: between two things that people do. */
  start({ backupMeanTicks, operators }: OperatorOptions): void {
    // One of two operators may have looked for the Job long before it makes one.
    this.#mayDeleteJobs = operators === 1;
    this.#checks.start();
    this.#planAct(backupMeanTicks);
  }

  rest(): void {
    this.#isCalm = true;
  }

  /** Those that were asked for come to their ends, and no more are. */
  goOn(): void {
    this.#api.changeSpec(({ backup, ...spec }) =>
      backup === undefined ? spec : { ...spec, backup: { ...backup, suspend: true } },
    );
  }

  findUnsettled(): string | null {
    return this.#checks.findUnsettled();
  }

  /** `raftctl snapshot save` or `snapshot folders` in the pod of a Job. */
  async save(job: FakeObject): Promise<PodEnd> {
    if (job.metadata.name === `${KEY.name}-list-backups`) {
      // Nobody here would choose between a restore and an empty start, so no folder is reported.
      return { exitCode: EXIT_CODE.ok, message: JSON.stringify({ folders: [] }) };
    }
    const revision = this.#simulation.leader?.parts?.kv?.revision();
    if (revision === undefined) {
      return { exitCode: EXIT_CODE.unavailable, message: "raftctl: no member answers" };
    }
    const [container] = listAt(job, "spec", "template", "spec", "containers");
    const args = listAt(container, "args").map(String);
    const keep = /^--keep=(\d+)$/.exec(args.find((arg) => arg.startsWith("--keep=")) ?? "")?.[1];
    const folder = (args[2] ?? "").slice(MOUNT.length);
    const { nowMs } = this.#calendar;
    const key = `${folder}${snapshotName(nowMs, revision)}`;
    this.#saved.add(key);
    this.#everSaved.add(key);
    this.#simulation.coverage.add("backups");
    const path = `${MOUNT}${key}`;
    const result = { path, bytes: 544, revision, sha256: "ab" };
    if (keep === undefined) {
      return { exitCode: EXIT_CODE.ok, message: JSON.stringify(result) };
    }
    const request = { key, keep: Number(keep), keepDays: Infinity, nowMs };
    const oldestKept = `${MOUNT}${(await pruneFolder(this.#destination, request)).oldest}`;
    return { exitCode: EXIT_CODE.ok, message: JSON.stringify({ ...result, oldestKept }) };
  }

  get #destination(): Pick<BackupDestination, "listing" | "delete"> {
    const saved = this.#saved;
    return {
      async *listing(prefix) {
        const keys = [...saved].filter((key) => key.startsWith(prefix)).sort();
        yield* keys.map((key) => ({ key, storedMs: null, isCold: false }));
      },
      delete: (key) => {
        this.#saved.delete(key);
        return Promise.resolve();
      },
    };
  }

  #planAct(meanTicks: number): void {
    this.#simulation.world.schedule(this.#random.exponential(meanTicks * this.#tickUs), () => {
      if (!this.#isCalm) {
        this.#act();
        this.#planAct(meanTicks);
      }
    });
  }

  #act(): void {
    const job = this.#mayDeleteJobs ? this.#newestJob() : undefined;
    if (this.#api.state.cluster?.spec.backup === undefined) {
      this.#tell("asks for a backup every minute");
      const backup = { schedule: "* * * * *", destination: DESTINATION, keep: 2, suspend: false };
      this.#api.changeSpec((spec) => ({ ...spec, backup }));
    } else if (job !== undefined && this.#random.chance(50)) {
      this.#tell(`deletes the Job ${job.metadata.name}`);
      this.#kube.remove("jobs", job.metadata.name);
    } else {
      this.#count += 1;
      this.#tell("asks for a backup now");
      this.#kube.create("raftbackups", {
        metadata: { name: `by-hand-${this.#count}` },
        spec: { clusterName: KEY.name, destination: DESTINATION, timeoutSeconds: 300 },
      });
    }
  }

  /** Often it is under way. Until its start is recorded, the operator may make it again. */
  #newestJob(): FakeObject | undefined {
    const started = this.#kube
      .list("raftbackups")
      .filter((backup) => textAt(backup, "status", "startedAt") !== null)
      .map(({ metadata }) => backupJobName(metadata.name));
    return this.#kube.list("jobs").findLast(({ metadata }) => started.includes(metadata.name));
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text: `user ${text}` });
  }
}

function isFolderOf(location: string, key: string): boolean {
  return location.endsWith("/") && key.startsWith(location);
}
