import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { claimName, peerServiceName, podName } from "../../../../src/operator/crd/names.ts";
import {
  type ClusterRef,
  etcdctl,
  expectValue,
  put,
  raftCluster,
  scale,
  waitReady,
} from "../clients.ts";
import { mustRun } from "../command.ts";
import { conditionOf, isPodReady, type PodObject, waitFor } from "../kubernetes.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { copyVolume, createClaim, stopCluster } from "../volumes.ts";
import { Writer } from "../writer.ts";

const ORDINALS = [0, 1, 2];
/** The member that gets a copy of another moment than the others. */
const ODD = 2;
const EARLY = { key: "early", value: "on every copy" };
const LATE = [1, 2, 3].map((number) => ({ key: `late-${number}`, value: "on one copy" }));
const AFTER = { key: "after", value: "since the first restoration" };
const RESCUE = /Read its data: (.+?) \. Then replace the member, which deletes its volume: ([^;]+)/;

/** A member with another history does not serve, and its condition says how to get on. */
export const VOLUMES_SET_BACK: Scenario = {
  name: "volumes set back: copies of different moments put back, the odd one read out and replaced",
  run: async (context) => {
    const { step } = context;
    const cluster = { namespace: await context.createNamespace("set-back"), name: "set-back" };
    await step("three members, all volumes copied, then more writes", () =>
      writeTwoMoments(context, cluster),
    );
    await step("all set back to the first copies: they serve, and are written to", async () => {
      await putBack(context, cluster, { moment: "first", ordinals: ORDINALS });
      await start(context, cluster);
      await waitReady(context, cluster, 180_000);
      await expectValue(context, cluster, EARLY);
      await put(context, cluster, AFTER);
    });
    const before = await step(
      "one gets its copy of another moment: Degraded names it",
      async () => {
        await stopCluster(context, cluster);
        await putBack(context, cluster, { moment: "second", ordinals: [ODD] });
        await start(context, cluster);
        return waitDiverged(context, cluster);
      },
    );
    await step("the others serve, and it does not", () => checkServed(context, cluster));
    await step("the operator does not touch it, not even to scale in", () =>
      checkKept(context, cluster, before),
    );
    await step("its data read, and its replacement asked for, by the commands as printed", () =>
      rescue(context, cluster, before),
    );
  },
};

/** What is on the copies: `first` has only the early value, `second` also the late ones. */
async function writeTwoMoments(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  await start(context, cluster);
  await waitReady(context, cluster);
  await put(context, cluster, EARLY);
  await stopCluster(context, cluster);
  await copyTo(context, cluster, { moment: "first", ordinals: ORDINALS });
  await start(context, cluster);
  await waitReady(context, cluster);
  for (const pair of LATE) {
    await put(context, cluster, pair);
  }
  await stopCluster(context, cluster);
  await copyTo(context, cluster, { moment: "second", ordinals: [ODD] });
}

interface Copies {
  readonly moment: "first" | "second";
  readonly ordinals: readonly number[];
}

async function copyTo(
  context: ScenarioContext,
  { namespace, name }: ClusterRef,
  { moment, ordinals }: Copies,
): Promise<void> {
  await Promise.all(
    ordinals.map(async (ordinal) => {
      const to = `${moment}-${ordinal}`;
      await createClaim(context, { namespace, name: to });
      await copyVolume(context, { namespace, from: claimName(name, ordinal), to });
    }),
  );
}

async function putBack(
  context: ScenarioContext,
  { namespace, name }: ClusterRef,
  { moment, ordinals }: Copies,
): Promise<void> {
  await Promise.all(
    ordinals.map((ordinal) =>
      copyVolume(context, {
        namespace,
        from: `${moment}-${ordinal}`,
        to: claimName(name, ordinal),
      }),
    ),
  );
}

async function start({ kubernetes }: ScenarioContext, cluster: ClusterRef): Promise<void> {
  await kubernetes.apply(raftCluster(cluster, { replicas: ORDINALS.length }));
}

interface Found {
  readonly resource: RaftCluster;
  readonly claimUid: string;
  readonly read: string;
  readonly replace: string;
}

async function waitDiverged(context: ScenarioContext, cluster: ClusterRef): Promise<Found> {
  const pod = podName(cluster.name, ODD);
  const resource = await waitFor(`Degraded to name ${pod}`, 180_000, async () => {
    const seen = await context.kubernetes.raftCluster(cluster);
    const isFound =
      seen !== null &&
      conditionOf(seen, "Degraded")?.reason === "MemberDiverged" &&
      conditionOf(seen, "Available")?.status === "True";
    return isFound ? seen : null;
  });
  const message = conditionOf(resource, "Degraded")?.message ?? "";
  check(
    new RegExp(`^${pod} \\(node \\d+\\) is withdrawn from service: from index \\d+ on`).test(
      message,
    ),
    `Degraded does not name the member and the first index that differs: ${message}`,
  );
  const [, read, replace] = RESCUE.exec(message) ?? [];
  check(read !== undefined && replace !== undefined, `Degraded has no commands: ${message}`);
  console.log(`             ${message}`);
  return { resource, claimUid: await claimUidOf(context, cluster), read, replace };
}

async function claimUidOf(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<string> {
  const claim = await kubernetes.get("pvc", { namespace, name: claimName(name, ODD) });
  check(claim !== null, `the volume of ordinal ${ODD} is gone`);
  return claim.metadata.uid;
}

async function checkServed(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { namespace, name } = cluster;
  // The Service leads to the withdrawn member until Kubernetes has seen that it is not ready.
  await waitFor("a put through the Service", 120_000, async () => {
    await put(context, cluster, { key: "served", value: "by two" });
    const pod = await context.kubernetes.get<PodObject>("pod", {
      namespace,
      name: podName(name, ODD),
    });
    return isPodReady(pod) ? null : true;
  });
  await expectValue(context, cluster, AFTER);
  const late = await etcdctl(context, cluster, ["get", "--prefix", "late-"]);
  check(late === "", `the cluster serves what only the odd copy has: ${late}`);
  const hosts = [`${podName(name, ODD)}.${peerServiceName(name)}`];
  for (const consistency of ["l", "s"]) {
    const args = [
      "--command-timeout=5s",
      "get",
      `--consistency=${consistency}`,
      "--prefix",
      "late-",
    ];
    const answer = await etcdctl(context, cluster, args, { hosts, mayFail: true });
    // Its client port is closed, so that clients with several endpoints use the others.
    check(
      answer.includes("connection refused"),
      `the odd member was asked (consistency ${consistency}) and said: ${answer}`,
    );
  }
}

async function checkKept(
  context: ScenarioContext,
  cluster: ClusterRef,
  before: Found,
): Promise<void> {
  await scale(context, cluster, 2);
  const blocked = await waitFor("ScaleBlocked by the member", 60_000, async () => {
    const seen = await context.kubernetes.raftCluster(cluster);
    return seen !== null && conditionOf(seen, "ScaleBlocked")?.reason === "MemberDiverged"
      ? seen
      : null;
  });
  const ids = (resource: RaftCluster): string =>
    (resource.status?.members ?? []).map(({ nodeID, storeID }) => `${nodeID}@${storeID}`).join();
  check(
    ids(blocked) === ids(before.resource),
    `members were ${ids(before.resource)} and are ${ids(blocked)}`,
  );
  check(
    (await claimUidOf(context, cluster)) === before.claimUid,
    "the operator has replaced the volume",
  );
  await scale(context, cluster, ORDINALS.length);
}

async function rescue(
  context: ScenarioContext,
  cluster: ClusterRef,
  { resource, read, replace }: Found,
): Promise<void> {
  const data = await runAsPrinted(context, read);
  for (const { key, value } of LATE) {
    check(data.includes(key) && data.includes(value), `${read} did not print ${key}: ${data}`);
  }
  const script = `${replace} --yes --timeout=5m`;
  await inManualFolder(context, (folder) =>
    runManual(context, { script, folder, namespace: cluster.namespace }),
  );
  const odd = resource.status?.members?.find(({ ordinal }) => ordinal === ODD);
  const whole = await waitFor("another member in its place", 180_000, async () => {
    const seen = await waitReady(context, cluster, 180_000);
    const member = seen.status?.members?.find(({ ordinal }) => ordinal === ODD);
    return member !== undefined && member.nodeID !== odd?.nodeID ? seen : null;
  });
  check(conditionOf(whole, "Degraded")?.status === "False", "the cluster is still Degraded");
  check(whole.status?.members?.length === ORDINALS.length, "the cluster has not three members");
  for (const pair of LATE) {
    await put(context, cluster, pair);
  }
  await expectValue(context, cluster, AFTER);
}

/** In a shell, as a user pastes it. */
function runAsPrinted({ kubernetes }: ScenarioContext, command: string): Promise<string> {
  return mustRun({
    program: "sh",
    args: ["-c", command],
    environment: { ...kubernetes.command.environment, PATH: kubernetes.searchPath },
  });
}

/** The copies must not speak to the original's members as their doubles. */
export const COPIED_UNDER_ANOTHER_NAME: Scenario = {
  name: "volumes copied under another name: not started, while the original serves",
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("copied");
    const [original, copy] = [
      { namespace, name: "original" },
      { namespace, name: "copy" },
    ];
    await step("three members with a value, and copies of their volumes", async () => {
      await start(context, original);
      await waitReady(context, original);
      await put(context, original, EARLY);
      await stopCluster(context, original);
      await Promise.all(
        ORDINALS.map(async (ordinal) => {
          const to = claimName(copy.name, ordinal);
          await createClaim(context, { namespace, name: to });
          await copyVolume(context, { namespace, from: claimName(original.name, ordinal), to });
        }),
      );
      await start(context, original);
      await waitReady(context, original);
    });
    const writer = await step("a pod that writes to the original", () =>
      Writer.start(context, original),
    );
    const streams = await countStreams(context, original);
    const told = await step("the copies are not started, and the condition says why", async () => {
      await start(context, copy);
      const message = await waitFor("IdentityMismatch", 120_000, async () => {
        const seen = await kubernetes.raftCluster(copy);
        const degraded = seen === null ? null : conditionOf(seen, "Degraded");
        return degraded?.reason === "IdentityMismatch" ? degraded.message : null;
      });
      check(
        message.includes("a copy under another name") && message.includes("raftctl member read"),
        `the condition does not say what to do: ${message}`,
      );
      console.log(`             ${message}`);
      return message;
    });
    await step("their data can be read, for a new cluster", async () => {
      // The others may still be waiting for their volumes.
      const pod = ORDINALS.map((ordinal) => podName(copy.name, ordinal)).find((name) =>
        told.startsWith(`${name}:`),
      );
      check(pod !== undefined, `the condition names no pod: ${told}`);
      const data = await kubernetes.kubectl([
        "exec",
        pod,
        "--namespace",
        namespace,
        "--",
        "raftctl",
        "member",
        "read",
        "--admin-endpoint",
        "127.0.0.1:2382",
        "--admin-token-file",
        "/etc/raft/admin-token/token",
      ]);
      check(data.includes(EARLY.value), `member read printed ${data}`);
    });
    await step("the original went on: no stream broken, every write read back", async () => {
      await writer.acknowledges();
      const now = await countStreams(context, original);
      check(now === streams, `streams opened between its members: ${streams} before, ${now} now`);
      await writer.stop();
    });
  },
};

const PRINT_STREAMS = `
const response = await fetch("http://127.0.0.1:2381/metrics");
const lines = (await response.text()).split("\\n");
console.log(lines.filter((line) => line.startsWith("raft_peer_connects_total{")).join("\\n"));
`;

/** Of all members; one that is broken is opened again. */
async function countStreams(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<number> {
  const counts = await Promise.all(
    ORDINALS.map(async (ordinal) => {
      const text = await kubernetes.kubectl([
        "exec",
        podName(name, ordinal),
        "--namespace",
        namespace,
        "--",
        "node",
        "--input-type=module",
        "-e",
        PRINT_STREAMS,
      ]);
      const lines = text.trim().split("\n");
      check(lines.length === ORDINALS.length - 1, `${podName(name, ordinal)} counts ${text}`);
      return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
    }),
  );
  return counts.reduce((sum, count) => sum + count, 0);
}
