import { expect, it } from "vitest";
import { announceShrinking } from "../../../../../src/cli/raftctl/local/local-shrinking.ts";

/** Returns what is printed for two voters and a learner. */
function notesFor(replicas: number): readonly string[] {
  const notes: string[] = [];
  const roles = ["Voter", "Voter", "Learner"] as const;
  announceShrinking(
    { terminal: { note: (line) => void notes.push(line) } },
    {
      folder: "/it",
      name: "it",
      members: roles.map((role, ordinal) => ({ role, ordinal })),
      after: { replicas, storage: { retentionPolicy: { whenScaled: "Retain" } } },
    },
  );
  return notes;
}

it("names only the volumes of voters as kept when a scale-up is cancelled", () => {
  expect(notesFor(2)).toEqual([]);
  expect(notesFor(1)).toEqual([
    "it shrinks from 2 members to 1; volumes that are kept: /it/volumes/1",
  ]);
});
