import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { isJsonObject } from "../crd/schema.ts";
import type { JsonObject } from "../crd/schema.ts";
import { parseManifest } from "../crd/spec.ts";
import type { RaftClusterManifest } from "../crd/spec.ts";

/**
 * The annotation in which `kubectl apply` stores the last file. It tells a field that was removed
 * from the file from one that was never in it.
 */
export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Merges a manifest file into the stored RaftCluster as `kubectl apply` does: fields in the file
 * are set, fields that only the previous file had return to their defaults, and all others (set by
 * `raftctl local scale`, say) stay. Unless a file says otherwise, volumes of removed members are
 * kept, because there may be no other copy of them.
 *
 * @throws HostError INVALID if the merged resource is not valid.
 */
export function mergeFile(before: RaftCluster | null, written: JsonObject): RaftClusterManifest {
  const last = before === null ? {} : lastApplied(before);
  const live = before === null ? {} : partsOf({ ...before });
  const merged = mergeObjects({ last: partsOf(last), next: partsOf(written), live });
  const { metadata } = written;
  const result = parseManifest({
    ...written,
    metadata: {
      ...(isJsonObject(metadata) ? metadata : {}),
      labels: merged["labels"] ?? {},
      annotations: {
        ...(isJsonObject(merged["annotations"]) ? merged["annotations"] : {}),
        [LAST_APPLIED]: JSON.stringify(written),
      },
    },
    spec: keepVolumes(merged["spec"]),
  });
  if (result.kind === "invalid") {
    throw new HostError(result.problems.map(({ message }) => message).join("\n"), {
      code: "INVALID",
      what: result.problems[0]?.path ?? "spec",
    });
  }
  return result.manifest;
}

/**
 * Whether the volumes of removed members are kept. They always are, unless a manifest file that the
 * user applied said otherwise. A default that another raftctl version has written to the stored
 * RaftCluster does not count.
 */
export function keepsVolumes(resource: RaftCluster): boolean {
  const isAsked = resource.metadata.annotations?.[LAST_APPLIED] !== undefined;
  return !isAsked || resource.spec.storage.retentionPolicy.whenScaled === "Retain";
}

/**
 * Returns the manifest file that was last applied. A RaftCluster without the last-applied
 * annotation counts as that file itself, because the older release that wrote it replaced the whole
 * spec with the file's.
 */
function lastApplied(resource: RaftCluster): JsonObject {
  const text = resource.metadata.annotations?.[LAST_APPLIED];
  const value: unknown = text === undefined ? resource : JSON.parse(text);
  return isJsonObject(value) ? value : {};
}

function partsOf(document: JsonObject): JsonObject {
  const { labels, annotations } = isJsonObject(document["metadata"]) ? document["metadata"] : {};
  return { labels, annotations, spec: document["spec"] };
}

/** A three-way JSON merge patch. Lists are replaced as a whole, and null counts as absent. */
function mergeObjects(sides: {
  readonly last: JsonObject;
  readonly next: JsonObject;
  readonly live: JsonObject;
}): JsonObject {
  const { last, next, live } = sides;
  const isSet = (value: unknown): boolean => value !== undefined && value !== null;
  const names = new Set([...Object.keys(live), ...Object.keys(next)]);
  const entries = [...names].flatMap((name): readonly (readonly [string, unknown])[] => {
    const [before, value, now] = [last[name], next[name], live[name]];
    if (isJsonObject(value)) {
      const inner = {
        last: isJsonObject(before) ? before : {},
        next: value,
        live: isJsonObject(now) ? now : {},
      };
      return [[name, mergeObjects(inner)]];
    }
    if (isSet(value)) {
      return [[name, value]];
    }
    const isTakenOut = isSet(before) || (name in next && value === null);
    return isTakenOut || !isSet(now) ? [] : [[name, now]];
  });
  return Object.fromEntries(entries);
}

function keepVolumes(spec: unknown): JsonObject {
  const outer = isJsonObject(spec) ? spec : {};
  const storage = isJsonObject(outer["storage"]) ? outer["storage"] : {};
  const policy = isJsonObject(storage["retentionPolicy"]) ? storage["retentionPolicy"] : {};
  return {
    ...outer,
    storage: { ...storage, retentionPolicy: { whenScaled: "Retain", ...policy } },
  };
}
