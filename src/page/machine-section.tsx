import { Fragment, type JSX } from "preact";
import type { LiveCall, LiveMachine } from "../cli/raftctl/live/live-state.ts";
import { type Seen, StateSection } from "./freshness.tsx";

/** Shows the version of a custom state machine's rules, its timers, its indexes and its calls. */
export function MachineSection({
  machine,
  seen,
}: {
  readonly machine: LiveMachine;
  readonly seen: Seen;
}): JSX.Element {
  return (
    <StateSection id="machine" title="State machine" seen={seen}>
      <dl class="facts">
        {machine.facts.map(({ name, text }) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{text}</dd>
          </Fragment>
        ))}
      </dl>
      {machine.calls.length > 0 && <CallTable calls={machine.calls} />}
      {machine.hasRows === null && <p class="aside">No member has reported on it yet.</p>}
      {machine.hasRows === false && (
        <p class="aside">It stores its data in a format of its own. Read it with its queries.</p>
      )}
    </StateSection>
  );
}

const FIGURES = [
  ["calls/s", "perSecond"],
  ["refused/s", "refusedPerSecond"],
  ["failed/s", "failedPerSecond"],
  ["mean ms", "meanMs"],
] as const;

function CallTable({ calls }: { readonly calls: readonly LiveCall[] }): JSX.Element {
  return (
    <div class="usage" role="region" aria-label="Calls" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th scope="col" class="name">
              name
            </th>
            <th scope="col" class="name">
              kind
            </th>
            {FIGURES.map(([heading]) => (
              <th key={heading} scope="col" class="number">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {calls.map((call) => (
            <tr key={`${call.kind} ${call.name}`}>
              <td class="name">{call.name}</td>
              <td class="name">{call.kind}</td>
              {FIGURES.map(([heading, figure]) => (
                <td key={heading} class="number">
                  {call[figure]?.toFixed(figure === "meanMs" ? 2 : 1) ?? "–"}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
