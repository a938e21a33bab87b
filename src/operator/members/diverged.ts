import { assignedPods } from "./identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";

/**
 * Returns a message that tells the user what to do about members whose committed entries or state
 * differ from the majority's. The message is empty if there are no such members.
 */
export function divergedSentence(observation: ClusterObservation): string {
  return assignedPods(observation)
    .flatMap(({ pod, node: { nodeId, divergence } }) => {
      if (divergence === undefined) {
        return [];
      }
      const { index, committedIndex } = divergence;
      const { read, replace } = pod.rescue;
      if (divergence.stateDiffers === true) {
        return [
          `${pod.name} (node ${nodeId}) is withdrawn from service: it has applied the same log as the majority, but two comparisons found that its state differs from theirs at index ${index}. Its volume is kept until you delete it. To find the cause, read its data: ${read} . Then replace the member, which deletes its volume: ${replace} --accept-data-loss`,
        ];
      }
      return [
        `${pod.name} (node ${nodeId}) is withdrawn from service: from index ${index} on, it has committed different entries than the majority, which happens after volumes were restored to an earlier state. It may hold the only copy of acknowledged writes up to index ${committedIndex}. Its volume is kept until you delete it. Read its data: ${read} . Then replace the member, which deletes its volume: ${replace} --accept-data-loss`,
      ];
    })
    .join("; ");
}
