import { describe, expect, it } from "vitest";
import { OPERATION_NAMES } from "../../bench/cluster/calls.ts";
import { readOptions } from "../../bench/cluster/options.ts";

describe("the options of the bench", () => {
  it("measures everything by default", () => {
    expect(readOptions([])).toMatchObject({
      operations: OPERATION_NAMES,
      generators: ["go", "node"],
      clientCounts: null,
      kills: 5,
      scales: [
        { name: "watches", count: 10_000 },
        { name: "leases", count: 100_000 },
        { name: "keys", count: 1_000_000 },
        { name: "objects", count: 200_000 },
        { name: "join", count: 3000 },
      ],
      tenants: { counts: [20, 40, 80], model: "recorded", seconds: 20 },
      everyday: { rate: 85, warmSeconds: 90, seconds: 90, idleSeconds: 30 },
      preheatWrites: 0,
      target: "leader",
      hasEtcd: true,
    });
  });

  it("measures only what is named", () => {
    expect(readOptions(["--only", "get,keys", "--keys=5"])).toMatchObject({
      operations: ["get"],
      kills: 0,
      scales: [{ name: "keys", count: 5 }],
    });
  });

  it("takes a count as the wish to see that alone", () => {
    expect(readOptions(["--single", "--watches=300"])).toMatchObject({
      operations: [],
      kills: 0,
      scales: [{ name: "watches", count: 300 }],
    });
  });

  it("lets what is given win over the short mode", () => {
    expect(readOptions(["--short", "--seconds=2"])).toMatchObject({
      rounds: 1,
      seconds: 2,
      clientCounts: [1, 64],
    });
  });

  it("kills no leader that has nobody to follow it", () => {
    expect(readOptions(["--single", "--only=failover"])).toMatchObject({ kills: 0 });
  });

  it("measures the everyday load alone, for the given times", () => {
    expect(
      readOptions(["--everyday", "--warm-seconds=0", "--seconds=2", "--idle-seconds=3"]),
    ).toMatchObject({
      operations: [],
      scales: [],
      tenants: null,
      everyday: { warmSeconds: 0, seconds: 2, idleSeconds: 3 },
    });
  });

  it.each(["--everyday", "--rollouts=100", "--tenants=80"])(
    "preheats the members of %s",
    (part) => {
      expect(readOptions([part, "--preheat=500"])).toMatchObject({ preheatWrites: 500 });
    },
  );

  it.each([
    [["--only=put", "--preheat=5"], /--preheat works only with --everyday, .* measures put/],
    [["--only=put", "--rate=5"], /belong to --everyday/],
    [["--everyday", "--idle-seconds=0"], /--idle-seconds must be an integer from 1/],
    [["--only=put,range"], /--only must be of put, get, .*tenants, found "range"/],
    [["--tenants=20,x"], /--tenants must be an integer from 1 to \d+, found "x"/],
    [["--only=put", "--model=silent"], /--model selects the load of tenants/],
    [["--by=java"], /--by must be of go, node, found "java"/],
    [["--target=followers"], /--target must be of leader, all, found "followers"/],
    [["--rounds=0"], /--rounds must be an integer from 1 to \d+, found "0"/],
    [["--clients=1,,2"], /--clients must be an integer from 1 to \d+, found ""/],
    [["--keys=1e3"], /--keys must be an integer/],
    [["--round=1"], /--round/],
  ])("refuses %j with a sentence", (args, sentence) => {
    expect(readOptions(args)).toMatch(sentence);
  });
});
