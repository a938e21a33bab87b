import {
  SNAPSHOT_FILE_FORMAT,
  SNAPSHOT_FILE_FORMAT_CUSTOM,
  SNAPSHOT_MAGIC,
  type SnapshotFileHeader,
} from "../api/maintenance/snapshot-file.ts";
import { FORMAT_VERSIONS } from "../model/format-versions.ts";
import { parseSavedMachine } from "../model/saved-machine.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { listAt } from "../utils/json.ts";

export interface SnapshotHeader extends SnapshotFileHeader {
  /** The name of the tenant, if the file holds the keys of only one tenant. */
  readonly tenant?: string;
  readonly tenantIdentity?: string | undefined;
}

export function isOwnSnapshot(start: Buffer): boolean {
  return start.toString("latin1").startsWith(SNAPSHOT_MAGIC);
}

/** @throws ConfigurationError if this program cannot read the file. */
export function readHeader(path: string, start: Buffer): SnapshotHeader {
  const [line = "", json = ""] = start.toString("utf8").split("\n");
  const format = line.slice(SNAPSHOT_MAGIC.length);
  const isCustom = format === String(SNAPSHOT_FILE_FORMAT_CUSTOM);
  if (format !== String(SNAPSHOT_FILE_FORMAT) && !isCustom) {
    throw new ConfigurationError(
      `${path} has format ${JSON.stringify(format)} and this program reads ${SNAPSHOT_FILE_FORMAT} and ${SNAPSHOT_FILE_FORMAT_CUSTOM}: restore it with the release that wrote it, or a newer one`,
    );
  }
  const header = parseHeader(json);
  if (header === null || isCustom !== (header.stateMachine !== undefined)) {
    throw new ConfigurationError(
      `${path} is damaged: its header cannot be read; save the snapshot again, or take another copy`,
    );
  }
  if (header.formatVersion > FORMAT_VERSIONS.max) {
    throw new ConfigurationError(
      `${path} needs format version ${header.formatVersion} and this program knows up to ${FORMAT_VERSIONS.max}: restore it with release ${header.program}, or a newer one`,
    );
  }
  return header;
}

function parseHeader(json: string): SnapshotHeader | null {
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
  const field = (name: string): unknown =>
    typeof parsed === "object" && parsed !== null ? Reflect.get(parsed, name) : undefined;
  const [program, clusterId] = [field("program"), field("clusterId")];
  const [formatVersion, revision] = [field("formatVersion"), field("revision")];
  const tenant = field("tenant");
  const replacedClusterIds = listAt(parsed, "replacedClusterIds")
    .map(Number)
    .filter((id) => Number.isSafeInteger(id) && id >= 0);
  const stateMachine = parseSavedMachine(field("stateMachine"));
  const tenantIdentity = field("tenantIdentity");
  return typeof program === "string" &&
    typeof clusterId === "string" &&
    typeof formatVersion === "number" &&
    typeof revision === "number"
    ? {
        program,
        clusterId,
        formatVersion,
        revision,
        ...(typeof tenant === "string" ? { tenant } : {}),
        ...(replacedClusterIds.length > 0 && { replacedClusterIds }),
        ...(stateMachine === null ? {} : { stateMachine }),
        ...(typeof tenantIdentity === "string" ? { tenantIdentity } : {}),
      }
    : null;
}
