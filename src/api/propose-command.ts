import { RaftError } from "../core/errors.ts";
import type { etcdserverpb } from "../gen/proto.js";
import { whyNotPropose } from "../state-machine/kv/commands/admission.ts";
import {
  decodeKvResult,
  encodeCalled,
  encodeKvCommand,
} from "../state-machine/kv/commands/command.ts";
import type { KvCommand, KvResult } from "../state-machine/kv/commands/operations.ts";
import type { ServedNode } from "./served-node.ts";
import { ANONYMOUS, type Caller } from "../model/caller.ts";
import type { ResponseHeaders } from "./response-header.ts";
import { rejectionError } from "./status.ts";

/** An election takes a proposal's place at most once. More in a row mean that no leader lasts. */
const ATTEMPTS_MAX = 5;

/** The answer to a command, with the header of its response. */
export interface ProposedCommand {
  readonly header: etcdserverpb.ResponseHeader.$Shape;
  readonly result: KvResult;
}

export interface ProposalCall {
  readonly deadlineMs: number;
  /** Whose rights every member checks; null while nobody needs to be a user. */
  readonly caller: Caller | null;
  readonly peer?: string;
}

/**
 * Proposes a command of the key-value machine for one client.
 *
 * If an election has put another entry in its place, the command is proposed again: it certainly
 * had no effect, and etcd's clients do not repeat writes themselves. It may then take effect after
 * later proposals, so this is only for callers that wait for each answer.
 *
 * @throws RpcError if the machine refuses it; what `node.propose` throws.
 */
export async function proposeCommand(
  command: KvCommand,
  { deadlineMs, caller, peer }: ProposalCall,
  dependencies: {
    readonly node: Pick<ServedNode, "propose" | "position">;
    readonly headers: ResponseHeaders;
  },
): Promise<ProposedCommand> {
  const { node, headers } = dependencies;
  const data = encodeCalled(caller ?? ANONYMOUS, encodeKvCommand(command));
  let outcome: Awaited<ReturnType<ServedNode["propose"]>> | null = null;
  for (let attempt = 1; outcome === null; attempt += 1) {
    try {
      // Cancelling the call does not withdraw the proposal: the client's signal is not passed on.
      outcome = await node.propose(data, { deadlineMs, client: peer });
    } catch (error) {
      if (attempt >= ATTEMPTS_MAX || !hasLostItsPlace(error)) {
        throw error;
      }
    }
  }
  if (outcome.result.kind === "rejected") {
    throw rejectionError(outcome.result.code, outcome.result.message);
  }
  const result = decodeKvResult(outcome.result.result);
  const header = headers.create(node, { revision: result.revision, term: outcome.term });
  return { header, result };
}

function hasLostItsPlace(error: unknown): boolean {
  return (
    error instanceof RaftError &&
    error.detail.code === "PROPOSAL_DROPPED" &&
    error.detail.reason === "overwritten"
  );
}

/**
 * Checks a command before it is used for anything else than a proposal. The node checks each
 * proposal itself.
 *
 * @throws RpcError for errors in the command that do not depend on the store's contents.
 */
export function checkProposable(command: KvCommand): void {
  const refusal = whyNotPropose(command);
  if (refusal !== null) {
    throw rejectionError(refusal.code, refusal.message);
  }
}
