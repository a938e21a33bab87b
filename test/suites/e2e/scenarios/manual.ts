import { userSecretName } from "../../../../src/operator/crd/names.ts";
import { freePort } from "../../../support/free-port.ts";
import { readCommands } from "../../../support/manual.ts";
import { runInPod, waitReady } from "../clients.ts";
import { followLosses } from "../manual-losses.ts";
import { PAGES } from "../manual-pages.ts";
import { asReader, GREETING, type Reader } from "../manual-reader.ts";
import { commandsOf, forThisCluster, inManualFolder, unableToFollow } from "../manual-shell.ts";
import { check, type Scenario } from "../scenario.ts";

/** Three readers at once, because they mostly wait. Each has a cluster `demo`. */
export const MANUAL: Scenario = {
  name: "the manual's commands for a running cluster, as they stand there",
  unable: unableToFollow,
  run: (context) =>
    inManualFolder(context, async (folder) => {
      // The reader of the page on security has an open cluster to secure.
      const open = { auth: { mode: "Off" } };
      const results = await Promise.allSettled([
        asReader(context, { folder, suffix: "manual" }, followRoutine),
        asReader(context, { folder, suffix: "security", spec: open }, followSecurity),
        asReader(context, { folder, suffix: "lost" }, followLosses),
      ]);
      const failures = results.flatMap((one) => (one.status === "rejected" ? [one.reason] : []));
      check(failures.length === 0, failures.map(String).join("\n"));
    }),
};

async function followRoutine(reader: Reader): Promise<void> {
  const { context, demo, run } = reader;
  await context.step(PAGES.clients[0], () => connectFromOutside(reader));
  for (const page of PAGES.cluster) {
    await context.step(page, async () => {
      await run(commandsOf(context, page, demo.namespace).join(""));
      await waitReady(context, demo, 300_000);
    });
  }
}

async function connectFromOutside({ context, demo, run }: Reader): Promise<void> {
  const host = await run("kubectl get pod demo-0 --output=jsonpath={.status.hostIP}");
  const commands = commandsOf(context, PAGES.clients[0], demo.namespace).join("");
  const files = "--cacert=ca.crt --cert=tls.crt --key=tls.key";
  const etcdctl = `etcdctl --endpoints=https://$address ${files} --command-timeout=30s`;
  const printed = await run(
    [
      commands.replace("HOST", host.trim()),
      `${etcdctl} member list | grep $address`,
      `${etcdctl} get ${GREETING.key}`,
    ].join("\n"),
  );
  check(printed.endsWith(`${GREETING.value}\n`), `a client outside got ${printed}`);
}

/** The section for open clusters comes first, and leads to the users after its first block. */
function scriptForOpenCluster(page: string): string {
  const blocks = readCommands(page, "kubernetes");
  const [admit, ...enforce] = blocks.filter(({ heading }) => heading === "Secure an open cluster");
  const user = blocks.find(({ heading }) => heading === "A user for each client");
  check(admit !== undefined && user !== undefined, `${page} has other sections`);
  const inOrder = new Set([admit, user, ...enforce, ...blocks]);
  return [...inOrder].map(({ text }) => text).join("");
}

async function followSecurity({ context, demo, run }: Reader): Promise<void> {
  const [page] = PAGES.security;
  await context.step(page, async () => {
    const commands = forThisCluster(context, scriptForOpenCluster(page), demo.namespace);
    // A port-forward that outlives a failed command would keep the shell's output open.
    const endForward = "trap 'kill $(jobs -p) || true' EXIT\n";
    await run(endForward + commands.replaceAll("12379", String(await freePort())));
  });
  await context.step("only the user app gets in, and only to its own keys", async () => {
    const put = (key: string, options: readonly string[]): Promise<string> =>
      runInPod(context, {
        namespace: demo.namespace,
        name: "etcdctl",
        image: context.images.etcdctl,
        secretName: userSecretName(demo.name, "app"),
        mayFail: true,
        command: ["etcdctl", "--endpoints=demo-client:2379", ...options, "put", key, "1"],
      });
    const tls = ["--cacert=/secret/ca.crt", "--command-timeout=10s"];
    const asApp = [...tls, "--cert=/secret/tls.crt", "--key=/secret/tls.key"];
    const own = await put("app/own", asApp);
    check(own === "OK", `a permitted put answered ${own}`);
    const other = await put("other", asApp);
    check(other.includes("permission denied"), `a forbidden put answered ${other}`);
    check((await put("app/own", tls)) !== "OK", "a client without a certificate could write");
  });
}
