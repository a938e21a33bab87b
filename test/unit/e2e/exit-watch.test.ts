import { describe, expect, it } from "vitest";
import { type Exit, isCrash, KILLED } from "../../suites/e2e/exit-watch.ts";

const EXIT: Exit = {
  program: "member",
  pod: "a/demo-0",
  containerId: "one",
  code: 0,
  reason: "Error",
  message: "",
  isPodDeleted: false,
  isJob: false,
};
const JOB = { program: "raftctl", isJob: true } as const;

describe("the exit of a container in a scenario", () => {
  it.each<Partial<Exit>>([
    { code: 70 },
    { code: 75 },
    { code: KILLED },
    { code: 139, isPodDeleted: true },
    { code: KILLED, reason: "OOMKilled", isPodDeleted: true },
    { program: "raftctl", code: 69 },
    { ...JOB, code: 134 },
    { ...JOB, code: 1, message: "TypeError: x\n    at run (file:///app/dist/main.js:1:2)\n" },
  ])("is a crash with %j", (fields) => {
    expect(isCrash({ ...EXIT, ...fields }, [])).toBe(true);
  });

  it.each<Partial<Exit>>([
    { code: 0 },
    { code: 143, isPodDeleted: true },
    { program: "operator", code: 75 },
    { ...JOB, code: 78, message: "raftctl: there is no such bucket" },
  ])("is orderly with %j", (fields) => {
    expect(isCrash({ ...EXIT, ...fields }, [])).toBe(false);
  });

  it("is excused only by an expectation that fits it", () => {
    const kill = { program: "member", code: KILLED, containerId: "one" } as const;
    const others: readonly Partial<Exit>[] = [
      { containerId: "two" },
      { code: 70 },
      { program: "operator" },
      { reason: "OOMKilled" },
    ];

    expect(isCrash({ ...EXIT, ...kill }, [kill])).toBe(false);
    expect(others.filter((other) => !isCrash({ ...EXIT, ...kill, ...other }, [kill]))).toEqual([]);
  });
});
