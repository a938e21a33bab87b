import type { RaftClusterSpec } from "../crd/api-types.ts";
import { quantityValue } from "../crd/schema.ts";

export type Resources = RaftClusterSpec["resources"];
type Quantities = NonNullable<Resources["requests"]>;

/**
 * Combines the requests and limits of a container, where later layers override earlier ones for
 * each resource. Kubernetes refuses a request above its limit, so an inherited value gives way: a
 * limit of 50m lowers an inherited request of 100m, and a request of 1Gi raises an inherited limit.
 */
export function combineResources(layers: readonly (Resources | undefined)[]): Resources {
  const [first = {}, ...others] = layers.filter((layer) => layer !== undefined);
  return others.reduce(
    (base, { requests = {}, limits = {} }) => ({
      requests: { ...base.requests, ...crossing(limits, base.requests, -1), ...requests },
      limits: { ...base.limits, ...crossing(requests, base.limits, 1), ...limits },
    }),
    first,
  );
}

/** Returns the given quantities that are above (1) or below (-1) the inherited ones. */
function crossing(given: Quantities, inherited: Quantities | undefined, side: 1 | -1): Quantities {
  return Object.fromEntries(
    Object.entries(given).filter(([name, quantity]) => {
      const [own, other] = [quantityValue(quantity), quantityValue(inherited?.[name])];
      return own !== null && other !== null && Math.sign(own - other) === side;
    }),
  );
}
