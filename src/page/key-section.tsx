import { useState } from "preact/hooks";
import type { JSX } from "preact";
import type { KeyItem } from "../cli/raftctl/live/key-views.ts";
import { KeyDetail } from "./key-detail.tsx";
import { type KeySearch, KeyTable } from "./key-table.tsx";

/** The read-only browser for keys and their history. */
export function KeySection(): JSX.Element {
  const [search, setSearch] = useState<KeySearch>({ prefix: "", revision: null, times: 0 });
  const [chosen, setChosen] = useState<KeyItem | null>(null);
  return (
    <section aria-labelledby="keys">
      <h2 id="keys">Keys</h2>
      <SearchForm
        search={(prefix, revision) => {
          setSearch({ prefix, revision, times: search.times + 1 });
          setChosen(null);
        }}
      />
      <div class="browser">
        <KeyTable
          key={search.times}
          search={search}
          chosen={chosen?.id ?? null}
          choose={setChosen}
        />
        {chosen !== null && chosen.id !== null && (
          <KeyDetail key={chosen.id} id={chosen.id} name={chosen.name} from={search.revision} />
        )}
      </div>
    </section>
  );
}

function SearchForm({
  search,
}: {
  readonly search: (prefix: string, revision: string | null) => void;
}): JSX.Element {
  const [prefix, setPrefix] = useState("");
  const [revision, setRevision] = useState("");
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        search(prefix, revision === "" ? null : revision);
      }}
    >
      <label>
        Begin with
        <input
          type="text"
          value={prefix}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          onInput={(event) => setPrefix(event.currentTarget.value)}
        />
      </label>
      <label>
        At revision
        <input
          type="text"
          inputMode="numeric"
          pattern="[0-9]{1,15}"
          title="a whole number"
          placeholder="latest"
          value={revision}
          autocomplete="off"
          onInput={(event) => setRevision(event.currentTarget.value)}
        />
      </label>
      <button type="submit">Show keys</button>
    </form>
  );
}
