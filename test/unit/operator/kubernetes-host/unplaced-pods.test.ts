import { expect, it } from "vitest";
import { UNCOUNTED_LABEL } from "../../../../src/operator/crd/names.ts";
import type { PodCounting, UnplacedPod } from "../../../../src/operator/facts/host.ts";
import { rangeOf } from "../../../../src/operator/members/ordinals.ts";
import { miscountedPods } from "../../../../src/operator/members/spread.ts";
import { judge } from "../../../../src/operator/verdicts/judge.ts";
import { observe, startCluster } from "../reconcile/scaling-world.ts";
import { LABELS, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";

const SKEW = "1 node(s) didn't match pod topology spread constraints";
const STRICT = {
  topologyKey: "zone",
  maxSkew: 1,
  minDomains: 3,
  whenUnsatisfiable: "DoNotSchedule",
  labelSelector: {
    matchLabels: LABELS,
    matchExpressions: [{ key: UNCOUNTED_LABEL, operator: "DoesNotExist" }],
  },
};

interface Case {
  readonly message?: string;
  readonly constraint?: object;
  readonly isBound?: boolean;
}

/** The pod demo-0 waits for the zone a, which has two pods. The third zone is gone. */
function populate({ server }: World, { message = SKEW, constraint, isBound = true }: Case): void {
  for (const name of ["a", "b"]) {
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    server.create("nodes", { metadata: { name, labels: { zone: name } }, status });
  }
  const matchExpressions = [{ key: "zone", operator: "In", values: ["a"] }];
  server.create("persistentvolumes", {
    metadata: { name: "in-a" },
    spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } },
  });
  server.create("persistentvolumeclaims", {
    metadata: { name: "data-demo-0", labels: LABELS },
    spec: isBound ? { volumeName: "in-a" } : {},
  });
  server.create("pods", {
    metadata: { name: "demo-0", labels: LABELS },
    spec: {
      volumes: [{ persistentVolumeClaim: { claimName: "data-demo-0" } }],
      topologySpreadConstraints: [{ ...STRICT, ...constraint }],
    },
    status: {
      conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
    },
  });
  for (const [at, nodeName] of ["a", "a", "b"].entries()) {
    const metadata = { name: `demo-${at + 1}`, labels: LABELS };
    server.create("pods", { metadata, spec: { nodeName } });
  }
}

it("sees a waiting pod's neighbours, including uncounted ones, and when it was marked", async () => {
  await using world = await startWorld();
  populate(world, {});
  const { cluster } = await world.observe();

  for (const ordinal of [1, 0]) {
    await world.host.setCounted(cluster, { ordinal, isCounted: false }, SIGNAL);
  }

  const [found] = (await world.observe()).unplacedPods ?? [];
  expect(found?.limits).toEqual([{ maxSkew: 1, domains: [[1, 2], [3], []], reachable: [[1, 2]] }]);
  expect(found?.uncountedAtMs).toBeTypeOf("number");
});

it.each<[string, Case, boolean[]]>([
  ["would cause a skew", {}, [true]],
  ["lacks CPU", { message: "1 Insufficient cpu" }, [false]],
  ["meets a node without a zone", { message: `${SKEW} (missing required label)` }, [false]],
  ["has no volume yet", { isBound: false }, []],
  ["only prefers a spread", { constraint: { whenUnsatisfiable: "ScheduleAnyway" } }, []],
  ["is from before 0.6.0", { constraint: { labelSelector: { matchLabels: LABELS } } }, []],
])("knows whether labels help a pod that %s", async (_when, given, expected) => {
  await using world = await startWorld();
  populate(world, given);

  const { unplacedPods } = await world.observe();

  expect(unplacedPods?.map(({ isRefusedForSpread }) => isRefusedForSpread)).toEqual(expected);
});

type Labelling = (domains: readonly (readonly number[])[]) => readonly PodCounting[];

/** Returns what the operator writes while demo-0 waits for the first of the given domains. */
async function labellingOf(size: number, uncounted: readonly number[] = []): Promise<Labelling> {
  const running = await startCluster(size);
  const seen = await observe(running, running);
  const pods = seen.pods.map((one) => ({
    ...one,
    pod: { ...one.pod, isCounted: !uncounted.includes(one.pod.ordinal) },
  }));
  return (domains) => {
    const limits = [{ maxSkew: 1, domains, reachable: domains.slice(0, 1) }];
    const pod: UnplacedPod = { ordinal: 0, isRefusedForSpread: false, uncountedAtMs: null, limits };
    return miscountedPods(
      judge({ ...seen, pods, unplacedPods: [pod] }, { nowMs: 0, mayMove: false }),
    );
  };
}

function skewsOf(domains: readonly (readonly number[])[]): readonly number[] {
  const least = Math.min(...domains.map(({ length }) => length));
  return domains.map(({ length }) => length - least);
}

it.each(rangeOf(1, 9))(
  "lets a pod in, and opens no other zone to a new volume, in every spread of %i members",
  async (size) => {
    const label = await labellingOf(size);
    const spreads = rangeOf(0, size).flatMap((a) =>
      rangeOf(0, size - a).flatMap((b) =>
        rangeOf(0, size - a - b).map((c) => [
          rangeOf(1, a),
          rangeOf(1 + a, b),
          rangeOf(1 + a + b, c),
        ]),
      ),
    );

    for (const domains of spreads) {
      const marked = new Set(label(domains).map(({ ordinal }) => ordinal));
      const skews = skewsOf(domains.map((pods) => pods.filter((one) => !marked.has(one))));

      expect((skews[0] ?? 0) + Number(!marked.has(0))).toBeLessThanOrEqual(1);
      expect(skews.map((skew) => skew === 0)).toEqual(skewsOf(domains).map((skew) => skew === 0));
    }
  },
);

it("writes the waiting pod again after its neighbours, so that the scheduler retries it", async () => {
  const label = await labellingOf(7, [0]);

  expect(label([[1, 2], [3, 4], []])).toEqual([
    { ordinal: 1, isCounted: false },
    { ordinal: 0, isCounted: false },
  ]);
});
