/**
 * A consumer that prints its partitions after each rebalance:
 * `node consumer.ts ENDPOINTS TOPIC GROUP NAME`. If the variable TLS_DIR is set, it names a folder
 * with ca.crt, tls.crt and tls.key.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { ApplicationError, createClient } from "raftcluster/client";
import type definition from "./coordinator.ts";

const [endpoints = "", topic = "", group = "", consumer = ""] = process.argv.slice(2);
const tls = process.env["TLS_DIR"];

const coordinator = createClient<typeof definition>(endpoints.split(","), { tls });
await coordinator.joinGroup({ topic, group, consumer });
await Promise.all([keepAlive(), work()]);

async function work(): Promise<void> {
  for await (const assignment of coordinator.watch.assignment({ group, consumer })) {
    // A real consumer would now read these partitions, and commit its offsets with this generation.
    console.log(JSON.stringify({ consumer, ...assignment }));
  }
}

async function keepAlive(): Promise<never> {
  for (;;) {
    await sleep(2000);
    try {
      await coordinator.heartbeat({ group, consumer }).catch(async (error: unknown) => {
        if (!(error instanceof ApplicationError && error.code === "NO_SUCH_CONSUMER")) {
          throw error;
        }
        await coordinator.joinGroup({ topic, group, consumer });
      });
    } catch (error) {
      console.error(`no heartbeat: ${String(error)}`);
    }
  }
}
