import { pause } from "../../faults.ts";
import type { Feature } from "../feature.ts";
import { untilWhole } from "../operator.ts";
import { OwnerClient } from "../owner-client.ts";
import { at, readSnapshot, readState, trickle, unlessInterrupted } from "../readers.ts";
import type { Stage } from "../stage.ts";

const BALLAST_BYTES = 250_000;
/** Neighbours in a value file belong to different groups, so no deletion empties a whole file. */
const GROUPS = 4;

/**
 * Fills the volumes until writes are refused, and restarts a member in that state. Then it deletes
 * keys, as the manual advises, while slow clients hold old views at all members. Writes must resume
 * without the help of those clients.
 */
export function fullVolumes(stage: Stage): Feature {
  const { cluster } = stage;
  const random = stage.random("full volumes");
  const started = stage.tally.required("members started while writes were refused for space");
  const resumed = stage.tally.required("writes resumed after full volumes");

  const fill = async (client: OwnerClient, signal: AbortSignal): Promise<void> => {
    await untilWhole(stage);
    let count = 0;
    await stage.until("a write is refused for lack of space", async () => {
      let outcomes: readonly string[] = [];
      while (outcomes.every((outcome) => outcome === "acknowledged") && !signal.aborted) {
        const keys = Array.from({ length: GROUPS }, (_, group) => `ballast/${group}/${count}`);
        outcomes = await Promise.all(keys.map(async (key) => client.put(key, BALLAST_BYTES)));
        count += GROUPS;
      }
      return signal.aborted || outcomes.includes("noSpace");
    });
    stage.noteProgress();
    if (!signal.aborted) {
      const place = random.pick(cluster.places);
      await cluster.kill(place);
      await cluster.startNode(place);
      await untilWhole(stage);
      stage.noteProgress();
      started.add();
      stage.say(`the volumes are full after ${count} puts, and place ${place} has started again`);
    }
  };

  const hold = async (place: number, signal: AbortSignal): Promise<void> => {
    const throttle = async (bytes: number): Promise<void> => await trickle(bytes, signal);
    const read = random.pick([readState, readSnapshot]);
    const reading: Promise<unknown> = read({ ...at(stage, place), signal, throttle });
    await unlessInterrupted(stage, "a reader of a full volume", reading);
  };

  /** Each key of the ballast takes a sweep. Until the last one, the history is not compacted. */
  const remove = async (client: OwnerClient, key: string, rangeEnd: string): Promise<void> => {
    await client.mustDelete(key, rangeEnd);
    stage.noteProgress();
    await stage.untilRecorded(await client.revision());
    stage.noteProgress();
  };

  const free = async (client: OwnerClient): Promise<void> => {
    const done = new AbortController();
    const holding = Promise.all(cluster.places.map(async (place) => hold(place, done.signal)));
    const deleting = (async () => {
      // At first half of each file stays in use, so the collector must copy values to free space.
      await remove(client, "ballast/0", `ballast/${GROUPS / 2}`);
      await client.mustPut("ballast/probe", BALLAST_BYTES);
      await remove(client, "ballast/", "ballast0");
    })().finally(() => done.abort());
    await Promise.all([holding, deleting]);
  };

  return {
    isDisruptive: true,
    run: async (signal) => {
      using client = new OwnerClient(stage, random);
      await pause(random.between(5000, 20_000), signal);
      while (!signal.aborted) {
        await stage.serially(signal, async () => await fill(client, signal));
        const wasFull = started.count > resumed.count;
        await free(client);
        if (wasFull) {
          resumed.add();
          stage.say("writes have resumed");
        }
        await pause(random.between(60_000, 120_000), signal);
      }
    },
  };
}
