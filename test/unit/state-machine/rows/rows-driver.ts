import { Buffer } from "node:buffer";
import { FORMAT_VERSION_GUARDS } from "../../../../src/model/format-versions.ts";
import {
  MemoryStateBatch,
  MemoryStateStage,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import type { StampedRowRules } from "../../../../src/state-machine/rows/types.ts";
import type { RowInspection } from "../../../../src/state-machine/row-inspection.ts";
import { stampOf } from "../../../../src/state-machine/sessions/session-envelope.ts";
import { type Logger, SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import type { Stamp, StateMachine } from "../../../../src/state-machine/types.ts";

const { signal } = new AbortController();

/** A row-based machine on a store of its own. Commands and results are JSON. */
export class RowsDriver {
  readonly store: MemoryStateStore;
  machine: StateMachine;
  index = 0;
  /** The stamp of all following commands. */
  stamp: Stamp | undefined;
  /** The warnings and errors that the machine has logged. */
  readonly logged: ({ readonly message: string } & Record<string, unknown>)[] = [];
  /** The same for the level `info`, which has the application's own lines. */
  readonly lines: RowsDriver["logged"] = [];

  constructor(rules: StampedRowRules, store: MemoryStateStore = new MemoryStateStore()) {
    const log: Logger["warn"] = (message, fields) => void this.logged.push({ ...fields, message });
    const info: Logger["info"] = (message, fields) => void this.lines.push({ ...fields, message });
    const logger = { ...SILENT_LOGGER, info, warn: log, error: log };
    this.store = store;
    this.machine = rowStateMachine(rules)({}, { store, logger });
  }

  get inspection(): RowInspection {
    return this.machine.rowInspection as RowInspection;
  }

  /** Stamps all following commands. */
  at(timeMs: number, caller: string | null = null): this {
    this.stamp = { timeMs, caller };
    return this;
  }

  /** Stamps all following commands as format version 18 does. */
  checkedAt(timeMs: number): this {
    this.stamp = { timeMs, caller: null, hasChecks: true };
    return this;
  }

  /** Stamps all following commands as format version 20 does. */
  guardedAt(timeMs: number, caller: string | null = null): this {
    this.stamp = stampOf(FORMAT_VERSION_GUARDS, timeMs, caller);
    return this;
  }

  /** Puts a version in force, as a leader does. */
  async switchTo(version: number): Promise<this> {
    await this.applyBytes([this.machine.rulesVersions!.switchTo(version, this.stamp)]);
    return this;
  }

  /** Fires the timers that are due, as a leader does. */
  async fireAt(nowMs: number): Promise<readonly unknown[]> {
    const due = this.inspection.dueTimers({ nowMs, limit: 1000 });
    this.stamp = { ...this.stamp, timeMs: nowMs, caller: null };
    return await this.applyBytes(due.map(({ firing }) => firing));
  }

  /** In one batch, unless the machine stops early. A refusal is its code and message. */
  async apply(...commands: readonly unknown[]): Promise<readonly unknown[]> {
    return await this.applyBytes(commands.map((command) => Buffer.from(JSON.stringify(command))));
  }

  async applyBytes(commands: readonly Uint8Array[]): Promise<readonly unknown[]> {
    const results: unknown[] = [];
    while (results.length < commands.length) {
      const batch = new MemoryStateBatch();
      const taken = await this.machine.apply(
        commands
          .slice(results.length)
          .map((data, at) => ({ index: this.index + at + 1, term: 1, data, stamp: this.stamp })),
        batch,
      );
      this.index += taken.length;
      this.store.commit(batch, this.index);
      this.machine.applied(this.index);
      results.push(
        ...taken.map((result) =>
          result.kind === "applied"
            ? JSON.parse(Buffer.from(result.result).toString())
            : `${result.code}: ${result.message}`,
        ),
      );
    }
    return results;
  }

  async query(request: unknown = null): Promise<unknown> {
    const answer = await this.machine.query(Buffer.from(JSON.stringify(request)), { signal });
    return JSON.parse(Buffer.from(answer).toString());
  }

  /** Gives the whole state to another machine. */
  async sendTo(other: RowsDriver, chunkBytesMax = 100): Promise<void> {
    const stage = new MemoryStateStage();
    const chunks = this.machine.createSnapshot({ chunkBytesMax, signal });
    await other.machine.applySnapshot(chunks, stage);
    other.store.install(stage, this.index);
    other.index = this.index;
    other.machine.installed(this.index);
  }
}
