import type { JSX } from "preact";
import type { LiveCondition, OperatorState } from "../cli/raftctl/live/live-state.ts";
import { momentText } from "./format.ts";
import { Sentence } from "./sentence.tsx";
import { Sign } from "./sign.tsx";

/**
 * Shows what the operator is doing or waiting for, and the status conditions of the cluster's
 * Kubernetes resource.
 */
export function OperatorSection({
  operator,
  nowMs,
}: {
  readonly operator: OperatorState;
  readonly nowMs: number;
}): JSX.Element {
  const { doing, conditions } = operator;
  return (
    <section aria-labelledby="operator">
      <h2 id="operator">Operator</h2>
      {conditions.length === 0 ? (
        <p class="aside">No operator reports on this cluster now.</p>
      ) : (
        <>
          <Summary doing={doing} concerns={concernsBeside(doing, conditions)} nowMs={nowMs} />
          <details>
            <summary>All conditions</summary>
            <Conditions conditions={conditions} nowMs={nowMs} />
          </details>
        </>
      )}
    </section>
  );
}

/**
 * Returns the status conditions that need attention, leaving out those whose message is already
 * shown, either as `doing` (the operator's current activity) or by an earlier condition.
 */
function concernsBeside(
  doing: string,
  conditions: readonly LiveCondition[],
): readonly LiveCondition[] {
  const shown = new Set([doing]);
  return conditions.filter(({ isConcern, message }) => {
    const isNew = isConcern && !shown.has(message);
    shown.add(message);
    return isNew;
  });
}

function Summary({
  doing,
  concerns,
  nowMs,
}: {
  readonly doing: string;
  readonly concerns: readonly LiveCondition[];
  readonly nowMs: number;
}): JSX.Element {
  return (
    <ul class="concerns">
      {doing !== "" && (
        <li>
          <Sign kind="waiting" />
          <Sentence text={doing} />
        </li>
      )}
      {doing === "" && concerns.length === 0 && (
        <li>
          <Sign kind="good" />
          <span>Nothing to do: the cluster runs as specified.</span>
        </li>
      )}
      {concerns.map(({ type, status, message, since }) => (
        <li key={type}>
          <Sign kind="waiting" />
          <span>
            <strong>
              {type} is {status}:
            </strong>{" "}
            <Sentence text={message} />{" "}
            <span class="aside">since {momentText(Date.parse(since), nowMs)}</span>
          </span>
        </li>
      ))}
    </ul>
  );
}

function Conditions({
  conditions,
  nowMs,
}: {
  readonly conditions: readonly LiveCondition[];
  readonly nowMs: number;
}): JSX.Element {
  return (
    <table class="conditions">
      <thead>
        <tr>
          <th scope="col">Condition</th>
          <th scope="col">Status</th>
          <th scope="col">Why</th>
          <th scope="col">Since</th>
        </tr>
      </thead>
      <tbody>
        {conditions.map(({ type, status, message, since }) => (
          <tr key={type}>
            <th scope="row">{type}</th>
            <td>{status}</td>
            <td>
              <Sentence text={message} />
            </td>
            <td class="time">{momentText(Date.parse(since), nowMs)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
