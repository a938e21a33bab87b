import { repositoryOf, USUAL_ARCHITECTURES } from "../../crd/node-images.ts";
import type { ImageRecord } from "../../crd/node-images.ts";

/** The label that every Kubernetes node has. */
const LABEL = "kubernetes.io/arch";

interface Scheduling {
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly affinity?: object;
}

interface NodeAffinity {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: {
    readonly nodeSelectorTerms: readonly {
      readonly matchExpressions?: readonly object[];
    }[];
  };
}

/**
 * Keeps pods on Kubernetes nodes that the image runs on. On others they would always fail, and a
 * volume that was created for them there would keep them there. A user who names the label decides
 * alone.
 *
 * @param recorded of the cluster's status, so that an upgrade of the operator changes no template.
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
  const { nodeAffinity, ...rest } = { ...given.affinity } as {
    readonly nodeAffinity?: NodeAffinity;
  };
  return { ...given, affinity: { ...rest, nodeAffinity: limitedTo(architectures, nodeAffinity) } };
}

/** One term of them is enough, so each gets the condition. */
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
