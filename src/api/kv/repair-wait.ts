import type { RpcContext } from "../../grpc/rpc.ts";
import { isValueDamaged } from "../../storage/values/damage-reports.ts";
import type { Clock } from "../../utils/clock.ts";
import { createDeferred } from "../../utils/deferred.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";

/**
 * The longest that a read waits for a corrupt stored value to be repaired from another member's
 * copy. A repair normally takes milliseconds, so after this time the client should try another
 * member.
 */
const WAIT_MS_MAX = 2000;

/**
 * Lets one read wait until corrupt stored values are repaired from other members' copies, so that
 * its client rarely sees an error.
 */
export class RepairWait {
  readonly #dependencies: { readonly access: NodeAccess; readonly clock: Clock };
  readonly #deadlineMs: number;
  #endMs: number | null = null;

  constructor(
    { deadlineMs }: Pick<RpcContext, "deadlineMs">,
    dependencies: { readonly access: NodeAccess; readonly clock: Clock },
  ) {
    this.#dependencies = dependencies;
    this.#deadlineMs = deadlineMs;
  }

  /**
   * Resolves when the read that has failed with `error` should be repeated, because the corrupt
   * value that caused the error has been repaired.
   *
   * @throws that error, if it has another cause or the value is not repaired in time.
   */
  async waitOrThrow(error: unknown): Promise<void> {
    const { access, clock } = this.#dependencies;
    const repairs = isValueDamaged(error) ? runningKv(access).machine.repairs : null;
    if (repairs === null) {
      throw error;
    }
    // Wait at most half of the client's remaining time, so that it can still try another member.
    this.#endMs ??= clock.now() + Math.min(WAIT_MS_MAX, (this.#deadlineMs - clock.now()) / 2);
    const leftMs = this.#endMs - clock.now();
    const { promise, resolve } = createDeferred<boolean>();
    using _waiting = repairs.observe(error, resolve);
    using _timer = clock.after(leftMs, () => resolve(false));
    if (leftMs <= 0 || !(await promise)) {
      throw error;
    }
  }
}
