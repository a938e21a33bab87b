import type { JSX } from "preact";
import type { RowList } from "../cli/raftctl/live/key-views.ts";
import { questionOf } from "./ask.ts";
import { Detail, KeyButton, ListPage, SearchForm, ValueText } from "./browser-parts.tsx";
import { amountText, countText } from "./format.ts";
import { Freshness } from "./freshness.tsx";
import { formatJson } from "./json-text.ts";
import { useAnswer } from "./use-answer.ts";
import { type Navigation, usePlace } from "./use-place.ts";

const PREVIEW_LENGTH = 200;

/** The read-only browser for the rows of a custom state machine. */
export function RowSection(): JSX.Element {
  const navigation = usePlace();
  const { prefix, start, key } = navigation.place;
  return (
    <section aria-labelledby="rows">
      <h2 id="rows">Rows</h2>
      <SearchForm navigation={navigation} noun="rows" />
      <div class="browser">
        <RowTable key={JSON.stringify([prefix, start])} navigation={navigation} />
        {key !== null && <RowDetail key={`row ${key}`} id={key} navigation={navigation} />}
      </div>
    </section>
  );
}

function RowTable({ navigation }: { readonly navigation: Navigation }): JSX.Element {
  const { prefix, start } = navigation.place;
  const answer = useAnswer<RowList>(questionOf("rows", { prefix, start }));
  const { value: list } = answer;
  return (
    <ListPage navigation={navigation} noun="rows" next={list?.next ?? null}>
      <Freshness answer={answer} what="rows" />
      {list !== null && (
        <p class="aside" role="status">
          {amountText(list.rows.length, "row", list.next !== null)} on {list.member}
          {list.isOutdated && ": without a leader this may be outdated"}
        </p>
      )}
      {list !== null && list.rows.length > 0 && (
        <div class="scroll">
          <table class="rows">
            <thead>
              <tr>
                <th scope="col">Key</th>
                <th scope="col">Value</th>
              </tr>
            </thead>
            <tbody>
              {list.rows.map(({ key, value }) => (
                <tr key={key}>
                  <td>
                    <KeyButton navigation={navigation} item={{ id: key, name: nameOf(key) }} />
                  </td>
                  <td class="preview">{value.slice(0, PREVIEW_LENGTH)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </ListPage>
  );
}

function RowDetail({
  id,
  navigation,
}: {
  readonly id: string;
  readonly navigation: Navigation;
}): JSX.Element {
  const answer = useAnswer<RowList>(questionOf("rows", { start: id, one: "" }));
  const { value: list, trouble } = answer;
  const row = list?.rows.find(({ key }) => key === id);
  return (
    <Detail navigation={navigation} name={nameOf(id)} isLoaded={(list ?? trouble) !== null}>
      <Freshness answer={answer} what="row" />
      {list?.isOutdated === true && (
        <p class="aside">Without a leader, this value may be outdated.</p>
      )}
      {list !== null && row === undefined && <p class="aside">This row does not exist.</p>}
      {row !== undefined && <ValueText text={formatJson(row.value) ?? row.value} />}
      {row?.isCut === true && (
        <p class="aside">These are the first {countText(row.value.length)} characters.</p>
      )}
    </Detail>
  );
}

/** Quotes a key that would otherwise be invisible, or that has control characters. */
function nameOf(key: string): string {
  return /^\s*$|\p{Cc}/u.test(key) ? JSON.stringify(key) : key;
}
