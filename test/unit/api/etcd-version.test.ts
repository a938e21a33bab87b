import { describe, expect, it } from "vitest";
import { ReleaseOfAll } from "../../../src/api/etcd-version.ts";
import { FORMAT_VERSION_RANGE_STREAM } from "../../../src/model/format-versions.ts";

const NEW = FORMAT_VERSION_RANGE_STREAM;
const OLD = 8;

/** What clients are told, each time with what the three members have last said. */
function releasesFor(...states: readonly (readonly (number | null)[] | null)[]): readonly string[] {
  let known: readonly (number | null)[] | null = null;
  const releases = new ReleaseOfAll(() =>
    known === null
      ? null
      : {
          used: 1,
          knownByAll: 1,
          usable: 1,
          known: new Map(known.map((version, at) => [at + 1, version])),
        },
  );
  return states.map((state) => {
    known = state;
    return releases.current().cluster;
  });
}

describe("the release of etcd that clients are told", () => {
  it.each([
    ["that of all members", [[NEW, NEW, NEW]], ["3.7"]],
    ["the older one of two", [[NEW, OLD, NEW]], ["3.6"]],
    ["the older one while this process is no member", [null], ["3.6"]],
    ["the older one until each member has said which it has", [[NEW, null, NEW]], ["3.6"]],
    [
      "the same while a member is away",
      [
        [NEW, NEW, NEW],
        [NEW, null, NEW],
      ],
      ["3.7", "3.7"],
    ],
    [
      "the older one again when an older program is put back",
      [
        [NEW, NEW, NEW],
        [NEW, null, NEW],
        [NEW, OLD, NEW],
        [NEW, null, NEW],
      ],
      ["3.7", "3.7", "3.6", "3.6"],
    ],
  ])("is %s", (_, states, expected) => {
    expect(releasesFor(...states)).toEqual(expected);
  });
});
