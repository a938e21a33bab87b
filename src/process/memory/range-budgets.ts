import type { ServiceEnvironment } from "../../api/service-environment.ts";
import {
  FairBudget,
  type FairBudgetDependencies,
  type Refusal,
} from "../../fairness/fair-budget.ts";
import type { RangeShares } from "./memory-plan.ts";

/** The most reads that may queue for response memory. A waiting read holds only its request. */
const WAITERS_MAX = 1000;

export interface RangeBudgetsDependencies {
  readonly fairness: FairBudgetDependencies;
  readonly metrics: {
    /** Reports a change of the reserved bytes, which is negative when they are released. */
    rangeBytesReserved(bytes: number): void;
    rangeRefused(reason: Refusal): void;
  };
}

/** Creates the memory budgets from which the services reserve room for read responses. */
export function createRangeBudgets(
  shares: RangeShares,
  { fairness, metrics }: RangeBudgetsDependencies,
): Pick<
  ServiceEnvironment,
  "keyBudget" | "rangeBudget" | "longRangeBudget" | "keyAnswerBytesMax" | "rangeReadBytesMax"
> {
  const dependencies: FairBudgetDependencies = {
    clock: fairness.clock,
    used: (bytes) => metrics.rangeBytesReserved(bytes),
    report: (name, event) => {
      if (event.kind === "queueFull" || event.kind === "expired") {
        metrics.rangeRefused(event.kind);
      }
      fairness.report(name, event);
    },
  };
  const budget = (name: string, capacity: number): FairBudget =>
    new FairBudget({ name, unit: "bytes", capacity, waitersMax: WAITERS_MAX }, dependencies);
  return {
    keyBudget: budget("memory for single keys", shares.keysBytesMax),
    rangeBudget: budget("memory for lists", shares.rangesBytesMax),
    longRangeBudget: budget("memory for long lists", shares.longRangesBytesMax),
    keyAnswerBytesMax: shares.keyAnswerBytesMax,
    rangeReadBytesMax: shares.rangeReadBytesMax,
  };
}
