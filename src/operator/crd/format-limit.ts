import { PEER_FORMAT_MIN } from "../../model/format-versions.ts";
import type { RaftClusterSpec } from "./api-types.ts";

/**
 * Returns the limit that `spec.maxFormatVersion` sets, or null without that field. Members are sent
 * this value, because those of release 0.7.0 would enforce a lower one.
 */
export function formatLimitOf({ maxFormatVersion }: RaftClusterSpec): number | null {
  return maxFormatVersion === undefined ? null : Math.max(maxFormatVersion, PEER_FORMAT_MIN);
}
