import type { BACKUPS, SPACES } from "../../../gen/methods.ts";
import type { BackupNotes } from "../../../backup/adapters/save-backup.ts";
import type { ConnectionProblem } from "../../../etcd-client/connection-problem.ts";
import {
  EtcdError,
  type EtcdFailure,
  type FailedCall,
  isUnavailable,
} from "../../../etcd-client/etcd-error.ts";
import { KeyRestoreError, type RestoreFailure } from "../../../key-restore/restore-error.ts";
import { RPC_CODE } from "../../../grpc/rpc-error.ts";
import { CLOSED_REASONS_TRAILER, fromReasonsTrailer } from "../../../model/closure-texts.ts";
import { closedText } from "../../../model/keyspaces.ts";
import { tooOldText } from "../../../model/too-old.ts";
import { assertNever } from "../../../utils/assert.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { closureText } from "./closure-text.ts";

/** These are spelled out, because raftctl must not load the codecs before it knows its options. */
const BACKUP_METHODS: readonly string[] = [
  "CatchUp",
  "SaveBackup",
] satisfies (keyof typeof BACKUPS)[];

/** How the user gives each credential, in words that continue advice such as "log in". */
export type CredentialAdvice = Readonly<Record<"ca" | "certificate" | "login", string>>;

export const OWN_OPTIONS: CredentialAdvice = {
  ca: "with --cacert",
  certificate: "with --cert and --key",
  login: "with --login",
};

const RESTORE_CODES: Readonly<Record<RestoreFailure, ExitCode>> = {
  refused: EXIT_CODE.configuration,
  busy: EXIT_CODE.temporary,
  inapplicable: EXIT_CODE.failure,
};

/** Turns an EtcdError or a KeyRestoreError into a CliError. Returns other errors unchanged. */
export function worded(error: unknown, advice: CredentialAdvice = OWN_OPTIONS): unknown {
  if (error instanceof KeyRestoreError) {
    return new CliError(error.message, RESTORE_CODES[error.kind], { cause: error });
  }
  return error instanceof EtcdError
    ? new CliError(failureText(error.failure, advice), exitCodeOf(error.failure), { cause: error })
    : error;
}

/** Prints the failures that a long read, such as a backup, gets over. */
export function notesOf({ terminal }: Pick<CommandContext, "terminal">): BackupNotes {
  return {
    note: (sentence) => terminal.note(sentence),
    describe: failureText,
    startingOver: (failure, endpoint) =>
      terminal.note(`${failureText(failure)}; starting over with ${endpoint}`),
  };
}

export function failureText(failure: EtcdFailure, advice: CredentialAdvice = OWN_OPTIONS): string {
  switch (failure.kind) {
    case "call":
      return callText(failure, advice);
    case "unreachable":
      return `cannot connect to ${failure.endpoints.join(", ")}: nothing was sent; ${failure.hint ?? "is the cluster running?"}`;
    case "handshake":
      return `cannot connect to ${failure.endpoint}: nothing was sent; ${connectionText(failure.problem, advice)}`;
    case "watchBroken":
    case "watchRefused":
      return `Watch at ${failure.endpoint}: ${failure.details}`;
    case "notCaughtUp":
      return `${callText(failure.call, advice)}; to save what this member has, which may be outdated, add --serializable`;
    case "unusableSnapshot":
      return `Snapshot at ${failure.endpoint}: ${failure.details}`;
    case "closedTenant":
      return (
        (failure.error && closureIn(failure.error, failure.tenant)) ??
        `${failure.tenant} is closed by a mirror or by an unfinished restore: the cluster's owner must finish or cancel that first`
      );
    case "everyMember": {
      // The message is one line, because the operator copies the last output line of a backup Job
      // into the RaftBackup's status.
      const reasons = failure.members.map(
        ({ endpoint, failure: own }, at) =>
          `(${at + 1}) ${own === null ? `cannot connect to ${endpoint}` : failureText(own, advice)}`,
      );
      return `every member failed, so nothing was saved: ${reasons.join(" ")}`;
    }
    default:
      return assertNever(failure);
  }
}

const KEYSPACE_STEPS: readonly string[] = [
  "Close",
  "Copy",
  "Open",
] satisfies (keyof typeof SPACES)[];

/**
 * Returns true if a write was refused for lack of disk space. The message is checked because
 * RESOURCE_EXHAUSTED is also the code for a request that exceeds a limit.
 */
export function isShortOfSpace({ error }: FailedCall): boolean {
  return error.code === RPC_CODE.RESOURCE_EXHAUSTED && error.details.includes("space exceeded");
}

function callText(call: FailedCall, advice: CredentialAdvice): string {
  const { method, endpoint, error, problem } = call;
  const said = (text: string): string =>
    call.outcome === "unknown"
      ? `${method} at ${endpoint}: ${text}; it may or may not have taken effect: read before you write again`
      : `${method} at ${endpoint}: ${text}`;
  if (KEYSPACE_STEPS.includes(method) && isShortOfSpace(call)) {
    return said(
      `${error.details}; a member's volume is too full for this step: raise spec.storage.size or free the disk, and then try again`,
    );
  }
  switch (problem.kind) {
    case "customMachine":
      if (BACKUP_METHODS.includes(method)) {
        return tooOldText(endpoint);
      }
      return `${endpoint} runs a custom state machine instead of the key-value store: write to it with propose, and read with query`;
    case "closed":
      return said(closureIn(error) ?? closedText(problem.state));
    case "needsLogin":
      return said(`${error.details}; log in ${advice.login} NAME:PASSWORD`);
    case "cannotServe":
      return said("this member cannot serve: raftctl status names the cause");
    case "timeout":
      return said(`no answer within ${Number(problem.seconds.toFixed(1))} s`);
    case "other":
      return said(closureIn(error) ?? error.details);
    default:
      return assertNever(problem);
  }
}

/** Returns null unless the member has said why a tenant is closed. */
function closureIn({ metadata }: FailedCall["error"], name?: string): string | null {
  const [trailer = ""] = metadata.get(CLOSED_REASONS_TRAILER);
  const { reasons, prefix } = fromReasonsTrailer(String(trailer));
  return reasons.length === 0 ? null : closureText(reasons, name ?? prefix);
}

/** Says why a connection failed. The text does not include the address. */
export function connectionText(
  problem: ConnectionProblem,
  { ca, certificate }: CredentialAdvice = OWN_OPTIONS,
): string {
  switch (problem.kind) {
    case "mayRequireTls":
      return `it closes the connection, as if it required TLS: give its CA ${ca}, or check in its log whether it has too many clients`;
    case "mayRequireCertificate":
      return `it closes the connection, as if it required a client certificate: give one ${certificate}`;
    case "untrustedServer":
      return `its certificate is signed by a CA that is not trusted: give that CA ${ca}`;
    case "requiresCertificate":
      return `it requires a client certificate: give one ${certificate}`;
    case "refusesCertificate":
      return `it refuses your certificate: give one that a CA of the cluster has signed, ${certificate}`;
    case "other":
      return problem.reason;
    default:
      return assertNever(problem);
  }
}

function exitCodeOf(failure: EtcdFailure): ExitCode {
  if (isUnavailable(failure)) {
    return EXIT_CODE.unavailable;
  }
  if (failure.kind === "everyMember" && failure.members[0]?.failure) {
    return exitCodeOf(failure.members[0].failure);
  }
  if (failure.kind === "unusableSnapshot" || failure.kind === "closedTenant") {
    return EXIT_CODE.configuration;
  }
  const isUnknown = failure.kind === "call" && failure.outcome === "unknown";
  return isUnknown ? EXIT_CODE.temporary : EXIT_CODE.failure;
}
