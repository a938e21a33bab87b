import type { FairBudget, WaitLimit } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { nameOfCaller } from "../../model/caller.ts";
import type { QueryAnswer } from "../../state-machine/row-inspection.ts";
import type { Clock } from "../../utils/clock.ts";
import { reserveUntilRead, reserveResponse } from "../limits/response-memory.ts";
import type { NodeAccess } from "../node-access.ts";
import { QueryRounds } from "./query-rounds.ts";

/** The limit on open calls bounds the memory of smaller results, so they never wait. */
export const COUNTED_BYTES_MIN: number = 16 * 1024;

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
    let reservation: Reservation | null = null;
    const take = ({ result }: QueryAnswer): Uint8Array | number => {
      if (reservation === null && budget !== undefined && result.length >= COUNTED_BYTES_MIN) {
        const taken = budget.takeNow(party, result.length);
        if (taken === null) {
          return result.length;
        }
        context.onEnd(() => taken.release());
        reservation = taken;
      }
      if (reservation !== null) {
        reserveUntilRead(reservation, result.length, { context, clock });
      }
      return result;
    };
    const query = { request, caller: nameOfCaller(context.caller) };
    for (;;) {
      const answer = await this.#rounds.run({ query, party, signal: limit.signal, take });
      if (answer instanceof Uint8Array) {
        return answer;
      }
      reservation = budget ? await reserveResponse(budget, answer, { context, limit }) : null;
    }
  }
}
