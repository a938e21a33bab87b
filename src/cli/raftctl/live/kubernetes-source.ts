import { viewOfResource } from "../status/cluster-view.ts";
import type { CommandContext } from "../shell/context.ts";
import { KubernetesClusters } from "../clusters/kubernetes-clusters.ts";
import { KubernetesKeys } from "./kubernetes-keys.ts";
import { withAnswers, withPendingPods } from "../status/kubernetes-members.ts";
import type { Change, LiveSource } from "./live-state.ts";
import { conditionsOf, reportsOf } from "./operator-report.ts";
import { PodReader } from "../status/pod-answers.ts";
import { ForwardedPods } from "../clusters/forwarded-pods.ts";
import { PodProxy } from "../clusters/pod-proxy.ts";
import type { KubeEvent } from "../../../operator/kube-runtime/kube-types.ts";

/**
 * Returns the data source of the `raftctl ui` web page for a cluster in Kubernetes. @throws
 * CliError, HostError if there is no such cluster.
 */
export async function kubernetesSource(context: CommandContext): Promise<LiveSource> {
  const { command, clock } = context;
  const clusters = new KubernetesClusters(command, { clock });
  const { namespace, config } = clusters;
  const given = command.values.get("cluster") ?? null;
  let latest = await clusters.read(given, context.signal);
  const { name } = latest.metadata;
  const proxy = new PodProxy({ namespace }, { config, clock });
  const pods = new PodReader({ proxy, forwards: new ForwardedPods({ namespace }, { config }) });
  return {
    // Poll less often than for a local cluster: each poll sends requests for each member through
    // an API server that others use too.
    intervalMs: 2000,
    place: `in namespace ${namespace} of ${config.getCurrentCluster()?.server ?? "Kubernetes"}`,
    keys: new KubernetesKeys(context, { proxy, resource: () => latest }),
    read: async (signal) => {
      const resource = await clusters.read(name, signal);
      latest = resource;
      const [answers, events] = await Promise.all([
        pods.ask(resource, signal),
        clusters.events(resource.metadata.uid, signal),
      ]);
      const asked = withAnswers(viewOfResource(resource, Date.now()), answers);
      const refused = [...answers.values()].find(({ kind }) => kind === "forbidden");
      return {
        view: await withPendingPods(asked, clusters, signal),
        conditions: conditionsOf(resource),
        // If there are no Kubernetes events, the latest ones are derived from the RaftCluster's
        // status conditions.
        reports: events.length === 0 ? reportsOf(resource) : events.map(changeOf),
        notices:
          refused?.kind === "forbidden"
            ? [`only what the operator has recorded is shown: ${refused.problem}`]
            : [],
      };
    },
  };
}

/**
 * Converts a Kubernetes event to an entry in the list of recent changes that `raftctl ui` shows. An
 * event that happened several times has a `series` with the count and the latest time.
 */
function changeOf(event: KubeEvent): Change {
  const time =
    event.series?.lastObservedTime ?? event.eventTime ?? event.deprecatedLastTimestamp ?? "";
  const count = event.series?.count ?? 1;
  const note = event.note ?? event.reason ?? "";
  return {
    id: event.metadata.uid,
    unixMs: Date.parse(time) || 0,
    subject: "operator",
    text: count > 1 ? `${note} (${count} times)` : note,
    isWarning: event.type === "Warning",
  };
}
