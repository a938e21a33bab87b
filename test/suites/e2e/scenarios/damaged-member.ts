import { claimName, podName } from "../../../../src/operator/crd/names.ts";
import { DATA_PATH } from "../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { type ClusterRef, expectValue, replacePod, waitReady } from "../clients.ts";
import { zonalCluster } from "../placement.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { connectToLeader, manyKey, writeManyKeys } from "../many-keys.ts";
import { checkConfigurations } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const KEYS = 10_000;
const PATIENCE_MS = 600_000;
/** Inverts some bytes after the first quarter of each file whose name matches the argument. */
const DAMAGE = `
const fs = require("node:fs");
const names = fs.readdirSync("${DATA_PATH}").filter((name) => new RegExp(process.argv[1]).test(name));
for (const name of names) {
  const file = fs.openSync("${DATA_PATH}/" + name, "r+");
  const bytes = Buffer.alloc(16);
  const position = Math.floor(fs.fstatSync(file).size / 4);
  fs.readSync(file, bytes, 0, bytes.length, position);
  fs.writeSync(file, bytes.map((byte) => ~byte), 0, bytes.length, position);
  fs.fsyncSync(file);
}
console.log(names.join(" "));
`;

export const DAMAGED_MEMBER: Scenario = {
  name: "members whose RocksDB files are damaged are replaced",
  unable: ({ testCluster }) =>
    testCluster === null ? "no pod can be reached: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("damaged"), name: "damaged" };
    await step("three members that check their data every minute", async () => {
      await kubernetes.apply(
        zonalCluster(context, cluster, { replicas: 3, integrityChecks: { intervalSeconds: 60 } }),
      );
      await waitReady(context, cluster, PATIENCE_MS);
      using client = await connectToLeader(context, cluster);
      await writeManyKeys(client, KEYS);
      // At its start, RocksDB moves what is in its write-ahead log into table files.
      await replacePod(context, cluster);
      await waitReady(context, cluster, PATIENCE_MS);
    });
    const writer = await step("a pod that writes", () => Writer.start(context, cluster));

    await step("the tables of a running member damaged: it is replaced", () =>
      expectReplaced(context, cluster, 0, () => damageFiles(context, cluster, 0, "[.]sst$")),
    );
    await step("a member whose database cannot be opened: it is replaced", () =>
      expectReplaced(context, cluster, 2, async () => {
        await damageFiles(context, cluster, 2, "^MANIFEST-");
        await kubernetes.kubectl([
          "delete",
          "pod",
          podName(cluster.name, 2),
          `--namespace=${cluster.namespace}`,
        ]);
      }),
    );

    await writer.acknowledges();
    await step("every acknowledged write read back", async () => {
      checkConfigurations((await writer.stop()).configurations);
      await expectValue(context, cluster, { key: manyKey(KEYS / 4), value: manyKey(KEYS / 4) });
    });
  },
};

async function damageFiles(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  ordinal: number,
  pattern: string,
): Promise<void> {
  const pod = [podName(name, ordinal), `--namespace=${namespace}`];
  const files = await kubernetes.kubectl(["exec", ...pod, "--", "node", "-e", DAMAGE, pattern]);
  check(files.trim() !== "", `there is no file like ${pattern} to damage`);
}

/** Causes the damage, and checks that exactly this member and its volume are replaced. */
async function expectReplaced(
  context: ScenarioContext,
  cluster: ClusterRef,
  ordinal: number,
  cause: () => Promise<void>,
): Promise<void> {
  const { kubernetes } = context;
  const { namespace, name } = cluster;
  const claim = async (): Promise<string | undefined> =>
    (await kubernetes.get("pvc", { namespace, name: claimName(name, ordinal) }))?.metadata.uid;
  const { members: before = [] } = (await waitReady(context, cluster, PATIENCE_MS)).status ?? {};
  const damaged = before.find((member) => member.ordinal === ordinal)?.nodeID;
  const claimBefore = await claim();

  await cause();

  const after = await waitFor(`node ${damaged} to be replaced`, PATIENCE_MS, async () => {
    const seen = await waitReady(context, cluster, PATIENCE_MS);
    return seen.status?.members?.some(({ nodeID }) => nodeID === damaged) === false ? seen : null;
  });
  const kept = before.filter(({ nodeID }) =>
    after.status?.members?.some((one) => one.nodeID === nodeID),
  );
  check(kept.length === 2, `${kept.length} of the two other members are left`);
  check((await claim()) !== claimBefore, "the damaged volume is still in use");
  check(conditionOf(after, "DataIntact")?.status === "True", "DataIntact is not True");
  const events = await kubernetes.kubectl([
    "get",
    "events",
    `--namespace=${namespace}`,
    "--field-selector=reason=ReplacingDamagedMember",
    "--output=jsonpath={.items[*].message}",
  ]);
  check(events.includes(`replacing node ${damaged} `), `the events only say: ${events}`);
}
