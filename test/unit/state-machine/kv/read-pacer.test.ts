import { describe, expect, it } from "vitest";
import { ReadPacer } from "../../../../src/state-machine/kv/reading/read-pacer.ts";
import { createDeferred, type Deferred } from "../../../../src/utils/deferred.ts";

/** A read that notes each of its steps. */
function* read(name: string, steps: number, done: string[]): Generator<void, string, void> {
  for (let step = 1; step < steps; step += 1) {
    done.push(name);
    yield;
  }
  done.push(name);
  return name;
}

function setup() {
  const pauses: Deferred<void>[] = [];
  const pacer = new ReadPacer({
    yieldToIo: () => {
      const pause = createDeferred<void>();
      pauses.push(pause);
      return pause.promise;
    },
  });
  const nextIteration = async (): Promise<void> => {
    pauses.shift()?.resolve();
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
  };
  return { pacer, pauses, nextIteration, done: [] as string[] };
}

const nothing = (): void => undefined;

describe("the slices of long reads", () => {
  it("let a short one end without a pause", async () => {
    const { pacer, done } = setup();

    expect(await pacer.finish(read("short", 4, done), nothing)).toBe("short");
  });

  it("pause a long one after each further step, all at the same time", async () => {
    const { pacer, pauses, nextIteration, done } = setup();
    const reads = ["a", "b"].map((name) => pacer.finish(read(name, 6, done), nothing));
    await nextIteration();
    expect(done.join("")).toBe("aaaabbbbab");
    expect(pauses).toHaveLength(1);

    await nextIteration();

    expect(await Promise.all(reads)).toEqual(["a", "b"]);
  });

  it("give very many reads one step each, whose first ones would take too long", async () => {
    const { pacer, done } = setup();
    for (let number = 0; number < 100; number += 1) {
      void pacer.finish(read("x", 50, done), nothing);
    }

    expect(done).toHaveLength(100 + 32);
  });

  it("end one that is not wanted any more after its pause", async () => {
    const { pacer, nextIteration, done } = setup();
    const ended = pacer.finish(read("a", 50, done), () => {
      throw new Error("the client has left");
    });
    const refused = expect(ended).rejects.toThrow("the client has left");
    await nextIteration();

    await refused;
    expect(done).toHaveLength(4);
  });
});
