import type { StateStage } from "../state-machine/types.ts";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";

const GROUP_ROWS = 1000;

/**
 * Wraps a `StateStage`, which collects the rows of a state being restored, so that each row that is
 * put is replaced by the writes that `convert` returns.
 */
export function rowsStage(
  stage: StateStage,
  convert: (row: KeyValue) => readonly KeyValueWrite[],
): StateStage {
  return {
    write: (writes) =>
      stage.write(writes.flatMap((write) => (write.op === "put" ? convert(write) : [write]))),
  };
}

/** Wraps a `StateStage` so that it does not get the rows for which `isLeftOut` returns true. */
export function withoutRows(stage: StateStage, isLeftOut: (row: KeyValue) => boolean): StateStage {
  return {
    write: (writes) =>
      stage.write(writes.filter((write) => write.op !== "put" || !isLeftOut(write))),
  };
}

export async function writeInGroups(
  stage: StateStage,
  writes: Iterable<KeyValueWrite>,
): Promise<void> {
  let group: KeyValueWrite[] = [];
  for (const write of writes) {
    group.push(write);
    if (group.length >= GROUP_ROWS) {
      await stage.write(group);
      group = [];
    }
  }
  await stage.write(group);
}
