import { describe, expect, it } from "vitest";
import { exitReason } from "../../../../src/operator/kubernetes-host/exit-reason.ts";

describe("how a container ended", () => {
  it.each([
    ["what it left", { message: "the disk is full\n" }, "exit code 74 (Error): the disk is full"],
    ["only the exit code without a message", {}, "exit code 74 (Error)"],
    [
      "the memory limit, whatever the log said last",
      { reason: "OOMKilled", message: "all is well" },
      "exit code 74 (OOMKilled): it needed more memory than its limit",
    ],
  ])("is %s", (_what, terminated, text) => {
    expect(exitReason({ exitCode: 74, reason: "Error", ...terminated })).toBe(text);
  });

  it("is unknown while it runs", () => {
    expect(exitReason(undefined)).toBeNull();
  });
});
