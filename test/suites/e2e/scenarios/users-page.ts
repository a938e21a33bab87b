import { dirname } from "node:path";
import { patchSpec, raftCluster, untilCluster, waitReady } from "../clients.ts";
import { clusterProgram } from "../control-plane.ts";
import { conditionOf, isReady } from "../kubernetes.ts";
import { PAGES } from "../manual-pages.ts";
import { answering, commandsOf } from "../manual-shell.ts";
import { check, type Scenario } from "../scenario.ts";
import { runInShell } from "../shell.ts";
import { checkConfined, proxyTo } from "../user-secrets.ts";

const [PAGE] = PAGES.users;
const READY_MAX_MS = 180_000;

export const USERS_PAGE: Scenario = {
  name: "the manual's application with a password and one prefix",
  run: async (context) => {
    const namespace = await context.createNamespace("password");
    const script = commandsOf(context, PAGE, namespace).join("");
    await context.step(PAGE, () =>
      runInShell(context, { script, folder: context.root, namespace }),
    );
    await context.step("other keys and anonymous clients are refused", () =>
      checkConfined(context, { namespace, name: "store" }, "shop"),
    );
  },
};

export const USERS_BY_ETCDCTL: Scenario = {
  name: "the manual's users that etcdctl creates",
  unable: ({ testCluster }) =>
    testCluster === null ? "it needs the test cluster's etcdctl" : null,
  run: async (context) => {
    const cluster = { namespace: await context.createNamespace("etcdctl"), name: "plain" };
    await context.kubernetes.apply(raftCluster(cluster, { auth: { mode: "Off" } }));
    await waitReady(context, cluster, READY_MAX_MS);
    // `etcdctl auth enable` needs an open cluster whose mode the operator does not manage.
    await patchSpec(context, cluster, { auth: { mode: null } });
    await untilCluster(
      context,
      cluster,
      "the operator to give up the mode",
      (seen) => isReady(seen) && conditionOf(seen, "Authenticated")?.reason === "UsersNotChecked",
    );
    const proxy = await proxyTo(context, cluster, 0);
    try {
      const script = [
        `export ETCDCTL_ENDPOINTS=${proxy.address} ETCDCTL_COMMAND_TIMEOUT=2m ETCDCTL_DIAL_TIMEOUT=2m`,
        `PATH="${dirname(await clusterProgram(context, "etcdctl"))}:$PATH"`,
        answering(PAGE, "etcdctl user add root", ["first", "first", "second", "second", "second"]),
        "etcdctl --user=root:first get app/greeting",
        "! etcdctl --user=app:second put other value 2>&1",
      ].join("\n");
      const printed = await runInShell(context, { ...cluster, script, folder: context.root });
      check(/hello.*permission denied/s.test(printed), printed);
    } finally {
      await proxy.close();
    }
  },
};
