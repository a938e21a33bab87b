import type { MemberAuth } from "../../api/auth/member-auth.ts";
import {
  AUTH_MODES,
  type AuthMode,
  isStricter,
} from "../../state-machine/kv/commands/auth-change.ts";
import type { Storage } from "../../storage/types.ts";
import type { NodeTls } from "../../tls/node-tls.ts";
import type { AdmittedStream, ClientRules } from "../../transport/types.ts";
import { isLoopback } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import type { NodeProcessOptions } from "../options.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { isNewMember } from "./identity-checks.ts";

const CLOSED = "this cluster requires a login, because its client port is not on loopback";
const CLOSED_STORE = `${CLOSED}: create the first user with raftctl user add root --endpoint HOST:PORT --admin-token-file FILE <PASSWORD-FILE`;
const CLOSED_MACHINE = `${CLOSED}: give clients a certificate that client-ca.crt in the tls-dir has signed, or start every member with auth-mode=Off`;
const OPEN = "this member serves clients from other machines without a login";
const OPEN_STORE = `${OPEN}: add a user root and run etcdctl auth enable, or set auth-mode=Off to end this warning`;
const OPEN_MACHINE = `${OPEN}: start every member with auth-mode=Require, or with auth-mode=Off to end this warning`;

interface Dependencies {
  /** It is undefined for the key-value store, whose mode is a part of the replicated state. */
  readonly memberAuth: MemberAuth | undefined;
  readonly tls: Pick<NodeTls, "decide" | "requireOfClients" | "status">;
  readonly storage: Pick<Storage, "identity" | "initialState">;
  readonly hasOperator: () => boolean;
  readonly hasPublicToken?: boolean;
  readonly logger: Logger;
}

/**
 * Decides what a new member requires of its clients, and stores that before it serves the first
 * one. A founder is closed unless its client port is on loopback, and a member that joins does what
 * its peers do. Options and an operator take precedence, and other volumes keep what they have.
 */
export class ClientAccess {
  readonly #option: AuthMode | null;
  readonly #isExposed: boolean;
  readonly #dependencies: Dependencies;

  constructor(
    options: Pick<NodeProcessOptions, "authMode" | "listen">,
    dependencies: Dependencies,
  ) {
    this.#option = options.authMode;
    this.#isExposed = !isLoopback(options.listen.client.host);
    this.#dependencies = dependencies;
  }

  /** What this member tells its peers. */
  get rules(): ClientRules {
    const { memberAuth, tls } = this.#dependencies;
    const requiresTls = tls.status().policy.client === "Require";
    return { authMode: memberAuth?.setting.mode ?? "", requiresTls };
  }

  /** Stores the mode of `--auth-mode`, so that a start without the option opens nothing. */
  async start(): Promise<void> {
    const { memberAuth, storage, logger } = this.#dependencies;
    this.#checkToken(memberAuth?.setting.mode ?? "Off");
    if (this.#option !== null) {
      await memberAuth?.setting.set(this.#option).catch((error: unknown) => {
        // The option is in force anyway, and a member on a full disk must still start.
        if (isNewMember(storage)) {
          throw new ConfigurationError(errorText(error), { cause: error });
        }
        logger.warn("keep --auth-mode, because it is not stored yet", { error: errorText(error) });
      });
    }
  }

  /** Returns the least strict mode with which a cluster begins. `asked` comes from Bootstrap. */
  foundingMode(asked: AuthMode | null): AuthMode {
    const given = AUTH_MODES.findLast((mode) => mode === asked || mode === this.#option);
    return given ?? (this.#isClosedByDefault ? "Require" : "Off");
  }

  /**
   * Stores the settings of a founder, apart from the mode of the key-value store.
   *
   * @throws RpcError FAILED_PRECONDITION if the mode cannot be stored, and ConfigurationError if it
   * would rest on a public token.
   */
  async found(asked: AuthMode | null): Promise<void> {
    const { memberAuth, tls, logger } = this.#dependencies;
    const mode = this.foundingMode(asked);
    this.#checkToken(mode);
    if (memberAuth !== undefined && isStricter(mode, memberAuth.setting.mode ?? "Off")) {
      await memberAuth.setting.set(mode);
    }
    await tls.decide("Prefer");
    if (mode === "Require" && this.#isClosedByDefault) {
      await tls.requireOfClients();
    }
    if (mode === "Require" && asked === null && this.#option === null) {
      logger.warn(memberAuth === undefined ? CLOSED_STORE : CLOSED_MACHINE);
    }
  }

  /** Gives a member that is joining the settings of a peer. Its first snapshot waits for this. */
  async follow({ isEncrypted, clientRules }: AdmittedStream): Promise<void> {
    const { memberAuth, tls, storage, hasOperator } = this.#dependencies;
    await tls.decide(isEncrypted ? "Prefer" : "Off");
    if (clientRules === undefined || hasOperator() || !isNewMember(storage)) {
      return;
    }
    const { authMode, requiresTls } = clientRules;
    if (memberAuth?.setting.mode === null && authMode !== "" && authMode !== "Off") {
      await memberAuth.setting.set(authMode === "Allow" ? authMode : "Require");
    }
    if (requiresTls) {
      await tls.requireOfClients();
    }
  }

  /** Warns if the member is more open than its owner may think. An operator has its own status. */
  warnIfOpen(storeMode: AuthMode | undefined): void {
    const { memberAuth, logger } = this.#dependencies;
    const mode = storeMode ?? memberAuth?.setting.mode ?? null;
    if (this.#option !== null && mode !== this.#option) {
      logger.warn(
        `--auth-mode=${this.#option} only sets the least strict mode of a new key-value store, and this one has the mode ${mode}: change it with etcdctl auth enable or disable`,
      );
    } else if (this.#option === null && this.#isClosedByDefault && (mode ?? "Off") === "Off") {
      logger.warn(memberAuth === undefined ? OPEN_STORE : OPEN_MACHINE);
    }
  }

  get #isClosedByDefault(): boolean {
    return this.#isExposed && !this.#dependencies.hasOperator();
  }

  #checkToken(mode: AuthMode): void {
    if (mode !== "Off" && this.#dependencies.hasPublicToken === true) {
      throw new ConfigurationError(
        `this member has the authentication mode ${mode}, from its folder or because its client port is not on loopback, but the default admin token is public: set nodeOptions["admin-token-file"] on every member, or set nodeOptions["auth-mode"] to Off`,
      );
    }
  }
}
