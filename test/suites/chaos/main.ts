// npm run chaos -- --help: real processes under faults; a checker reads the history.
import { parseArgs } from "node:util";
import { type ChaosOptions, type ChaosResult, runChaos } from "./chaos.ts";
import { findShortfall } from "./targets.ts";
import { FEATURES } from "./together/features.ts";
import { runTogether, VOLUME_MIB } from "./together/together.ts";
import { ChaosViolation } from "./violation.ts";
import type { WitnessResult } from "./witnesses.ts";

const USAGE_EXIT_CODE = 64;
const MEMBERS_MIN = 3;
/** The defaults of each profile. */
const PROFILES = {
  faults: { members: "5", clients: "32", "tick-ms": "50" },
  together: { members: "3", clients: "2", "tick-ms": "100" },
};

const HELP = `npm run chaos -- [options]: real raft-node processes under faults

  --profile=NAME    faults or together; both are described below (faults)
  --minutes=N       how long faults are done (1)
  --seconds=N       the same, in seconds
  --members=N       members of the cluster, from 3 (5; together: 3)
  --clients=N       clients that write and read all the time, at any member (32; together: 2 for each user)
  --tick-ms=MS      length of a Raft tick; an election takes 10 to 20 of them (50; together: 100)
  --seed=N          draws the faults and the requests; processes keep their own time, so no two runs are the same (the clock)
  --rows            a row-based state machine, whose clients use connect() with sessions
  --no-disk-full    without the full disk, which needs Linux and root; it is left out by itself where it is not possible
                    together: use the nodes' own disk limit instead of tmpfs
  --without=NAME    together: leave out a feature, to narrow down a failure; repeatable
  --json            the result as one line of JSON on stdout; what happens goes to stderr in any case
  --help            print this and exit

RAFT_NODE_PROGRAM=FILE runs another build of raft-node than dist/.

The profile faults: SIGKILL of the leader, of one, of all; SIGSTOP; links cut, made black holes or slowed, each direction by itself; a member whose links work in only one direction; the leader split off with one follower; a hung, slow or full disk; a volume lost and its member
replaced, one set back by a copy of it; the log cut; leadership handed over. Each kind once, in a random order, then by weight. At the end everything heals, and the history of all requests must be linearizable,
every write that was acknowledged be there, and the state of all members have the same hash.

Without --rows, clients meanwhile watch ranges at all members and go on where they were after every break, others hold leases with keys, and the history is compacted every 200 ms. No watch may miss, double,
split or reorder what has happened, or be told progress too early; no lease may end before its time, or never.
Other clients call Lock and Campaign. No lock may have two holders whose leases are both alive, or be granted without a lease.

The profile together runs these features at once, on volumes of ${VOLUME_MIB} MiB and with compactions: ${Object.keys(FEATURES).join(", ")}.
The history must be linearizable, no acknowledged write may be lost, no member may exit by itself, writes must resume, and each restore must give a state that the cluster really had.
The run goes on beyond its time until every feature was exercised, and fails if one never is.

exit codes: 0 passed, 1 a violation, or, from ten minutes on, fewer kills or writes than such a run must have (the volumes and logs are kept after a violation), 64 wrong option`;

interface Settings extends ChaosOptions {
  readonly profile: keyof typeof PROFILES;
  readonly without: readonly string[];
  readonly json: boolean;
}

/** Null: the help was asked for. A text: what is wrong with the options. */
function readSettings(): Settings | string | null {
  const { values: given } = parseArgs({
    options: {
      profile: { type: "string", default: "faults" },
      without: { type: "string", multiple: true, default: [] },
      minutes: { type: "string", default: "1" },
      seconds: { type: "string" },
      members: { type: "string" },
      clients: { type: "string" },
      seed: { type: "string", default: String(Date.now() % 1_000_000) },
      "tick-ms": { type: "string" },
      rows: { type: "boolean", default: false },
      "no-disk-full": { type: "boolean", default: false },
      json: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  const { profile, without, help, rows } = given;
  if (help) {
    return null;
  }
  if (profile !== "faults" && profile !== "together") {
    return `--profile is ${JSON.stringify(profile)}: it must be faults or together`;
  }
  if (profile === "faults" ? without.length > 0 : rows) {
    return `${profile === "faults" ? "--without" : "--rows"} is not for the profile ${profile}`;
  }
  const unknown = without.find((name) => !Object.hasOwn(FEATURES, name));
  if (unknown !== undefined) {
    return `--without is ${JSON.stringify(unknown)}: it must be one of ${Object.keys(FEATURES).join(", ")}`;
  }
  const values = { ...PROFILES[profile], ...given };
  for (const name of ["minutes", "seconds", "members", "clients", "seed", "tick-ms"] as const) {
    const value = values[name] ?? "1";
    const least = name === "members" ? MEMBERS_MIN : 1;
    if (!Number.isSafeInteger(Number(value)) || Number(value) < least) {
      return `--${name} is ${JSON.stringify(value)}: it must be an integer from ${least}`;
    }
  }
  return {
    profile,
    without,
    seconds: values.seconds === undefined ? Number(values.minutes) * 60 : Number(values.seconds),
    members: Number(values.members),
    clients: Number(values.clients),
    seed: Number(values.seed),
    tickMs: Number(values["tick-ms"]),
    diskFull: !values["no-disk-full"],
    rows: values.rows,
    json: values.json,
  };
}

function describeWitnesses({
  watches,
  leases,
  locks,
  compactions,
}: WitnessResult): readonly string[] {
  return [
    `${watches.events} events and ${watches.progressNotifications} progress notifications told as etcd promises, on ${watches.streams} streams; watches resumed at a compacted revision ${watches.resumedAtCompaction}, compactions ${compactions}`,
    `leases granted ${leases.granted}, renewed ${leases.renewals} times, revoked ${leases.revoked}, gone ${leases.gone}: none early, none left, their keys with them`,
    `Lock and Campaign were called ${locks.attempts} times and granted ${locks.granted} times, never to two clients or without a lease; ${locks.revokedFirst} calls lost their lease first`,
    ...[...watches.endings].map(([reason, count]) => `  watches ended ${count} times: ${reason}`),
  ];
}

function printResult(settings: Settings, result: ChaosResult): void {
  const { counts, faults, membership, workload, witnesses, state } = result;
  if (settings.json) {
    console.log(
      JSON.stringify({
        ...settings,
        ...result,
        faults: Object.fromEntries(faults),
        workload: { ...workload, refused: Object.fromEntries(workload.refused) },
        witnesses: witnesses && {
          ...witnesses,
          watches: {
            ...witnesses.watches,
            endings: Object.fromEntries(witnesses.watches.endings),
          },
        },
      }),
    );
    return;
  }
  for (const [name, count] of [...faults].sort(([, left], [, right]) => right - left)) {
    console.log(`${name.padEnd(12)} ${String(count).padStart(5)}`);
  }
  console.log(
    [
      `kills ${counts.kills}, of them of the leader ${counts.leaderKills}`,
      `learners added ${membership.added}, members replaced ${membership.replaced}, removed ${membership.removed}`,
      `writes acknowledged ${workload.acknowledgedWrites}, of unknown outcome ${workload.unknownWrites}; reads ${workload.acknowledgedReads}`,
      `longest gap between two acknowledged writes ${(workload.longestPauseMs / 1000).toFixed(1)} s`,
      `${result.checkedRequests} requests linearizable, checked in ${(result.checkMs / 1000).toFixed(1)} s`,
      ...(witnesses === null ? [] : describeWitnesses(witnesses)),
      `all members hold the same at index ${state.index}: ${state.hash.slice(0, 16)}`,
      ...result.notPossibleHere.map((reason) => `SKIPPED ${reason}`),
      ...[...workload.refused].map(([reason, count]) => `  answered ${count} times: ${reason}`),
    ].join("\n"),
  );
}

function report(line: string): void {
  console.error(line);
}

/** Returns what the run should have shown and did not, or null. */
async function runFaultsProfile(settings: Settings): Promise<string | null> {
  const result = await runChaos(settings, { report });
  printResult(settings, result);
  return findShortfall(settings.seconds, {
    ...result.counts,
    acknowledgedWrites: result.workload.acknowledgedWrites,
  });
}

async function runTogetherProfile(settings: Settings): Promise<null> {
  // An interrupted run must still unmount its volumes.
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const) {
    process.on(name, () => interruption.abort(new ChaosViolation(`${name} ended the run`)));
  }
  const counts = await runTogether(
    { ...settings, mounts: settings.diskFull },
    { report, signal: interruption.signal },
  );
  console.log(
    settings.json
      ? JSON.stringify({ ...settings, counts })
      : Object.entries(counts)
          .map(([name, count]) => `${String(count).padStart(7)}  ${name}`)
          .join("\n"),
  );
  return null;
}

async function main(settings: Settings): Promise<number> {
  const { seed, profile } = settings;
  console.error(`chaos: seed ${seed}`);
  try {
    const run = profile === "faults" ? runFaultsProfile : runTogetherProfile;
    const shortfall = await run(settings);
    console.error(shortfall === null ? "chaos: passed" : `chaos: FAILED: ${shortfall}`);
    return shortfall === null ? 0 : 1;
  } catch (error) {
    console.error(
      `chaos: FAILED with seed ${seed}:`,
      error instanceof ChaosViolation ? error.message : error,
    );
    return 1;
  }
}

let settings: Settings | string | null;
try {
  settings = readSettings();
} catch (error) {
  // parseArgs says which option it does not know.
  settings = error instanceof Error ? error.message : String(error);
}
if (settings === null) {
  console.log(HELP);
} else if (typeof settings === "string") {
  console.error(`chaos: ${settings}; see npm run chaos -- --help`);
  process.exitCode = USAGE_EXIT_CODE;
} else {
  process.exitCode = await main(settings);
}
