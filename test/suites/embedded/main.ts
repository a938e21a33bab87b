// npm run embedded -- --help: the life of an application with embedded members, in real processes.
import { rm } from "node:fs/promises";
import { parseArgs } from "node:util";
import { freeAddress } from "../../support/free-port.ts";
import { Random } from "../../support/random.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { backUp, EVENTS, shuffled } from "./events.ts";
import { Fleet } from "./fleet.ts";

const USAGE_EXIT_CODE = 64;
const HELP = `npm run embedded -- [options]: embedded members in real processes, under writes

  --rounds=N   how often each event happens (1)
  --seed=N     draws the order of the events and their targets (the clock)

The events are: ${Object.keys(EVENTS).join(", ")}.
After each, the programs must be the voters of one cluster. They must end with the same rows, and
only a restore may lose an acknowledged write. The folders are kept after a failure.`;

async function run(seed: number, rounds: number): Promise<void> {
  const folder = await createTempFolder("embedded-");
  console.log(`embedded: seed ${seed}, in ${folder}`);
  const fleet = new Fleet(folder, [await freeAddress(), await freeAddress(), await freeAddress()]);
  const scene = { fleet, random: new Random(seed), backups: [] };
  const events = Array.from({ length: rounds }, () => Object.entries(EVENTS)).flat();
  try {
    await fleet.start(...fleet.addresses);
    await fleet.settle();
    await backUp(scene);
    for (const [name, happen] of shuffled(events, scene.random)) {
      const { addresses, release, acknowledged } = fleet;
      const facts = `${addresses.length} members, version ${release.fees.length}, ${acknowledged.size} writes`;
      console.log(`${name.padEnd(20)} ${facts}`);
      await happen(scene);
      await fleet.settle();
    }
    console.log(`embedded: passed, all members have the same ${await fleet.checkRows()} rows`);
  } finally {
    await fleet.killAll();
  }
  await rm(folder, { recursive: true });
}

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "1" },
    seed: { type: "string", default: String(1 + (Date.now() % 1_000_000)) },
    help: { type: "boolean", default: false },
  },
});
const wrong = (["rounds", "seed"] as const).find((name) => !/^[1-9]\d{0,8}$/.test(values[name]));
if (values.help) {
  console.log(HELP);
} else if (wrong === undefined) {
  await run(Number(values.seed), Number(values.rounds));
} else {
  console.error(`--${wrong} is ${JSON.stringify(values[wrong])}: it must be an integer from 1`);
  process.exitCode = USAGE_EXIT_CODE;
}
