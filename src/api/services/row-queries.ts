import type { FairBudget, WaitLimit } from "../../fairness/fair-budget.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { nameOfCaller } from "../../model/caller.ts";
import type { QueryAnswer } from "../../state-machine/row-inspection.ts";
import type { Clock } from "../../utils/clock.ts";
import { ResponseRoom } from "../limits/response-room.ts";
import type { NodeAccess } from "../node-access.ts";
import { QueryRounds } from "./query-rounds.ts";

interface RowQueriesDependencies {
  readonly access: NodeAccess;
  readonly clock: Clock;
  readonly liveBudget?: FairBudget;
  readonly later?: (callback: () => void) => void;
}

/** Answers the single queries of a row machine, within the memory for responses. */
export class RowQueries {
  readonly #dependencies: RowQueriesDependencies;
  readonly #rounds: QueryRounds;

  constructor(dependencies: RowQueriesDependencies) {
    const { access, clock, later = (round) => void clock.after(0, round) } = dependencies;
    this.#dependencies = dependencies;
    this.#rounds = new QueryRounds({ access, clock, later });
  }

  /**
   * The size of a result is only known afterwards. If there is no room for it then, it is dropped,
   * and the query runs again once that much memory is reserved.
   */
  async answer(
    request: Uint8Array,
    { context, limit }: { readonly context: RpcContext; readonly limit: WaitLimit },
  ): Promise<Uint8Array> {
    const { liveBudget: budget, clock } = this.#dependencies;
    const { party } = context;
    const room = budget && ResponseRoom.ofCall(context, { budget, clock });
    const take = ({ result }: QueryAnswer): Uint8Array | null =>
      room?.hold(result.length) === false ? null : result;
    const query = { request, caller: nameOfCaller(context.caller) };
    for (;;) {
      const answer = await this.#rounds.run({ query, party, signal: limit.signal, take });
      if (answer !== null) {
        return answer;
      }
      await room?.wait(limit);
    }
  }
}
