import { expect, it } from "vitest";
import { ApplicationError, defineStateMachine, defineTable } from "../../../src/define/index.ts";
import { createTestCluster } from "../../../src/testing/index.ts";

const seats = defineTable<string>("seats");
const theatre = defineStateMachine({
  commands: {
    book({ guest, wanted }: { guest: string; wanted: string[] }, { rows }) {
      for (const seat of wanted) {
        if (seats.get(rows, seat) !== undefined) {
          throw new ApplicationError("TAKEN", `${seat} is taken`);
        }
        seats.put(rows, seat, guest);
      }
    },
  },
  queries: { guestOf: (seat: string, { rows }) => seats.get(rows, seat) ?? "nobody" },
});

it("keeps the writes of a command, and drops all writes of one that throws", async () => {
  const { client } = createTestCluster(theatre);

  await client.book({ guest: "ann", wanted: ["2"] });
  await expect(client.book({ guest: "bob", wanted: ["1", "2"] })).rejects.toThrow("2 is taken");

  expect([await client.query.guestOf("1"), await client.query.guestOf("2")]).toEqual([
    "nobody",
    "ann",
  ]);
});
