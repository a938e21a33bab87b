import { CONTAINER_NAME, tokenSecretName } from "../../../operator/crd/names.ts";
import { errorOfConnection } from "../../../operator/kube-runtime/kube-error.ts";
import { ClientNodeTransport } from "../../../operator/kube-runtime/kube-transport.ts";
import { oneLine } from "../../../utils/one-line.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { KubernetesClusters } from "./kubernetes-clusters.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

/** The statuses for a pod that does not exist, and for a container that has not run. */
const NO_LOG: readonly number[] = [400, 404];
const LINES_MAX = 5000;

/** Gives access to the logs of a cluster's pods, which Kubernetes keeps after a crash. */
export async function podLogs(
  { command, clock, signal }: CommandContext,
  { bytesMax }: { readonly bytesMax: number },
): Promise<{
  readonly cluster: string;
  readonly members: readonly string[];
  read(pod: string): Promise<string>;
  tokens(): Promise<readonly string[]>;
}> {
  const clusters = new KubernetesClusters(command, { clock });
  const { metadata, status } = await clusters.read(command.values.get("cluster") ?? null, signal);
  const { namespace, config } = clusters;
  const transport = new ClientNodeTransport({ config, clock });
  const readLog = async (pod: string, previous: boolean): Promise<string> => {
    const query = `container=${CONTAINER_NAME}&previous=${previous}&tailLines=${LINES_MAX}&limitBytes=${bytesMax}`;
    const url = `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`;
    const timeoutMs = timeoutSeconds(command) * 1000;
    using deadline = new CallDeadline({ timeoutMs }, { parent: signal });
    const { code, text } = await transport
      .send({ method: "GET", url }, deadline.signal)
      .then(async (response) => ({ code: response.status, text: await response.text() }))
      .catch((error: unknown) => {
        signal.throwIfAborted();
        throw errorOfConnection(`reading the log of ${pod}`, error);
      });
    if (code === 200 || NO_LOG.includes(code)) {
      return code === 200 ? text : "";
    }
    throw code === 401 || code === 403
      ? new CliError(
          `you may not read the log of ${pod}: ask for the right to get pods/log in namespace ${namespace}`,
          EXIT_CODE.configuration,
        )
      : new CliError(
          `the log of ${pod} cannot be read: ${oneLine(text, 300)}`,
          EXIT_CODE.unavailable,
        );
  };
  return {
    cluster: metadata.name,
    members: (status?.members ?? []).map(({ podName }) => podName),
    read: async (pod) => `${await readLog(pod, true)}\n${await readLog(pod, false)}`,
    tokens: async () => {
      // During a rotation, the Secret has further tokens under other keys.
      const secret = await clusters.readSecret(tokenSecretName(metadata.name), signal);
      return Object.values(secret).flatMap((text = "") => text.trim().split(/\s+/));
    },
  };
}
