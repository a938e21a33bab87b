import type { JSX } from "preact";
import type { LiveState, WriteState } from "../cli/raftctl/live/live-state.ts";
import { assertNever } from "../utils/assert.ts";
import { RateLine } from "./rate-line.tsx";
import { Sign, type SignKind } from "./sign.tsx";

/** The headline of the page, which shows whether writes work and which member is the leader. */
export function Headline({
  state,
  writes,
}: {
  readonly state: LiveState;
  readonly writes: WriteState;
}): JSX.Element {
  const { kind, title, text } = wordsFor(writes);
  return (
    <section class={`headline ${kind}`} aria-label="Writes">
      <Sign kind={kind} />
      <div role="status">
        <h2>{title}</h2>
        <p>{text}</p>
      </div>
      <RateLine rates={state.rates} everyMs={state.rateEveryMs} />
    </section>
  );
}

export function wordsFor(writes: WriteState): {
  readonly kind: SignKind;
  readonly title: string;
  readonly text: string;
} {
  switch (writes.kind) {
    case "working":
      return {
        kind: writes.isReduced ? "waiting" : "good",
        title: "Writes work",
        text: `${writes.leader} leads; ${writes.reserve}`,
      };
    case "failing":
      return { kind: "bad", title: "Writes fail", text: writes.why };
    case "unknown":
      return { kind: "waiting", title: "Unknown whether writes work", text: writes.why };
    default:
      return assertNever(writes);
  }
}
