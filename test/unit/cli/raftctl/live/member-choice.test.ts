import { once } from "node:events";
import { expect, it } from "vitest";
import { MemberChoice } from "../../../../../src/cli/raftctl/live/member-choice.ts";
import { CliError } from "../../../../../src/cli/raftctl/shell/cli-error.ts";
import { member, silent } from "../member-views.ts";

const LEADER = member({ pod: "demo-2", role: "Leader" });
const FOLLOWER = member({ pod: "demo-1" });

function choiceOf(...members: Parameters<MemberChoice["update"]>[0]): MemberChoice {
  const choice = new MemberChoice({ signal: new AbortController().signal });
  choice.update(members);
  return choice;
}

it("tries the leader first, and never a silent member while others answer", async () => {
  const asking = choiceOf(silent(), FOLLOWER, LEADER).ask(({ pod }) =>
    Promise.reject(new CliError(`${pod} is busy`, 69)),
  );

  await expect(asking).rejects.toThrow(/^demo-2 is busy; demo-1 is busy$/);
});

it("does not repeat a read that was refused", async () => {
  const asking = choiceOf(FOLLOWER, LEADER).ask(({ pod }) => Promise.reject(new CliError(pod, 1)));

  await expect(asking).rejects.toThrow(/^demo-2$/);
});

it("moves a waiting read on as soon as its member is found to be silent", async () => {
  const choice = choiceOf(FOLLOWER, LEADER);
  const asking = choice.ask(async ({ pod, signal }) => {
    if (pod === LEADER.pod) {
      await once(signal, "abort");
      throw new Error("cancelled");
    }
    return pod;
  });

  choice.update([FOLLOWER, silent({ pod: LEADER.pod })]);

  expect(await asking).toBe(FOLLOWER.pod);
});
