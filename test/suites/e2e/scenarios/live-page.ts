import type { KeyList, KeyView } from "../../../../src/cli/raftctl/live/key-views.ts";
import type { LiveState, Reply } from "../../../../src/cli/raftctl/live/live-state.ts";
import { LivePage } from "../../page/live-page.ts";
import { commandOf } from "../../../support/programs.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { raftCluster, waitReady } from "../clients.ts";
import { poll } from "../../../support/poll.ts";
import { mustRun } from "../command.ts";
import { check, type Scenario } from "../scenario.ts";
import { untilEncrypted } from "./tls.ts";

const PAIR = { key: "greeting", value: "by certificate" };

/** The page reads members through the API server, and keys with the certificate of the Secret. */
export const LIVE_PAGE: Scenario = {
  name: "the live page of a cluster that requires certificates of clients",
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("page");
    const cluster = { namespace, name: "guarded" };
    await step("three members that require certificates", async () => {
      const authority = await TestCa.create("clients");
      await kubernetes.apply({
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "clients", namespace },
        stringData: { "ca.crt": authority.certificate },
      });
      const client = {
        mode: "Require",
        certificates: "Require",
        authoritySecretName: "clients",
      };
      await kubernetes.apply(raftCluster(cluster, { replicas: 3, tls: { client } }));
      await waitReady(context, cluster);
      await untilEncrypted(context, cluster, "TLS mode of clients: Require");
    });
    const { environment } = kubernetes.command;
    const where = ["--kubernetes", `--namespace=${namespace}`, `--cluster=${cluster.name}`];
    await step("raftctl writes a key with the certificate of the Secret", () => {
      const [program, ...first] = commandOf("raftctl");
      const args = [...first, "kv", "put", PAIR.key, PAIR.value, ...where];
      return mustRun({ program, args, environment });
    });
    const page = await LivePage.open({ ...process.env, ...environment }, where);
    try {
      await step("the page shows each member with its volume", async () => {
        const { members, writes } = await ask<LiveState>(page, "state");
        const shown = members.filter(({ ready, volume }) => ready && volume !== null);
        check(
          writes.kind === "working" && shown.length === 3,
          `it shows ${JSON.stringify({ writes, members })}`,
        );
      });
      await step("the page shows the key and its value", () => checkKey(page, PAIR));
    } finally {
      await page.close();
    }
  },
};

/** Checks that the page shows a key, the first one with its beginning, and the value. */
export async function checkKey(page: LivePage, pair: typeof PAIR): Promise<void> {
  // The page chooses the member for keys from the state that it has last shown.
  await ask<LiveState>(page, "state");
  const { keys } = await ask<KeyList>(page, `keys?prefix=${pair.key.slice(0, 4)}`);
  const [key] = keys;
  check(key?.name === pair.key, `it shows the keys ${JSON.stringify(keys)}`);
  const value = await ask<KeyView>(page, `value?key=${key.id}`);
  check(value.kind === "found" && value.text === pair.value, `it shows ${JSON.stringify(value)}`);
}

async function ask<T>({ address }: LivePage, question: string): Promise<T> {
  return await poll(`the answer to ${question}`, async () => {
    const reply = (await (await fetch(`${address}${question}`)).json()) as Reply<T>;
    check(reply.kind !== "problem", `${question}: ${JSON.stringify(reply)}`);
    return reply.kind === "answer" ? reply.value : null;
  });
}
