import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { World } from "../world.ts";
import type { KubeApi } from "./kube-api.ts";

/**
 * What holds for each RaftBackup, seen in every change of it.
 * - `backup-ends-once`: it ends as Complete or Failed, and stays so.
 * - `backup-one-job`: it never has a second Job, unless the first one is gone before any operator
 *   has recorded it. Nobody can tell that from a Job that was never made.
 * - `backup-as-saved`: a complete one names a snapshot that was saved. The retention of a later
 *   backup may have deleted it before an operator sees that the Job has ended.
 * - `kept-backup-listed`: the resource of a snapshot that is kept is not deleted, so neither is the
 *   newest complete one.
 */
export class BackupChecks {
  readonly #world: World;
  readonly #kube: KubeApi;
  readonly #isSaved: (location: string) => boolean;
  readonly #wasSaved: (location: string) => boolean;
  /** By uid. */
  readonly #ends = new Map<string, string | null>();
  /** Uids of backups that have had a Job. */
  readonly #started = new Set<string>();
  /** Those of them whose status has recorded a start. */
  readonly #recorded = new Set<string>();

  constructor(dependencies: {
    readonly world: World;
    readonly kube: KubeApi;
    /** Whether there is a snapshot at the location; for a folder, whether there is one in it. */
    readonly isSaved: (location: string) => boolean;
    /** The same at any time so far. */
    readonly wasSaved: (location: string) => boolean;
  }) {
    this.#world = dependencies.world;
    this.#kube = dependencies.kube;
    this.#isSaved = dependencies.isSaved;
    this.#wasSaved = dependencies.wasSaved;
  }

  start(): void {
    // The backup of an earlier cluster has ended before the simulation begins.
    for (const backup of this.#kube.list("raftbackups")) {
      this.#ends.set(backup.metadata.uid, endOf(backup));
    }
    this.#kube.objects.onEvent(({ type, plural, object }) => {
      if (plural === "jobs" && type === "ADDED") {
        this.#checkJob(object);
      } else if (plural === "raftbackups" && type === "MODIFIED") {
        this.#checkEnd(object);
      } else if (plural === "raftbackups" && type === "DELETED") {
        this.#checkDeletion(object);
      }
    });
  }

  /** In the end none may be under way; null where all have ended. */
  findUnsettled(): string | null {
    const open = this.#kube.list("raftbackups").find((backup) => endOf(backup) === null);
    return open === undefined ? null : `the RaftBackup ${open.metadata.name} has not ended`;
  }

  #checkJob(job: FakeObject): void {
    const [owner] = listAt(job, "metadata", "ownerReferences");
    const uid = textAt(owner, "uid") ?? "";
    if (textAt(owner, "kind") === "RaftBackup" && this.#recorded.has(uid)) {
      this.#violate("backup-one-job", `${job.metadata.name} is the second Job of its RaftBackup`);
    }
    this.#started.add(uid);
  }

  #checkEnd(backup: FakeObject): void {
    const { name, uid } = backup.metadata;
    if (this.#started.has(uid) && textAt(backup, "status", "startedAt") !== null) {
      this.#recorded.add(uid);
    }
    const end = endOf(backup);
    const before = this.#ends.get(uid) ?? null;
    if (before !== null && before !== end) {
      this.#violate("backup-ends-once", `the RaftBackup ${name} was ${before} and is ${end}`);
    }
    if (end !== null && before === null) {
      this.#ends.set(uid, end);
      const location = textAt(backup, "status", "location") ?? "";
      if (end === "Complete" && !this.#wasSaved(location)) {
        this.#violate(
          "backup-as-saved",
          `${name} is Complete, and nothing was saved in "${location}"`,
        );
      }
    }
  }

  #checkDeletion(backup: FakeObject): void {
    const location = textAt(backup, "status", "location") ?? "";
    if (endOf(backup) === "Complete" && this.#isSaved(location)) {
      this.#violate(
        "kept-backup-listed",
        `an operator deletes the RaftBackup ${backup.metadata.name}, whose snapshot is kept`,
      );
    }
  }

  #violate(check: string, sentence: string): void {
    this.#world.violate(check, sentence);
  }
}

function endOf(backup: FakeObject): string | null {
  const phase = textAt(backup, "status", "phase");
  return phase === "Complete" || phase === "Failed" ? phase : null;
}
