import { RangeBudget, type RangeBudgetDependencies } from "../../api/limits/range-budget.ts";
import type { ServiceEnvironment } from "../../api/service-environment.ts";
import type { RangeShares } from "./memory-plan.ts";

/** The most reads that may queue for response memory. A waiting read holds only its request. */
const WAITERS_MAX = 1000;

/** Creates the memory budgets from which the services reserve space for read responses. */
export function createRangeBudgets(
  shares: RangeShares,
  dependencies: RangeBudgetDependencies,
): Pick<
  ServiceEnvironment,
  "keyBudget" | "rangeBudget" | "longRangeBudget" | "keyAnswerBytesMax" | "rangeReadBytesMax"
> {
  const budget = (bytesMax: number): RangeBudget =>
    new RangeBudget({ bytesMax, waitersMax: WAITERS_MAX }, dependencies);
  return {
    keyBudget: budget(shares.keysBytesMax),
    rangeBudget: budget(shares.rangesBytesMax),
    longRangeBudget: budget(shares.longRangesBytesMax),
    keyAnswerBytesMax: shares.keyAnswerBytesMax,
    rangeReadBytesMax: shares.rangeReadBytesMax,
  };
}
