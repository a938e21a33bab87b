import type { JSX } from "preact";
import type { UsagePage, UsageTable } from "../cli/raftctl/top/usage-tables.ts";
import { countText } from "./format.ts";
import { useAnswer } from "./use-answer.ts";
import { questionOf } from "./ask.ts";
import { Freshness } from "./freshness.tsx";

/** Shows the users and key prefixes that use the cluster most, as `raftctl top` does. */
export function UsageSection(): JSX.Element {
  const answer = useAnswer<UsagePage>(questionOf("usage"));
  const { tables = [], problems = [] } = answer.value ?? {};
  return (
    <section aria-labelledby="usage">
      <h2 id="usage">Usage</h2>
      <Freshness answer={answer} what="usage" />
      {problems.map((problem) => (
        <p key={problem} class="aside text">
          Incomplete: {problem}
        </p>
      ))}
      {tables.map((table) => (
        <Table key={table.title} table={table} />
      ))}
    </section>
  );
}

function Table({ table }: { readonly table: UsageTable }): JSX.Element {
  const { title, headings, nameColumns, rows, omitted, note } = table;
  const classOf = (column: number): string => (column < nameColumns ? "name" : "number");
  return (
    <div class="usage" role="region" aria-label={title} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {headings.map((heading, at) => (
              <th key={heading} scope="col" class={classOf(at)}>
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.slice(0, nameColumns).join("\n")}>
              {row.map((cell, at) => (
                <td key={headings[at]} class={classOf(at)}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {note !== null && <p class="aside">{note}</p>}
      {omitted > 0 && (
        <p class="aside">
          The command <code>top</code> shows {countText(omitted)} more.
        </p>
      )}
    </div>
  );
}
