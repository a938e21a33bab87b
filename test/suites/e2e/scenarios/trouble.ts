import { waitReady } from "../clients.ts";
import { loginOf } from "../logins.ts";
import { zonalCluster } from "../placement.ts";
import { check, type Scenario } from "../scenario.ts";
import { secondsSince } from "../suite.ts";
import { startAdmission } from "../trouble/admission.ts";
import { CANARY_SECONDS, CONTROL_MACHINE } from "../trouble/events.ts";
import {
  chosenRuns,
  describeRound,
  planRounds,
  type Round,
  type Setting,
  settingOf,
} from "../trouble/plan.ts";
import { TroubledCluster } from "../trouble/troubled-cluster.ts";
import { machineAt, membersOf, readWorld, type World } from "../trouble/world.ts";

/** With these chart values, the operator is away only when an event stops it. */
const STEADY_OPERATOR = {
  replicaCount: "1",
  "nodeSelector.kubernetes\\.io/hostname": CONTROL_MACHINE,
  "tolerations[0].operator": "Exists",
};

interface Run extends Setting {
  readonly suffix: string;
  readonly acceptsExcuses: boolean;
  readonly rounds: (world: World) => readonly Round[];
}

function troubleScenario(name: string, run: Run): Scenario {
  return {
    name,
    unable: ({ testCluster }) => (testCluster === null ? "this is not the test cluster" : null),
    run: async (context) => {
      const { kubernetes, operator, testCluster, step } = context;
      check(testCluster !== null, "there is no test cluster to make trouble in");
      const cluster = { namespace: await context.createNamespace(run.suffix), name: run.suffix };
      const stage = { ...context, testCluster, cluster };
      await operator.helm(STEADY_OPERATOR);
      try {
        await using _admission = run.hasWebhook ? await startAdmission(stage) : null;
        const spec = { replicas: run.replicas, rollout: { canarySeconds: CANARY_SECONDS } };
        await kubernetes.apply(zonalCluster(context, cluster, spec));
        await waitReady(context, cluster, 360_000);
        const login = await loginOf(context, cluster);
        const world = await readWorld(kubernetes, cluster);
        await using troubled = new TroubledCluster(stage, world, login);
        const policy = run.hasWebhook ? " behind a mutating webhook" : "";
        await step(`${run.replicas} members${policy}`, () => troubled.untilHealthy());
        for (const [at, round] of run.rounds(troubled.world).entries()) {
          console.log(`   round ${String(at + 1).padStart(2)}  ${describeRound(round)}`);
          const started = performance.now();
          const excuses = await troubled.play(round);
          const outcome = excuses === null ? "served" : `had no majority (${excuses})`;
          check(excuses === null || run.acceptsExcuses, `the cluster ${outcome}`);
          console.log(`   ${secondsSince(started).padStart(8)}  ${outcome}, and recovered`);
        }
        console.log(`             ${troubled.acknowledged} writes acknowledged, none lost`);
      } finally {
        await operator.helm();
      }
    },
  };
}

const { seeds, rounds } = chosenRuns(process.env);

export const RANDOM_TROUBLE: readonly Scenario[] = seeds.map((seed) =>
  troubleScenario(`random trouble with RAFT_TROUBLE_SEEDS=${seed}`, {
    ...settingOf(seed),
    suffix: `seed${seed}`,
    acceptsExcuses: true,
    rounds: () => planRounds(seed, rounds),
  }),
);

export const RESTART_BESIDE_PENDING = troubleScenario(
  "a member restarts while another is Pending",
  {
    replicas: 3,
    hasWebhook: false,
    suffix: "pending",
    acceptsExcuses: false,
    // Without the operator, the restarted member has only DNS, which knows no Pending pod.
    rounds: () => [
      [
        { kind: "drain", ordinal: 0 },
        { kind: "stopOperator", pauseMs: 6000 },
        { kind: "deletePods", ordinals: [1] },
      ],
    ],
  },
);

export const RESTART_WITHOUT_A_ZONE = troubleScenario(
  "zones: the other members of five restart while the fullest one is lost",
  {
    replicas: 5,
    hasWebhook: false,
    suffix: "stranded",
    acceptsExcuses: false,
    rounds: (world) => {
      const all = membersOf(world).map(({ ordinal }) => ordinal);
      // The fourth and the fifth member each share their zone with an earlier one.
      const ordinal = machineAt(world, 3) === CONTROL_MACHINE ? 4 : 3;
      const ordinals = all.filter((one) => machineAt(world, one) !== machineAt(world, ordinal));
      return [
        [
          { kind: "cut", ordinal, isOutOfService: true },
          { kind: "deletePods", ordinals },
        ],
      ];
    },
  },
);
