import type { ComponentChildren, JSX } from "preact";
import { timeText } from "./format.ts";
import type { Answer } from "./use-answer.ts";

/** Says that an answer is missing or outdated, and why. `what` names it, as in "keys". */
export function Freshness({
  answer: { value, unixMs, trouble },
  what,
}: {
  readonly answer: Answer<unknown>;
  readonly what: string;
}): JSX.Element | null {
  if (value !== null) {
    return trouble === null ? null : (
      <p class="outdated">
        Outdated: this is from {timeText(unixMs)} UTC, because {trouble}.
      </p>
    );
  }
  return trouble === null ? (
    <p class="aside">Reading the {what}…</p>
  ) : (
    <p class="failure" role="alert">
      The {what} cannot be read: {trouble}.
    </p>
  );
}

/** When raftctl has read the cluster's state, and whether that state is outdated by now. */
export interface Seen {
  readonly unixMs: number;
  readonly isOutdated: boolean;
}

/** A section with a part of the cluster's state. The top of the page says why it is outdated. */
export function StateSection({
  id,
  title,
  seen,
  children,
}: {
  readonly id: string;
  readonly title: ComponentChildren;
  readonly seen: Seen;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <section aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      {seen.isOutdated && (
        <p class="outdated">Outdated: this is from {timeText(seen.unixMs)} UTC.</p>
      )}
      {children}
    </section>
  );
}
