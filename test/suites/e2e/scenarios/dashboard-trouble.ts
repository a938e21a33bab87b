import { writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import type { Page } from "playwright-core";
import { podName } from "../../../../src/operator/crd/names.ts";
import { TcpProxy } from "../../../support/tcp-proxy.ts";
import {
  chooseKey,
  findChromium,
  NO_CHROMIUM,
  openWatched,
  startBrowser,
} from "../../page/browser.ts";
import { LivePage } from "../../page/live-page.ts";
import {
  headingOf,
  sectionOf,
  untilAway,
  untilHealthy,
  untilValue,
  WIDE,
} from "../../page/subject.ts";
import { type ClusterRef, raftCluster, waitReady } from "../clients.ts";
import { withoutMachines } from "../machines.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const KEY = "greeting";

interface Setting {
  readonly cluster: ClusterRef;
  readonly page: Page;
  /** The only way from `kubectl raft ui` to the API server, and so to its port-forwards. */
  readonly link: TcpProxy;
  /** Runs a shell command that reaches the API server directly. */
  readonly run: (script: string) => Promise<string>;
}

/** The cluster has the default login and TLS, so that keys are read through port-forwards. */
export const DASHBOARD_IN_TROUBLE: Scenario = {
  name: "the dashboard in a browser, through a lost pod, a lost majority and broken port-forwards",
  unable: () => (findChromium() === null ? NO_CHROMIUM : null),
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("dashboard");
    const cluster = { namespace, name: "seen" };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster);
    });
    await inManualFolder(context, async (folder) => {
      const run = (script: string): Promise<string> =>
        runManual(context, { script, folder, namespace });
      const kubeconfig = join(folder, "linked-kubeconfig");
      const link = await linkToApiServer(context, kubeconfig);
      try {
        const path = [join(folder, "bin"), kubernetes.searchPath].join(delimiter);
        await using ui = await LivePage.open(
          { ...process.env, PATH: path, KUBECONFIG: kubeconfig },
          [cluster.name, `--namespace=${namespace}`],
          [kubernetes.command.program, "raft"],
        );
        await using browser = await startBrowser(findChromium()!);
        const { page, faults } = await openWatched(browser, ui.address, WIDE);
        await goThroughTrouble(context, { cluster, page, link, run }).catch(
          async (cause: unknown) => {
            throw new Error(`the dashboard shows:\n${await page.locator("body").innerText()}`, {
              cause,
            });
          },
        );
        check(faults.length === 0, `the browser reports ${faults.join("; ")}`);
      } finally {
        await link.close();
      }
    });
  },
};

async function goThroughTrouble(context: ScenarioContext, setting: Setting): Promise<void> {
  const { step } = context;
  const { cluster, page, link, run } = setting;
  const write = (value: string): Promise<string> =>
    run(`until kubectl raft kv put ${KEY} ${value} --cluster ${cluster.name}; do sleep 1; done`);
  const follows = async (value: string): Promise<void> => {
    await write(value);
    await untilValue(page, value);
  };
  await step("the page shows the members, and a key across its deletion", async () => {
    await untilHealthy(page);
    await write("deleted");
    await run(`kubectl raft kv del ${KEY} --cluster ${cluster.name}`);
    await write("first");
    await chooseKey(page, KEY);
    await untilValue(page, "first");
    await page.getByText("Deleted at revision").waitFor();
  });
  // The deleted pods stay away, because no machine accepts their successors.
  await withoutMachines(context, async () => {
    const leader = await leaderOf(page);
    await step("the leader's pod is lost, and the value is read from another one", async () => {
      await run(`kubectl delete pod ${leader}`);
      await untilAway(page, leader);
      await sectionOf(page, "Writes").getByText("if one more fails").waitFor();
      await follows("second");
    });
    await step("the majority is lost, and the page gives the advice of status", async () => {
      const pods = [0, 1, 2].map((ordinal) => podName(cluster.name, ordinal));
      const lost = pods.filter((pod, at) => pod === leader || at === (pods[0] === leader ? 1 : 0));
      await run(
        `kubectl delete pod --wait=false ${lost.filter((pod) => pod !== leader).join(" ")}`,
      );
      const advice = `Bring back ${lost.join(", ")}, and delete no volume.`;
      await sectionOf(page, "Writes").getByText(advice).waitFor();
      await headingOf(page, "Writes fail").waitFor();
      await page.getByText("Without a leader, this value may be outdated").waitFor();
      const status = await run(`kubectl raft status ${cluster.name} 2>&1 || true`);
      check(status.includes(advice), `status prints ${status}`);
    });
  });
  await step("the pods return", async () => {
    await untilHealthy(page);
    await follows("third");
  });
  const faults = [
    ["reset", () => link.cut()],
    ["frozen", () => link.blackHole()],
  ] as const;
  for (const [how, begin] of faults) {
    await step(`the port-forwards are ${how}, and work again without a reload`, async () => {
      begin();
      await headingOf(page, "Unknown whether writes work").waitFor();
      await page.getByRole("article").getByText("Outdated:").first().waitFor();
      await write(how);
      link.heal();
      await untilHealthy(page);
      await untilValue(page, how);
    });
  }
}

async function leaderOf(page: Page): Promise<string> {
  const text = await sectionOf(page, "Writes").getByText(" leads; ").innerText();
  return text.slice(0, text.indexOf(" "));
}

/** Writes a kubeconfig that reaches the API server through a proxy, and returns the proxy. */
async function linkToApiServer({ kubernetes }: ScenarioContext, file: string): Promise<TcpProxy> {
  const view = ["config", "view", "--raw", "--minify", "--flatten", "--output=json"];
  const config = JSON.parse(await kubernetes.kubectl(view)) as {
    readonly clusters: [{ readonly cluster: { server: string; "tls-server-name"?: string } }];
  };
  const [{ cluster }] = config.clusters;
  const { hostname: host, port } = new URL(cluster.server);
  const link = await TcpProxy.start(() => ({ host, port: Number(port || 443) }));
  cluster.server = `https://${link.address}`;
  // Every API server's certificate has this name.
  cluster["tls-server-name"] = "kubernetes.default.svc";
  await writeFile(file, JSON.stringify(config), { mode: 0o600 });
  return link;
}
