import { Fragment, type JSX } from "preact";
import type { LiveMachine } from "../cli/raftctl/live/live-state.ts";

/** Shows the version of a custom state machine's rules, and its timers. */
export function MachineSection({ machine }: { readonly machine: LiveMachine }): JSX.Element {
  return (
    <section aria-labelledby="machine">
      <h2 id="machine">State machine</h2>
      <dl class="facts">
        {machine.facts.map(({ name, text }) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{text}</dd>
          </Fragment>
        ))}
      </dl>
      {machine.hasRows === null && <p class="aside">No member has reported on it yet.</p>}
      {machine.hasRows === false && (
        <p class="aside">It stores its data in a format of its own. Read it with its queries.</p>
      )}
    </section>
  );
}
