import { KV } from "../../../src/gen/methods.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import type { SecretClient } from "../../support/secret-client.ts";
import { type ClusterRef, waitReady } from "./clients.ts";
import { connectToPod, loginOf } from "./logins.ts";
import type { ScenarioContext } from "./scenario.ts";

const PUTS_PER_TXN = 100;
const WORKERS = 4;

/** Connects to the leader as `NAME-app`. This machine reaches only the pods of the test cluster. */
export async function connectToLeader(
  context: ScenarioContext,
  cluster: ClusterRef,
): Promise<SecretClient> {
  const { status } = await waitReady(context, cluster);
  const address = await context.kubernetes.kubectl([
    "get",
    "pod",
    status?.leader?.podName ?? "",
    `--namespace=${cluster.namespace}`,
    "--output=jsonpath={.status.podIP}",
  ]);
  return connectToPod(`${address.trim()}:2379`, await loginOf(context, cluster));
}

/** The key with this number. Its value is the same text. */
export function manyKey(number: number): string {
  return `many/${String(number).padStart(7, "0")}`;
}

/** Writes the keys from 0 to `count` - 1. The count must be a multiple of 100. */
export async function writeManyKeys(client: SecretClient, count: number): Promise<void> {
  await inParallel(numbersBelow(count, PUTS_PER_TXN), WORKERS, (first) => {
    const success = Array.from({ length: PUTS_PER_TXN }, (_, offset) => {
      const key = Buffer.from(manyKey(first + offset));
      return { requestPut: { key, value: key } };
    });
    return client.call(KV.Txn, { success });
  });
}

/**
 * Deletes the keys with numbers from `first` up to, but without, `end`. Returns how many it found.
 */
export async function deleteManyKeys(
  client: SecretClient,
  first: number,
  end: number,
): Promise<number> {
  const range = { key: Buffer.from(manyKey(first)), rangeEnd: Buffer.from(manyKey(end)) };
  return (await client.call(KV.DeleteRange, range)).deleted;
}
