import type { JSX } from "preact";

/** The kinds of status icon. Each has its own shape, because not everybody can see the colours. */
export type SignKind = "good" | "waiting" | "bad";

const PATHS: Readonly<Record<SignKind, string>> = {
  good: "M4.5 8.3l2.4 2.4 4.6-5.2",
  waiting: "M8 4.6v3.6l2.3 1.6",
  bad: "M5.3 5.3l5.4 5.4M10.7 5.3l-5.4 5.4",
};

/** A status icon. It is hidden from screen readers, because the text beside it says the same. */
export function Sign({ kind }: { readonly kind: SignKind }): JSX.Element {
  return (
    <svg class={`sign ${kind}`} viewBox="0 0 16 16" aria-hidden="true">
      {kind === "bad" ? <path d="M5 1h6l4 4v6l-4 4H5l-4-4V5z" /> : <circle cx="8" cy="8" r="7" />}
      <path class="mark" d={PATHS[kind]} />
    </svg>
  );
}
