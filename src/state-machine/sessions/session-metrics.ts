import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";

/** The effect of one applied batch of log entries on the client sessions. */
export interface SessionActivity {
  /**
   * The numbers of requests in client sessions that the state machine applied, of retries that were
   * answered with the earlier result, and of refused requests.
   */
  readonly applied: number;
  readonly repeated: number;
  readonly refused: number;
  /** Sessions that were ended to make room for new ones. */
  readonly evicted: number;
}

/**
 * The number of client sessions in the applied state, and of the results that they keep for
 * retries.
 */
export interface SessionUsage {
  readonly sessions: number;
  readonly results: number;
}

/**
 * Metrics of the client sessions on one member. Every member applies the same commands, so all of
 * them count the same from their start on.
 */
export class SessionMetrics {
  readonly #set = new MetricSet();
  readonly #sessions = this.#set.gauge("raft_client_sessions", "Client sessions that are open");
  readonly #results = this.#set.gauge(
    "raft_client_session_results",
    "Results that are kept for retries, because their client has not acknowledged them yet",
  );
  readonly #evictedTotal = this.#set.counter(
    "raft_client_sessions_evicted_total",
    "Client sessions that were ended to make room; the session that has been idle longest goes first",
  );
  readonly #requestsTotal = this.#set.counter(
    "raft_client_session_requests_total",
    "Requests of client sessions, by outcome: applied, repeated (a retry that got the stored result) or refused",
    ["outcome"],
  );

  constructor(dependencies: { readonly registry: Registry }) {
    this.#set.addTo(dependencies.registry);
  }

  loaded(usage: SessionUsage): void {
    this.#sessions.set(usage.sessions);
    this.#results.set(usage.results);
  }

  applied(activity: SessionActivity, usage: SessionUsage): void {
    this.loaded(usage);
    this.#evictedTotal.inc(activity.evicted);
    this.#requestsTotal.inc({ outcome: "applied" }, activity.applied);
    this.#requestsTotal.inc({ outcome: "repeated" }, activity.repeated);
    this.#requestsTotal.inc({ outcome: "refused" }, activity.refused);
  }
}
