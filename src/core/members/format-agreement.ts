import {
  ConfChangeDecodeError,
  type ConfChangeRequest,
  type ConfState,
  decodeConfChange,
  type Entry,
  type NodeId,
  type RaftStatus,
} from "../../raft/index.ts";
import type { Storage } from "../../storage/types.ts";
import type { Transport } from "../../transport/types.ts";
import { FORMAT_VERSIONS } from "../../model/format-versions.ts";
import { RaftError } from "../errors.ts";
import { memberIds } from "./member-book.ts";
import { decodeFormatContext, encodeFormatContext, MemberContextError } from "./member-context.ts";

/** A request to use a format version. It becomes a configuration change that changes no member. */
export interface FormatRequest {
  readonly kind: "useFormat";
  readonly version: number;
}

export type FormatPlan =
  | { readonly kind: "propose"; readonly change: ConfChangeRequest }
  | { readonly kind: "done" };

/** Format versions, as one member knows them. */
export interface FormatStatus {
  /** The version that the cluster uses; older programs can no longer be started. */
  readonly used: number;
  /** The highest version that all members support, including learners. */
  readonly knownByAll: number;
  /** The newest version that each member supports; null if the member is not connected. */
  readonly known: ReadonlyMap<NodeId, number | null>;
}

export interface FormatAgreementDependencies {
  readonly storage: Pick<Storage, "memberBook" | "initialState">;
  readonly transport: Transport;
}

/**
 * Tracks which format version all members support and which one the cluster uses.
 *
 * A new version comes into use by a log entry, a configuration change. Raft allows only one
 * unapplied configuration change, so no member can be added while support is being checked. From
 * that entry on, the version is stored in the member book, and so on every volume and in every
 * snapshot.
 */
export class FormatAgreement {
  readonly #nodeId: NodeId;
  readonly #dependencies: FormatAgreementDependencies;

  constructor(options: { readonly nodeId: NodeId }, dependencies: FormatAgreementDependencies) {
    this.#nodeId = options.nodeId;
    this.#dependencies = dependencies;
  }

  /** According to the configuration applied here. */
  get used(): number {
    return this.#dependencies.storage.memberBook().formatVersion ?? FORMAT_VERSIONS.min;
  }

  /**
   * The newest version that all members, including learners, have reported to support. A member
   * that is not connected counts as the first release.
   */
  get knownByAll(): number {
    const known = this.#members().map((nodeId) => this.knownBy(nodeId) ?? FORMAT_VERSIONS.min);
    return Math.max(this.used, Math.min(FORMAT_VERSIONS.max, ...known));
  }

  status(): FormatStatus {
    const known = new Map(this.#members().map((nodeId) => [nodeId, this.knownBy(nodeId)]));
    return { used: this.used, knownByAll: this.knownByAll, known };
  }

  /** Null if that member is not connected. */
  knownBy(nodeId: NodeId): number | null {
    return nodeId === this.#nodeId
      ? FORMAT_VERSIONS.max
      : (this.#dependencies.transport.formatVersionOf?.(nodeId) ?? null);
  }

  /**
   * Decides by the versions that the others have reported to this member. If it is not the leader,
   * the leader checks again.
   *
   * @throws RaftError naming the members that do not support the version, and what to do.
   */
  plan({ version }: FormatRequest, status: Pick<RaftStatus, "leader">): FormatPlan {
    if (this.used >= version) {
      return { kind: "done" };
    }
    this.#checkKnown(version);
    if (status.leader === null) {
      throw new RaftError("no leader is known that could begin the use of a format version", {
        code: "PROPOSAL_DROPPED",
        reason: "noLeader",
      });
    }
    // Adds a voter that is a voter already, so the configuration stays the same.
    return {
      kind: "propose",
      change: {
        version: "v1",
        change: { type: "addNode", nodeId: status.leader },
        context: encodeFormatContext(version),
      },
    };
  }

  /**
   * Whether this leader appends entries that another member forwards. Of configuration changes it
   * accepts only those made by `plan`.
   */
  admits(entries: readonly Pick<Entry, "type" | "data">[]): boolean {
    return entries.every((entry) => entry.type === "normal" || this.#admitsChange(entry));
  }

  #admitsChange({ type, data }: Pick<Entry, "type" | "data">): boolean {
    if (type !== "confChange") {
      return false;
    }
    const wish = readWish(data);
    return (
      wish !== null &&
      wish.nodeId === this.#nodeId &&
      this.#confState().voters.includes(this.#nodeId) &&
      this.knownByAll >= wish.version
    );
  }

  #checkKnown(version: number): void {
    const lacking = this.#members().flatMap((nodeId) => {
      const known = this.knownBy(nodeId);
      if (known === null) {
        return [`node ${nodeId} does not respond: start it, or remove it from the cluster`];
      }
      return known < version
        ? [`node ${nodeId} knows up to ${known}: upgrade it to the version of node ${this.#nodeId}`]
        : [];
    });
    if (lacking.length > 0) {
      throw new RaftError(
        `this needs format version ${version}, which every member must know: ${lacking.join("; ")}`,
        { code: "STATE_MACHINE", rejection: "FAILED_PRECONDITION" },
      );
    }
  }

  #members(): readonly NodeId[] {
    return memberIds(this.#confState());
  }

  #confState(): ConfState {
    return this.#dependencies.storage.initialState().confState;
  }
}

/**
 * Null for any other change and for invalid bytes, which a peer has sent and which must not stop
 * the node.
 */
function readWish(data: Uint8Array): { readonly nodeId: NodeId; readonly version: number } | null {
  try {
    const request = decodeConfChange("confChange", data);
    const version = decodeFormatContext(request.context);
    return request.version === "v1" && request.change.type === "addNode" && version !== null
      ? { nodeId: request.change.nodeId, version }
      : null;
  } catch (error) {
    if (error instanceof ConfChangeDecodeError || error instanceof MemberContextError) {
      return null;
    }
    throw error;
  }
}
