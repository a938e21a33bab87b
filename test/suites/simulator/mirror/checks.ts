import { Buffer } from "node:buffer";
import { fencePlanOf, noteOf, type Promoted, type Stage } from "../../../../src/mirror/plans.ts";
import type { CopiedChange } from "../../../../src/model/keyspaces.ts";
import { isCopiedRow } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import { hex } from "../../../support/kv-driver.ts";
import type { Route } from "./pods.ts";
import type { SimKeyspace } from "./keyspace.ts";
import { restoredValues } from "./tenant-restores.ts";
import type { World } from "./world.ts";

/** Checks the promises of one mirror after every change at its source or its target. */
export class Checks implements Disposable {
  promoted: Promoted | null = null;
  /** True from a planned promotion on, unless somebody lifts the fence by hand. */
  mustStayFenced = false;
  readonly #world: World;
  readonly #route: Route;
  readonly #observer = (): void => this.#check();
  #stage: Stage | null = null;
  #mayFence = false;
  #compared = "";
  #fencedLeases = "";

  constructor(world: World, route: Route) {
    this.#world = world;
    this.#route = route;
    route.source.cluster.observers.add(this.#observer);
    route.target.cluster.observers.add(this.#observer);
  }

  [Symbol.dispose](): void {
    this.#route.source.cluster.observers.delete(this.#observer);
    this.#route.target.cluster.observers.delete(this.#observer);
  }

  #check(): void {
    const world = this.#world;
    const { name, source, target } = this.#route;
    const { plan } = target;
    const stage = plan?.name === name ? plan.stage : null;
    if (stage?.kind === "promoted" && this.promoted === null) {
      this.promoted = stage;
      this.#checkOpening(stage);
    } else if (stage !== null && this.promoted === null) {
      this.#checkNote();
    }
    this.#stage = stage;
    this.#mayFence ||=
      this.promoted?.mode === "sourceIsGone" ||
      (stage?.kind === "requested" && stage.request.mode === "planned" && !stage.request.isDryRun);
    const isOwnFence = this.#mayFence && (fencePlanOf(source.gate)?.name ?? name) === name;
    world.expect(
      source.isWritable || isOwnFence,
      "fenced-on-request",
      "nobody asked for the fence",
    );
    world.expect(
      this.promoted === null || target.isWritable,
      "fenced-on-request",
      "the promoted target was closed again",
    );
    if (this.mustStayFenced) {
      world.expect(!source.isWritable, "one-writable", "the fence was lifted after the promotion");
      const isSame = leaseTexts(source).join() === this.#fencedLeases;
      world.expect(isSame, "closed-refuses", "a lease of the fenced source has ended");
    }
  }

  /** The source may disappear at any time, so whatever a note says must be true. */
  #checkNote(): void {
    const facts = this.#route.target.facts();
    const note = noteOf(facts);
    if (note === null || note.position === null || !note.isComplete) {
      return;
    }
    this.#checkCovers(note.position, note.caughtUpAtMs ?? 0);
    this.#checkTenants();
    const state = `${note.position}/${facts.revision}`;
    if (state !== this.#compared) {
      this.#compared = state;
      this.#checkRecords(note.position, { isExact: false });
    }
  }

  /** A restore gives all keys of a tenant one value, so an open tenant has all of them or none. */
  #checkTenants(): void {
    const { kv } = this.#route.target.cluster;
    const { state } = kv.machine.auth;
    for (const prefix of state.tenants.keys()) {
      if (prefix.startsWith("inner") && state.gateOf(prefix).state === "open") {
        const values = restoredValues(kv, prefix);
        const isWhole = values.every((value) => value === values[0]);
        this.#world.expect(isWhole, "tenants-whole", `${prefix} is open and half restored`);
      }
    }
  }

  #checkOpening({ mode, position, caughtUpAtMs }: Promoted): void {
    const world = this.#world;
    const { source, target } = this.#route;
    const request = this.#stage !== null && "request" in this.#stage ? this.#stage.request : null;
    const hidesHistory = target.gate.historyFrom > position + 1;
    if (mode === "planned") {
      world.expect(!source.isWritable, "one-writable", "the target opened without a fence");
      this.#checkSame("no-write-lost", (keyspace) => keyspace.records().map(recordText));
      this.#checkSame("leases-equal", leaseTexts);
      if (source.kind === "cluster" && target.kind === "cluster") {
        this.#checkSame("users-equal", userTexts);
      }
      world.expect(this.#renewable().every(Boolean), "leases-equal", "a lease has been ended");
      this.mustStayFenced = true;
      this.#fencedLeases = leaseTexts(source).join();
    }
    if (mode === "sourceIsGone") {
      this.#checkCovers(position, caughtUpAtMs);
      const isAbove = target.gate.historyFrom > source.cluster.revision + 1;
      world.expect(isAbove, "revisions-rise", "a watch of the lost source could be resumed");
      world.expect(!this.#renewable().includes(true), "leases-equal", "a lease can be renewed");
      this.#checkTenants();
    } else {
      const isWanted = request?.isDryRun === false;
      world.expect(isWanted, "opened-on-request", "a cancelled request has opened the target");
      this.#checkCovers(position, request?.atMs ?? 0);
    }
    this.#checkRecords(position, { isExact: !hidesHistory });
    const { revision } = target.cluster;
    world.expect(revision >= position, "revisions-rise", `${position} fell to ${revision}`);
  }

  /** Says for each lease of the target whether its client can renew it. */
  #renewable(): readonly boolean[] {
    const { target } = this.#route;
    const stored = target.cluster.kv.machine.leases();
    return target.leases().map(({ id }) => !stored.precedesLoss(stored.get(target.leaseId(id))!));
  }

  #checkCovers(position: number, timeMs: number): void {
    const acknowledged = this.#route.source.cluster.revisionBefore(
      timeMs - this.#world.clockErrorMs,
    );
    const sentence = `revision ${acknowledged} was acknowledged, but the copy ends at ${position}`;
    this.#world.expect(position >= acknowledged, "no-write-lost", sentence);
  }

  #checkRecords(position: number, { isExact }: { readonly isExact: boolean }): void {
    const { source, target } = this.#route;
    const originals = source.records(0, source.cluster.machineAt(position));
    const copies = target.records();
    this.#checkSame("records-equal", (at) => (at === source ? originals : copies).map(recordText));
    const hasRevisions = copies.every(({ revision }, at) => {
      const original = originals[at]?.revision ?? 0;
      return isExact ? revision === original : revision >= original;
    });
    this.#world.expect(hasRevisions, "revisions-rise", "a copy has the wrong mod revision");
    const leases = new Set([0, ...target.leases().map(({ id }) => id)]);
    const hasLeases = copies.every(({ record }) => leases.has(record!.lease));
    this.#world.expect(hasLeases, "leases-equal", "the lease of a copied key is missing");
  }

  #checkSame(check: string, list: (keyspace: SimKeyspace) => readonly string[]): void {
    const [wanted, found] = [list(this.#route.source), list(this.#route.target)];
    const longer = wanted.length > found.length ? wanted : found;
    const at = longer.findIndex((_, index) => wanted[index] !== found[index]);
    this.#world.expect(at === -1, check, `the source has ${wanted[at]}, the target ${found[at]}`);
  }
}

export function recordText({ key, record }: CopiedChange): string {
  const { value, createRevision, version, lease } = record!;
  return `${Buffer.from(key).toString()}=${hex(value)}@${createRevision}/${version}/${lease}`;
}

function leaseTexts(keyspace: SimKeyspace): readonly string[] {
  const texts = keyspace.leases().map(({ id, ttl, owner }) => `lease ${id}/${ttl}/${owner}`);
  return texts.sort();
}

function userTexts(keyspace: SimKeyspace): readonly string[] {
  const rows = keyspace.users().filter(({ key }) => isCopiedRow(key));
  return rows.map(({ key, value }) => `${hex(key)}=${hex(value)}`);
}
