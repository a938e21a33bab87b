import { createHash } from "node:crypto";
import { basename } from "node:path";
import type { BackupSource, OpenBackup } from "../../api/maintenance/backup-source.ts";
import { type SavedMachine, savedModuleName } from "../../model/saved-machine.ts";
import type { RaftNode } from "../../node.ts";
import {
  BACKUP_CHUNK_BYTES,
  BackupHash,
  storeChunks,
  wrapOwnChunk,
} from "../../state-machine/backup-chunks.ts";
import type { RulesVersions, StateStore } from "../../state-machine/types.ts";
import type { StateMachineChoice } from "../options.ts";
import type { IndexReport, RowInspection } from "../../state-machine/row-inspection.ts";

interface Described {
  readonly keepsOwnStore?: boolean | undefined;
  readonly rulesVersions?: RulesVersions | null;
  readonly rowInspection?: Pick<RowInspection, "administration"> | null;
}

/** Describes a custom state machine, with the newest version of the rules that it knows. */
export function describeMachine(
  machine: Described,
  choice: StateMachineChoice,
  indexes: readonly string[] = machine.rowInspection?.administration?.declaredIndexes ?? [],
): SavedMachine {
  const hash = createHash("sha256").update(indexes.toSorted().join("\n")).digest("hex");
  const isRows = (machine.rowInspection ?? null) !== null;
  return {
    kind: machine.keepsOwnStore === true ? "ownStore" : isRows ? "rows" : "full",
    rulesVersion: machine.rulesVersions?.known ?? 1,
    ...(choice.kind === "module" ? { module: savedModuleName(basename(choice.path)) } : {}),
    ...(indexes.length > 0 && { indexes: hash.slice(0, 12) }),
  };
}

interface BackupParts {
  readonly node: Pick<RaftNode, "openSnapshot">;
  /** The whole store, including the rows of the client sessions. */
  readonly store: StateStore;
  readonly machine: Described;
}

export function createBackupSource(choice: StateMachineChoice, parts: BackupParts): BackupSource {
  const { machine } = parts;
  const inForce = (): readonly IndexReport[] =>
    machine.rowInspection?.administration?.indexes() ?? [];
  return {
    describe: () => ({
      ...describeMachine(
        machine,
        choice,
        inForce().map(({ declaration }) => declaration),
      ),
      rulesVersion: machine.rulesVersions?.used() ?? 1,
    }),
    open: async (signal) =>
      machine.keepsOwnStore === true ? await openOwnStore(parts, signal) : openRows(parts, signal),
  };
}

function openRows({ store }: BackupParts, signal: AbortSignal): OpenBackup {
  const view = store.view();
  const hash = new BackupHash();
  return {
    index: view.appliedIndex,
    chunks: storeChunks(view, { hash, signal }),
    hash: () => hash.finish(),
    [Symbol.asyncDispose]: async () => view.close(),
  };
}

async function openOwnStore({ node }: BackupParts, signal: AbortSignal): Promise<OpenBackup> {
  const { index, chunks } = await node.openSnapshot({
    chunkBytesMax: BACKUP_CHUNK_BYTES,
    signal,
    reader: { kind: "client" },
  });
  const iterator = chunks[Symbol.asyncIterator]();
  const hash = new BackupHash();
  async function* wrapped(): AsyncGenerator<Uint8Array, void, void> {
    for (let step = await iterator.next(); step.done !== true; step = await iterator.next()) {
      hash.add(step.value);
      yield wrapOwnChunk(step.value);
    }
  }
  return {
    index,
    chunks: wrapped(),
    hash: () => hash.finish(),
    [Symbol.asyncDispose]: async () => {
      await iterator.return?.();
    },
  };
}
