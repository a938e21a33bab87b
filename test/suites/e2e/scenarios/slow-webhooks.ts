import { podName, statefulSetName } from "../../../../src/operator/crd/names.ts";
import { raftCluster, waitReady } from "../clients.ts";
import { check, type Scenario } from "../scenario.ts";
import { unableToCertify, Webhooks } from "../webhooks.ts";

const WEBHOOKS = 2;
/** Together longer than a read of the API may take. */
const DELAY_MS = 9000;

/** Kubernetes allows each webhook 30 seconds, and asks those that change objects in turn. */
export const SLOW_WEBHOOKS: Scenario = {
  name: "two slow webhooks before every StatefulSet: waited for, and asked once",
  unable: unableToCertify,
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("slow");
    const host = { namespace, name: "host" };
    await step("a member, whose pod serves the webhooks", async () => {
      await kubernetes.apply(raftCluster(host));
      await waitReady(context, host);
    });
    await using webhooks = await Webhooks.start(context, {
      host: { ...host, pod: podName(host.name, 0) },
      question: { apiGroup: "apps", resource: "statefulsets" },
      count: WEBHOOKS,
      delayMs: DELAY_MS,
    });
    const late = { namespace, name: "late" };
    await step("a new cluster is Ready, and its StatefulSet was created once", async () => {
      await kubernetes.apply(raftCluster(late, { replicas: 3 }));
      await waitReady(context, late, 240_000);
      const questions = webhooks
        .questions("statefulsets")
        .filter((name) => name === statefulSetName(late.name));
      check(questions.length === WEBHOOKS, `${questions.length} questions to ${WEBHOOKS} webhooks`);
    });
  },
};
