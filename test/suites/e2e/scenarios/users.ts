import { selectorText, userSecretName } from "../../../../src/operator/crd/names.ts";
import type { AuthMode, RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { backUpToVolume } from "../backups.ts";
import { type ClusterRef, etcdctl, patchSpec, raftCluster, scale, waitReady } from "../clients.ts";
import { conditionOf, type KubernetesObject, waitFor } from "../kubernetes.ts";
import { ANONYMOUS } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { LivePage } from "../../page/live-page.ts";
import { longestPauseMs, Writer } from "../writer.ts";
import { checkKey } from "./live-page.ts";

const PAUSE_MAX_MS = 10_000;
const IN_FORCE_MAX_MS = 300_000;
/** It may write the keys of the writer. */
const USER = "app";
const REFUSED = "user name is empty";

/** Changes the mode as users do, and waits until it is in force. */
async function setMode(
  context: ScenarioContext,
  cluster: ClusterRef,
  mode: AuthMode,
): Promise<RaftCluster> {
  await patchSpec(context, cluster, { auth: { mode } });
  return await untilStatus(context, cluster, `the mode ${mode}`, (found) => {
    return found.status?.auth?.mode === mode && authenticated(found)?.reason !== "Changing";
  });
}

function authenticated(cluster: RaftCluster): ReturnType<typeof conditionOf> {
  return conditionOf(cluster, "Authenticated");
}

function untilStatus(
  context: ScenarioContext,
  cluster: ClusterRef,
  what: string,
  isThere: (found: RaftCluster) => boolean,
): Promise<RaftCluster> {
  return waitFor(what, IN_FORCE_MAX_MS, async () => {
    const found = await context.kubernetes.raftCluster(cluster);
    return found !== null && isThere(found) ? found : null;
  });
}

/** The kubelet brings changed Secrets into pods within a minute or two, and at once if touched. */
async function untilCertificate(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { namespace, name } = cluster;
  const pods = ["pods", "--namespace", namespace, "--selector", selectorText(name)];
  await waitFor(`a certificate for ${USER}`, IN_FORCE_MAX_MS, async () => {
    const where = { namespace, name: userSecretName(name, USER) };
    if ((await context.kubernetes.get("secret", where)) !== null) {
      return true;
    }
    const touched = `raft-e2e/touched=${Date.now()}`;
    await context.kubernetes.kubectl(["annotate", ...pods, touched, "--overwrite"]);
    return null;
  });
}

/** An open cluster is made to require a login, and is opened again, while a user writes to it. */
export const USERS: Scenario = {
  name: "users with certificates, in each mode, under writes",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("users"), name: "shared" };
    const secretName = userSecretName(cluster.name, USER);
    const asNobody = (...args: readonly string[]): Promise<string> =>
      etcdctl(context, cluster, args, { ...ANONYMOUS, mayFail: true });
    const asUser = (...args: readonly string[]): Promise<string> =>
      etcdctl(context, cluster, args, { secretName, mayFail: true });
    await step("three members, a root and a user without a password", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3, auth: { mode: "Off" } }));
      const ready = await waitReady(context, cluster);
      check(authenticated(ready)?.status === "False", "the status does not say that it is open");
      for (const args of [
        ["user", "add", "root:secret"],
        ["role", "add", "root"],
        ["user", "grant-role", "root", "root"],
        ["role", "add", USER],
        ["role", "grant-permission", USER, "readwrite", "--prefix", "writer-"],
        ["user", "add", USER, "--no-password"],
        ["user", "grant-role", USER, USER],
      ]) {
        const answer = await asNobody(...args);
        check(!answer.includes("Error"), `etcdctl ${args.join(" ")} answered ${answer}`);
      }
    });
    await step("Off: the operator signs a certificate for the user", async () => {
      await patchSpec(context, cluster, { auth: { mode: "Off", certificates: [USER] } });
      await untilCertificate(context, cluster);
      await setMode(context, cluster, "Off");
    });
    const writer = await Writer.start(context, cluster, { secretName });
    await step("Allow: the status names a client without a user", async () => {
      await setMode(context, cluster, "Allow");
      check((await asNobody("put", "other", "1")) === "OK", "a client without a user cannot write");
      const found = await untilStatus(context, cluster, "the last anonymous caller", (seen) => {
        return authenticated(seen)?.reason === "AnonymousClients";
      });
      const { address = "", method = "" } = found.status?.auth?.lastAnonymousCall ?? {};
      check(method === "etcdserverpb.KV/Put" && address !== "", `it names ${method} by ${address}`);
      await untilEvent(context, cluster, "AnonymousClients");
    });
    await step("the certificate names the user, who may write its own keys alone", async () => {
      const own = await asUser("put", "writer-0", "1");
      const other = await asUser("put", "other", "2");
      check(own === "OK", `a permitted put answered ${own}`);
      check(other.includes("permission denied"), `a forbidden put answered ${other}`);
    });
    await step("Require: a client without a user is refused", async () => {
      const { status } = authenticated(await setMode(context, cluster, "Require")) ?? {};
      check(status === "True", `Authenticated is ${status}`);
      const answer = await asNobody("get", "other");
      check(answer.includes(REFUSED), `a client without a user was answered ${answer}`);
      const disabled = await asNobody("--user=root:secret", "auth", "disable");
      check(disabled.includes("kubectl patch raft"), `auth disable answered ${disabled}`);
    });
    await step("Require: the operator makes a backup", async () => {
      const revision = await backUpToVolume(context, cluster, "required");
      check(revision > 1, `the backup has revision ${revision}`);
    });
    await step("Require: the live page of the owner shows keys", async () => {
      const where = [
        "--kubernetes",
        `--namespace=${cluster.namespace}`,
        `--cluster=${cluster.name}`,
      ];
      const page = await LivePage.open(
        { ...process.env, ...kubernetes.command.environment },
        where,
      );
      try {
        await checkKey(page, { key: "other", value: "1" });
      } finally {
        await page.close();
      }
    });
    await step("Require: the operator adds members, and removes them", async () => {
      for (const replicas of [5, 3]) {
        await scale(context, cluster, replicas);
        await waitReady(context, cluster, 240_000);
      }
    });
    await step("Off again: everybody may do everything", async () => {
      await setMode(context, cluster, "Off");
      check((await asNobody("get", "--print-value-only", "other")) === "1", "a key is not there");
    });
    await step("no write is lost, and no pause is long", async () => {
      const longest = longestPauseMs(await writer.stop());
      check(longest < PAUSE_MAX_MS, `writes stopped for ${Math.round(longest)} ms`);
    });
  },
};

interface EventObject extends KubernetesObject {
  readonly reason?: string;
}

async function untilEvent(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  reason: string,
): Promise<void> {
  await waitFor(`an event ${reason}`, 60_000, async () => {
    const events = await kubernetes.list<EventObject>("events", { namespace });
    return events.some((event) => event.reason === reason) ? true : null;
  });
}
