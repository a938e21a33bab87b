import { useEffect, useRef, useState } from "preact/hooks";
import type { JSX } from "preact";
import type { RowList } from "../cli/raftctl/live/key-views.ts";
import { countText } from "./format.ts";
import { formatJson } from "./json-text.ts";
import { questionOf, useAnswer } from "./use-answer.ts";

const PREVIEW_LENGTH = 200;

type Row = RowList["rows"][number];

/** The read-only browser for the rows of a custom state machine. */
export function RowSection(): JSX.Element {
  const [typed, setTyped] = useState("");
  // Counting the searches makes the same search read the rows again.
  const [search, setSearch] = useState({ prefix: "", times: 0 });
  return (
    <section aria-labelledby="rows">
      <h2 id="rows">Rows</h2>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setSearch({ prefix: typed, times: search.times + 1 });
        }}
      >
        <label>
          Begin with
          <input
            type="text"
            value={typed}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </label>
        <button type="submit">Show rows</button>
      </form>
      <RowPages key={search.times} prefix={search.prefix} />
    </section>
  );
}

function RowPages({ prefix }: { readonly prefix: string }): JSX.Element {
  const [start, setStart] = useState<string | null>(null);
  const [chosenKey, setChosenKey] = useState<string | null>(null);
  const answer = useAnswer<RowList>(questionOf("rows", { prefix, start }));
  switch (answer.kind) {
    case "waiting":
      return <p class="aside">Reading rows…</p>;
    case "problem":
      return (
        <p class="failure" role="alert">
          {answer.sentence}
        </p>
      );
    case "answered":
  }
  const { member, rows, next } = answer.value;
  const chosen = rows.find(({ key }) => key === chosenKey);
  const count = `${countText(rows.length)}${next === null ? "" : " or more"}`;
  return (
    <div class="browser">
      <div class="list">
        <p class="aside" role="status">
          {rows.length === 0 ? "No row" : `${count} row${count === "1" ? "" : "s"}`} on {member}
        </p>
        {rows.length > 0 && (
          <RowTable key={rows[0]?.key} rows={rows} chosen={chosenKey} choose={setChosenKey} />
        )}
        <p class="buttons">
          {start !== null && (
            <button type="button" onClick={() => setStart(null)}>
              First rows
            </button>
          )}
          {next !== null && (
            <button type="button" onClick={() => setStart(next)}>
              More rows
            </button>
          )}
        </p>
      </div>
      {chosen !== undefined && <RowDetail key={chosen.key} row={chosen} />}
    </div>
  );
}

function RowTable({
  rows,
  chosen,
  choose,
}: {
  readonly rows: readonly Row[];
  readonly chosen: string | null;
  readonly choose: (key: string) => void;
}): JSX.Element {
  return (
    <div class="scroll">
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">Key</th>
            <th scope="col">Value</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ key, value }) => (
            <tr key={key}>
              <td>
                <button
                  type="button"
                  class="text link"
                  aria-current={key === chosen}
                  onClick={() => choose(key)}
                >
                  {nameOf(key)}
                </button>
              </td>
              <td class="preview">{value.slice(0, PREVIEW_LENGTH)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function RowDetail({ row: { key, value, isCut } }: { readonly row: Row }): JSX.Element {
  const article = useRef<HTMLElement>(null);
  // On a narrow screen, the details are below the list of rows.
  useEffect(() => article.current?.scrollIntoView({ block: "nearest" }), []);
  return (
    <article ref={article} aria-labelledby="row">
      <h3 id="row" class="text">
        {nameOf(key)}
      </h3>
      <pre tabIndex={0} role="region" aria-label="Value">
        {formatJson(value) ?? value}
      </pre>
      {isCut && <p class="aside">These are the first {countText(value.length)} characters.</p>}
    </article>
  );
}

/** Quotes a key that would otherwise be invisible, or that has control characters. */
function nameOf(key: string): string {
  return /^\s*$|\p{Cc}/u.test(key) ? JSON.stringify(key) : key;
}
