import { failedCall } from "../../../etcd-client/call-failure.ts";
import { EtcdError } from "../../../etcd-client/etcd-error.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { failureText, isShortOfSpace } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import type { Command } from "../shell/command-line.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import { givenOptions, hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import type { KvClient } from "../../../etcd-client/kv-client.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { findTroubles, troubleSentence } from "../status/local-trouble.ts";

/** The cluster that a command about keys, such as `kv put`, is sent to, with a client for it. */
export interface KvTarget {
  readonly client: KvClient;
  /**
   * The local cluster that is meant. Null if the cluster is in Kubernetes or was given by its
   * endpoints.
   */
  readonly cluster: LocalCluster | null;
}

/**
 * Runs a write. If it is refused for lack of disk space, the error is extended to say which volumes
 * are nearly full and what the user can do.
 *
 * @throws CliError
 */
export async function explainingSpace<T>(
  context: CommandContext,
  target: KvTarget,
  write: (client: KvClient) => Promise<T>,
): Promise<T> {
  try {
    return await write(target.client);
  } catch (error) {
    const call = failedCall(error);
    if (call === null || !isShortOfSpace(call)) {
      throw error;
    }
    const sentences = [failureText(call), ...(await shortVolumes(context, target))];
    throw new CliError(sentences.join("\n"), EXIT_CODE.failure, { cause: error });
  }
}

/**
 * The command-line options that select a cluster. When an error message suggests another raftctl
 * command, that command must repeat these options, or it would change the data of a local cluster
 * instead.
 */
const PLACE = [
  "endpoint",
  "endpoints",
  "cacert",
  "cert",
  "key",
  "cluster",
  ...KUBECTL_OPTIONS,
] as const;

function placeOptions(command: Command): string {
  const flags = (["insecure-skip-tls-verify", "kubernetes"] as const)
    .filter((flag) => command.flags.has(flag))
    .map((flag) => ` --${flag}`);
  return `${givenOptions(command, PLACE)}${flags.join("")}`;
}

async function shortVolumes(
  context: CommandContext,
  { client, cluster }: KvTarget,
): Promise<readonly string[]> {
  const place = placeOptions(context.command);
  const compact = `${hintLine(context, `kv compact${place}`)} removes old values`;
  const remove = `${hintLine(context, `kv del KEY${place}`)} deletes a key`;
  if (cluster !== null) {
    const troubles = await findTroubles(cluster, context.signal);
    return [...troubles.map(troubleSentence), `${compact}, ${remove}`];
  }
  const members = await client.shortMembers().catch((error: unknown) => {
    if (error instanceof EtcdError) {
      return [];
    }
    throw error;
  });
  const which = members.length === 0 ? "a member" : `member ${members.join(", ")}`;
  return [
    `the volume of ${which} is nearly full: enlarge it, or free some space`,
    `${compact}, ${remove}`,
  ];
}
