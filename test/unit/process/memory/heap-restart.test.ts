import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  type RestartHost,
  heapFlags,
  START_FLAGS,
  restartWithHeap,
  startAgain,
} from "../../../../src/process/memory/heap-restart.ts";

function restart(host: Partial<RestartHost>): unknown[] {
  const calls: unknown[] = [];
  restartWithHeap(
    { oldSpaceMib: 77, isSmall: false },
    {
      execPath: "/bin/node",
      execArgv: ["--import", "tsx"],
      argv: ["/bin/node", "/app/raft-node.js", "--data-dir=/d"],
      env: { A: "1", B: undefined },
      execve: (...call) => void calls.push(call),
      ...host,
    },
  );
  return calls;
}

describe("restart with a smaller heap", () => {
  it("keeps the command line and the environment", () => {
    expect(restart({})).toEqual([
      [
        "/bin/node",
        [
          "/bin/node",
          "--import",
          "tsx",
          "--max-old-space-size=77",
          "--max-semi-space-size=16",
          "/app/raft-node.js",
          "--data-dir=/d",
        ],
        { A: "1", MALLOC_ARENA_MAX: "2", RAFT_HEAP_LIMITED: "1" },
      ],
    ]);
  });

  it("leaves the number of memory pools to who has set it", () => {
    const [call] = restart({ env: { MALLOC_ARENA_MAX: "8" } });

    expect(call).toMatchObject({ 2: { MALLOC_ARENA_MAX: "8" } });
  });

  it("is done once only", () => {
    expect(restart({ env: { RAFT_HEAP_LIMITED: "1" } })).toEqual([]);
  });

  it("is left out on a Node.js without execve", () => {
    const host: RestartHost = { execPath: "/bin/node", execArgv: [], argv: [], env: {} };

    expect(() => restartWithHeap({ oldSpaceMib: 77, isSmall: false }, host)).not.toThrow();
  });

  it.each([
    { isSmall: false, given: undefined, used: undefined },
    { isSmall: true, given: undefined, used: "131072" },
    { isSmall: true, given: "4096", used: "4096" },
  ])("is forgotten by a process that starts again, so that it can plan anew: %j", (one) => {
    const calls: Parameters<NonNullable<RestartHost["execve"]>>[] = [];
    const execve: RestartHost["execve"] = (...call) => void calls.push(call);
    const first = {
      execPath: "/bin/node",
      execArgv: ["--max-semi-space-size=16"],
      argv: ["/bin/node", "/app/raft-node.js", "--data-dir=/d"],
      env: { MALLOC_ARENA_MAX: "2" },
    };
    Object.assign(first.env, { MALLOC_MMAP_THRESHOLD_: one.given });
    restartWithHeap({ oldSpaceMib: 77, isSmall: one.isSmall }, { ...first, execve });
    const [path = "", args = [], env = {}] = calls[0] ?? [];
    expect(env["MALLOC_MMAP_THRESHOLD_"]).toBe(one.used);
    const flags = args.slice(1, args.indexOf("/app/raft-node.js"));

    startAgain({ ...first, execPath: path, execArgv: flags, env, execve });

    expect(calls[1]).toEqual([
      "/bin/node",
      ["/bin/node", "--max-semi-space-size=16", "/app/raft-node.js", "--data-dir=/d"],
      first.env,
    ]);
  });

  it("keeps the flags of a process that was never restarted", () => {
    const calls: unknown[] = [];
    const args = ["/bin/node", "--import", "tsx", "/app/raft-node.js"];

    startAgain({
      execPath: "/bin/node",
      execArgv: ["--import", "tsx"],
      argv: ["/bin/node", "/app/raft-node.js"],
      env: {},
      execve: (...call) => void calls.push(call),
    });

    expect(calls).toEqual([["/bin/node", args, {}]]);
  });

  it("keeps the young space that the program is started with", () => {
    const program = readFileSync(
      new URL("../../../../src/cli/raft-node.ts", import.meta.url),
      "utf8",
    );

    expect(program.split("\n", 1)[0]?.split(" ").slice(3)).toEqual(START_FLAGS);
    expect(START_FLAGS).toContain(heapFlags(1).at(-1));
  });
});
