import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CreationOrder } from "../../../../src/api/lock/creation-order.ts";

const change = fc.tuple(
  fc.constantFrom(..."abcdefgh".split("")),
  fc.option(fc.nat(6), { freq: 2 }),
);

it("knows the oldest key after any sequence of puts and deletions", () => {
  fc.assert(
    fc.property(fc.array(change, { size: "medium" }), (changes) => {
      const order = new CreationOrder();
      const model = new Map<string, number>();
      for (const [key, createRevision] of changes) {
        if (createRevision === null) {
          order.delete(key);
          model.delete(key);
        } else {
          order.put({ key, createRevision });
          model.set(key, createRevision);
        }
        const [oldest] = [...model].sort(([a, x], [b, y]) => x - y || a.localeCompare(b));
        expect(order.first).toEqual(oldest ? { key: oldest[0], createRevision: oldest[1] } : null);
        expect(order.bytes === 0).toBe(model.size === 0);
      }
    }),
  );
});
