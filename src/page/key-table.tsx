import { useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyItem, KeyList } from "../cli/raftctl/live/key-views.ts";
import { countText } from "./format.ts";
import { questionOf, useAnswer } from "./use-answer.ts";

/** The input of the form that searches for keys. */
export interface KeySearch {
  readonly prefix: string;
  /** The revision to read; null for the latest revision. */
  readonly revision: string | null;
  /**
   * The number of times that the user has submitted the search form. It makes each search distinct,
   * so that repeating the same search reads the keys again.
   */
  readonly times: number;
}

interface Choice {
  readonly search: KeySearch;
  /**
   * The id (the bytes in base64url) of the key that the user has selected in the list, or null if
   * none is selected.
   */
  readonly chosen: string | null;
  readonly choose: (key: KeyItem) => void;
}

/** Lists keys one page at a time, so that even a million keys do not overload the browser. */
export function KeyTable({ search, chosen, choose }: Choice): JSX.Element {
  const [after, setAfter] = useState<string | null>(null);
  const { prefix, revision } = search;
  const answer = useAnswer<KeyList>(questionOf("keys", { prefix, revision, after }));
  switch (answer.kind) {
    case "waiting":
      return <p class="aside">Reading keys…</p>;
    case "problem":
      return (
        <p class="failure" role="alert">
          {answer.sentence}
        </p>
      );
    case "answered":
  }
  const { keys, next, isOutdated } = answer.value;
  return (
    <div class="list">
      <p class="aside" role="status">
        {keys.length === 0
          ? "No key"
          : `${countText(keys.length)}${next === null ? "" : " or more"} key${keys.length === 1 ? "" : "s"}`}{" "}
        at revision {answer.value.revision}
        {isOutdated && ", from one member: without a leader this may be outdated"}
      </p>
      {keys.length > 0 && (
        <div class="scroll">
          <table class="keys">
            <thead>
              <tr>
                <th scope="col">Key</th>
                <th scope="col" class="number">
                  Version
                </th>
                <th scope="col" class="number">
                  Revision
                </th>
              </tr>
            </thead>
            <tbody>
              {keys.map((key) => (
                <tr key={key.id ?? key.name}>
                  <td>
                    {key.id === null ? (
                      <span class="text">{key.name}</span>
                    ) : (
                      <button
                        type="button"
                        class="text link"
                        aria-current={key.id === chosen}
                        onClick={() => choose(key)}
                      >
                        {key.name}
                      </button>
                    )}
                  </td>
                  <td class="number">{countText(key.version)}</td>
                  <td class="number">{key.modRevision}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <p class="buttons">
        {after !== null && (
          <button type="button" onClick={() => setAfter(null)}>
            First keys
          </button>
        )}
        {next !== null && (
          <button type="button" onClick={() => setAfter(next)}>
            More keys
          </button>
        )}
      </p>
    </div>
  );
}
