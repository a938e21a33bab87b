import type { JSX } from "preact";
import { SearchForm } from "./browser-parts.tsx";
import { KeyDetail } from "./key-detail.tsx";
import { DeletedTable, KeyTable } from "./key-table.tsx";
import { usePlace } from "./use-place.ts";

/** The read-only browser for keys and their history. */
export function KeySection(): JSX.Element {
  const navigation = usePlace();
  const { prefix, revision, start, isDeleted, key } = navigation.place;
  const List = isDeleted ? DeletedTable : KeyTable;
  return (
    <section aria-labelledby="keys">
      <h2 id="keys">Keys</h2>
      <SearchForm navigation={navigation} noun="keys" />
      <div class="browser">
        <List key={JSON.stringify([prefix, revision, start])} navigation={navigation} />
        {key !== null && <KeyDetail key={`key ${key}`} id={key} navigation={navigation} />}
      </div>
    </section>
  );
}
