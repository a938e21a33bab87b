import { expect, it } from "vitest";
import { differsMaterially } from "../../../../src/operator/verdicts/status.ts";

it("writes a new disk format at once, unless an older CRD may have dropped the field", () => {
  expect(differsMaterially({ formatVersion: 13 }, { formatVersion: 15 })).toBe(true);
  expect(differsMaterially({ formatVersion: 15 }, { formatVersion: 15 })).toBe(false);
  expect(differsMaterially({}, { formatVersion: 15 })).toBe(false);
});
