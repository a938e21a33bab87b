/** Compares what clients can do with the model. Each function yields the violated checks. */
import { MANAGED_USERS } from "../../../../src/gen/methods.ts";
import type { MirrorViolation } from "../mirror/world.ts";
import { ASKED_WATCHES } from "./model.ts";
import type { Move } from "./move.ts";
import type { Place } from "./place.ts";

type Violations = Generator<MirrorViolation, void, void>;

/** These checks hold after every log entry. */
export function* atAllTimes(place: Place): Violations {
  const { name, model } = place;
  if (place.site.servesClients && [...model.outdated].some((one) => place.accepts(one))) {
    yield { check: "present-users", sentence: `old data has revived a password of ${name}` };
  }
  if (!place.hasUser || !place.isOpen) {
    return;
  }
  if (model.lacksFence && place.canLogIn) {
    yield { check: "fence-stays", sentence: `${name} has moved away, but is open after a restore` };
  }
  if (model.closedFor.length > 0) {
    yield {
      check: "stays-closed",
      sentence: `${name} is open despite: ${model.closedFor.join(", ")}`,
    };
  }
  if (place.content !== model.tenant?.content) {
    yield {
      check: "own-keys",
      sentence: `${name} reads ${place.content} instead of ${model.tenant?.content}`,
    };
  }
  yield* revisions(place);
  yield* leases(place);
}

/** A client resumes its watch after the revision that it has seen last. */
function* revisions(place: Place): Violations {
  const { name, model, site } = place;
  const now = site.member.cluster.revision;
  for (const { revision, content } of model.clients!.sightings) {
    if (now < revision) {
      yield {
        check: "revisions-rise",
        sentence: `${name} is at revision ${now}, but a client has seen ${revision}`,
      };
    } else if (revision + 1 >= place.historyFrom && place.contentAt(revision) !== content) {
      yield {
        check: "revisions-rise",
        sentence: `a watch of ${name} resumes after revision ${revision}, which now has ${place.contentAt(revision)} instead of ${content}`,
      };
    }
  }
}

function* leases(place: Place): Violations {
  const { leases: held } = place.model.clients!;
  const renewed = place.renewable([...held.keys()]);
  for (const [id, isAlive] of held) {
    if (renewed.includes(id) !== isAlive) {
      yield isAlive
        ? { check: "leases-last", sentence: `${place.name} has lost lease ${id} without a loss` }
        : { check: "leases-end", sentence: `${place.name} still renews lease ${id} after a loss` };
    }
  }
}

/** These checks hold once the operator has settled. */
export async function ofTenant(place: Place): Promise<readonly MirrorViolation[]> {
  if (!place.site.servesClients) {
    return [{ check: "operator-settles", sentence: `${place.site.key.name} admits no clients` }];
  }
  const { tenants } = await place.site.member.call(MANAGED_USERS.ListUsers, {});
  const listed = tenants.find(({ keyPrefix }) => keyPrefix === place.prefix)?.closedReasons ?? [];
  return [...credentials(place), ...(place.hasUser ? access(place, listed) : [])];
}

function* access(place: Place, listed: readonly string[]): Violations {
  const { name, model, site } = place;
  const expected = [...model.tenant!.reasons, ...(model.isSuspended ? ["suspended"] : [])];
  const named = listed.map((reason) => reason.replace(/copying|incomplete/, "copy"));
  if (model.lacksFence) {
    yield { check: "fence-stays", sentence: `${name} has moved away, but is never fenced again` };
  }
  if (model.isSuspended && place.isOpen) {
    yield { check: "owner-rules", sentence: `${name} is open despite its suspension` };
  }
  if (expected.length === 0 && !place.isOpen) {
    yield { check: "opens-again", sentence: `${name} is closed without a reason` };
  }
  if (named.toSorted().join() !== expected.toSorted().join()) {
    yield {
      check: "reasons-named",
      sentence: `${name} is listed as [${named.join()}] instead of [${expected.join()}]`,
    };
  }
  const { watches } = site.member.auth.limitsOf(name);
  const allowed = model.cap ?? ASKED_WATCHES;
  if (watches === 0 || watches > allowed || (place.isDeclared && watches < allowed)) {
    yield {
      check: "owner-rules",
      sentence: `${name} may have ${watches} watches instead of ${allowed}`,
    };
  }
}

function* credentials(place: Place): Violations {
  const { name, model, resources } = place;
  if ([...model.revoked].some((password) => place.accepts(password))) {
    yield { check: "right-credentials", sentence: `${name} accepts a revoked password` };
  }
  if (resources?.user.metadata.deletionTimestamp !== undefined) {
    yield { check: "operator-settles", sentence: `the RaftUser ${name} is never released` };
  } else if (place.isDeclared && !place.accepts(resources?.secret?.texts["password"] ?? "")) {
    const why = resources?.user.status?.conditions?.[0]?.message;
    yield { check: "right-credentials", sentence: `${name} has no Secret that works: ${why}` };
  }
}

/** These checks hold once the mirror has settled. */
export function* ofMove({ name, model, source, target, message }: Move): Violations {
  const reasons = source.model.tenant?.reasons ?? new Set();
  // A suspension is no substitute for a fence, because it can end at any time.
  const isOldCopyOpen = model.hasOldCopy && !reasons.has("fenced") && !reasons.has("copy");
  if (isOldCopyOpen && model.hasNewCopy && !model.isReversed) {
    yield {
      check: "one-writable",
      sentence: `${source.name} has moved to ${target.name}, but is not fenced. ${name} says: ${message}`,
    };
  }
  // A standby that was restored from its primary's backup is another cluster to its mirrors.
  const isOnlyCopy = source.site.wasStandby && !model.hasNewCopy;
  if (isOldCopyOpen && !isOnlyCopy && message.includes("can be deleted")) {
    yield {
      check: "honest-mirror",
      sentence: `${source.name} is not fenced, but ${name} says: ${message}`,
    };
  }
}
