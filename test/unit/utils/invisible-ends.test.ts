import { expect, it } from "vitest";
import { describeInvisibleEnds } from "../../../src/utils/invisible-ends.ts";

it.each([
  ["secret", null],
  ["two words", null],
  ["", null],
  ["\uFEFFsecret", "begins with a byte order mark"],
  [" secret", "begins with white space"],
  ["secret ", "ends with white space or an empty line"],
  ["secret\u00A0", "ends with white space or an empty line"],
  ["secret\n", "ends with white space or an empty line"],
  ["\uFEFFsecret\r", "begins with a byte order mark and ends with white space or an empty line"],
  [Buffer.from("\uFEFFsecret", "utf16le").toString(), "is in UTF-16 instead of UTF-8"],
])("describes the ends of %j", (password, description) => {
  expect(describeInvisibleEnds(password)).toBe(description);
});
