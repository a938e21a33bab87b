import { whyUnsupported } from "../crd/custom-machine.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { no, type VerdictOf, yes } from "./verdict.ts";

/** Computes the condition SpecSupported, which only a cluster with a custom state machine has. */
export function specSupportedVerdict(
  observation: ClusterObservation,
): VerdictOf<"SpecSupported"> | null {
  if (!runsCustomMachine(observation)) {
    return null;
  }
  const why = whyUnsupported(observation.cluster.spec);
  return why === null
    ? yes("AllFieldsSupported", "the spec asks for nothing that a custom state machine lacks")
    : no("KeyValueOnly", why);
}
