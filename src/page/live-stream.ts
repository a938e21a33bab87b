import type { LiveMessage } from "../cli/raftctl/live/live-state.ts";
import { NO_ANSWER, WRONG_ADDRESS } from "./unanswered.ts";

const RETRY_FIRST_MS = 1000;
const RETRY_MAX_MS = 8000;

export interface StreamEvents {
  readonly received: (message: LiveMessage) => void;
  /** Called with a message for the user when the stream has ended. The stream is then reopened. */
  readonly lost: (sentence: string) => void;
}

/**
 * Receives the cluster's state from raftctl as a streaming response, and reconnects when the stream
 * ends. Resolves when the signal aborts.
 */
export async function followCluster(events: StreamEvents, signal: AbortSignal): Promise<void> {
  let retryMs = RETRY_FIRST_MS;
  while (!signal.aborted) {
    try {
      const response = await fetch("live", { signal, cache: "no-store" });
      if (response.ok && response.body !== null) {
        for await (const line of linesOf(response.body)) {
          retryMs = RETRY_FIRST_MS;
          events.received(messageOf(line));
        }
        events.lost("raftctl has closed the connection");
      } else {
        events.lost(WRONG_ADDRESS);
      }
    } catch {
      events.lost(NO_ANSWER);
    }
    await new Promise((resolve) => setTimeout(resolve, retryMs));
    retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
  }
}

async function* linesOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<string, void, void> {
  const reader = stream.getReader();
  const decoder = new TextDecoder();
  let waiting = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) {
      return;
    }
    const lines = `${waiting}${decoder.decode(value, { stream: true })}`.split("\n");
    waiting = lines.pop() ?? "";
    yield* lines;
  }
}

function messageOf(line: string): LiveMessage {
  // The JSON is not validated, because the server and the page come from the same build.
  const message: LiveMessage = JSON.parse(line);
  return message;
}
