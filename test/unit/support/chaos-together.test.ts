import { describe, expect, it } from "vitest";
import { Chronicle, type Row } from "../../suites/chaos/together/chronicle.ts";
import { Tally } from "../../suites/chaos/together/tally.ts";
import { isLabel, LABELLED_VALUES, Labels } from "../../suites/chaos/together/values.ts";
import { Random } from "../../support/random.ts";

const [FIRST, SECOND] = ["<<1:100>>", "<<2:100>>"];

/** Revision 2 puts a, revision 3 puts b, and revision 4 deletes a. */
function history(): Chronicle {
  const chronicle = new Chronicle();
  chronicle.add({ revision: 2, changes: [{ key: "a", value: FIRST }] });
  chronicle.add({ revision: 3, changes: [{ key: "b", value: SECOND }] });
  chronicle.add({ revision: 4, changes: [{ key: "a", value: null }] });
  return chronicle;
}

describe("the chronicle of a chaos run", () => {
  const a: Row = { value: FIRST, modRevision: 2 };
  const b: Row = { value: SECOND, modRevision: 3 };
  const check = (revision: number, rows: Readonly<Record<string, Row>>) => (): void =>
    history().checkState("a restore", { revision, rows: new Map(Object.entries(rows)) });

  it("accepts the state of each revision", () => {
    expect(check(1, {})).not.toThrow();
    expect(check(2, { a })).not.toThrow();
    expect(check(3, { a, b })).not.toThrow();
    expect(check(4, { b })).not.toThrow();
  });

  it("lets each restore of a tenant skip two revisions, and no more", () => {
    const chronicle = history();
    const changes = [{ key: "b", value: null }];
    chronicle.expectOpening();
    chronicle.add({ revision: 7, changes });

    expect(chronicle.firstWrittenFrom(5)).toBe(7);
    expect(() => chronicle.add({ revision: 10, changes })).toThrow("went from 7 to 10");
  });

  it("refuses states that the cluster never had", () => {
    expect(check(3, { a })).toThrow("b has nothing instead of");
    expect(check(4, { a, b })).toThrow("instead of nothing");
    expect(check(2, { a: { ...a, value: SECOND } })).toThrow(`a has ${SECOND}`);
    expect(check(2, { a: { ...a, modRevision: 1 } })).toThrow("of revision 1");
    expect(check(5, { b })).toThrow("never had");
  });

  it("notices an acknowledged write that is lost, or that is at another revision", () => {
    const write = (revision: number) => (): void =>
      history().checkWrite("a response", { revision, changes: [{ key: "b", value: SECOND }] });

    expect(write(3)).not.toThrow();
    expect(write(2)).toThrow("at revision 2");
    expect(write(5)).toThrow("at revision 5");
  });

  it("notices a skipped revision, a write that was applied twice, and a wrong value", () => {
    const add = (revision: number, value: string) => (): void =>
      history().add({ revision, changes: [{ key: "c", value }] });

    expect(add(6, "<<3:100>>")).toThrow("went from 4 to 6");
    expect(add(5, FIRST)).toThrow("written before");
    expect(add(5, "100 wrong bytes")).toThrow("no client wrote");
  });
});

describe("a labelled value", () => {
  it.each([100, 5000, 1024 * 1024])("of %i bytes has its label only while it is intact", (size) => {
    const label = new Labels(new Random(1)).next(size);
    const bytes = Buffer.from(LABELLED_VALUES.bytesOf(label));

    expect(bytes).toHaveLength(size);
    expect(LABELLED_VALUES.textOf(bytes)).toBe(label);
    expect(isLabel(LABELLED_VALUES.textOf(bytes.subarray(0, -1)))).toBe(false);
    for (const position of [0, 2, size / 2, size - 1]) {
      const damaged = Buffer.from(bytes);
      damaged.writeUInt8(damaged.readUInt8(position) ^ 1, position);
      expect(isLabel(LABELLED_VALUES.textOf(damaged))).toBe(false);
    }
  });
});

it("a chaos run lacks the required features that it has not exercised", () => {
  const tally = new Tally();
  tally.required("backups").add();
  tally.required("repairs").add(0);
  tally.optional("failures");

  expect(tally.missing).toEqual(["repairs"]);
});
