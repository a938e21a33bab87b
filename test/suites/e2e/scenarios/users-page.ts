import { dirname } from "node:path";
import { raftCluster, waitReady } from "../clients.ts";
import { clusterProgram } from "../control-plane.ts";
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
    await context.kubernetes.apply(raftCluster(cluster, { replicas: 1 }));
    await waitReady(context, cluster, READY_MAX_MS);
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
