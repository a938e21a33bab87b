import { describe, expect, it } from "vitest";
import { ReaderWait } from "../../../../src/process/holds/reader-wait.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

/** A store that gets one revision a second, and keeps the last 100 unless a reader needs more. */
class Store {
  revisions = [50];
  maxLagSeconds = 1000;
  volume = { freeBytes: 900, marginBytes: 100 };
  otherVolumes: Store["volume"][] = [];
  compacted = 1;
  readonly logged: string[] = [];
  readonly wait = new ReaderWait({
    holds: {
      inForce: () => [{ name: "r", host: "", revisions: this.revisions, version: 1, ageMs: 0 }],
      isCurrent: true,
      exchange: async () => undefined,
    },
    policy: () => ({ maxLagSeconds: this.maxLagSeconds, removedArchiverHost: "" }),
    machine: new KvDriver().machine,
    volume: () => this.volume,
    otherVolumes: () => this.otherVolumes,
    logger: {
      info: (message) => void this.logged.push(message),
      warn: (_message, fields) => void this.logged.push(String(fields?.["reason"])),
    },
  });
  #second = 0;

  /** Returns the compacted revision at that second. */
  at(second: number): number {
    while (this.#second < second) {
      const revision = (this.#second += 1);
      const { compacted } = this;
      const look = { atMs: revision * 1000, revision, swept: compacted, due: revision - 100 };
      this.compacted = Math.max(compacted, this.wait.limit(look));
    }
    return this.compacted;
  }
}

describe("the wait of automatic compaction for a reader", () => {
  it("lasts until the reader has caught up, and is logged once", () => {
    const store = new Store();
    expect([store.at(140), store.at(500), store.wait.heldRevisions]).toEqual([40, 50, 350]);
    store.revisions = [500];
    expect([store.at(501), store.wait.heldRevisions]).toEqual([401, 0]);
    expect(store.logged).toEqual([
      "compaction waits for a reader",
      "compaction no longer waits for a reader",
    ]);
  });

  it("ends when the reader is too far behind, although it renews its hold", () => {
    const store = new Store();
    expect([store.at(1045), store.at(1070)]).toEqual([50, 970]);
    expect(store.logged.at(-1)).toBe("it is more than 1000 seconds behind");
  });

  it("goes on for the reader's next revision when the first is lost", () => {
    const store = new Store();
    store.revisions = [50, 600];
    expect([store.at(1045), store.at(1070)]).toEqual([50, 600]);
  });

  it("ends when it has used half of the volume's room", () => {
    const store = new Store();
    store.at(200);
    store.volume.freeBytes = 500;
    expect(store.at(201)).toBe(50);
    store.volume.freeBytes = 499;
    expect(store.at(202)).toBe(102);
    expect(store.logged.at(-1)).toBe("a volume is getting full");
  });

  it("does not begin while any member's volume is nearly full", () => {
    const [own, other] = [new Store(), new Store()];
    own.volume.freeBytes = 199;
    other.otherVolumes = [own.volume];
    expect([own.at(200), other.at(200)]).toEqual([100, 100]);
  });
});
