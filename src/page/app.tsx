import { useEffect } from "preact/hooks";
import type { JSX } from "preact";
import type { WriteState } from "../cli/raftctl/live/live-state.ts";
import { ChangeList } from "./change-list.tsx";
import { timeText } from "./format.ts";
import { Headline, wordsFor } from "./headline.tsx";
import { KeySection } from "./key-section.tsx";
import { MachineSection } from "./machine-section.tsx";
import { MemberTable } from "./member-table.tsx";
import { OperatorSection } from "./operator-section.tsx";
import { RowSection } from "./row-section.tsx";
import { Sentence } from "./sentence.tsx";
import { UsageSection } from "./usage-section.tsx";
import { type Seen, useCluster } from "./use-cluster.ts";

export function App(): JSX.Element {
  const seen = useCluster();
  const { state, trouble } = seen;
  useEffect(() => {
    document.title = titleOf(seen);
  });
  return (
    <>
      <header>
        <h1>{state?.cluster ?? "raftctl"}</h1>
        <p class="place">{state?.place}</p>
        <p class="clock">{state !== null && `${timeText(seen.unixMs)} UTC`}</p>
      </header>
      <main>
        {trouble !== null && (
          <p class="notice" role="alert">
            {trouble}
            {state !== null && `. This is the state of ${timeText(seen.unixMs)} UTC.`}
          </p>
        )}
        {state?.notices.map((notice) => (
          <p key={notice} class="notice" role="alert">
            <Sentence text={notice} />
          </p>
        ))}
        {state !== null && (
          <>
            <Headline state={state} writes={writesOf(seen)} />
            <section aria-labelledby="members">
              <h2 id="members">Members</h2>
              <MemberTable members={state.members} nowMs={seen.unixMs} />
            </section>
            <div class="beside">
              <OperatorSection operator={state.operator} nowMs={seen.unixMs} />
              <ChangeList changes={state.changes} nowMs={seen.unixMs} />
            </div>
            {state.machine === null ? (
              <>
                <KeySection />
                <UsageSection />
              </>
            ) : (
              <>
                <MachineSection machine={state.machine} />
                {state.machine.hasRows === true && <RowSection />}
              </>
            )}
          </>
        )}
      </main>
    </>
  );
}

/** Returns the title of the browser tab, which shows even in the background whether writes work. */
function titleOf(seen: Seen): string {
  const { state } = seen;
  return state === null ? "raftctl" : `${wordsFor(writesOf(seen)).title} – ${state.cluster}`;
}

/**
 * Returns whether writes work. If the page has lost its connection, the result is "unknown",
 * because the last known state may be outdated.
 */
function writesOf({ state, unixMs, trouble }: Seen): WriteState {
  if (state === null) {
    return { kind: "unknown", why: "" };
  }
  return trouble === null
    ? state.writes
    : { kind: "unknown", why: `at ${timeText(unixMs)} UTC: ${wordsFor(state.writes).text}` };
}
