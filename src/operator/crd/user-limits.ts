import type { RaftClusterSpec } from "./api-types.ts";
import { quantityValue } from "./schema.ts";

/** The limits of a user, in the form that the specs of RaftCluster and RaftUser use. */
export type SpecLimits = NonNullable<NonNullable<RaftClusterSpec["auth"]>["defaultLimits"]>;

/** The limits of a user, in the form that nodes accept. A value of 0 means no limit. */
export interface UserLimits {
  readonly storageBytes: number;
  readonly watches: number;
  readonly callsPerSecond: number;
}

export function toUserLimits(limits: SpecLimits = {}): UserLimits {
  const { storage, watches = 0, callsPerSecond = 0 } = limits;
  return { storageBytes: Math.ceil(quantityValue(storage) ?? 0), watches, callsPerSecond };
}

/**
 * Caps `limits` at `max`. A limit that is unset, or higher than its maximum, is replaced with that
 * maximum.
 */
export function capLimits(limits: SpecLimits, max: SpecLimits = {}): SpecLimits {
  const [own, highest] = [toUserLimits(limits), toUserLimits(max)];
  const isCapped = (name: keyof UserLimits): boolean =>
    own[name] === 0 || own[name] > highest[name];
  const { storage, watches, callsPerSecond } = max;
  return {
    ...limits,
    ...(storage !== undefined && isCapped("storageBytes") ? { storage } : {}),
    ...(watches !== undefined && isCapped("watches") ? { watches } : {}),
    ...(callsPerSecond !== undefined && isCapped("callsPerSecond") ? { callsPerSecond } : {}),
  };
}

/** Returns true if one of the limits allows more than its maximum. */
export function exceedsLimits(limits: UserLimits, max: UserLimits): boolean {
  return (["storageBytes", "watches", "callsPerSecond"] as const).some(
    (name) => (limits[name] || Infinity) > (max[name] || Infinity),
  );
}

/** Converts a node's limits back, and spells the storage limit as `wanted` does if it is equal. */
export function toSpecLimits(limits: UserLimits, wanted: SpecLimits): SpecLimits {
  const { storageBytes, watches, callsPerSecond } = limits;
  const spelt = toUserLimits(wanted).storageBytes === storageBytes ? wanted.storage : undefined;
  return {
    ...(storageBytes > 0 && { storage: spelt ?? String(storageBytes) }),
    ...(watches > 0 && { watches }),
    ...(callsPerSecond > 0 && { callsPerSecond }),
  };
}
