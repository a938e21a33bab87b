import type { Registry } from "prom-client";
import { MetricSet } from "../utils/metric-set.ts";
import type { FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

/** Each budget logs at most one eviction in this time. The metric counts all of them. */
const LOG_INTERVAL_MS = 10_000;

/** Creates the dependencies of every `FairBudget` of a process, which report what they do. */
export function reportFairness(dependencies: {
  readonly registry: Registry;
  readonly clock: Clock;
  readonly logger: Logger;
}): FairBudgetDependencies {
  const { registry, clock, logger } = dependencies;
  const events = new MetricSet(registry).counter(
    "raft_fair_share_events_total",
    "Times that a shared budget held a client back, by budget, kind of client and outcome: delayed, queueFull, expired, evicted",
    ["budget", "client", "outcome"],
  );
  const nextLogAtMs = new Map<string, number>();
  return {
    clock,
    report: (budget, event) => {
      const { party, kind } = event;
      events.inc({ budget, client: party.kind, outcome: kind });
      const now = clock.now();
      if (event.kind === "evicted" && now >= (nextLogAtMs.get(budget) ?? 0)) {
        nextLogAtMs.set(budget, now + LOG_INTERVAL_MS);
        logger.warn("a client had to give back part of a shared budget", {
          budget,
          client: party.name,
          reason: event.sentence,
        });
      }
    },
  };
}
