import { expect, it } from "vitest";
import { RESOURCE_SCHEMA, type Schema } from "../../../src/gen/raftcluster.js";
import { parseNodeOptions } from "../../../src/process/options.ts";

function fieldOf(schema: Schema | undefined, name: string): Schema | undefined {
  return schema?.type === "object" ? schema.properties?.[name] : undefined;
}

const options = fieldOf(fieldOf(RESOURCE_SCHEMA, "spec"), "options");

/** What a node says of the option with this value. */
function problemsWith(name: string, value: number | string): readonly string[] {
  const required = ["--data-dir=x", "--admin-token-file=x"];
  const others =
    name === "request-bytes-max" ? [`--proposals-pending-bytes-max=${4 * 1024 ** 3}`] : [];
  const smaller = name === "proposals-pending-bytes-max" ? ["--request-bytes-max=1024"] : [];
  const args = [...required, ...others, ...smaller, `--${name}=${value}`];
  const parsed = parseNodeOptions({ args, environment: {} });
  return parsed.kind === "invalid" ? parsed.problems : [];
}

it("allows in spec.options exactly what a node accepts", () => {
  const fields = options?.type === "object" ? Object.entries(options.properties ?? {}) : [];

  expect(fields.length).toBeGreaterThan(5);
  for (const [name, field] of fields) {
    if (field.type === "string") {
      for (const value of field.enum ?? []) {
        expect(problemsWith(name, value)).toEqual([]);
      }
      continue;
    }
    const { minimum = Number.NaN, maximum = Number.NaN } = field.type === "integer" ? field : {};
    expect([...problemsWith(name, minimum), ...problemsWith(name, maximum)]).toEqual([]);
    expect(problemsWith(name, minimum - 1)).not.toEqual([]);
    expect(problemsWith(name, maximum + 1)).not.toEqual([]);
  }
});

it.each([
  ["*", true],
  ["a/, b/,", true],
  ["a/*", false],
  ["*,a", false],
  [Array(1000).fill("a").join(), true],
  [Array(1001).fill("a").join(), false],
])("agrees with the node about the audited prefixes of case %#", (value, isAllowed) => {
  const field = fieldOf(options, "audit-write-prefixes");

  expect(field?.type === "string" && new RegExp(field.pattern ?? "").test(value)).toBe(isAllowed);
  expect(problemsWith("audit-write-prefixes", value).length === 0).toBe(isAllowed);
});
