import type { JSX } from "preact";
import type { LiveCondition, OperatorState } from "../cli/raftctl/live/live-state.ts";
import { momentText } from "./format.ts";
import { Sentence } from "./sentence.tsx";
import { Sign } from "./sign.tsx";
import { type Seen, StateSection } from "./freshness.tsx";

/**
 * Shows what the operator is doing or waiting for, and the status conditions of the cluster's
 * Kubernetes resource.
 */
export function OperatorSection({
  operator,
  areAllReady,
  seen,
}: {
  readonly operator: OperatorState;
  /** What the members say themselves, which may be newer than the operator's report. */
  readonly areAllReady: boolean;
  readonly seen: Seen;
}): JSX.Element {
  const { conditions } = operator;
  return (
    <StateSection id="operator" title="Operator" seen={seen}>
      {conditions.length === 0 ? (
        <p class="aside">No operator reports on this cluster now.</p>
      ) : (
        <>
          <Summary operator={operator} areAllReady={areAllReady} nowMs={seen.unixMs} />
          <details>
            <summary>All conditions</summary>
            <Conditions conditions={conditions} nowMs={seen.unixMs} />
          </details>
        </>
      )}
    </StateSection>
  );
}

/** Lists the problems first. Conditions that have the same message share an item. */
function Summary({
  operator: { doing, conditions },
  areAllReady,
  nowMs,
}: {
  readonly operator: OperatorState;
  readonly areAllReady: boolean;
  readonly nowMs: number;
}): JSX.Element {
  const concerns = ["problem", "notice"].flatMap((kind) =>
    conditions.filter(({ concern }) => concern === kind),
  );
  const firsts = concerns.filter(
    (one) => one === concerns.find(({ message }) => message === one.message),
  );
  const namesOf = ({ message }: LiveCondition): string =>
    concerns
      .filter((one) => one.message === message)
      .map(({ type, status }) => `${type} is ${status}`)
      .join(", ");
  return (
    <ul class="concerns">
      {firsts.map((first) => (
        <li key={first.type} class={first.concern === "problem" ? "broken" : ""}>
          <Sign kind={first.concern === "problem" ? "bad" : "waiting"} />
          <span>
            <strong>{namesOf(first)}:</strong> <Sentence text={first.message} />{" "}
            <span class="aside">since {momentText(Date.parse(first.since), nowMs)}</span>
          </span>
        </li>
      ))}
      {doing !== "" && !firsts.some(({ message }) => message === doing) && (
        <li>
          <Sign kind="waiting" />
          <Sentence text={doing} />
        </li>
      )}
      {doing === "" && firsts.length === 0 && (
        <li>
          <Sign kind={areAllReady ? "good" : "waiting"} />
          <span>
            {areAllReady
              ? "Nothing to do: the cluster runs as specified."
              : "A member is not ready, and the operator has not reported that yet."}
          </span>
        </li>
      )}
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
