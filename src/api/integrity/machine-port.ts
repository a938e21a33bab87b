import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { IndexReport } from "../../state-machine/row-inspection.ts";

// `proto/raft/v1/machine.proto` and `integrity.proto` describe the fields in this file.

/** The most log indexes whose digests one exchange may ask for. */
export const ASKED_DIGESTS_MAX = 64;

/** The checksum of all writes of a row machine up to a log index. */
export interface WriteDigest {
  readonly index: LogIndex;
  readonly digest: number;
}

export interface ExchangeAnswer {
  readonly wallMs: number;
  readonly agreedMs: number | null;
  readonly latest: WriteDigest | null;
  /** The digests at those of the requested indexes that the member still knows. */
  readonly asked: readonly WriteDigest[];
}

export interface WriteDifference {
  readonly nodeId: NodeId;
  readonly index: LogIndex;
  readonly isFirst: boolean;
}

export interface CallTotals {
  readonly kind: string;
  readonly name: string;
  readonly outcomes: readonly { readonly outcome: string; readonly count: number }[];
  readonly seconds: number;
}

export interface MachineStatus {
  readonly rulesVersion: number;
  readonly knownRulesVersion: number;
  readonly allowedRulesVersion: number;
  readonly awaitsRollout: boolean;
  readonly codeHash: string;
  readonly isEmbedded: boolean;
  readonly timeZone: string;
  readonly locale: string;
  readonly timers: {
    readonly pending: number;
    readonly failed: number;
    readonly kept: number;
  } | null;
  readonly indexes: readonly IndexReport[];
  readonly calls: readonly CallTotals[];
  readonly clockSkewMs: number;
  readonly writeDifferences: readonly WriteDifference[];
}

export interface RowPage {
  readonly rows: readonly { readonly key: string; readonly value: string }[];
  /** The key at which the next page starts, or null on the last page. */
  readonly next: string | null;
}

export interface RowPageRequest {
  readonly prefix: string;
  readonly start: string;
  readonly limit: number;
}

/** How the gRPC services observe a custom state machine. */
export interface MachinePort {
  status(): MachineStatus;
  /** Answers the regular call of another member. */
  answer(indexes: readonly LogIndex[]): ExchangeAnswer;
  /** Returns null if the state machine does not keep its state in rows. */
  browse(request: RowPageRequest): RowPage | null;
}

/** The connections over which a member calls the others. */
export interface ExchangePeers extends Disposable {
  ask(nodeId: NodeId, indexes: readonly LogIndex[]): Promise<ExchangeAnswer>;
  /** Closes the connection to a member that has left the cluster. */
  forget(nodeId: NodeId): void;
}
