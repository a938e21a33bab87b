import {
  type Admission,
  admissionVersion,
  formatAdmission,
  type Loss,
  parseAdmission,
} from "../../../../src/operator/crd/admission.ts";
import type { RulesOutcome } from "../../../../src/operator/crd/tenant-rules.ts";
import {
  type AdmissionCalls,
  type AdmissionHost,
  BARRED_REASON,
} from "../../../../src/operator/facts/admission-host.ts";
import type { FakeWorld } from "./fake-world.ts";

/** A broken RaftUser is handled but vouches for nothing, and a stuck one is never handled. */
export type FakeUser = "sound" | "broken" | "stuck";

/** Gives a FakeWorld the record of admissions, members that obey it, claims and users. */
export class FakeAdmissions implements AdmissionHost {
  /** The users in the cluster, and whether each can log in. */
  readonly managed: Map<string, boolean> = new Map();
  /** The RaftUsers, or null while the operator cannot see them. */
  raftUsers: Record<string, FakeUser> | null = {};
  rules: RulesOutcome | null = { failures: [], unknown: [] };
  /** The uids of the volumes that have a `dataSource`. */
  readonly copies: Set<string> = new Set();
  /** The distinct requests to continue after a loss. Each raises the revision once. */
  readonly losses: Set<string> = new Set();
  /** What was in force whenever a member opened its client port after a wait. */
  readonly openings: { readonly logins: readonly string[]; readonly losses: number }[] = [];
  canRaise = true;
  readonly #world: FakeWorld;
  #text = "";
  /** For each pod's uid, the admission that its member waits for. */
  readonly #awaited = new Map<string, string | null>();
  readonly #handled = new Map<string, string>();

  readonly calls: AdmissionCalls = {
    managedUsers: async () => [...this.managed.keys()],
    lockUser: async (_leader, name) => void this.managed.set(name, false),
    continueAfterLoss: async (_leader, loss: Loss) =>
      this.canRaise ? this.losses.add(JSON.stringify(loss)).size : null,
  };

  constructor(world: FakeWorld) {
    this.#world = world;
    const [observe, ensure] = [world.observe.bind(world), world.ensure.bind(world)];
    const [sharedFiles, status] = [world.sharedFiles.bind(world), world.status.bind(world)];
    this.#notePods();
    world.observe = async () => {
      const seen = await observe();
      const claimOf = (uid: string) =>
        this.copies.has(uid) && {
          claim: { storageClassName: null, isUnused: false, hasDataSource: true },
        };
      return seen && { ...seen, volumes: seen.volumes.map((v) => ({ ...v, ...claimOf(v.uid) })) };
    };
    world.ensure = async (cluster, request) => {
      await request.beforeCreation?.();
      await ensure(cluster, request);
      this.#notePods();
    };
    world.sharedFiles = async () => {
      const admission = this.record;
      return { ...(await sharedFiles()), ...(admission && { admission }) };
    };
    world.status = async (target, told) => {
      const node = await status(target, told);
      const uid = world.pods.get(Number(target.address))?.uid ?? "";
      const { id = null, isComplete, closesPort } = told?.admission ?? {};
      if (isComplete === true && this.#awaited.get(uid)) {
        this.#awaited.set(uid, null);
        this.openings.push({ logins: this.logins, losses: this.losses.size });
      } else if (isComplete === false && closesPort === true) {
        this.#awaited.set(uid, id);
      }
      return node.state === "Assigned" && this.#awaited.get(uid)
        ? { ...node, ready: false, notReadyReason: BARRED_REASON, holdsClients: true }
        : node;
    };
  }

  get record(): Admission | undefined {
    return parseAdmission(this.#text);
  }

  get logins(): readonly string[] {
    return [...this.managed].flatMap(([name, canLogIn]) => (canLogIn ? [name] : []));
  }

  /** Gives these members' volumes new claims with a `dataSource`. */
  restoreClaims(ordinals: readonly number[]): void {
    for (const [ordinal, volume] of this.#world.volumes) {
      if (ordinals.includes(ordinal)) {
        volume.uid = `${volume.uid}-copy`;
        this.copies.add(volume.uid);
      }
    }
  }

  change: AdmissionHost["change"] = async (_cluster, change) => {
    const next = change(this.record);
    this.#text = next === undefined ? "" : formatAdmission(next);
  };

  users: AdmissionHost["users"] = async (_cluster, admission) =>
    this.raftUsers &&
    Object.entries(this.raftUsers).map(([name, kind]) => {
      const isHandled = this.#handled.get(name) === admissionVersion(admission);
      return { name, isHandled, isVouchedFor: isHandled && kind === "sound" };
    });

  wakeUsers: AdmissionHost["wakeUsers"] = (_cluster, names) => {
    for (const name of names) {
      const kind = this.raftUsers?.[name] ?? "stuck";
      if (kind !== "stuck") {
        this.#handled.set(name, admissionVersion(this.record));
      }
      if (kind === "sound") {
        this.managed.set(name, true);
      }
    }
  };

  applyRules: AdmissionHost["applyRules"] = async () => this.rules;

  /** A member with data reads the record when it starts. */
  #notePods(): void {
    for (const [ordinal, { uid }] of this.#world.pods) {
      if (!this.#awaited.has(uid)) {
        const { id = null, phase = "Done" } = this.record ?? {};
        const hasData = this.#world.volumes.get(ordinal)?.identity !== null;
        this.#awaited.set(uid, hasData && phase !== "Done" ? id : null);
      }
    }
  }
}
