import { selectorText } from "../../../operator/crd/names.ts";
import { RAFT_MIRRORS, RAFT_USERS } from "../../../operator/kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../../../operator/kube-runtime/kube-object.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type CommandContext, kubectlLine } from "../shell/context.ts";

/**
 * Runs `raftctl force-delete`, which finishes the deletion of RaftClusters when no operator is left
 * to do it. Otherwise their namespace could not be deleted either. Without a name, it does the same
 * for RaftUsers and RaftMirrors. It only affects resources that are already being deleted.
 */
export async function forceDelete(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const name = command.values.get("cluster") ?? null;
  // With --json, the sentences become notes, because they say what is left to do.
  const isJson = command.flags.has("json");
  const say = (line: string): void => terminal[isJson ? "note" : "out"](line);
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesClusters } = await import("../clusters/kubernetes-clusters.ts");
  const clusters = new KubernetesClusters(command, { clock: context.clock });
  const found = await clusters.find(name, signal);
  const users = name === null ? await clusters.releaseDeleted(RAFT_USERS, signal) : [];
  for (const user of users) {
    say(`RaftUser ${user} is released; if its cluster stays, its credentials still work`);
  }
  const mirrors = name === null ? await clusters.releaseDeleted(RAFT_MIRRORS, signal) : [];
  for (const mirror of mirrors) {
    say(`RaftMirror ${mirror} is released; wait until its pod is gone before you lift a fence`);
  }
  const { namespace } = clusters;
  const deleted = found.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  if (deleted.length === 0) {
    if (name !== null) {
      const words = `delete raft ${name} --wait=false`;
      throw new CliError(
        `${name} is not being deleted: first run ${kubectlLine(context, { words, namespace })}`,
        EXIT_CODE.failure,
      );
    }
    say(`no RaftCluster in namespace ${namespace} is being deleted`);
  }
  const released: { readonly name: string; readonly finalizers: readonly string[] }[] = [];
  for (const cluster of deleted) {
    const others = await clusters.removeFinalizer(cluster, signal);
    const words = `delete pvc --selector ${selectorText(cluster.metadata.name)}`;
    say(outcomeOf(cluster, { others, removal: kubectlLine(context, { words, namespace }) }));
    released.push({ name: cluster.metadata.name, finalizers: others });
  }
  if (isJson) {
    terminal.out(JSON.stringify({ namespace, clusters: released, users, mirrors }));
  }
  return EXIT_CODE.ok;
}

function outcomeOf(
  { metadata: { name } }: KubeObject,
  facts: { readonly others: readonly string[]; readonly removal: string },
): string {
  const { others, removal } = facts;
  return others.length > 0
    ? `${name} still waits for other programs, which have set the finalizers ${others.join(", ")}`
    : `${name} is deleted; its volumes stay until their namespace is deleted, or until you run ${removal}`;
}
