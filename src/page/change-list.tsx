import { useState } from "preact/hooks";
import type { JSX } from "preact";
import type { Change } from "../cli/raftctl/live/live-state.ts";
import { momentText } from "./format.ts";
import { Sign } from "./sign.tsx";
import { type Seen, StateSection } from "./freshness.tsx";

const SHOWN = 10;

export function ChangeList({
  changes,
  seen,
}: {
  readonly changes: readonly Change[];
  readonly seen: Seen;
}): JSX.Element {
  const [isWhole, setIsWhole] = useState(false);
  const shown = isWhole ? changes : changes.slice(0, SHOWN);
  return (
    <StateSection
      id="changes"
      title={
        <>
          Recent changes <span class="aside">UTC</span>
        </>
      }
      seen={seen}
    >
      {changes.length === 0 && <p class="aside">None seen since this page was opened.</p>}
      <ol class="changes">
        {shown.map(({ id, unixMs, subject, text, isWarning }) => (
          <li key={id}>
            <time dateTime={new Date(unixMs).toISOString()}>{momentText(unixMs, seen.unixMs)}</time>
            <span>
              {isWarning && (
                <>
                  <Sign kind="bad" />
                  <span class="unseen">Warning: </span>
                </>
              )}
              <strong>{subject}</strong> {text}
            </span>
          </li>
        ))}
      </ol>
      {changes.length > SHOWN && (
        <button type="button" onClick={() => setIsWhole(!isWhole)}>
          {isWhole ? `Show only ${SHOWN}` : `Show all ${changes.length}`}
        </button>
      )}
    </StateSection>
  );
}
