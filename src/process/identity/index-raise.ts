import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { applyCommands, type ApplyDependencies } from "../../core/apply-commands.ts";
import { unappliedEntries } from "../../core/members/cluster-recovery.ts";
import type { KeyValueWrite } from "../../model/key-value.ts";
import { raisedRevision } from "../../model/raised-revision.ts";
import type { Entry } from "../../raft/index.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import type { ClusterRecovery, Storage } from "../../storage/types.ts";
import { assert } from "../../utils/assert.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import { integerAt, parseJson, textAt } from "../../utils/json.ts";
import type { Logger } from "../../utils/logger.ts";
import type { Loss } from "../../model/after-loss.ts";
import { mayExist } from "../../utils/missing-file.ts";

/**
 * A custom state machine uses log indexes as ids, so a cluster that is recovered from quorum loss
 * must not repeat the indexes of lost entries. The log can only skip ahead once all of it is
 * applied, which needs the state machine. The recovery therefore leaves this file, and the next
 * start of the node does the rest before anything else can be appended.
 */
const RAISE_FILE = "raised-index";

/** Notes the index at which a recovered cluster continues. Call it before `Storage.recover`. */
export async function planIndexRaise(
  dataDir: string,
  facts: { storage: Storage; recovery: ClusterRecovery; raise: Loss },
): Promise<void> {
  const { storage, recovery, raise } = facts;
  const from = storage.lastIndex();
  const to = raisedRevision({ ...raise, highestKnown: Math.max(raise.highestKnown, from) });
  const { clusterId, term } = recovery;
  await writeDurably(join(dataDir, RAISE_FILE), JSON.stringify({ clusterId, term, from, to }));
}

interface RaiseParts extends Omit<ApplyDependencies, "stateMachine"> {
  readonly storage: Storage;
  readonly machine: StateMachine;
  readonly logger: Logger;
}

/** Carries out the plan of `planIndexRaise`, if there is one. A crash at any step repeats it. */
export async function raiseIndex(dataDir: string, parts: RaiseParts): Promise<void> {
  const { storage, machine, logger } = parts;
  const path = join(dataDir, RAISE_FILE);
  if (!mayExist(path)) {
    return;
  }
  const plan = parseJson(readFileSync(path, "utf8"));
  const identity = storage.identity();
  const to = integerAt(plan, "to");
  // The recovery may not have happened, or an older release may have run the cluster since then.
  const isDue =
    to !== null &&
    identity.kind === "assigned" &&
    identity.clusterId === textAt(plan, "clusterId") &&
    storage.initialState().hardState.term === integerAt(plan, "term") &&
    storage.lastIndex() === integerAt(plan, "from");
  if (isDue && machine.keepsOwnStore === true) {
    // Such a machine could not replay the log after a crash, if the log had a gap.
    logger.warn("the log index is not raised, because the state machine keeps its own store");
  } else if (isDue) {
    assert(storage.skipLog !== undefined, "a volume that is recovered can skip indexes");
    for (const entry of unappliedEntries(storage)) {
      await applyEntry(entry, parts);
    }
    await storage.skipLog(to);
    machine.applied(to);
    logger.info("the log of the recovered cluster continues at a raised index", { index: to });
  }
  await rm(path);
}

async function applyEntry(entry: Entry, parts: RaiseParts): Promise<void> {
  const { storage, machine } = parts;
  const { index, term, data } = entry;
  assert(entry.type === "normal", "a recovery replaces the membership change at {}", index);
  const stateWrites: KeyValueWrite[] = [];
  const commands = data.length > 0 ? [{ index, term, data }] : [];
  const dependencies = { ...parts, stateMachine: machine };
  await applyCommands(commands, { stateWrites, wasStored: true }, dependencies);
  const unchanged = { confState: null, memberBook: null };
  await storage.apply({ appliedIndex: index, appliedTerm: term, stateWrites, ...unchanged });
  machine.applied(index);
}
