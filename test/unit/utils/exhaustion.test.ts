import { describe, expect, it } from "vitest";
import { failedOutcome } from "../../../src/process/process-outcome.ts";
import { StorageError } from "../../../src/storage/types.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { describeExhaustion, showsNoInodes } from "../../../src/utils/exhaustion.ts";

describe("a lack of file descriptors", () => {
  it.each([
    ["EMFILE: too many open files, scandir '/data'", "the process has run out"],
    ["IO error: While opendir: /data: Too many open files", "the process has run out"],
    ["ENFILE: file table overflow, open '/data/LOCK'", "the machine has run out"],
    ["IO error: /data/1.sst: Too many open files in system", "the machine has run out"],
  ])("is recognized in %j, and replaces a wrong guess", (text, start) => {
    const error = new StorageError(
      "it must be a folder that this user may read and write",
      { code: "OPEN_FAILED", path: "/data" },
      { cause: new Error(text) },
    );

    const { reason, message } = failedOutcome(error);

    expect(reason).toBe("exhausted");
    expect(message).toContain(`${start} of file descriptors`);
    expect(message).toContain(text);
    expect(message).not.toContain("this user");
  });
});

describe("a lack of inodes", () => {
  it.each([
    ["free bytes but no inodes", { files: 200, ffree: 0, bavail: 100 }, true],
    ["free inodes", { files: 200, ffree: 100, bavail: 100 }, false],
    ["no limit on inodes", { files: 0, ffree: 0, bavail: 100 }, false],
    ["neither bytes nor inodes", { files: 200, ffree: 0, bavail: 0 }, false],
  ])("is judged on a file system with %s", (_name, facts, expected) => {
    expect(showsNoInodes({ ...facts, bsize: MIB })).toBe(expected);
  });

  it("is not blamed on a file system that has inodes", () => {
    const path = `${import.meta.dirname}/missing/file`;

    expect(
      describeExhaustion(Object.assign(new Error("full"), { code: "ENOSPC", path })),
    ).toBeNull();
  });
});
