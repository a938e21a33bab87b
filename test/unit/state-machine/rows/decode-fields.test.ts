import { expect, it } from "vitest";
import { fieldOfRow } from "../../../../src/state-machine/rows/index-spec.ts";
import { decodeFields } from "../../../../src/state-machine/rows/json-scan.ts";

const FILLER = "x".repeat(20_000);
const FIELDS = ["a", 'b"', "é", "length", "__proto__"];

it.each([
  [{ FILLER, a: -1.5e-7, 'b"': '\\",{"a":', é: "[" }, [-1.5e-7, '\\",{"a":', "["]],
  [{ a: { a: 1 }, 'b"': [[], { é: FILLER }], length: null }, [{}, [], undefined, null]],
  [{ other: { FILLER, a: 1 }, ["__proto__"]: 1 }, [undefined, undefined, undefined, undefined, 1]],
  [[FILLER, { a: 1 }], []],
  [FILLER, []],
])("reads the indexed fields of the large row %#", (row, values) => {
  const decoded = decodeFields(Buffer.from(JSON.stringify(row)), FIELDS);

  expect(FIELDS.map((field) => fieldOfRow(decoded, field))).toEqual(
    FIELDS.map((_field, at) => values[at]),
  );
});
