import { useEffect } from "preact/hooks";
import type { JSX } from "preact";
import type { LiveState } from "../cli/raftctl/live/live-state.ts";
import { questionOf } from "./ask.ts";
import { ChangeList } from "./change-list.tsx";
import { timeText } from "./format.ts";
import { Freshness, type Seen, StateSection } from "./freshness.tsx";
import { Headline, wordsFor } from "./headline.tsx";
import { KeySection } from "./key-section.tsx";
import { MachineSection } from "./machine-section.tsx";
import { MemberTable } from "./member-table.tsx";
import { OperatorSection } from "./operator-section.tsx";
import { RowSection } from "./row-section.tsx";
import { Sentence } from "./sentence.tsx";
import { UsageSection } from "./usage-section.tsx";
import { useAnswer } from "./use-answer.ts";

export function App(): JSX.Element {
  // The title of a tab shows even in the background whether writes work.
  const answer = useAnswer<LiveState>(questionOf("state"), "always");
  const { value: state, unixMs, trouble } = answer;
  const seen = { unixMs, isOutdated: trouble !== null };
  const title = state === null ? "raftctl" : `${wordsFor(state, seen).title} – ${state.cluster}`;
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <>
      <header>
        <h1>{state?.cluster ?? "raftctl"}</h1>
        <p class="place">{state?.place}</p>
        <p class="clock">{state !== null && `${timeText(unixMs)} UTC`}</p>
      </header>
      <main class={seen.isOutdated ? "stale" : ""}>
        {state === null ? (
          <Freshness answer={answer} what="cluster's state" />
        ) : (
          <>
            {trouble !== null && (
              <p class="notice" role="alert">
                This is the state of {timeText(unixMs)} UTC, because {trouble}.
              </p>
            )}
            <Cluster key={state.clusterId} state={state} seen={seen} />
          </>
        )}
      </main>
    </>
  );
}

function Cluster({ state, seen }: { readonly state: LiveState; readonly seen: Seen }): JSX.Element {
  const { members, machine, awayAdvice } = state;
  return (
    <>
      {state.notices.map((notice) => (
        <p key={notice} class="notice" role="alert">
          <Sentence text={notice} />
        </p>
      ))}
      <Headline state={state} seen={seen} />
      <StateSection id="members" title="Members" seen={seen}>
        <MemberTable members={members} nowMs={seen.unixMs} />
        {awayAdvice !== "" && members.some(({ commit }) => commit === null) && (
          <p class="aside advice">If a member stays away, {awayAdvice}</p>
        )}
      </StateSection>
      <div class="beside">
        <OperatorSection
          operator={state.operator}
          areAllReady={members.every(({ ready }) => ready)}
          seen={seen}
        />
        <ChangeList changes={state.changes} seen={seen} />
      </div>
      {machine === null ? (
        <>
          <KeySection />
          <UsageSection />
        </>
      ) : (
        <>
          <MachineSection machine={machine} seen={seen} />
          {machine.hasRows === true && <RowSection />}
        </>
      )}
    </>
  );
}
