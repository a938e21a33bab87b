import { describe, expect, it, vi } from "vitest";
import { whyCopied } from "../../../../src/process/identity/copied-volume.ts";

function ask(
  from: string,
  to: string | null,
  options: {
    volumeMayMove?: boolean;
    count?: number;
    storeIdAt?: Parameters<typeof whyCopied>[1];
  } = {},
) {
  const { volumeMayMove = false, count = 3, storeIdAt = async () => null } = options;
  const members = Array.from({ length: count }, (_, at) => ({
    nodeId: at + 1,
    address: at === 0 ? from : `other-${at}:2380`,
    storeId: `store-${at}`,
  }));
  return whyCopied(
    { nodeId: 1, advertisePeerAddress: to, book: { members }, volumeMayMove },
    storeIdAt,
  );
}

const POD = "live-0.live-peers.default.svc:2380";
const [HOST, OTHER_HOST] = ["10.0.0.1:2380", "10.0.0.2:2380"];

describe("a volume that its members know under another address", () => {
  it.each([
    ["another name", "copy-0.copy-peers.default.svc:2380"],
    ["another namespace", "live-0.live-peers.staging.svc:2380"],
  ])("is a copy in a pod with %s, whatever the option says", async (_what, to) => {
    const refusal = await ask(POD, to, { volumeMayMove: true });

    expect(refusal).toContain(`at ${POD}, and is started as ${to}`);
    expect(refusal).not.toContain("moved-volume");
  });

  it("is refused elsewhere, with the way to move a member", async () => {
    expect(await ask(HOST, OTHER_HOST)).toMatch(/is not started.*moved-volume=start/);
  });

  it.each([
    ["no address is advertised", HOST, null, false],
    ["the option allows the move", HOST, OTHER_HOST, true],
    ["only the pod's ordinal differs", POD, "live-1.live-peers.default.svc:2380", false],
  ])("is started if %s, unless the original runs", async (_what, from, to, volumeMayMove) => {
    const beside = (storeId: string | null) =>
      ask(from, to, { volumeMayMove, storeIdAt: async (at) => (at === from ? storeId : null) });

    expect(await beside(null)).toBeNull();
    expect(await beside("store-1")).toBeNull();
    expect(await beside("store-0")).toContain("which is running there");
  });
});

it.each([
  ["under its own address", HOST, 3],
  ["of the only member under any address", OTHER_HOST, 1],
])("starts a volume %s without asking anybody", async (_what, to, count) => {
  const storeIdAt = vi.fn(async () => "store-0");

  expect(await ask(HOST, to, { count, storeIdAt })).toBeNull();
  expect(storeIdAt).not.toHaveBeenCalled();
});
