import { repositoryOf, USUAL_ARCHITECTURES } from "../../crd/node-images.ts";
import type { ImageRecord } from "../../crd/node-images.ts";
import type { Affinity, NodeAffinity } from "../../kube-runtime/kube-types.ts";

/** The label in which every Kubernetes node states its CPU architecture. */
const LABEL = "kubernetes.io/arch";

interface Scheduling {
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly affinity?: Affinity;
}

/**
 * Restricts pods to Kubernetes nodes with a CPU architecture that the image supports. Elsewhere a
 * pod would always fail, and a volume created there would keep it there. Nothing is added if the
 * user's own settings mention the architecture label.
 *
 * @param recorded the image's architectures from the cluster's status, so that an upgrade of the
 * operator changes no pod template.
 */
export function onlyWhereImageRuns(
  given: Scheduling,
  { image, recorded }: { readonly image: string; readonly recorded: ImageRecord | undefined },
): Scheduling {
  if (JSON.stringify(given).includes(`"${LABEL}"`)) {
    return given;
  }
  const architectures =
    recorded !== undefined && repositoryOf(image) === recorded.repository
      ? recorded.architectures
      : USUAL_ARCHITECTURES;
  const [only, ...others] = architectures;
  if (only !== undefined && others.length === 0) {
    return { ...given, nodeSelector: { [LABEL]: only, ...given.nodeSelector } };
  }
  const { nodeAffinity, ...rest } = given.affinity ?? {};
  return { ...given, affinity: { ...rest, nodeAffinity: limitedTo(architectures, nodeAffinity) } };
}

/**
 * Adds the architecture requirement to every term of a node affinity, because a Kubernetes node
 * only has to match one of the terms.
 */
function limitedTo(architectures: readonly string[], given: NodeAffinity = {}): NodeAffinity {
  const expression = { key: LABEL, operator: "In", values: architectures };
  const { nodeSelectorTerms = [{}] } = given.requiredDuringSchedulingIgnoredDuringExecution ?? {};
  return {
    ...given,
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: nodeSelectorTerms.map((term) => ({
        ...term,
        matchExpressions: [...(term.matchExpressions ?? []), expression],
      })),
    },
  };
}
