import { withLazyVersion } from "./lazy-version.ts";
import type { KeyValueView } from "../../model/key-value.ts";
import { crc32 } from "../../utils/crc32.ts";
import type { Logger } from "../../utils/logger.ts";
import { StateMachineError } from "../errors.ts";
import type { QueryOrigin } from "../row-inspection.ts";
import type { ProposalRefusal } from "../types.ts";
import { callName } from "./call-name.ts";
import { CallReport, type ReportDependencies } from "./call-reports.ts";
import { type CallChecks, type CheckMode, CHECKS } from "./checks.ts";
import { DraftRows } from "./draft-rows.ts";
import { indexReader } from "./index-reader.ts";
import { objectionToInput, objectionToSize } from "./json-scan.ts";
import { decodeJson } from "./json.ts";
import type { QueryMemory } from "./query-memory.ts";
import type { ReadRanges } from "./read-ranges.ts";
import { readVersion } from "./row-layout.ts";
import { refusalOf, ruleError, withoutHugeMessage } from "./row-refusal.ts";
import type { Log, ReadableRows, StampedRowRules } from "./types.ts";
import { checkReturned, type ValueEncoder } from "./value-encoder.ts";

/** A query beyond its budget looks at the heap each time that it has read this much more. */
const LOOK_EVERY_BYTES = 128 * 1024;
const PAGING = "read fewer rows in one call, and continue at the last key in the next (paging)";

export interface QueryRunDependencies {
  readonly rules: StampedRowRules;
  readonly values: ValueEncoder;
  readonly memory: QueryMemory;
  readonly reports: ReportDependencies;
  readonly logger: Logger;
}

export interface QueryCall extends QueryOrigin {
  readonly request: Uint8Array;
  readonly mode: CheckMode;
  /** It stays open when the run ends. */
  readonly view: Pick<KeyValueView, "get" | "scan">;
  /** This records what a live query reads. */
  readonly reads: ReadRanges | null;
}

/** One call of the application's query. It changes nothing else, so it can be interrupted. */
export class QueryRun implements Disposable {
  name = "the query";
  /** This is null until the query has ended by itself. */
  outcome: { readonly result: Uint8Array } | { readonly error: unknown } | "late" | null = null;
  readonly #call: QueryCall;
  readonly #dependencies: QueryRunDependencies;
  readonly #draft: DraftRows;
  readonly #checks: CallChecks;
  #report: CallReport | null = null;
  #readBytes = 0;
  #lookAtBytes: number;
  #endMs = Infinity;
  #isLate = false;

  constructor(call: QueryCall, dependencies: QueryRunDependencies) {
    const { mode, view } = call;
    this.#call = call;
    this.#dependencies = dependencies;
    this.#lookAtBytes = dependencies.memory.readBytesMax;
    this.#checks = {
      mode,
      coversResult: true,
      raise: (objection) => dependencies.values.objections.raise(objection, mode),
    };
    const shared = { get: view.get.bind(view), scan: view.scan.bind(view), close: () => undefined };
    this.#draft = new DraftRows(
      { commandBytesMax: 0 },
      { view: shared, checks: this.#checks, reading: (weight) => this.#reading(weight) },
    );
  }

  get isLive(): boolean {
    return this.#call.reads !== null;
  }

  /** Identifies the call well enough to recognize its retry. */
  get fingerprint(): string {
    return `${this.#call.caller} ${crc32(this.#call.request)}`;
  }

  /** Parses the request, and returns the function that runs the query for at most `limitMs`. */
  prepare(): (limitMs: number) => void {
    const { request, mode } = this.#call;
    // A request with too many values is refused when the query runs.
    const isParsed = request.length > 0 && (mode !== "refuse" || objectionToSize(request) === null);
    const decoded = isParsed ? decodeJson(request) : { value: null };
    this.name = callName("query", decoded?.value);
    return (limitMs) => {
      this.#endMs = limitMs === 0 ? Infinity : performance.now() + limitMs;
      const report = new CallReport("query", decoded?.value, this.#dependencies.reports);
      this.#report = report;
      let outcome: QueryRun["outcome"];
      try {
        outcome = { result: this.#answer(decoded, report.log) };
      } catch (error) {
        outcome = { error };
      }
      report.stop();
      this.outcome = this.#isLate ? "late" : outcome;
    };
  }

  /** @throws StateMachineError REJECTED, or the error of the store. */
  result(): Uint8Array {
    const { outcome } = this;
    const { failure } = this.#draft;
    // A query that recurses may happen to overflow the stack while it reads a row.
    if (failure?.kind === "store" && !(failure.error instanceof RangeError)) {
      throw failure.error;
    }
    if (failure === null && typeof outcome === "object" && outcome && "result" in outcome) {
      return outcome.result;
    }
    const thrown = typeof outcome === "object" && outcome && "error" in outcome && outcome.error;
    throw rejected(
      refusalOf(withoutHugeMessage(failure?.error ?? thrown), this.#dependencies.logger),
    );
  }

  /** Takes the result from `resultOf`, and reports how the query has ended. */
  reported(resultOf: () => Uint8Array): Uint8Array {
    const origin = { caller: this.#call.caller ?? null };
    try {
      const result = resultOf();
      this.#report?.publish(null, origin);
      return result;
    } catch (error) {
      if (error instanceof StateMachineError && error.detail.code === "REJECTED") {
        this.#report?.publish({ code: error.detail.rejection, message: error.message }, origin);
      }
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#report?.stop();
    this.#draft.close();
  }

  #answer(decoded: { readonly value: unknown } | null, log: Log): Uint8Array {
    const { request, reads, caller = null } = this.#call;
    if (decoded === null) {
      throw ruleError("INVALID_ARGUMENT", "a query must be JSON, or empty");
    }
    const objection = objectionToInput(request);
    if (objection !== null) {
      this.#checks.raise(objection);
    }
    const draft = this.#draft;
    const plain: ReadableRows = {
      get: (key) => draft.get(key),
      entries: (bounds) => draft.entries(bounds),
    };
    const recorded = reads?.record(plain) ?? plain;
    const raw = reads?.recordRaw(draft) ?? draft;
    const indexes = indexReader({
      raw,
      rows: recorded,
      fail: (error) => draft.fail(error),
      changed: () => "readable",
    });
    const rows = Object.assign(recorded, { [CHECKS]: { ...this.#checks, indexes } });
    const context = withLazyVersion({ caller, log }, () =>
      readVersion({ get: (key) => draft.getRaw(key) }),
    );
    const answer = this.#dependencies.rules.query(decoded.value, rows, context);
    checkReturned(answer, "query");
    return this.#encode(answer);
  }

  /** A cluster that only warns lets a result exceed the budget for as long as the heap has room. */
  #encode(answer: unknown): Uint8Array {
    const { rules, values, memory } = this.#dependencies;
    const { mode } = this.#call;
    const sentence = (): string =>
      `${this.name} returns more than ${memory.resultBytesMax} bytes, which is this member's limit: ${PAGING}`;
    const encode = (bytesMax: number): Uint8Array =>
      values.encode(
        answer,
        { kind: "result", name: this.name },
        {
          mode,
          isPassive: false,
          lost: rules.needsStamps === true ? "refuse" : "ignore",
          bytesMax,
          tooLarge: () => {
            throw new TooLargeError(sentence());
          },
        },
      );
    try {
      return encode(memory.resultBytesMax);
    } catch (error) {
      if (mode === "refuse" || !(error instanceof TooLargeError)) {
        throw error;
      }
      this.#checks.raise({ about: "size", sentence: sentence() });
      return encode(memory.spareBytes());
    }
  }

  #reading(weight: number): void {
    // Ending a query here is cleaner than interrupting it, which may happen inside the store.
    if (performance.now() > this.#endMs) {
      this.#isLate = true;
      throw new Error("the time for this query is over");
    }
    this.#readBytes += weight;
    if (this.#readBytes <= this.#lookAtBytes) {
      return;
    }
    const { readBytesMax, spareBytes } = this.#dependencies.memory;
    const sentence = `${this.name} reads more than ${readBytesMax} bytes, which is this member's limit: ${PAGING}`;
    if (this.#call.mode === "refuse" || spareBytes() < weight) {
      this.#draft.refuse(sentence);
    }
    if (this.#lookAtBytes === readBytesMax) {
      this.#checks.raise({ about: "size", sentence });
    }
    this.#lookAtBytes = this.#readBytes + LOOK_EVERY_BYTES;
  }
}

class TooLargeError extends Error {
  readonly code = "RESOURCE_EXHAUSTED";
}

export function rejected({ code, message }: ProposalRefusal): StateMachineError {
  return new StateMachineError(message, { code: "REJECTED", rejection: code });
}
