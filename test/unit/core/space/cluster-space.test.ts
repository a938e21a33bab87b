import { describe, expect, it } from "vitest";
import { ClusterSpace } from "../../../../src/core/space/cluster-space.ts";
import { LogSizes } from "../../../../src/storage/log/log-sizes.ts";
import type { StorageSpace } from "../../../../src/storage/types.ts";
import type { MemberVolume, VolumeReport } from "../../../../src/transport/types.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

const PUT = { bytes: 100, waitingBytes: 0, use: "grow" } as const;
const DELETE = { ...PUT, use: "delete" } as const;
const LAST_INDEX = 20;

function volume(nodeId: number, freeMib: number, parts: Partial<MemberVolume> = {}): MemberVolume {
  return {
    nodeId,
    volumeBytes: 512 * MIB,
    freeBytes: freeMib * MIB,
    marginBytes: 64 * MIB,
    isShort: freeMib < 64,
    isSettling: false,
    lastIndex: LAST_INDEX,
    ...parts,
  };
}

/** Node 1 of members 1, 2 and 3. */
function createSpace(parts: {
  readonly own?: MemberVolume;
  readonly volumeReports?: readonly VolumeReport[];
}): ClusterSpace {
  const { nodeId: _, lastIndex: __, ...own } = parts.own ?? volume(1, 400);
  const space: StorageSpace = { ...own, usedBytes: own.volumeBytes - own.freeBytes };
  const sizes = new LogSizes();
  const entries = Array.from({ length: LAST_INDEX }, (_, at) => ({
    type: "normal" as const,
    term: 1,
    index: at + 1,
    data: new Uint8Array(MIB),
    context: new Uint8Array(0),
  }));
  for (const entry of entries) {
    sizes.append([entry]);
  }
  const members = [1, 2, 3].map((nodeId) => ({ nodeId, address: "", storeId: `store-${nodeId}` }));
  return new ClusterSpace(
    { nodeId: 1 },
    {
      storage: {
        space: () => space,
        lastIndex: () => LAST_INDEX,
        logSizes: () => sizes,
        memberBook: () => ({ members, highestNodeId: 9, configurationIndex: 1 }),
      },
      transport: { volumeReports: () => parts.volumeReports ?? [] },
    },
  );
}

describe("space in the cluster", () => {
  it("is there while all members have some", () => {
    expect(createSpace({}).whyNotWrite(PUT)).toBeNull();
  });

  it("is not there for new values while another member is short of space", () => {
    const space = createSpace({ volumeReports: [{ from: 2, volumes: [volume(2, 40)] }] });

    expect(space.whyNotWrite(PUT)).toEqual({
      reason:
        "node 2: the volume is nearly full, 40 of 512 MiB are free: delete keys and compact, or enlarge the volume",
      isSettling: false,
      isCrowded: false,
    });
    expect(space.whyNotWrite(DELETE)).toBeNull();
    expect(space.isShort()).toBe(true);
  });

  it("is not there for deletions either once half of that member's margin is used", () => {
    const space = createSpace({ volumeReports: [{ from: 2, volumes: [volume(2, 31)] }] });

    expect(space.whyNotWrite(DELETE)?.reason).toMatch(/^node 2: .*too full even for deletes/);
  });

  it("counts the proposals under way before another member is short", () => {
    const space = createSpace({ volumeReports: [{ from: 2, volumes: [volume(2, 100)] }] });

    expect(space.whyNotWrite(PUT)).toBeNull();
    expect(space.whyNotWrite({ ...PUT, waitingBytes: 10 * MIB })).toMatchObject({
      isSettling: true,
      isCrowded: true,
    });
    expect(space.isShort()).toBe(false);
  });

  it("counts for new values what another member has not stored yet", () => {
    const behind = volume(2, 100, { lastIndex: LAST_INDEX - 12 });
    const space = createSpace({ volumeReports: [{ from: 2, volumes: [behind] }] });

    expect(space.whyNotWrite(PUT)).toMatchObject({ isSettling: true, isCrowded: true });
    expect(space.whyNotWrite(DELETE)).toBeNull();
    const near = volume(2, 100, { lastIndex: LAST_INDEX - 6 });
    expect(
      createSpace({ volumeReports: [{ from: 2, volumes: [near] }] }).whyNotWrite(PUT),
    ).toBeNull();
  });

  it("says whether the member that is short will soon have more", () => {
    const volumeReports = [{ from: 2, volumes: [volume(2, 40, { isSettling: true })] }];

    expect(createSpace({ volumeReports }).whyNotWrite(PUT)?.isSettling).toBe(true);
  });

  it("is judged by what a third member heard of one that this node does not reach", () => {
    const space = createSpace({ volumeReports: [{ from: 3, volumes: [volume(2, 40)] }] });

    expect(space.whyNotWrite(PUT)?.reason).toMatch(/^node 2: /);
  });

  it("does not depend on nodes that are no members, nor on what others say of this one", () => {
    const volumes = [volume(3, 200), volume(4, 1), volume(1, 1)];

    expect(createSpace({ volumeReports: [{ from: 3, volumes }] }).whyNotWrite(PUT)).toBeNull();
  });
});

describe("the tightest volume", () => {
  it("is the one with the least free space for its margin", () => {
    const large = volume(2, 100, { marginBytes: 200 * MIB });
    const space = createSpace({
      own: volume(1, 60),
      volumeReports: [{ from: 2, volumes: [large] }],
    });

    expect(space.tightest()).toEqual({
      freeBytes: 100 * MIB,
      marginBytes: 200 * MIB,
      members: 3,
    });
    expect(createSpace({ own: volume(1, 60) }).tightest()?.freeBytes).toBe(60 * MIB);
  });
});

describe("what a member tells the others", () => {
  it("is its own volume, from twice the margin on", () => {
    expect(createSpace({ own: volume(1, 128) }).tightVolumes()).toEqual([]);
    expect(createSpace({ own: volume(1, 127) }).tightVolumes()).toEqual([volume(1, 127)]);
    const freed = volume(1, 130, { isShort: true });
    expect(createSpace({ own: freed }).tightVolumes()).toEqual([freed]);
  });

  it("is what others said of themselves, not what they heard: that would never end", () => {
    const volumeReports = [
      { from: 2, volumes: [volume(2, 40), volume(3, 50)] },
      { from: 3, volumes: [volume(1, 20)] },
    ];

    expect(createSpace({ volumeReports }).tightVolumes()).toEqual([volume(2, 40)]);
  });
});
