import type { ComponentChildren, JSX } from "preact";
import type { DeletedKeys, KeyList } from "../cli/raftctl/live/key-views.ts";
import { questionOf } from "./ask.ts";
import { KeyButton, ListPage } from "./browser-parts.tsx";
import { amountText, countText } from "./format.ts";
import { Freshness } from "./freshness.tsx";
import { useAnswer } from "./use-answer.ts";
import type { Navigation } from "./use-place.ts";

/** Lists keys one page at a time, so that even a million keys do not overload the browser. */
export function KeyTable({ navigation }: { readonly navigation: Navigation }): JSX.Element {
  const { prefix, revision, start } = navigation.place;
  const answer = useAnswer<KeyList>(questionOf("keys", { prefix, revision, start }));
  const { value: list } = answer;
  return (
    <ListPage navigation={navigation} noun="keys" next={list?.next ?? null}>
      <Freshness answer={answer} what="keys" />
      {list !== null && (
        <p class="aside">
          <span role="status">{amountText(list.keys.length, "key", list.next !== null)}</span> at
          revision {list.revision}
          {list.isOutdated && ", from one member: without a leader this may be outdated"}
        </p>
      )}
      {list !== null && list.keys.length > 0 && (
        <Table numbers={["Version", "Revision"]}>
          {list.keys.map((key) => (
            <tr key={key.id ?? key.name}>
              <td>
                <KeyButton navigation={navigation} item={key} />
              </td>
              <td class="number">{countText(key.version)}</td>
              <td class="number">{key.modRevision}</td>
            </tr>
          ))}
        </Table>
      )}
    </ListPage>
  );
}

/** Lists the keys that were deleted last. Each one opens at its last value. */
export function DeletedTable({ navigation }: { readonly navigation: Navigation }): JSX.Element {
  const { prefix, revision } = navigation.place;
  const answer = useAnswer<DeletedKeys>(questionOf("deleted", { prefix, revision }));
  const { value: list } = answer;
  return (
    <ListPage navigation={navigation} noun="keys" next={null}>
      <Freshness answer={answer} what="deleted keys" />
      {list !== null && (
        <p class="aside" role="status">
          {amountText(list.keys.length, "deleted key", list.hasMore)} since the last compaction.
          {list.hasMore && " Enter a longer prefix or an earlier revision to find the others."}
        </p>
      )}
      {list !== null && list.keys.length > 0 && (
        <Table numbers={["Deleted at"]}>
          {list.keys.map((key) => (
            <tr key={key.id ?? key.name}>
              <td>
                <KeyButton navigation={navigation} item={key} at={String(key.revision - 1)} />
              </td>
              <td class="number">{key.revision}</td>
            </tr>
          ))}
        </Table>
      )}
    </ListPage>
  );
}

function Table({
  numbers,
  children,
}: {
  /** The headings of the columns after the key. */
  readonly numbers: readonly string[];
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <div class="scroll">
      <table class="keys">
        <thead>
          <tr>
            <th scope="col">Key</th>
            {numbers.map((heading) => (
              <th key={heading} scope="col" class="number">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
