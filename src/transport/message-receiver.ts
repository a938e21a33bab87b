import type { NodeId } from "../raft/index.ts";
import type { Clock } from "../utils/clock.ts";
import type { Hello } from "./hello.ts";
import type { PeerCallContext, PeerRequests } from "./peer-requests.ts";
import { decodeFrame, encodeReceived, type Frame } from "./stream-codec.ts";
import { malformed } from "./transport-error.ts";
import type { PeerMetrics } from "./transport-metrics.ts";
import type { MemberVolume, PeerMessage } from "./types.ts";

/**
 * The message types that a follower may forward to its leader on behalf of another node. For these
 * types, the message's `from` field may differ from the peer that opened the stream.
 */
const PASSED_ON: ReadonlySet<PeerMessage["type"]> = new Set([
  "propose",
  "readIndex",
  "transferLeader",
]);

export interface MessageReceiverDependencies {
  readonly requests: PeerRequests;
  readonly context: PeerCallContext;
  readonly clock: Clock;
  readonly metrics: PeerMetrics;
  readonly receive: (message: PeerMessage) => void;
  readonly serves: () => boolean;
  /**
   * Called for each frame (batch of Raft messages) with the nearly full volumes that it reports,
   * which replace those reported before.
   */
  readonly onVolumesReported: (volumes: readonly MemberVolume[]) => void;
}

/**
 * Handles a peer's stream of Raft messages after its handshake was accepted: passes each message
 * on, and responds from time to time so that the sender knows that the connection works.
 *
 * @throws TransportError MALFORMED at the first invalid frame (batch of messages) or message. No
 * message of that frame has been passed on then.
 */
export async function* receiveMessages(
  options: {
    readonly nodeId: NodeId;
    readonly hello: Hello;
    /**
     * The shortest interval between two responses to the sending peer. One response acknowledges
     * all frames (batches of messages) received since the last.
     */
    readonly answerIntervalMs: number;
  },
  dependencies: MessageReceiverDependencies,
): AsyncIterable<Uint8Array> {
  const { requests, context, clock, metrics, receive, onVolumesReported } = dependencies;
  yield encodeReceived(0);
  let lastNumber = 0;
  let answeredAtMs = clock.now();
  const isAnswerDue = (nowMs: number): boolean => nowMs - answeredAtMs >= options.answerIntervalMs;
  const receiveFrame = (bytes: Uint8Array): void => {
    const frame = decodeFrame(bytes);
    if (frame.number !== lastNumber + 1) {
      throw malformed("frame number", `must be ${lastNumber + 1}, found ${frame.number}`);
    }
    checkAddresses(frame, options);
    lastNumber = frame.number;
    metrics.framesReceived(bytes.length);
    onVolumesReported(frame.tightVolumes);
    for (const message of frame.messages) {
      receive(message);
    }
  };
  // Most frames need no response, so this generator does not have to be resumed for them.
  requests.intercept(context, (bytes, nowMs) => {
    if (isAnswerDue(nowMs)) {
      return false;
    }
    receiveFrame(bytes);
    return true;
  });
  // A frame may take longer to arrive than the sender waits for a response. Responses with number 0
  // tell it that the connection works, without acknowledging a frame.
  let reassuredAtMs = answeredAtMs;
  let reassure: (() => void) | null = null;
  requests.onPart((nowMs) => {
    if (isAnswerDue(nowMs) && nowMs - reassuredAtMs >= options.answerIntervalMs) {
      reassuredAtMs = nowMs;
      reassure?.();
    }
  });
  const orIncomplete = (
    next: Promise<Uint8Array | null>,
  ): Promise<Uint8Array | null | "incomplete"> =>
    new Promise((resolve, reject) => {
      reassure = () => resolve("incomplete");
      next.then(resolve, reject);
    });
  for (;;) {
    const next = requests.next();
    let bytes = await orIncomplete(next);
    for (; bytes === "incomplete"; bytes = await orIncomplete(next)) {
      yield encodeReceived(0);
    }
    if (bytes === null) {
      return;
    }
    receiveFrame(bytes);
    const now = clock.now();
    if (isAnswerDue(now)) {
      answeredAtMs = now;
      yield encodeReceived(lastNumber, dependencies.serves());
    }
  }
}

function checkAddresses(
  frame: Frame,
  { nodeId, hello }: { readonly nodeId: NodeId; readonly hello: Hello },
): void {
  for (const { type, from, to } of frame.messages) {
    const isFromCaller = from === hello.from.nodeId || PASSED_ON.has(type);
    if (!isFromCaller || from === nodeId || to !== nodeId) {
      throw malformed(
        `message of type ${type}`,
        `must go from node ${hello.from.nodeId} to node ${nodeId}, found ${from} to ${to}`,
      );
    }
  }
}
