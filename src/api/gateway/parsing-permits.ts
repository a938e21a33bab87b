import { FairBudget, type FairBudgetDependencies } from "../../fairness/fair-budget.ts";
import type { Party } from "../../fairness/party.ts";
import { restingPermit } from "../../fairness/resting-permit.ts";
import type { RequestMemory } from "../../grpc/request-memory.ts";
import type { Clock } from "../../utils/clock.ts";

/** A JSON request up to this length is converted at once, because that takes very little time. */
const SMALL_CHARACTERS = 4096;

export interface ParsedRequest {
  readonly characters: number;
  /** Returns who sent the request, or null if the sender need not leave time for anybody. */
  readonly party: () => Party | null;
  readonly memory: Pick<RequestMemory, "share">;
}

/**
 * Converts large JSON requests to protobuf, round-robin by user. The conversion comes before
 * the limits of a call, and sixty large requests at once would stall the member for seconds.
 */
export class ParsingPermits {
  readonly #clock: Clock;
  readonly #permits: FairBudget;

  constructor(fairness: FairBudgetDependencies) {
    this.#clock = fairness.clock;
    this.#permits = new FairBudget(
      { name: "turns for JSON requests", unit: "turns", capacity: 1 },
      fairness,
    );
  }

  /**
   * Runs `parse` once the sender has the permit. The next permit follows a rest of the same length.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if the sender has used up its share of memory.
   */
  async run<Message>(request: ParsedRequest, parse: () => Message): Promise<Message> {
    const party = request.characters > SMALL_CHARACTERS ? request.party() : null;
    if (party === null) {
      return parse();
    }
    // The buffer of a body can be twice as large as its contents.
    const share = request.memory.share(party, 2 * request.characters);
    const limit = { signal: new AbortController().signal, deadlineMs: Number.POSITIVE_INFINITY };
    using _permit = restingPermit(await this.#permits.take(party, 1, limit), this.#clock);
    try {
      return parse();
    } finally {
      share?.release();
    }
  }
}
