import { useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyHistory } from "../cli/raftctl/live/key-views.ts";
import { questionOf } from "./ask.ts";
import { Freshness } from "./freshness.tsx";
import { useAnswer } from "./use-answer.ts";

/** Lists one page of a key's versions and deletions, and on request the earlier pages below it. */
export function HistoryPage(page: {
  readonly id: string;
  /** The revision at which the page begins, or null for the latest. */
  readonly revision: string | null;
  /** The revision at which the displayed value was written, or null if none is displayed. */
  readonly shown: number | null;
  readonly show: (revision: number) => void;
}): JSX.Element {
  const { id, revision, shown, show } = page;
  const [wantsMore, setWantsMore] = useState(false);
  const answer = useAnswer<KeyHistory>(questionOf("history", { key: id, revision }));
  const { entries = [], before } = answer.value ?? {};
  return (
    <>
      <Freshness answer={answer} what="history" />
      <ol class="versions">
        {entries.map((entry) => (
          <li key={entry.revision}>
            {entry.kind === "deletion" ? (
              `Deleted at revision ${entry.revision}`
            ) : (
              <>
                <button
                  type="button"
                  class="link"
                  aria-current={entry.revision === shown}
                  onClick={() => show(entry.readAt)}
                >
                  Revision {entry.revision}
                </button>{" "}
                <span class="aside">version {entry.version}</span>
              </>
            )}
          </li>
        ))}
      </ol>
      {before?.kind === "nothing" && entries.length === 0 && (
        <p class="aside">The history has no version of this key.</p>
      )}
      {before?.kind === "compacted" && (
        <p class="aside">Compaction has removed earlier versions.</p>
      )}
      {before?.kind === "searching" && <p class="aside">Looking for deleted versions…</p>}
      {before?.kind === "problem" && (
        <p class="aside">Deleted versions cannot be listed: {before.sentence}.</p>
      )}
      {before?.kind === "more" &&
        (wantsMore ? (
          <HistoryPage {...page} revision={String(before.revision)} />
        ) : (
          <button type="button" onClick={() => setWantsMore(true)}>
            Earlier versions
          </button>
        ))}
    </>
  );
}
