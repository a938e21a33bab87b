import { rm } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LocalStore } from "../../../../src/operator/local-host/local-store.ts";
import { watchState } from "../../../../src/operator/local-host/state-watch.ts";
import { WakeableSleep } from "../../../../src/utils/wakeable-sleep.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const SIGNAL = new AbortController().signal;
const DAY_MS = 86_400_000;

async function makeFolder(): Promise<string> {
  const folder = await createTempFolder("state-watch-");
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

describe("the watch of the state file", () => {
  it("ends a sleep after each write, although a write replaces the file", async () => {
    const folder = await makeFolder();
    const store = new LocalStore({ folder });
    const failed = vi.fn<() => void>();
    let pause = new WakeableSleep();
    using _watch = watchState(folder, { changed: () => pause.wake(), failed });

    for (const stateMachine of ["first", "second", "third"]) {
      pause = new WakeableSleep();
      await Promise.all([
        pause.sleep(DAY_MS, SIGNAL),
        store.change((state) => ({ ...state, stateMachine }), SIGNAL),
      ]);
    }

    expect(failed).not.toHaveBeenCalled();
  });

  it("reports that it cannot watch, instead of throwing", async () => {
    const failed = vi.fn<(error: unknown) => void>();

    using _watch = watchState(join(await makeFolder(), "missing"), { changed: () => {}, failed });

    expect(failed.mock.calls).toMatchObject([[{ code: "ENOENT" }]]);
  });
});
