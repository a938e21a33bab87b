import { describe, expect, it } from "vitest";
import { ChangeLog } from "../../../../../src/cli/raftctl/live/change-log.ts";
import type { Change, WriteState } from "../../../../../src/cli/raftctl/live/live-state.ts";
import { parseGauges, volumeUseOf } from "../../../../../src/cli/raftctl/status/node-gauges.ts";
import { writeStateOf } from "../../../../../src/cli/raftctl/status/write-state.ts";
import type { MemberView } from "../../../../../src/cli/raftctl/status/member-view.ts";
import { member, silent, view } from "../member-views.ts";

const LEADER = member({ role: "Leader" });
const AWAY = silent({ pod: "demo-2", role: "Voter" });

describe("whether writes work", () => {
  it.each<[string, readonly MemberView[], WriteState]>([
    [
      "a member may fail",
      [LEADER, member(), member()],
      {
        kind: "working",
        why: "demo-0 leads; 3 of 3 voters ready; 1 may fail",
        isReduced: false,
      },
    ],
    [
      "the last member that may fail has failed",
      [LEADER, member(), AWAY],
      {
        kind: "working",
        why: "demo-0 leads; 2 of 3 voters ready; if one more fails, writes stop until it is back",
        isReduced: true,
      },
    ],
    [
      "nobody leads",
      [member({ ready: false }), { ...AWAY, pod: "demo-1" }, AWAY],
      {
        kind: "noMajority",
        missing: ["demo-1", "demo-2"],
        why: "there is no leader: 0 of 3 voters ready, and electing one takes 2",
      },
    ],
    [
      "only a follower can be asked, which still reaches its leader",
      [member(), { ...AWAY, pod: "demo-1" }, AWAY],
      { kind: "unknown", why: "no leader answers; 1 of 3 voters ready" },
    ],
    [
      "a volume is full",
      [LEADER, member({ pod: "demo-1", spaceShortage: "1 MiB is free" })],
      { kind: "full", why: "demo-1: 1 MiB is free" },
    ],
    [
      "only the leader cannot be asked",
      [AWAY, member(), member()],
      { kind: "unknown", why: "no leader answers; 2 of 3 voters ready" },
    ],
    [
      "only the operator's record is known",
      [member({ role: "Leader", commit: null })],
      { kind: "unknown", why: "no member answers; the operator last recorded that demo-0 leads" },
    ],
    ["nothing is known", [silent()], { kind: "unknown", why: "no member answers" }],
  ])("if %s", (_name, members, expected) => {
    expect(writeStateOf({ members })).toEqual(expected);
  });
});

describe("a volume's use", () => {
  const use = (lines: readonly string[]): unknown => volumeUseOf(parseGauges(lines.join("\n")));
  const SPACE = ["rocksdb_disk_bytes 100", "raft_storage_free_bytes 900"];

  it("counts up to where writes are refused", () => {
    const margin = "raft_storage_margin_bytes 50";

    expect(use([...SPACE, margin])).toEqual({ usedBytes: 100, limitBytes: 950 });
    expect(use([...SPACE, margin, "raft_storage_quota_bytes 400"])).toEqual({
      usedBytes: 100,
      limitBytes: 400,
    });
  });

  it("is unknown without the node's own figures", () => {
    expect(use(['raft_build_info{version="1"} 1'])).toBeNull();
  });
});

describe("the recent changes", () => {
  const report = (id: string, unixMs: number): Change => ({
    id,
    unixMs,
    subject: "operator",
    text: id,
    isWarning: false,
  });

  it("are those of members and of the operator, each once, newest first", () => {
    const log = new ChangeLog();
    log.add(view(LEADER, member({ pod: "demo-1" })), { reports: [report("old", 5)], unixMs: 10 });
    const gone = silent({ nodeId: "1", role: "Voter" });
    const successor = member({ pod: "demo-1", role: "Leader", term: 3 });
    log.add(view(gone, successor), { reports: [report("old", 5), report("new", 15)], unixMs: 20 });

    expect(log.newest.map(({ subject, text, isWarning }) => [subject, text, isWarning])).toEqual([
      ["demo-0", "went away, was the leader", true],
      ["demo-1", "leads in term 3", false],
      ["operator", "new", false],
      ["operator", "old", false],
    ]);
  });

  it("say since when a member is away, unless it was before the first look", () => {
    const log = new ChangeLog();
    const other = member({ pod: "demo-1" });
    const gone = silent({ pod: "demo-1" });
    const looks = [[LEADER, other, AWAY], [LEADER, gone, AWAY], [LEADER, gone, AWAY], [LEADER]];

    const seen = looks.map((members, at) => {
      log.add(view(...members), { reports: [], unixMs: at });
      return [log.awaySince("demo-1"), log.awaySince("demo-2")];
    });

    expect(seen).toEqual([
      [null, null],
      [1, null],
      [1, null],
      [null, null],
    ]);
  });

  it("are never more than a hundred", () => {
    const log = new ChangeLog();
    const reports = Array.from({ length: 150 }, (_, at) => report(String(at), at));

    log.add(view(LEADER), { reports, unixMs: 1000 });

    expect([log.newest.length, log.newest[0]?.id]).toEqual([100, "149"]);
  });
});
