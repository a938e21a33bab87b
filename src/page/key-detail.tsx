import { useMemo, useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyView } from "../cli/raftctl/live/key-views.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { questionOf } from "./ask.ts";
import { Detail, ValueText } from "./browser-parts.tsx";
import { Freshness } from "./freshness.tsx";
import { formatJson } from "./json-text.ts";
import { HistoryList } from "./key-history.tsx";
import { useAnswer } from "./use-answer.ts";
import type { Navigation } from "./use-place.ts";

type Found = Extract<KeyView, { kind: "found" }>;

/** Shows the value of a key, now or at an earlier revision, and the list of its versions. */
export function KeyDetail({
  id,
  navigation,
}: {
  readonly id: string;
  readonly navigation: Navigation;
}): JSX.Element {
  const { place, go } = navigation;
  const revision = place.at ?? place.revision;
  const answer = useAnswer<KeyView>(questionOf("value", { key: id, revision }));
  const { value: view, trouble } = answer;
  return (
    <Detail navigation={navigation} name={view?.name ?? id} isLoaded={(view ?? trouble) !== null}>
      <Freshness answer={answer} what="value" />
      {view?.isOutdated === true && (
        <p class="aside">Without a leader, this value may be outdated.</p>
      )}
      {view?.kind === "missing" && (
        <p class="aside">This key does not exist at revision {view.revision}.</p>
      )}
      {view?.kind === "found" && <Value id={id} view={view} />}
      {revision !== null && (
        <p class="buttons">
          <span class="aside">This is the key as of revision {revision}.</span>
          <button type="button" onClick={() => go({ at: null, revision: null }, "value")}>
            Show the latest
          </button>
        </p>
      )}
      <h4>History</h4>
      <HistoryList
        id={id}
        shown={view?.kind === "found" ? view.modRevision : null}
        show={(at) => go({ at: String(at) })}
      />
    </Detail>
  );
}

function Value({ id, view }: { readonly id: string; readonly view: Found }): JSX.Element {
  const [wanted, setWanted] = useState<Found | null>(null);
  const { isEscaped, bytes, shownBytes, modRevision, lease } = view;
  const wholeAt = wanted?.modRevision === modRevision ? wanted.revision : null;
  return (
    <>
      <p class="aside">
        {bytesText(bytes)}, written at revision {modRevision}
        {lease !== null && `, expires with lease ${lease}`}
        {isEscaped && "; bytes that are not text are shown as \\xNN"}
      </p>
      {wholeAt === null ? <Content view={view} /> : <WholeValue id={id} revision={wholeAt} />}
      {wholeAt === null && shownBytes < bytes && (
        <p class="buttons">
          The first {bytesText(shownBytes)} of {bytesText(bytes)}.
          <button type="button" onClick={() => setWanted(view)}>
            Show all
          </button>
        </p>
      )}
    </>
  );
}

/** A large value is fetched only once, at a fixed revision. */
function WholeValue({
  id,
  revision,
}: {
  readonly id: string;
  readonly revision: number;
}): JSX.Element {
  const question = questionOf("value", { key: id, revision: String(revision), whole: "" });
  const answer = useAnswer<KeyView>(question, "never");
  return answer.value?.kind === "found" ? (
    <Content view={answer.value} />
  ) : (
    <Freshness answer={answer} what="whole value" />
  );
}

function Content({ view }: { readonly view: Found }): JSX.Element {
  const [isAsStored, setIsAsStored] = useState(false);
  const { text, isEscaped, bytes, shownBytes } = view;
  const isPlain = isEscaped || shownBytes < bytes;
  const formatted = useMemo(() => (isPlain ? null : formatJson(text)), [isPlain, text]);
  if (text === "") {
    return <p class="aside">The value is empty.</p>;
  }
  return (
    <>
      <ValueText text={isAsStored ? text : (formatted ?? text)} />
      {formatted !== null && formatted !== text && (
        <button type="button" onClick={() => setIsAsStored(!isAsStored)}>
          {isAsStored ? "Format the JSON" : "Show as stored"}
        </button>
      )}
    </>
  );
}
