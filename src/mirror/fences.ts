/**
 * A fence stops all writes of a source. Each fence has a number, which is the target's attempt in
 * which it was raised. A request that lifts one fence never lifts a later one, however late it
 * arrives.
 */
import {
  type ClosedReason,
  closureOf,
  entriesFor,
  type FenceRecord,
  isOwnersReason,
  withReason,
} from "../model/closure.ts";
import { CAUSES } from "../model/closure-texts.ts";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { compareIdentity, fencePlanOf, type MirrorPlan } from "./plans.ts";
import type { Alarm, AlarmPort, Source, SourceControl, KeyspacePort } from "./ports.ts";
import { MirrorProblem, Overtaken } from "./problems.ts";

/** An alarm's invented member id consists of the mirror's mark and the number of the fence. */
const FENCES_MAX: number = 2 ** 24;
export const MARKS_MAX: number = 2 ** 28;

/** A proxy hides etcd's errors and the progress of watches, and may show only some of the keys. */
export const BEHIND_PROXY =
  "the mirror reaches etcd through etcd grpc-proxy, which can hide keys and the fence. Give the mirror the addresses of etcd's members, and a prefix instead of the proxy's namespace";
const FENCED_BY_OTHERS = "another mirror has fenced";
const OTHERS_ADVICE =
  "Its clients may already use that mirror's target. Disarm the alarm only if that target was never opened, or has been given up";

type Owner = Pick<MirrorPlan, "name" | "mark" | "target">;

export interface Fence {
  /** Returns why the source cannot be fenced now, or null. It changes nothing. */
  whyNotRaise(): Promise<string | null>;
  /**
   * Raises the fence. With `seen`, it does so only if the source's gate is still as described.
   * Returns the attempt of the source's gate afterwards, or 0 for an etcd.
   */
  raise(number: number, seen?: KeyspaceFacts): Promise<number>;
  isRaised(number: number): Promise<boolean>;
  /** Returns true if the fence is raised, and the source refuses writes. */
  stopsWrites(number: number): Promise<boolean>;
  /** Raises a fence that was lifted, or that has lost its effect. */
  raiseAgain(number: number, seen?: KeyspaceFacts): Promise<void>;
  /** Returns true if this fence stops the writes, and no other mirror has fenced the source too. */
  holdsAlone(number: number): Promise<boolean>;
  liftBelow(number: number): Promise<void>;
}

/** Returns null for a source that cannot be fenced. */
export function fenceOf(control: SourceControl, owner: Owner): Fence | null {
  if (control.kind === "none") {
    return null;
  }
  return control.kind === "alarm"
    ? new AlarmFence(control.alarms, owner)
    : new GateFence(control.keyspace, owner);
}

/** Describes the gate of a RaftCluster or tenant. Other sources have none. */
export async function describeGate(control: SourceControl): Promise<KeyspaceFacts | undefined> {
  return control.kind === "gate" ? await control.keyspace.describe() : undefined;
}

/** @throws MirrorProblem if the source's clients may have moved to another copy than this one. */
export async function checkServing(source: Source, plan: MirrorPlan): Promise<void> {
  const { mark } = plan;
  const { control, etcd, text } = source;
  if ((await etcd?.corruptMembers())?.some((id) => isFenceOfOthers(id, mark)) === true) {
    throw new MirrorProblem("SourceClosed", `${FENCED_BY_OTHERS} ${text}. ${OTHERS_ADVICE}`);
  }
  const facts = await describeGate(control);
  if (facts === undefined) {
    return;
  }
  checkIdentity(plan, facts);
  const cause = whyClosedByOthers(facts, mark);
  if (cause !== null) {
    throw new MirrorProblem("SourceClosed", `${text} is closed: ${cause}`);
  }
}

/** @throws MirrorProblem if the source's tenant is known to be another one than was copied. */
export function checkIdentity(plan: MirrorPlan, facts: KeyspaceFacts): void {
  if (compareIdentity(plan, facts) === "other") {
    throw new MirrorProblem(
      "SourceChanged",
      `${plan.sourceText} was deleted, and another tenant has its name now`,
    );
  }
}

/** The ids of real members are random numbers of 64 bits, so they are nearly always larger. */
function isFenceOfOthers(memberId: number, mark: number): boolean {
  const owner = Math.floor(memberId / FENCES_MAX);
  return owner > 0 && owner < MARKS_MAX && owner !== mark;
}

/** Returns null if the source is open, apart from this mirror's fence and the ignored reasons. */
function whyClosedByOthers(
  { space, gate, isClusterClosed }: KeyspaceFacts,
  mark: number,
  isIgnored: (reason: ClosedReason) => boolean = () => false,
): string | null {
  const { reasons, fence } = closureOf(gate);
  const others = reasons.filter(
    (reason) => !isIgnored(reason) && (reason !== "fenced" || fence?.mark !== mark),
  );
  if (space === WHOLE_KEYSPACE ? others.length > 0 : isClusterClosed) {
    return "another mirror has closed the cluster, so its clients may already use another copy";
  }
  return others.length === 0 ? null : others.map((reason) => CAUSES[reason]).join(", and ");
}

/** Fences an etcd with the alarm CORRUPT. NOSPACE would let deletions and lease expiry pass. */
class AlarmFence implements Fence {
  readonly #alarms: AlarmPort;
  readonly #firstId: number;

  constructor(alarms: AlarmPort, { mark }: Owner) {
    this.#alarms = alarms;
    this.#firstId = mark * FENCES_MAX;
  }

  async whyNotRaise(): Promise<string | null> {
    // No fence has the number 0, so this only tests the permission to change alarms.
    await this.#alarms.disarm(this.#firstId);
    const { others } = await this.#list();
    const [other] = others;
    if (others.some(({ memberId }) => isFenceOfOthers(memberId, this.#firstId / FENCES_MAX))) {
      return `${FENCED_BY_OTHERS} it. ${OTHERS_ADVICE}`;
    }
    return other === undefined
      ? null
      : `the source already has a ${other.type} alarm. Remove its cause, and run etcdctl alarm disarm`;
  }

  async raise(number: number): Promise<number> {
    await this.#alarms.raise(this.#firstId + number);
    return 0;
  }

  async isRaised(number: number): Promise<boolean> {
    return (await this.#list()).own.includes(number);
  }

  async stopsWrites(number: number): Promise<boolean> {
    return (await this.isRaised(number)) && (await this.#alarms.refusesWrites());
  }

  async raiseAgain(number: number): Promise<void> {
    // In etcd 3.5, a NOSPACE alarm ends the effect of a listed fence until that is raised anew.
    if ((await this.isRaised(number)) && !(await this.#alarms.refusesWrites())) {
      await this.liftBelow(number + 1);
    }
    await this.raise(number);
  }

  async holdsAlone(number: number): Promise<boolean> {
    const [{ own, others }, refusesWrites] = await Promise.all([
      this.#list(),
      this.#alarms.refusesWrites(),
    ]);
    return refusesWrites && own.includes(number) && others.length === 0;
  }

  async liftBelow(number: number): Promise<void> {
    for (const raised of (await this.#list()).own.filter((one) => one < number)) {
      await this.#alarms.disarm(this.#firstId + raised);
    }
  }

  /** Returns the numbers of this mirror's fences, and all other alarms. */
  async #list(): Promise<{ readonly own: number[]; readonly others: Alarm[] }> {
    const own: number[] = [];
    const others: Alarm[] = [];
    for (const { memberId, type } of await this.#alarms.list()) {
      const number = memberId - this.#firstId;
      if (type === "CORRUPT" && number >= 0 && number < FENCES_MAX) {
        own.push(number);
      } else {
        others.push({ memberId, type });
      }
    }
    return { own, others };
  }
}

/** Fences a RaftCluster, or one of its tenants, by closing it. */
class GateFence implements Fence {
  readonly #port: KeyspacePort;
  readonly #owner: Owner;

  constructor(port: KeyspacePort, { name, mark, target }: Owner) {
    this.#port = port;
    this.#owner = { name, mark, target };
  }

  async whyNotRaise(): Promise<string | null> {
    return this.#whyNotClose(await this.#port.describe());
  }

  async raise(number: number, seen?: KeyspaceFacts): Promise<number> {
    const facts = seen ?? (await this.#port.describe());
    const { space, gate, progress } = facts;
    // A suspension can end at any time, so a suspended source needs its fence too.
    const reason = this.#whyNotClose(facts, isOwnersReason);
    if (reason !== null) {
      throw new MirrorProblem("SourceRefused", reason);
    }
    const own = this.#ownPlan(facts);
    if (own !== null && own.fence >= number) {
      return gate.attempt;
    }
    const fence = { ...this.#owner, fence: number };
    const [entry] = entriesFor(
      { space, ...gate, ...progress },
      { ...withReason(closureOf(gate), "fenced", true), fence },
      { copiesUsers: space === WHOLE_KEYSPACE },
    );
    const revision = await this.#port.apply({ ...entry, identity: facts.identity });
    if (revision === null) {
      throw new Overtaken();
    }
    return gate.attempt + 1;
  }

  async isRaised(number: number): Promise<boolean> {
    return this.#ownPlan(await this.#port.describe())?.fence === number;
  }

  async stopsWrites(number: number): Promise<boolean> {
    return await this.isRaised(number);
  }

  async raiseAgain(number: number, seen?: KeyspaceFacts): Promise<void> {
    await this.raise(number, seen);
  }

  async holdsAlone(number: number): Promise<boolean> {
    return await this.isRaised(number);
  }

  async liftBelow(number: number): Promise<void> {
    for (;;) {
      const facts = await this.#port.describe();
      const own = this.#ownPlan(facts);
      if (own === null || own.fence >= number) {
        return;
      }
      const { space, gate, progress } = facts;
      const lifted = withReason(closureOf(gate), "fenced", false);
      const [entry] = entriesFor({ space, ...gate, ...progress }, lifted);
      await this.#port.apply({ ...entry, identity: facts.identity });
    }
  }

  #ownPlan({ gate }: KeyspaceFacts): FenceRecord | null {
    const plan = fencePlanOf(gate);
    return plan?.mark === this.#owner.mark ? plan : null;
  }

  #whyNotClose(facts: KeyspaceFacts, isIgnored?: (reason: ClosedReason) => boolean): string | null {
    if (!facts.isSupported) {
      return "a member of the source is down or runs a release before 0.7.0. Upgrade the source, and start all its members";
    }
    return whyClosedByOthers(facts, this.#owner.mark, isIgnored);
  }
}
