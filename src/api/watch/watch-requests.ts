import { etcdserverpb } from "../../gen/proto.js";
import { toByteString } from "../../state-machine/bytes.ts";
import type { TenantTranslation } from "../tenants/key-translation.ts";
import { AFTER_ALL_KEYS, type KeyRange } from "../../utils/range-tree.ts";
import type { WatchRequest } from "./watch-hub.ts";
import { keyOnly } from "./watch-index.ts";

const { FilterType } = etcdserverpb.WatchCreateRequest;

/**
 * Translates a tenant's watch request to the stored keys. A start revision from before the tenant
 * was created is raised, so that the tenant sees only its own history.
 */
export function storedWatch(
  translation: TenantTranslation,
  request: etcdserverpb.WatchCreateRequest,
): etcdserverpb.WatchCreateRequest {
  const { key, rangeEnd, startRevision } = request;
  return Object.assign(new etcdserverpb.WatchCreateRequest(request), {
    ...translation.storedKeys({ key: key.length === 0 ? Uint8Array.of(0) : key, rangeEnd }),
    startRevision:
      startRevision > 0 ? Math.max(startRevision, translation.tenant.since + 1) : startRevision,
  });
}

export function toWatchRequest(
  request: Required<
    Pick<etcdserverpb.WatchCreateRequest, "key" | "rangeEnd" | "filters" | "prevKv" | "fragment">
  >,
): WatchRequest {
  const { filters } = request;
  return {
    range: toRange(request),
    withPuts: !filters.includes(FilterType.NOPUT),
    withDeletions: !filters.includes(FilterType.NODELETE),
    withPrevious: request.prevKv,
    isFragmented: request.fragment,
  };
}

/** Returns the key range of a watch request. As in etcd, an empty key means the lowest key. */
function toRange({
  key,
  rangeEnd,
}: {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}): KeyRange {
  const start = key.length === 0 ? "\0" : toByteString(key);
  if (rangeEnd.length === 0) {
    return keyOnly(start);
  }
  const end = toByteString(rangeEnd);
  return { start, end: end === "\0" ? AFTER_ALL_KEYS : end };
}
