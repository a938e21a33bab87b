import type { NodeId } from "../../raft/index.ts";
import type { Storage, StorageSpace } from "../../storage/types.ts";
import type { MemberVolume, Transport, VolumeReport } from "../../transport/types.ts";
import { whyNotEnoughSpace, type SpaceRequest } from "./volume-space.ts";

/**
 * A member reports its volume's free space to the others while it is below this many times the
 * margin (the volume's reserve of free space). Reporting early lets the others count their pending
 * proposals against the volume before it is short of space.
 */
const TELL_BELOW_MARGINS = 2;

type SpaceStorage = Pick<Storage, "space" | "memberBook" | "lastIndex" | "logSizes">;

export interface SpaceRefusal {
  readonly reason: string;
  /**
   * True if some disk space will be free soon, so that the refused proposal may fit if it waits.
   */
  readonly isSettling: boolean;
  /**
   * True if the refused proposal lacks disk space only because space is set aside for earlier
   * proposals that are still pending. It will fit once those are stored on all members' volumes.
   */
  readonly isCrowded: boolean;
}

/**
 * The volume, among those of all members, that has the least free space relative to its margin (its
 * reserve of free space).
 */
export interface TightestVolume {
  readonly freeBytes: number;
  readonly marginBytes: number;
  /**
   * The number of members in the cluster. Each of them may accept writes, and all those writes are
   * replicated to this volume.
   */
  readonly members: number;
}

/**
 * Decides whether all members have space for a proposal. Each of them stores it, so one with a
 * nearly full volume stops the writes of all. A member that cannot be reached does not count: it
 * stores nothing now, and may never come back.
 */
export class ClusterSpace {
  readonly #nodeId: NodeId;
  readonly #storage: SpaceStorage;
  readonly #transport: Pick<Transport, "volumeReports">;

  constructor(
    options: { readonly nodeId: NodeId },
    dependencies: {
      readonly storage: SpaceStorage;
      readonly transport: Pick<Transport, "volumeReports">;
    },
  ) {
    this.#nodeId = options.nodeId;
    this.#storage = dependencies.storage;
    this.#transport = dependencies.transport;
  }

  /** Returns why a member's volume has no space for the proposal, or null if it may be appended. */
  whyNotWrite(request: SpaceRequest): SpaceRefusal | null {
    const space = this.#storage.space?.();
    const reason = space === undefined ? null : whyNotEnoughSpace(space, request);
    return space === undefined || reason === null
      ? this.#whyNotWriteForOthers(request)
      : toRefusal(reason, space, request);
  }

  #whyNotWriteForOthers(request: SpaceRequest): SpaceRefusal | null {
    for (const volume of this.#othersVolumes()) {
      const missingBytes = request.use === "grow" ? this.#missingBytes(volume) : 0;
      const waitingBytes = request.waitingBytes + missingBytes;
      const reason = whyNotEnoughSpace(volume, { ...request, waitingBytes });
      if (reason !== null) {
        return toRefusal(`node ${volume.nodeId}: ${reason}`, volume, request);
      }
    }
    return null;
  }

  /**
   * Returns the volume with the least free space relative to its margin (its reserve of free
   * space), or null if no volume is known to have a limit.
   */
  tightest(): TightestVolume | null {
    const space = this.#storage.space?.();
    const [first, ...others] = [...(space === undefined ? [] : [space]), ...this.#othersVolumes()];
    if (first === undefined) {
      return null;
    }
    const { freeBytes, marginBytes } = others.reduce(
      (tightest, volume) =>
        volume.freeBytes / volume.marginBytes < tightest.freeBytes / tightest.marginBytes
          ? volume
          : tightest,
      first,
    );
    return { freeBytes, marginBytes, members: this.#storage.memberBook().members.length };
  }

  /**
   * Returns true while any member's volume is short of space, so that the cluster refuses writes.
   */
  isShort(): boolean {
    return (
      this.#storage.space?.().isShort === true ||
      this.#othersVolumes().some(({ isShort }) => isShort)
    );
  }

  /**
   * Estimates how many bytes of this node's log another member has yet to store, judging by the
   * last index in that member's report on its volume. On a busy machine, a member and its reports
   * may be far behind the majority. These entries will take up space on its volume even if all new
   * proposals are refused.
   */
  #missingBytes({ lastIndex }: MemberVolume): number {
    const sizes = this.#storage.logSizes();
    return lastIndex === 0 ? 0 : Math.max(0, sizes.bytes - sizes.bytesThrough(lastIndex));
  }

  /**
   * Returns the free-space reports of nearly full volumes that this node sends to its peers: the
   * report of its own volume, and those that other members have sent it about theirs. In this way
   * the leader informs a member about others that this member cannot reach. A report that came
   * through a third member is not passed on, because two members could then keep an outdated report
   * alive forever by repeating it to each other.
   */
  tightVolumes(): readonly MemberVolume[] {
    const heard: MemberVolume[] = [];
    for (const { from, volumes } of this.#reports()) {
      heard.push(...volumes.filter(({ nodeId }) => nodeId === from));
    }
    const space = this.#storage.space?.();
    return space !== undefined &&
      (space.isShort || space.freeBytes < TELL_BELOW_MARGINS * space.marginBytes)
      ? [this.#ownVolume(space), ...heard]
      : heard;
  }

  #ownVolume(space: StorageSpace): MemberVolume {
    return {
      nodeId: this.#nodeId,
      volumeBytes: Math.floor(space.volumeBytes),
      freeBytes: Math.floor(space.freeBytes),
      marginBytes: Math.floor(space.marginBytes),
      isShort: space.isShort,
      isSettling: space.isSettling,
      lastIndex: this.#storage.lastIndex(),
    };
  }

  #reports(): readonly VolumeReport[] {
    return this.#transport.volumeReports?.() ?? [];
  }

  /**
   * Returns the reported volumes of the other members. Nodes that were removed, or are not added
   * yet, are left out, because they store nothing.
   */
  #othersVolumes(): readonly MemberVolume[] {
    const reports = this.#reports();
    if (reports.length === 0) {
      return [];
    }
    const members = new Set(this.#storage.memberBook().members.map(({ nodeId }) => nodeId));
    return reports
      .flatMap(({ volumes }) => volumes)
      .filter(({ nodeId }) => nodeId !== this.#nodeId && members.has(nodeId));
  }
}

function toRefusal(
  reason: string,
  volume: Omit<StorageSpace, "usedBytes">,
  request: SpaceRequest,
): SpaceRefusal {
  const isCrowded = whyNotEnoughSpace(volume, { ...request, waitingBytes: 0 }) === null;
  return { reason, isSettling: volume.isSettling || isCrowded, isCrowded };
}
