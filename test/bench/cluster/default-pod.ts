import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { API_GROUP, API_VERSION, KIND } from "../../../src/gen/raftcluster.js";
import type { RaftCluster } from "../../../src/operator/crd/api-types.ts";
import {
  compactionOfNewCluster,
  type HistoryBounds,
} from "../../../src/operator/crd/compaction.ts";
import { nodeArguments } from "../../../src/operator/crd/node-arguments.ts";
import { buildPodTemplate } from "../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { isJsonObject, quantityValue } from "../../../src/operator/crd/schema.ts";
import { heapFlags } from "../../../src/process/memory/heap-restart.ts";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { oldBytesFor } from "../../../src/utils/heap-plan.ts";

/** Of a pod without a limit, which would plan with all memory of whatever machine it is on. */
const MEMORY_MIB_WITHOUT_LIMIT = 1024;

/** What a member has in a pod of a cluster whose manifest sets nothing. */
export interface DefaultPod {
  /** Without those that say where it listens and finds its files. */
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly memoryMib: number;
  /** What the operator tells the members of a new cluster. */
  readonly historyBounds: HistoryBounds;
}

/** By the operator's own code, so that a new default is measured from its first day on. */
export function defaultPod(spec: object = {}, program: string | null = null): DefaultPod {
  const name = "bench";
  const apiVersion = `${API_GROUP}/${API_VERSION}`;
  const parsed = parseManifest({ apiVersion, kind: KIND, metadata: { name }, spec });
  if (parsed.kind === "invalid") {
    throw new Error(parsed.problems.map(({ message }) => message).join("; "));
  }
  const cluster: RaftCluster = {
    apiVersion,
    kind: KIND,
    spec: parsed.manifest.spec,
    metadata: { name, namespace: "default", uid: "", resourceVersion: "", generation: 1 },
  };
  const [container] = buildPodTemplate(cluster, "").spec.containers;
  if (container === undefined) {
    throw new Error("the operator's pods have no container");
  }
  const memoryBytes = quantityValue(cluster.spec.resources.limits?.["memory"]);
  const memoryMib = memoryBytes === null ? MEMORY_MIB_WITHOUT_LIMIT : Math.floor(memoryBytes / MIB);
  // This build replaces the heap that it finds in a container, and earlier ones kept it.
  const heap =
    program === null ? heapFlags(oldBytesFor(memoryMib * MIB) / MIB) : heapFlagsIn(memoryMib);
  const own = literalsOf(container["env"]);
  return {
    args: [...withoutPlace(container.args ?? []), `--memory-limit-mb=${memoryMib}`],
    environment: {
      ...imageEnvironment(program),
      ...own,
      // The pod's own come last, and win.
      NODE_OPTIONS: [...heap, own["NODE_OPTIONS"] ?? ""].join(" ").trim(),
    },
    memoryMib,
    historyBounds: compactionOfNewCluster(cluster.spec),
  };
}

/**
 * Returns the variables that the image sets. A `dist/cli/raft-node.js` in another checkout gets the
 * variables of that checkout's Dockerfile, so that a comparison of builds includes their images.
 */
export function imageEnvironment(program: string | null = null): Readonly<Record<string, string>> {
  const ours = new URL("../../../Dockerfile", import.meta.url);
  const theirs = program === null ? ours : resolve(program, "../../../Dockerfile");
  const dockerfile = readFileSync(existsSync(theirs) ? theirs : ours, "utf8");
  const [, settings = ""] = /^ENV (.*)$/m.exec(dockerfile) ?? [];
  return Object.fromEntries(
    [...settings.matchAll(/(\w+)=(\S+)/g)].map(([, name = "", value = ""]) => [name, value]),
  );
}

/**
 * The heap with which `raft-node` starts where a container has this limit: Node.js takes half of it
 * for old objects. Here it sees the whole machine, and would take more.
 */
export function heapFlagsIn(memoryMib: number): readonly string[] {
  return heapFlags(Math.min(4096, Math.floor(memoryMib / 2)));
}

function withoutPlace(args: readonly string[]): readonly string[] {
  const place = {
    dataFolder: "",
    listenHost: "",
    ports: { client: 0, peer: 0, http: 0, admin: 0 },
    peerAddress: "",
    tokenFile: "",
  };
  const names = new Set(nodeArguments(place, []).map(nameOf));
  return args.filter((argument) => !names.has(nameOf(argument)));
}

function nameOf(argument: string): string {
  return argument.split("=", 1)[0] ?? "";
}

/** Variables that have the same value in every pod. */
function literalsOf(variables: unknown): Readonly<Record<string, string>> {
  const entries = (Array.isArray(variables) ? variables : []).flatMap((variable: unknown) =>
    isJsonObject(variable) &&
    typeof variable["name"] === "string" &&
    typeof variable["value"] === "string"
      ? [[variable["name"], variable["value"]] as const]
      : [],
  );
  return Object.fromEntries(entries);
}
