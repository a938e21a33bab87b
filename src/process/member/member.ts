import type { StateMachineClient } from "../../client/typed-client.ts";
import { RaftError } from "../../core/errors.ts";
import { withDeadline } from "../../core/requests/call-options.ts";
import type { Leadership, RaftNode } from "../../node.ts";
import type { StateMachineDefinition } from "../../state-machine/definition/types.ts";
import { decodeJson, encodeJson } from "../../state-machine/rows/json.ts";
import type { StateMachine } from "../../state-machine/types.ts";
import type { MemberAddress, Storage } from "../../storage/types.ts";
import { assertNever } from "../../utils/assert.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import type { Logger } from "../../utils/logger.ts";
import type { NodeProcess } from "../node-process.ts";
import type { ListeningAddresses } from "../ports/listening-addresses.ts";
import type { RetirementCause } from "../retirement.ts";
import { createEmbeddedClient, type EmbeddedClientOptions } from "./embedded-client.ts";
import { writeBackup } from "./member-backup.ts";
import { MemberEndedError } from "./member-ended-error.ts";
import { type MemberStatus, statusOf } from "./member-status.ts";
import { type ChangeParts, removeMember } from "./own-changes.ts";

const REQUEST_MS_MAX = 10_000;
/** A removed leader's node runs this much longer, to tell the others that its removal is done. */
const REMOVED_NODE_MS = 1000;

interface MemberParts {
  readonly process: NodeProcess;
  readonly storage: Storage;
  readonly address: string;
  readonly addresses: ListeningAddresses;
  readonly call: ChangeParts["call"];
  /** The member aborts this when it stops serving, with the error for later calls as the reason. */
  readonly lifetime: AbortController;
  readonly logger: Logger;
}

/**
 * A cluster member that is embedded in the calling program. It does what `raft-node` does as a
 * separate process.
 */
export class Member {
  readonly #process: NodeProcess;
  readonly #parts: MemberParts;
  /** Settles when the folder is closed, and rejects if that was not asked for. */
  readonly #closed: Promise<void>;
  #end: MemberEndedError | null = null;
  /** The number of calls of `leave` that are running or have succeeded. */
  #leavings = 0;
  #hasLeft = false;
  /** The addresses at which clients, metrics scrapers, probes and `raftctl` reach this member. */
  readonly addresses: ListeningAddresses;
  /**
   * Resolves after `close` or `leave`. Rejects with a `MemberEndedError` as soon as the member will
   * never serve again for any other reason. Call `close` then, to release its ports and its folder.
   */
  readonly ended: Promise<void>;

  /**
   * @internal The declarations leave this out, because its types are those of the whole process.
   */
  constructor(parts: MemberParts) {
    this.#process = parts.process;
    this.#parts = parts;
    this.addresses = parts.addresses;
    this.#closed = this.#follow();
    this.ended = new Promise((resolve, reject) => {
      this.#closed.then(resolve, reject);
      parts.process.retirement.listen((cause) => this.#retire(cause, reject));
    });
    // This empty handler keeps the end from being an unhandled rejection. A program that does not
    // await `ended` learns of it from the logger, and from its next call to the member.
    this.ended.catch(() => undefined);
  }

  /** The Raft node, for membership changes, status, and proposing commands as raw bytes. */
  get node(): RaftNode {
    return this.#process.running().node;
  }

  get stateMachine(): StateMachine {
    return this.#process.running().served.stateMachine;
  }

  /** This member's node id, its address and the id of its folder. */
  get self(): MemberAddress {
    const { nodeId } = this.node.position();
    const { address, storage } = this.#parts;
    return { nodeId, address, storeId: storage.identity().storeId };
  }

  /**
   * Proposes a command as JSON, and resolves with its result once it is applied here.
   *
   * @throws Error with the message of the state machine if that refuses the command, and the errors
   * of `RaftNode.propose`.
   */
  async propose(
    command: unknown,
    { timeoutMs = REQUEST_MS_MAX }: { readonly timeoutMs?: number } = {},
  ): Promise<unknown> {
    this.#checkNotRetired();
    const deadlineMs = performance.now() + timeoutMs;
    const { node, served } = this.#process.running();
    const proposal = encodeJson(command);
    const call = { deadlineMs, caller: null, isPrepared: true };
    const data = (await served.application?.prepare(proposal, call)) ?? proposal;
    const { result } =
      "code" in data
        ? { result: { kind: "rejected", ...data } as const }
        : await node.propose(data, call);
    if (result.kind === "rejected") {
      throw Object.assign(new Error(result.message), { code: result.code });
    }
    return decodeJson(result.result)?.value;
  }

  /**
   * Sends a query as JSON. The answer includes everything that was committed before the call.
   *
   * @throws The errors of `RaftNode.read` and of the state machine.
   */
  async query(
    request: unknown = null,
    { timeoutMs = REQUEST_MS_MAX }: { readonly timeoutMs?: number } = {},
  ): Promise<unknown> {
    this.#checkNotRetired();
    await this.node.read({ deadlineMs: performance.now() + timeoutMs });
    using deadline = new CallDeadline({ timeoutMs });
    const answer = await this.node.query(encodeJson(request), { signal: deadline.signal });
    return decodeJson(answer)?.value;
  }

  /**
   * Returns a client of a state machine from `defineStateMachine`, which calls this member without
   * a network. It behaves like the client from `createClient`, and is closed with the member.
   * `caller` is the name that commands and queries see, by default none.
   */
  client<Definition extends StateMachineDefinition>(
    options: EmbeddedClientOptions = {},
  ): StateMachineClient<Definition> {
    const access = {
      running: () => this.#process.running().served,
      transport: () => this.#process.running().transport,
    };
    return createEmbeddedClient(options, { access, ended: this.#parts.lifetime.signal });
  }

  /**
   * Calls `listener` with the current leadership, and then after every change, including the one to
   * no leader when this member stops. Returns a function that ends the calls.
   */
  onLeadershipChange(listener: (leadership: Leadership) => void): () => void {
    return this.node.onLeadershipChange(listener);
  }

  /** Returns what this member knows about itself and its cluster, also after it has ended. */
  status(): MemberStatus {
    return statusOf(this.#process, this.#end);
  }

  /**
   * Saves everything that was committed before the call to a snapshot file, for `raftctl snapshot
   * restore`. An existing file is replaced only by a complete one. `timeoutMs` limits the wait for
   * the leader, and not the writing.
   *
   * @throws The errors of `RaftNode.read` and of the file system.
   */
  async backup(file: string, options: { readonly timeoutMs?: number } = {}): Promise<void> {
    if (typeof file !== "string" || file === "") {
      throw new TypeError(`file must be a path, found ${JSON.stringify(file)}`);
    }
    this.#checkNotRetired();
    await this.node.read(options);
    await writeBackup(file, this.#process, this.#parts.lifetime.signal);
  }

  /**
   * Removes a member from the cluster, whichever member leads. It may be repeated. With this
   * member's own id, it does what `leave` does.
   *
   * @throws RaftError RAFT if the others would have no quorum, and OUTCOME_UNKNOWN at the timeout.
   */
  async remove(nodeId: number, options: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#checkNotRetired();
    if (nodeId === this.self.nodeId) {
      await this.leave(options);
      return;
    }
    const call = withDeadline(options, performance.now());
    await this.#remove(nodeId, call.deadlineMs);
    // A new member at the same address may ask this one next, which must know of the removal then.
    await this.node.read({ timeoutMs: options.timeoutMs ?? REQUEST_MS_MAX });
  }

  /**
   * Removes this member from its cluster for good, and closes it. Its folder is kept. It may be
   * repeated, and the member goes on if it fails.
   *
   * @throws The errors of `remove`.
   */
  async leave(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    const { deadlineMs } = withDeadline(options, performance.now());
    const isOut = (): boolean =>
      this.#hasLeft || this.#process.retirement.cause?.code === "REMOVED";
    this.#leavings += 1;
    try {
      if (!isOut()) {
        this.#checkNotRetired();
        await this.#remove(this.self.nodeId, deadlineMs);
      }
    } catch (error) {
      // The member may learn of its removal before it gets the leader's response.
      if (!isOut()) {
        this.#leavings -= 1;
        throw error;
      }
    }
    this.#hasLeft = true;
    await this.close();
  }

  /**
   * Hands leadership over, answers pending requests and closes the folder. The member stays in its
   * cluster. Idempotent. Rejects if a fatal error has stopped the member.
   */
  async close(): Promise<void> {
    await this.#process.stop();
    await this.#closed;
  }

  async #remove(nodeId: number, deadlineMs: number): Promise<void> {
    const { call, lifetime } = this.#parts;
    await removeMember(nodeId, { node: this.node, call }, { deadlineMs, signal: lifetime.signal });
  }

  #checkNotRetired(): void {
    if (this.#process.retirement.cause !== null) {
      this.#parts.lifetime.signal.throwIfAborted();
    }
  }

  /** The ports stay open until `close`, so that the member's data can still be read out. */
  #retire({ code, sentence }: RetirementCause, reject: (error: Error) => void): void {
    const error = new MemberEndedError(sentence, code);
    this.#parts.lifetime.abort(error);
    if (code === "REMOVED") {
      if (this.#leavings > 0) {
        return;
      }
      this.#parts.logger.error("this member was removed from its cluster", { sentence });
      setTimeout(() => void this.#process.assigned?.node.close(), REMOVED_NODE_MS).unref();
    }
    this.#end = error;
    reject(error);
  }

  async #follow(): Promise<void> {
    const outcome = await this.#process.outcome;
    this.#parts.lifetime.abort(new RaftError("the member has stopped", { code: "STOPPED" }));
    switch (outcome.kind) {
      case "stopped":
        return;
      case "restarting":
        throw this.#noteEnd("the member was told to restart: start it again", "RESTARTING");
      case "failed":
        if (outcome.reason !== "unanswered") {
          await this.#process.release();
          throw this.#noteEnd(outcome.message, "FAILED");
        }
        return;
      default:
        assertNever(outcome);
    }
  }

  #noteEnd(message: string, code: MemberEndedError["code"]): MemberEndedError {
    const error = new MemberEndedError(message, code);
    this.#end ??= error;
    return error;
  }
}
