import type { MemberAuth } from "../../api/auth/member-auth.ts";
import { type AuthMode, isStricter } from "../../state-machine/kv/commands/auth-change.ts";

/** Decides what a new member requires of its clients, before it serves the first one. */
export class ClientAccess {
  /** It is undefined for the key-value store, whose mode is a part of the replicated state. */
  readonly memberAuth: MemberAuth | undefined;

  constructor(parts: { readonly memberAuth: MemberAuth | undefined }) {
    this.memberAuth = parts.memberAuth;
  }

  /**
   * Raises the mode that a member with a custom state machine keeps on its own volume.
   *
   * @throws RpcError FAILED_PRECONDITION if that mode cannot be changed.
   */
  async require(floor: AuthMode): Promise<void> {
    const setting = this.memberAuth?.setting;
    if (setting !== undefined && isStricter(floor, setting.mode ?? "Off")) {
      await setting.set(floor);
    }
  }
}
