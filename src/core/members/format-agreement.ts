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
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSIONS,
  formatAllowedBy,
  PEER_FORMAT_MIN,
} from "../../model/format-versions.ts";
import { RaftError } from "../errors.ts";
import type { RaftNodeOptions } from "../node-options.ts";
import { memberIds } from "./member-book.ts";
import { decodeFormatContext, encodeFormatContext, MemberContextError } from "./member-context.ts";

/**
 * A request that the cluster start using a data format version. It becomes a configuration change
 * that changes no member.
 */
export interface FormatRequest {
  readonly kind: "useFormat";
  readonly version: number;
}

export type FormatPlan =
  { readonly kind: "propose"; readonly change: ConfChangeRequest } | { readonly kind: "done" };

/** The format versions that the cluster uses and supports, as far as one member knows. */
export interface FormatStatus {
  /**
   * The format version that the cluster uses. Releases that do not support it can no longer be
   * started.
   */
  readonly used: number;
  /** The highest data format version that all members support, including learners. */
  readonly knownByAll: number;
  /** The highest version that may be used now, which the owner's limit can make lower. */
  readonly usable: number;
  /**
   * The newest data format version that each member supports; null if the member is not connected.
   */
  readonly known: ReadonlyMap<NodeId, number | null>;
}

export interface FormatAgreementDependencies {
  readonly storage: Pick<Storage, "memberBook" | "initialState">;
  readonly transport: Transport;
}

/**
 * Tracks which data format version all members support and which one the cluster uses.
 *
 * A new version comes into use by a log entry, a configuration change. Raft allows only one
 * unapplied configuration change, so no member can be added while support is being checked. From
 * that entry on, the version is stored with the member list (`MemberBook`), and so on every volume
 * and in every snapshot.
 */
export class FormatAgreement {
  readonly #nodeId: NodeId;
  readonly #limit: () => number;
  readonly #dependencies: FormatAgreementDependencies;

  constructor(
    options: Pick<RaftNodeOptions, "nodeId" | "formatLimit">,
    dependencies: FormatAgreementDependencies,
  ) {
    this.#nodeId = options.nodeId;
    this.#limit = () => formatAllowedBy(options.formatLimit?.() ?? 0);
    this.#dependencies = dependencies;
  }

  /**
   * The format version that the cluster uses, according to the configuration applied on this node.
   */
  get used(): number {
    return this.#dependencies.storage.memberBook().formatVersion ?? FORMAT_VERSION_FIRST;
  }

  /**
   * The newest format version that all members, including learners, have reported to support. A
   * member that is not connected counts as supporting only what every peer must support.
   */
  get knownByAll(): number {
    const known = this.#members().map((nodeId) => this.knownBy(nodeId) ?? PEER_FORMAT_MIN);
    return Math.max(this.used, Math.min(FORMAT_VERSIONS.max, ...known));
  }

  get usable(): number {
    return Math.max(this.used, Math.min(this.knownByAll, this.#limit()));
  }

  /** @throws RaftError if the cluster's owner does not allow this version. */
  checkAllowed(version: number): void {
    if (version > this.#limit()) {
      throw new RaftError(
        `this needs format version ${version}, but the cluster's owner allows at most ${this.#limit()}, so that it can be downgraded: raise spec.maxFormatVersion or --max-format-version`,
        { code: "STATE_MACHINE", rejection: "FAILED_PRECONDITION" },
      );
    }
  }

  status(): FormatStatus {
    const known = new Map(this.#members().map((nodeId) => [nodeId, this.knownBy(nodeId)]));
    return { used: this.used, knownByAll: this.knownByAll, usable: this.usable, known };
  }

  /** Returns the newest format version that a member supports, or null if it is not connected. */
  knownBy(nodeId: NodeId): number | null {
    return nodeId === this.#nodeId
      ? FORMAT_VERSIONS.max
      : (this.#dependencies.transport.formatVersionOf?.(nodeId) ?? null);
  }

  /**
   * Plans the configuration change that switches the cluster to a format version. It relies on the
   * versions that the other members have reported to this node. If this node is not the leader, the
   * leader checks them again.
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
    // A switch of the data format version travels in the context of a configuration change. That
    // change adds the leader, which is a voter already, so the membership stays the same.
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
   * Returns true if this leader may append the entries that another member has forwarded. Normal
   * entries are always accepted. A configuration change is accepted only if it switches to a data
   * format version that all members support.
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
      if ((known ?? PEER_FORMAT_MIN) >= version) {
        return [];
      }
      return known === null
        ? [`node ${nodeId} does not respond: start it, or remove it from the cluster`]
        : [
            `node ${nodeId} knows up to ${known}: upgrade it to the version of node ${this.#nodeId}`,
          ];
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
 * Decodes a configuration change that asks the cluster to switch to a data format version. Returns
 * null for any other change, and also for invalid bytes, because they come from a peer and must not
 * stop this node.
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
