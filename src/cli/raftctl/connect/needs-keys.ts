import { EtcdError, isUnavailable } from "../../../etcd-client/etcd-error.ts";
import { KvClient, type KvClientOptions } from "../../../etcd-client/kv-client.ts";
import { pause } from "../../../utils/pause.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";

const ASK_AGAIN_MS = 5000;

/**
 * Runs work that retries all failures for ever, but stops it if the cluster turns out to run a
 * custom state machine, which no retry changes. The work does not wait for that answer, because it
 * must be able to start while the cluster is down.
 *
 * @throws CliError with `advice` in that case.
 */
export async function whileKeyValueStore<Result>(
  cluster: {
    readonly options: KvClientOptions;
    readonly signal: AbortSignal;
    readonly advice: string;
  },
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController();
  const signal = AbortSignal.any([cluster.signal, ended.signal]);
  const working = work(signal).finally(() => ended.abort());
  const asking = isCustom(cluster.options, signal).then((found) => {
    if (found) {
      ended.abort();
    }
    return found;
  });
  await Promise.allSettled([working, asking]);
  if (await asking) {
    throw new CliError(
      `the cluster runs a custom state machine: ${cluster.advice}`,
      EXIT_CODE.configuration,
    );
  }
  return await working;
}

async function isCustom(options: KvClientOptions, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    try {
      return !(await new KvClient({ ...options, signal }).hasKeys());
    } catch (error) {
      if (!signal.aborted && !(error instanceof EtcdError)) {
        throw error;
      }
      // Only a key-value store can refuse a read of keys for any other reason.
      if (error instanceof EtcdError && !isUnavailable(error.failure)) {
        return false;
      }
    }
    await pause(ASK_AGAIN_MS, signal);
  }
  return false;
}
