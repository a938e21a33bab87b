import { describe, expect, it } from "vitest";
import { whyCopied } from "../../../../src/process/identity/copied-volume.ts";

function ask(
  from: string,
  to: string | null,
  options: { movesAllowed?: boolean; count?: number } = {},
) {
  const { movesAllowed = true, count = 3 } = options;
  const members = Array.from({ length: count }, (_, at) => ({
    nodeId: at + 1,
    address: at === 0 ? from : `other-${at}:2380`,
    storeId: `store-${at}`,
  }));
  return whyCopied({ nodeId: 1, advertised: to, book: { members }, movesAllowed });
}

const POD = "live-0.live-peers.default.svc:2380";

describe("a volume that its members know under another address", () => {
  it.each([
    ["another name", POD, "copy-0.copy-peers.default.svc:2380"],
    ["another namespace", POD, "live-0.live-peers.staging.svc:2380"],
  ])("is a copy where the pod's host has %s", (_what, from, to) => {
    expect(ask(from, to)).toContain(`at ${from}, and is started as ${to}`);
  });

  it.each([
    ["the address is the same", POD, POD],
    ["nobody says an address", POD, null],
    ["a person gave it another host", "10.0.0.1:2380", "10.0.0.2:2380"],
    ["only the ordinal differs", POD, "live-1.live-peers.default.svc:2380"],
  ])("is started where %s", (_what, from, to) => {
    expect(ask(from, to)).toBeNull();
  });

  it("is a copy wherever its starter keeps the address of each volume, but for the only member, which dials nobody", () => {
    const [from, to] = ["127.0.0.1:20001", "127.0.0.1:20002"];
    expect(ask(from, to, { movesAllowed: false })).toContain("is not started");
    expect(ask(from, to, { movesAllowed: false, count: 1 })).toBeNull();
  });
});
