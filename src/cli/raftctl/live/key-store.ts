import { OUTAGE_CODES } from "../../../etcd-client/call-failure.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { USER_EMPTY } from "../../../state-machine/kv/auth/auth-texts.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { ChosenMember } from "./member-choice.ts";

export interface KeyRange {
  readonly key: Uint8Array;
  /** The exclusive end of the range. Without it, only `key` is read. */
  readonly rangeEnd?: Uint8Array;
  /** The revision to read at. 0 means the latest. */
  readonly revision: number;
  readonly limit: number;
  readonly keysOnly: boolean;
  /** If true, the member responds from its own state, which may be outdated. */
  readonly serializable: boolean;
}

export interface KeyRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The id of the key's lease, or "0" if it has none. */
  readonly lease: string;
}

export type KeyRows =
  | {
      readonly kind: "rows";
      readonly revision: number;
      readonly rows: readonly KeyRow[];
      readonly more: boolean;
    }
  /** The requested revision has been removed by compaction. */
  | { readonly kind: "compacted" };

export interface DeletionSearch {
  readonly range: Pick<KeyRange, "key" | "rangeEnd">;
  /** The search begins at this revision, or at the oldest one that has not been compacted. */
  readonly from: number;
  readonly through: number;
  /** Called for each deletion whose earlier value can still be read, beginning with the oldest. */
  readonly found: (key: Uint8Array, revision: number) => void;
}

/** Read-only access to a member's keys. The methods throw a CliError or a HostError. */
export interface KeyStore {
  range(request: KeyRange, member: ChosenMember): Promise<KeyRows>;
  findDeletions(search: DeletionSearch, member: ChosenMember): Promise<void>;
}

/** A member's refusal, with a gRPC code, whether it has arrived by gRPC or as JSON. */
export interface Refusal {
  readonly code: number;
  readonly message: string;
}

/** The message is checked because a future revision gives the same code. */
export function isCompacted({ code, message }: Refusal): boolean {
  return code === RPC_CODE.OUT_OF_RANGE && message.includes("compacted");
}

/** Explains why a member has not returned keys at a revision. */
export function refusalError(pod: string, { code, message }: Refusal, revision: number): CliError {
  if (OUTAGE_CODES.has(code)) {
    const why = /\bleader\b/.test(message) ? "has no leader" : "does not answer";
    return new CliError(`${pod} ${why}`, EXIT_CODE.unavailable);
  }
  const needsToken =
    code === RPC_CODE.UNAUTHENTICATED ||
    code === RPC_CODE.PERMISSION_DENIED ||
    message === USER_EMPTY.message;
  const known: Readonly<Record<number, string>> = {
    [RPC_CODE.OUT_OF_RANGE]: `revision ${revision} does not exist yet, so choose an earlier one`,
    [RPC_CODE.FAILED_PRECONDITION]: "the cluster is receiving a copy, or a mirror has fenced it",
    [RPC_CODE.UNIMPLEMENTED]: "the cluster runs a custom state machine, which has no keys",
  };
  const why = needsToken
    ? "the cluster requires its admin token, so check that you may read its Secret"
    : (known[code] ?? `${pod} refuses the request (${message.replace(/^etcdserver: /, "")})`);
  return new CliError(why, EXIT_CODE.failure);
}
