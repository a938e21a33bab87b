/** What `reopen` writes to a closed keyspace. Each function throws `Overtaken` on a conflict. */
import {
  type ClosedReason,
  type Closure,
  closureOf,
  isOwnersReason,
  withReason,
} from "../model/closure.ts";
import type { KeyspaceFacts } from "../model/keyspaces.ts";
import { planWithoutMirror } from "../model/users-copy.ts";
import { entriesOf, groupsOf } from "./entries.ts";
import { KeyspaceWriter, type KeyspaceWriterDependencies } from "./keyspace-writer.ts";
import { noteOf } from "./plans.ts";
import type { MirrorClock, Target } from "./ports.ts";

export interface Reopened {
  readonly revision: number;
  /** The reasons for which the keyspace is still closed. */
  readonly reasons: readonly ClosedReason[];
}

/**
 * Ends one reason for which the keyspace is closed, and keeps its keys as they are. Unless only the
 * owner has closed it, its clients may have written elsewhere, and those writes are now lost.
 */
export async function endReason(
  facts: KeyspaceFacts,
  { reason, keepsRevision }: { readonly reason: ClosedReason; readonly keepsRevision: boolean },
  dependencies: KeyspaceWriterDependencies & { readonly clock: MirrorClock },
): Promise<Reopened> {
  const ended = withReason(closureOf(facts.gate), reason, false);
  // A fenced keyspace counts as copying only if this function was interrupted.
  const left = reason === "fenced" ? withReason(ended, "copying", false) : ended;
  // The mirror that once moved the keys here goes on guarding, unless its own copy is given up.
  const closure =
    reason === "copying" ? { ...left, plan: planWithoutMirror(facts.space, facts.gate) } : left;
  const writer = new KeyspaceWriter(facts, dependencies);
  const highestKnown = Math.max(noteOf(facts)?.position ?? 0, facts.revision);
  const isCopy = reason === "copying" || reason === "incomplete";
  const revision = await (keepsRevision || isOwnersReason(reason)
    ? writer.change(closure, { hidesHistory: isCopy })
    : writer.changeAfterLoss(closure, { highestKnown, nowMs: dependencies.clock.now() }));
  return { revision, reasons: left.reasons };
}

/** Deletes all keys and leases, and so ends every reason but a suspension. `id` must be unique. */
export async function discardKeys(
  facts: KeyspaceFacts,
  { id, deleted }: { readonly id: string; readonly deleted: (keys: number) => void },
  dependencies: KeyspaceWriterDependencies & { readonly port: Target },
): Promise<Reopened> {
  const { port } = dependencies;
  const writer = new KeyspaceWriter(facts, dependencies);
  const note = `discard ${id}`;
  await writer.close({ state: "target", copiesUsers: false, plan: note });
  let keys = 0;
  for await (const page of port.pages(0)) {
    const deletions = page.map(({ key }) => ({ revision: 0, key, record: null }));
    for (const { changes, part } of entriesOf(deletions, facts.requestBytesMax)) {
      await writer.copy({ changes, part }, note);
    }
    keys += page.length;
    deleted(keys);
  }
  const ended = (await port.leaseIds()).map((lease) => ({ id: lease, ttl: 0, owner: 0 }));
  for (const leases of groupsOf(ended, { ...facts, sizeOf: () => 0 })) {
    await writer.copy({ leases }, note);
  }
  const before = closureOf(facts.gate);
  const reasons = before.reasons.filter((reason) => reason === "suspended");
  const plan = planWithoutMirror(facts.space, facts.gate);
  const left: Closure = { ...before, reasons, fence: null, plan };
  // A cluster that was never written keeps its revision, so that a later copy can be exact.
  return { revision: await writer.change(left, { hidesHistory: facts.revision > 1 }), reasons };
}
