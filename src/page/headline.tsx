import type { JSX } from "preact";
import type { LiveState, WriteState } from "../cli/raftctl/live/live-state.ts";
import { timeText } from "./format.ts";
import type { Seen } from "./freshness.tsx";
import { RateLine } from "./rate-line.tsx";
import { Sentence } from "./sentence.tsx";
import { Sign, type SignKind } from "./sign.tsx";

interface Verdict {
  readonly kind: SignKind;
  readonly title: string;
}

const VERDICTS: Readonly<Record<WriteState["kind"], Verdict>> = {
  working: { kind: "good", title: "Writes work" },
  noMajority: { kind: "bad", title: "Writes fail" },
  full: { kind: "bad", title: "Writes fail" },
  closed: { kind: "bad", title: "Writes are refused" },
  unknown: { kind: "waiting", title: "Unknown whether writes work" },
};

/** The headline of the page, which shows whether writes work, and what to do if they do not. */
export function Headline({
  state,
  seen,
}: {
  readonly state: LiveState;
  readonly seen: Seen;
}): JSX.Element {
  const { kind, title, text } = wordsFor(state, seen);
  return (
    <section class={`headline ${kind}`} aria-label="Writes">
      <Sign kind={kind} />
      <div role="status">
        <h2>{title}</h2>
        <p>{text}</p>
      </div>
      <RateLine rates={state.rates} everyMs={state.rateEveryMs} />
      {state.nextStep !== null && !seen.isOutdated && (
        <p class="advice">
          <Sentence text={state.nextStep} />
        </p>
      )}
    </section>
  );
}

/** An outdated state does not say whether writes work now. */
export function wordsFor({ writes }: LiveState, seen: Seen): Verdict & { readonly text: string } {
  if (seen.isOutdated) {
    return { ...VERDICTS.unknown, text: `at ${timeText(seen.unixMs)} UTC: ${writes.why}` };
  }
  const isReduced = writes.kind === "working" && writes.isReduced;
  return { ...VERDICTS[writes.kind], ...(isReduced && { kind: "waiting" }), text: writes.why };
}
