import { expect, it } from "vitest";
import { ParsingPermits } from "../../../../src/api/gateway/parsing-permits.ts";
import { createParty, type Party } from "../../../../src/fairness/party.ts";
import { RequestMemory } from "../../../../src/grpc/request-memory.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeFairness } from "../../../support/service-fakes.ts";

it("converts large requests round-robin by user, within each user's share of memory", async () => {
  const clock = new ManualClock();
  const fairness = fakeFairness(clock);
  const permits = new ParsingPermits(fairness);
  const memory = new RequestMemory({ bytesMax: 100_000 }, { name: "memory", fairness });
  const [busy, quiet] = [createParty("user", "busy"), createParty("user", "quiet")];
  const parsed: string[] = [];
  const send = (party: Party | null, name = party?.name ?? "", characters = 10_000) =>
    permits.run({ characters, party: () => party, memory }, () => parsed.push(name));

  const sent = [busy, busy, busy, busy].map((party) => send(party));
  await expect(send(busy)).rejects.toThrow("make fewer calls at once");
  sent.push(send(quiet), send(busy, "small", 100), send(null, "alone"));
  await yieldToIo();
  expect(parsed.splice(0)).toEqual(["busy", "small", "alone"]);

  for (const next of ["quiet", "busy", "busy", "busy"]) {
    clock.advance(1);
    await yieldToIo();
    expect(parsed.splice(0)).toEqual([next]);
  }
  await Promise.all(sent);
});
