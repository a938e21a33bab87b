import { describe, expect, it } from "vitest";
import { HistoryKeeper } from "../../../src/mirror/history-keeper.ts";
import type { MirrorStatus } from "../../../src/mirror/mirror-status.ts";
import { type KeyspaceFacts, NEVER_CLOSED } from "../../../src/model/keyspaces.ts";

const SOURCE = { clusterId: 1, space: "", prefix: "" };

interface Scene extends Pick<MirrorStatus, "phase" | "reason" | "sourceRevision"> {
  readonly state: "open" | "target";
  readonly space: string;
  readonly note: object;
  readonly sourceCompacted: number;
  readonly sourceClusterId: number;
  readonly shift: number;
}

const FOLLOWING: Scene = {
  phase: "Following",
  reason: "Following",
  sourceRevision: 100,
  state: "target",
  space: "",
  note: {},
  sourceCompacted: 0,
  sourceClusterId: 1,
  shift: 0,
};

function factsOf({ state, space, note, shift }: Scene): KeyspaceFacts {
  const plan = JSON.stringify({ kind: "mirror", name: "m", mark: 7, source: SOURCE });
  const noted = JSON.stringify({ kind: "note", mark: 7, process: "p", position: 100, ...note });
  return {
    space,
    clusterId: 2,
    revision: 100 + shift,
    gate: { ...NEVER_CLOSED, state, plan },
    progress: { step: 1, isShifted: shift > 0, note: noted },
    isClusterClosed: space === "",
    isSupported: true,
    authMode: "Off",
    requestBytesMax: 1024,
    limitBytes: 0,
    spareBytes: null,
  };
}

/** Shows the keeper one scene after another, stops it in the last one, and returns its writes. */
async function play(...changes: readonly Partial<Scene>[]): Promise<readonly string[]> {
  const calls: string[] = [];
  const stop = new AbortController();
  let at = 0;
  const scene = (): Scene => ({ ...FOLLOWING, ...changes[at] });
  const keeper = new HistoryKeeper(
    { name: "m", process: "p" },
    {
      connect: () => ({
        describeTarget: async () => factsOf(scene()),
        compactTarget: async (revision) => void calls.push(`compact ${revision}`),
        sourceId: async () => ({ ...SOURCE, clusterId: scene().sourceClusterId }),
        isCompactedAtSource: async (revision) => revision < scene().sourceCompacted,
        hold: async (_target, revisions) => {
          calls.push(revisions.length === 0 ? "release" : `hold ${revisions.join(" ")}`);
          return null;
        },
      }),
      status: scene,
      event: (message) => void calls.push(message),
      clock: {
        now: () => at * 10_000,
        sleep: async (_ms, signal) => {
          if (signal !== stop.signal) {
            await new Promise((resolve) => void setImmediate(resolve));
          } else if (!signal.aborted && (at += 1) === changes.length - 1) {
            stop.abort();
          }
        },
      },
    },
  );
  await keeper.run(stop.signal);
  return calls;
}

describe("a mirror's keeper of history", () => {
  it("holds the revision at which a copy began, and then the position", async () => {
    const copying = { phase: "Copying", note: { position: null } } as const;
    const calls = await play({ ...copying, sourceRevision: 40 }, copying, {}, {});
    expect(calls).toEqual(["hold 40 40", "hold 40 100", "hold 100"]);
  });

  it.each<[string, Partial<Scene>]>([
    ["the target is open", { state: "open" }],
    ["the source has forked", { note: { fork: "evidence" } }],
  ])("releases the hold once when %s, even as it stops", async (_name, ended) => {
    expect(await play({}, ended, ended, ended)).toEqual(["hold 100", "release"]);
    expect(await play({}, ended)).toEqual(["hold 100", "release"]);
  });

  it.each<[string, Partial<Scene>]>([
    ["another process is at work", { note: { process: "other" } }],
    ["the endpoints lead to another cluster", { sourceClusterId: 3 }],
  ])("does nothing while %s", async (_name, scene) => {
    expect(await play({ ...scene, sourceCompacted: 50 }, {})).toEqual([]);
  });

  it.each<[string, Partial<Scene>, readonly string[]]>([
    ["exactly as far as the source", { sourceCompacted: 37 }, ["compact 37"]],
    ["up to its position", { sourceCompacted: 100 }, ["compact 100"]],
    ["with shifted revisions", { sourceCompacted: 37, shift: 1000 }, ["compact 1036"]],
    [
      "not beyond its last complete copy",
      {
        sourceCompacted: 37,
        shift: 1000,
        note: { lastComplete: { revision: 900, position: 100 } },
      },
      ["compact 900"],
    ],
    ["not if it is a tenant", { sourceCompacted: 37, space: "tenants/t/" }, []],
    ["not if the source may have been restored", { sourceCompacted: 5000 }, []],
    ["if it is full", { sourceCompacted: 5000, reason: "TargetTooSmall" }, ["compact 100"]],
  ])("compacts the target %s", async (_name, scene, expected) => {
    const calls = await play(scene, scene, scene);
    expect(calls.filter((call) => call.startsWith("compact"))).toEqual(expected);
  });
});
