import { RESOURCE_SCHEMA, type Schema } from "../../gen/raftcluster.js";
import type { RaftCluster, RaftClusterSpec } from "../crd/api-types.ts";
import { hasCertificates } from "../crd/api-types.ts";
import { specArguments } from "../crd/node-arguments.ts";
import { hashOf } from "../crd/template-hash.ts";
import { quantityValue } from "../crd/schema.ts";
import type { LocalTemplate } from "./local-store.ts";
import { MIB } from "../../utils/byte-units.ts";

const DISK_LIMIT = "--disk-limit-mb=";
/** The smallest disk limit that a node accepts. */
const DISK_LIMIT_MIB_MIN = 64;

/**
 * Builds a Raft node's command-line arguments from the spec, for a local cluster. Fields that only
 * Kubernetes uses (image, CPU, affinity) are not among them, so changing these restarts no node.
 * The result includes `inputHash`, a hash of spec fields, whose change restarts the nodes. When you
 * add a field to the spec, leave it out of that hash while it has its default value. Otherwise the
 * hash of every existing cluster changes, and an upgrade restarts every node.
 */
export function buildTemplate(cluster: Pick<RaftCluster, "spec" | "status">): LocalTemplate {
  const { spec } = cluster;
  const { tickMs, electionTicks, heartbeatTicks } = spec.raft;
  const { logLevel, connectionsMax } = spec;
  const memoryBytes = quantityValue(spec.resources.limits?.["memory"]) ?? null;
  const args = [
    ...specArguments(spec),
    ...diskLimit(spec),
    ...(memoryBytes === null ? [] : [`--memory-limit-mb=${Math.floor(memoryBytes / MIB)}`]),
  ];
  const tls = hasCertificates(cluster) ? { hasCertificates: true } : {};
  return {
    args,
    ...tls,
    inputHash: hashOf({
      tickMs,
      electionTicks,
      heartbeatTicks,
      logLevel,
      connectionsMax,
      memoryBytes,
      ...tls,
    }),
    hash: hashOf([...args, ...Object.keys(tls)]),
  };
}

/**
 * Returns the argument that limits a node's disk use to `spec.storage.size`, because a folder has
 * no size of its own.
 */
function diskLimit({ storage }: RaftClusterSpec): readonly string[] {
  const mib = Math.floor((quantityValue(storage.size) ?? 0) / MIB);
  return mib < DISK_LIMIT_MIB_MIN ? [] : [`${DISK_LIMIT}${mib}`];
}

/**
 * Returns the node's command-line arguments that follow from the spec but are not covered by the
 * template's `inputHash`, the hash that detects changes of the spec. Adding them to that hash would
 * change it for existing clusters, so that an upgrade would restart their nodes. A change of one of
 * these arguments must restart the nodes too, so they are compared separately.
 */
export function unhashedArguments({ args }: LocalTemplate): string {
  const options = fieldsOf(fieldsOf(fieldsOf(RESOURCE_SCHEMA)["spec"])["options"]);
  const names = [...Object.keys(options), "shutdown-grace-ms"].map((name) => `--${name}=`);
  const prefixes = [DISK_LIMIT, ...names];
  return args.filter((argument) => prefixes.some((one) => argument.startsWith(one))).join(" ");
}

function fieldsOf(schema: Schema | undefined): Readonly<Record<string, Schema>> {
  return (schema?.type === "object" ? schema.properties : undefined) ?? {};
}
