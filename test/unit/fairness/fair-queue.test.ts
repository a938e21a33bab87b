import { array, assert, constantFrom, nat, property, tuple } from "fast-check";
import { expect, it } from "vitest";
import { FairQueue, type Place } from "../../../src/fairness/fair-queue.ts";

it("behaves like a ring of lines, whatever is pushed, shifted and removed", () => {
  const step = tuple(constantFrom("push", "push", "shift", "remove"), nat(40));
  assert(
    property(array(step, { maxLength: 200, size: "max" }), (steps) => {
      const queue = new FairQueue<number>();
      const places: Place<number>[] = [];
      let ring: { readonly id: number; items: number[] }[] = [];
      for (const [action, number] of steps) {
        if (action === "push") {
          const id = number % 4;
          const line = ring.find((other) => other.id === id) ?? { id, items: [] };
          ring = ring.includes(line) ? ring : [...ring, line];
          line.items.push(places.length);
          places.push(queue.push({ id }, places.length));
        } else if (action === "shift") {
          expect(queue.shift()).toBe(ring[0]?.items.shift());
          ring = [...ring.slice(1), ...ring.slice(0, 1)];
        } else if (places[number] !== undefined) {
          queue.remove(places[number]);
          for (const line of ring) {
            line.items = line.items.filter((item) => item !== number);
          }
        }
        ring = ring.filter(({ items }) => items.length > 0);
        expect(queue.size).toBe(ring.flatMap(({ items }) => items).length);
        expect(ring.map((line) => queue.lastOf(line))).toEqual(
          ring.map(({ items }) => items.at(-1)),
        );
      }
    }),
  );
});
