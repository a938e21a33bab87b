import { useEffect, useRef, useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyHistory, KeyView } from "../cli/raftctl/live/key-views.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { formatJson } from "./json-text.ts";
import { questionOf, useAnswer } from "./use-answer.ts";

/** Shows the value of a key, now or at an earlier revision, and the list of its versions. */
export function KeyDetail({
  id,
  name,
  from,
}: {
  readonly id: string;
  readonly name: string;
  /**
   * The revision that the user entered in the search for keys, at which this key's value and
   * history are first shown. Null means the latest revision.
   */
  readonly from: string | null;
}): JSX.Element {
  const [revision, setRevision] = useState(from);
  const [isWhole, setIsWhole] = useState(false);
  const article = useRef<HTMLElement>(null);
  // Scroll the details into view, because on a narrow screen they are below the list of keys.
  useEffect(() => article.current?.scrollIntoView({ block: "nearest" }), []);
  const question = { key: id, revision, whole: isWhole ? "" : null };
  const value = useAnswer<KeyView>(questionOf("value", question));
  return (
    <article ref={article} aria-labelledby="key">
      <h3 id="key" class="text">
        {name}
      </h3>
      {value.kind === "problem" && (
        <p class="failure" role="alert">
          {value.sentence}
        </p>
      )}
      {value.kind === "answered" && (
        <Value view={value.value} showAll={isWhole ? null : () => setIsWhole(true)} />
      )}
      <History
        id={id}
        from={from}
        shown={
          value.kind === "answered" && value.value.kind === "found" ? value.value.modRevision : null
        }
        show={(chosen) => {
          setRevision(String(chosen));
          setIsWhole(false);
        }}
      />
    </article>
  );
}

function Value({
  view,
  showAll,
}: {
  readonly view: KeyView;
  /** Loads the rest of a truncated value; null if the whole value has already been requested. */
  readonly showAll: (() => void) | null;
}): JSX.Element {
  const [isAsStored, setIsAsStored] = useState(false);
  if (view.kind === "missing") {
    return <p class="aside">It does not exist at revision {view.revision}.</p>;
  }
  const { text, isEscaped, bytes, shownBytes, modRevision, lease } = view;
  const formatted = isEscaped || shownBytes < bytes ? null : formatJson(text);
  return (
    <>
      <p class="aside">
        {bytesText(bytes)}, written at revision {modRevision}
        {lease !== null && `, expires with lease ${lease}`}
        {isEscaped && "; bytes that are no text are shown as \\xNN"}
      </p>
      {text === "" ? (
        <p class="aside">The value is empty.</p>
      ) : (
        // The value must be focusable, so that it can be scrolled with the keyboard.
        <pre tabIndex={0} role="region" aria-label="Value">
          {isAsStored ? text : (formatted ?? text)}
        </pre>
      )}
      {formatted !== null && formatted !== text && (
        <button type="button" onClick={() => setIsAsStored(!isAsStored)}>
          {isAsStored ? "Format the JSON" : "Show as stored"}
        </button>
      )}
      {shownBytes < bytes && (
        <p class="buttons">
          The first {bytesText(shownBytes)} of {bytesText(bytes)}.{" "}
          {showAll !== null && (
            <button type="button" onClick={showAll}>
              Show all
            </button>
          )}
        </p>
      )}
    </>
  );
}

function History({
  id,
  from,
  shown,
  show,
}: {
  readonly id: string;
  readonly from: string | null;
  /**
   * The revision of the key's version whose value is currently displayed, so that it can be marked
   * in the list of versions. Null if no value is displayed.
   */
  readonly shown: number | null;
  readonly show: (revision: number) => void;
}): JSX.Element | null {
  const [revision, setRevision] = useState(from);
  const history = useAnswer<KeyHistory>(questionOf("history", { key: id, revision }));
  if (history.kind === "problem") {
    return <p class="failure">{history.sentence}</p>;
  }
  if (history.kind === "waiting") {
    return null;
  }
  const { versions, before } = history.value;
  const oldest = versions.at(-1);
  return (
    <>
      <h4>History</h4>
      <ol class="versions">
        {versions.map((one) => (
          <li key={one.revision}>
            <button
              type="button"
              class="link"
              aria-current={one.revision === shown}
              onClick={() => show(one.revision)}
            >
              Revision {one.revision}
            </button>{" "}
            <span class="aside">version {one.version}</span>
          </li>
        ))}
      </ol>
      {before === "compacted" && <p class="aside">Compaction has removed earlier versions.</p>}
      {before === "more" && oldest !== undefined && (
        <button type="button" onClick={() => setRevision(String(oldest.revision - 1))}>
          Earlier versions
        </button>
      )}
    </>
  );
}
