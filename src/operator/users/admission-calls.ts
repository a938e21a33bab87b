import { ADMIN } from "../../gen/methods.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { AdminError, type AdminTarget, call } from "../admin/admin-client.ts";
import { UserAdminClient } from "../admin/user-admin.ts";
import type { Loss } from "../crd/admission.ts";
import type { AdmissionCalls } from "../facts/admission-host.ts";
import { CALL_DEADLINE_MS as deadlineMs } from "./look-at-user.ts";

const UNIMPLEMENTED: number = RPC_CODE.UNIMPLEMENTED;

export class AdmissionClient implements AdmissionCalls {
  readonly #call: typeof call;
  readonly #users: UserAdminClient;

  /** A simulation passes its own way to reach a member. */
  constructor(send: typeof call = call) {
    this.#call = send;
    this.#users = new UserAdminClient(send);
  }

  async managedUsers(leader: AdminTarget, signal: AbortSignal): Promise<readonly string[]> {
    return (await this.#users.listUsers(leader, { deadlineMs, signal })).map(({ name }) => name);
  }

  async lockUser(leader: AdminTarget, name: string, signal: AbortSignal): Promise<void> {
    const options = { deadlineMs, signal };
    const { declared, validFromMs } = await this.#users.readUser(leader, name, options);
    if (declared !== undefined) {
      // The cutoff stays, so that a RaftUser that is applied later can keep its certificate.
      const user = { ...declared, name, validFromMs, password: null, isLocked: true };
      await this.#users.putUser(leader, { user, previousUntilMs: 0 }, options);
    }
  }

  async continueAfterLoss(
    leader: AdminTarget,
    loss: Loss,
    signal: AbortSignal,
  ): Promise<number | null> {
    try {
      const options = { deadlineMs, signal };
      return (await this.#call(leader, ADMIN.ContinueAfterLoss, loss, options)).revision;
    } catch (error) {
      const detail = error instanceof AdminError ? error.detail : null;
      if (detail?.code === "REFUSED" && detail.grpcCode === UNIMPLEMENTED) {
        return null;
      }
      throw error;
    }
  }
}
