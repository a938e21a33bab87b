import { claimName } from "../../../../src/operator/crd/names.ts";
import { raftCluster, waitReady } from "../clients.ts";
import { sharedStorage } from "../placement.ts";
import { waitFor } from "../kubernetes.ts";
import { whileCordoned } from "../machines.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario } from "../scenario.ts";
import { Writer } from "../writer.ts";

/** After maintenance two of three members share a machine, whose loss would stop all writes. */
export const MAINTENANCE: Scenario = {
  name: "two members left on one machine: told, and one moves once another machine is open",
  unable: ({ testCluster }) =>
    testCluster === null ? "no machine is closed: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("maintenance"), name: "moved" };
    const machines = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
    const [first = "", , last = ""] = machines;
    const volumes = (): Promise<readonly (string | undefined)[]> =>
      Promise.all(
        [0, 1, 2].map(async (ordinal) => {
          const where = { namespace: cluster.namespace, name: claimName(cluster.name, ordinal) };
          return (await kubernetes.get("pvc", where))?.metadata.uid;
        }),
      );

    await whileCordoned(context, [last], async () => {
      await step("three members on two machines: the status says what that means", async () => {
        await kubernetes.apply(
          raftCluster(cluster, { replicas: 3, storage: sharedStorage(context) }),
        );
        const { status } = await waitReady(context, cluster);
        const tolerance = status?.quorum?.machineFaultTolerance;
        check(tolerance === 0, `machineFaultTolerance is ${tolerance ?? "unknown"}, not 0`);
      });
    });
    const writer = await Writer.start(context, cluster, { machine: first });
    const [podsBefore, volumesBefore] = [await podsOf(context, cluster), await volumes()];
    await step("the third machine is open again: one member moves there", async () => {
      await waitFor("members on three machines", 240_000, async () => {
        const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
        return status?.quorum?.machineFaultTolerance === 1 ? true : null;
      });
      const { status } = await waitReady(context, cluster);
      check(status?.move === undefined, "status.move is still there");
    });
    const podsAfter = await podsOf(context, cluster);
    const moved = podsAfter.filter(({ uid }) => podsBefore.every((pod) => pod.uid !== uid));
    check(moved.length === 1, `${moved.length} pods were replaced, not 1`);
    check(moved[0]?.machine === last, `${moved[0]?.name} runs on ${moved[0]?.machine}`);
    check((await volumes()).join() === volumesBefore.join(), "a volume was replaced");
    await writer.acknowledges();
    await step("every acknowledged write read back", () => writer.stop());
  },
};
