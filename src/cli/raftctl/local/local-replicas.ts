import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { parseManifest, type RaftClusterManifest } from "../../../operator/crd/spec.ts";
import { keepsVolumes } from "../../../operator/local-host/apply-file.ts";
import { usage } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";

/**
 * Returns the cluster's manifest with the number that was given with `--replicas`, validated with
 * the rules and messages of the CRD.
 *
 * @throws CliError
 */
export function scaled(
  context: CommandContext,
  resource: RaftCluster,
  replicas: string,
): RaftClusterManifest {
  const { name, namespace, labels = {}, annotations = {} } = resource.metadata;
  if (/^0+$/.test(replicas)) {
    throw usage(
      `spec.replicas cannot be 0: ${hintLine(context, `local stop ${name}`)} stops every member and keeps the data`,
    );
  }
  const { storage } = resource.spec;
  const whenScaled = keepsVolumes(resource) ? "Retain" : "Delete";
  const wanted = {
    apiVersion: resource.apiVersion,
    kind: resource.kind,
    metadata: { name, namespace, labels, annotations },
    spec: {
      ...resource.spec,
      storage: { ...storage, retentionPolicy: { ...storage.retentionPolicy, whenScaled } },
      replicas: /^\d{1,9}$/.test(replicas) ? Number(replicas) : replicas,
    },
  };
  // Validate the scaled manifest as an update of the existing resource. A value that the CRD no
  // longer allows is then accepted as long as it is unchanged, and does not prevent scaling.
  const parsed = parseManifest(wanted, resource);
  if (parsed.kind === "invalid") {
    throw usage(parsed.problems.map(({ message }) => message).join("\n"));
  }
  return parsed.manifest;
}
