import { useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyHistory } from "../cli/raftctl/live/key-views.ts";
import { questionOf } from "./ask.ts";
import { Freshness } from "./freshness.tsx";
import { useAnswer } from "./use-answer.ts";

interface HistoryProps {
  readonly id: string;
  /** The revision at which the displayed value was written, or null if none is displayed. */
  readonly shown: number | null;
  readonly show: (revision: number) => void;
}

/**
 * Lists a key's versions and deletions. The pages that the user has asked for begin at fixed
 * revisions, so that they stay open while the key is written.
 */
export function HistoryList(history: HistoryProps): JSX.Element {
  const [starts, setStarts] = useState<readonly number[]>([]);
  const open = (added: readonly number[]): void =>
    setStarts([...new Set([...starts, ...added])].toSorted((left, right) => right - left));
  return <HistoryPage {...history} revision={null} earlier={starts} open={open} />;
}

function HistoryPage(
  page: HistoryProps & {
    /** The revision at which the page begins, or null for the latest. */
    readonly revision: string | null;
    /** The revisions at which the pages below this one begin, newest first. */
    readonly earlier: readonly number[];
    readonly open: (starts: readonly number[]) => void;
  },
): JSX.Element {
  const { id, revision, shown, show, open } = page;
  const answer = useAnswer<KeyHistory>(questionOf("history", { key: id, revision }));
  const { entries: all = [], before } = answer.value ?? {};
  const [next = 0, ...earlier] = before?.kind === "more" ? page.earlier : [];
  const entries = all.filter((entry) => entry.revision > next);
  const latest = revision === null ? all.slice(0, 1).map((entry) => entry.revision) : [];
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
      {before?.kind === "more" && before.revision > next && (
        <button type="button" onClick={() => open([...latest, before.revision])}>
          Earlier versions
        </button>
      )}
      {next > 0 && <HistoryPage {...page} key={next} revision={String(next)} earlier={earlier} />}
    </>
  );
}
